/* Creates the destinations that the user declares. The models are called directly, so these calls
 * meet no fault and are not counted. */
#include "sim/os/words.h"
#include "sim/serve/backend.h"

/* NULL, or the service's error. */
static const char *call_model(struct backend *backend,
                              uint32_t index,
                              const struct port_method *method,
                              const void *payload,
                              bool may_exist)
{
    const struct service *service = &backend->services[index];
    const struct model_request request = {.attempt = 1,
                                          .sender = lane_make(LANE_WRITER, 0),
                                          .method = method,
                                          .payload = payload,
                                          .issued = backend->sched.now,
                                          .deadline = TIME_NEVER,
                                          .kind = PORT_CALL};
    struct model_replies *replies = text_memory(&backend->scratch, 1, sizeof(*replies));
    backend->active_service = index;
    service->type->handle(service->state, &request, replies);
    const struct port_status *status = &replies->items[0].status;
    if (status->count == 0 || (may_exist && port_status_first(status) == PORT_ALREADY_EXISTS)) {
        return NULL;
    }
    const struct rpc_status *detail = port_status_detail(status);
    return text_format(&backend->scratch,
                       "%s%s%s",
                       port_code_name(port_status_first(status)),
                       detail == NULL ? "" : ": ",
                       detail == NULL ? "" : words_printable(&backend->scratch, detail->message));
}

static const char *run_statements(struct backend *backend, uint32_t index, struct bytes statements)
{
    const struct served_service *service = served_services[index];
    if (statements.size == 0) {
        return text_format(
            &backend->scratch, "it needs CREATE statements, as in %s=@FILE", service->model->name);
    }
    const struct bytes problem =
        service->create_by_statements(backend->services[index].state, statements);
    if (problem.size == 0) {
        return NULL;
    }
    return text_format(
        &backend->scratch,
        "%s%s",
        words_printable(&backend->scratch, problem),
        index == SERVED_INDEX_postgres ? "; --server private gives it to a real PostgreSQL" : "");
}

static bool has_real_server(const struct backend *backend)
{
    return json_object_get(backend->json, "service") != NULL;
}

static const char *create(struct backend *backend, struct bytes name, struct bytes schema)
{
    if (has_real_server(backend)) {
        return "a real server takes one schema at its start or reset, as in schema=@FILE";
    }
    for (uint32_t i = 0; i < SERVED_COUNT; i++) {
        if (served_services[i]->create_by_statements != NULL &&
            words_equal(name, served_services[i]->model->name)) {
            return run_statements(backend, i, schema);
        }
        const struct creation creation =
            served_services[i]->create == NULL
                ? ((struct creation){0})
                : served_services[i]->create(&backend->scratch, name, schema);
        CHECK(creation.step_count <= ARRAY_COUNT(creation.steps));
        const char *problem = creation.error_or_null;
        for (uint32_t k = 0; problem == NULL && k < creation.step_count; k++) {
            problem = call_model(backend,
                                 i,
                                 creation.steps[k].method,
                                 creation.steps[k].payload,
                                 k + 1 < creation.step_count);
        }
        if (creation.step_count > 0) {
            return problem;
        }
    }
    return "allowed: postgres, or after projects/P/: topics/T, locations/L/queues/Q, "
           "datasets/D/tables/T, "
           "instances/I/tables/T, instances/I/databases/D";
}

const char *creation_of_one(struct backend *backend, struct bytes name, struct bytes schema)
{
    const char *problem = create(backend, name, words_trim(schema));
    return problem == NULL ? NULL
                           : text_format(&backend->scratch,
                                         "\"%s\": %s",
                                         words_printable(&backend->scratch, name),
                                         problem);
}

const char *creation_of_settings(struct backend *backend)
{
    json_t *list = json_object_get(backend->json, "create");
    const char *problem = NULL;
    const bool has_schema =
        has_real_server(backend) &&
        json_string_length(json_object_get(json_array_get(list, 0), "schema")) > 0;
    for (size_t i = has_schema ? 1 : 0; problem == NULL && i < json_array_size(list); i++) {
        const json_t *item = json_array_get(list, i);
        problem = creation_of_one(backend,
                                  json_string_bytes(json_object_get(item, "name")),
                                  json_string_bytes(json_object_get(item, "schema")));
    }
    return problem;
}
