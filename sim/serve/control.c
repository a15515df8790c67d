/* The control endpoint, /sinkproof/ACTION: how a test scripts faults, moves time and reports what
 * only it knows. An action returns NULL, or what is wrong, and then it has changed nothing. */
#include "sim/os/duration.h"
#include "sim/os/words.h"
#include "sim/serve/backend.h"
#include "sim/serve/verdict.h"

#include <inttypes.h>
#include <stdlib.h>

typedef const char *control_action(struct backend *backend, json_t *body);

static const char *script_faults(struct backend *backend, json_t *body)
{
    json_t *list = json_object_get(body, "faults");
    if (!json_is_string(list) || json_string_length(list) == 0) {
        return "expected {\"faults\": \"METHOD[@DESTINATION][#N]=FAULT,...\"}";
    }
    return fault_plan_script(&backend->plan, &backend->scratch, json_string_bytes(list));
}

static const char *advance(struct backend *backend, json_t *body)
{
    const char *text = json_string_value(json_object_get(body, "by"));
    nanos duration = 0;
    if (text == NULL || duration_parse(text, &duration) != ERR_OK ||
        duration > BACKEND_TIME_MAX - backend->skipped) {
        return "expected {\"by\": \"2h\"} with ms, s, m or h, and at most ten years in one run";
    }
    backend->skipped += duration;
    backend_run_until(backend, backend->sched.now + duration);
    return NULL;
}

static const char *heal(struct backend *backend, json_t *body)
{
    (void)body;
    backend_heal(backend);
    return NULL;
}

static struct bytes text_of_key(struct text_pool *scratch, json_t *key)
{
    return json_is_integer(key) ? bytes_of_text(text_format(
                                      scratch, "%" JSON_INTEGER_FORMAT, json_integer_value(key)))
                                : json_string_bytes(key);
}

/* A key of several fields is an array. A repeated key stands for all its versions. */
static record_id expected_record(struct backend *backend, json_t *key)
{
    struct bytes fields[KEY_FIELDS_MAX] = {text_of_key(&backend->scratch, key)};
    const size_t count = json_is_array(key) ? json_array_size(key) : 1;
    if (count == 0 || count > KEY_FIELDS_MAX) {
        return 0;
    }
    for (size_t i = 0; i < json_array_size(key); i++) {
        fields[i] = text_of_key(&backend->scratch, json_array_get(key, i));
    }
    return records_find_expected(&backend->records, keys_join(&backend->scratch, fields, count));
}

static const char *
apply_to_keys(struct backend *backend, json_t *body, void (*apply)(struct records *, record_id))
{
    json_t *keys = json_object_get(body, "keys");
    if (!json_is_array(keys)) {
        return "expected {\"keys\": [...]}";
    }
    for (size_t i = 0; i < json_array_size(keys); i++) {
        if (expected_record(backend, json_array_get(keys, i)) == 0) {
            return text_format(
                &backend->scratch, "keys[%zu] is not the key of an expected record", i);
        }
    }
    for (size_t i = 0; i < json_array_size(keys); i++) {
        for (record_id id = expected_record(backend, json_array_get(keys, i)); id != 0;
             id = records_at(&backend->records, id)->next) {
            apply(&backend->records, id);
        }
    }
    return NULL;
}

static const char *cover_prefix(struct backend *backend, json_t *count)
{
    struct records *records = &backend->records;
    const uint32_t expected = BUFFER_COUNT(&records->expected, record_id);
    if (!json_is_integer(count) || json_integer_value(count) < 0 ||
        json_integer_value(count) > expected) {
        return text_format(&backend->scratch,
                           "\"records\" must be 0 to %" PRIu32 ", the number of expected records",
                           expected);
    }
    for (uint32_t i = 0; i < json_integer_value(count); i++) {
        records_cover(records, *BUFFER_AT(&records->expected, record_id, i));
    }
    return NULL;
}

static const char *checkpoint(struct backend *backend, json_t *body)
{
    json_t *count = json_object_get(body, "records");
    const char *problem =
        count != NULL ? cover_prefix(backend, count) : apply_to_keys(backend, body, records_cover);
    if (problem == NULL) {
        *BUFFER_ADD(&backend->records.checkpoints, struct served_checkpoint) =
            (struct served_checkpoint){backend->journal.count, backend->records.covered_count};
    }
    return problem;
}

static void allow_drop(struct records *records, record_id id)
{
    records_at(records, id)->may_be_dropped = true;
}

static const char *dropped(struct backend *backend, json_t *body)
{
    return apply_to_keys(backend, body, allow_drop);
}

static const char *create(struct backend *backend, json_t *body)
{
    json_t *name = json_object_get(body, "name");
    json_t *schema = json_object_get(body, "schema");
    if (!json_is_string(name) || json_object_size(body) != (schema == NULL ? 1 : 2)) {
        return "expected {\"name\": \"projects/...\"}, with a \"schema\" for a table or database";
    }
    char *dumped = json_is_array(schema) || json_is_object(schema) ? json_dumps(schema, 0) : NULL;
    const char *problem =
        creation_of_one(backend,
                        json_string_bytes(name),
                        dumped != NULL ? bytes_of_text(dumped) : json_string_bytes(schema));
    free(dumped);
    return problem;
}

/* Settings are texts, as on the command line. Rows may also be a list. */
static bool put_setting(json_t *settings, const char *name, json_t *value)
{
    if (json_is_null(value) || json_is_false(value)) {
        (void)json_object_del(settings, name);
        return true;
    }
    if (json_is_object(json_array_get(value, 0))) {
        char *rows = json_dumps(value, 0);
        const bool is_set = json_object_set_new(settings, name, json_string(rows)) == 0;
        free(rows);
        return is_set;
    }
    json_t *text = json_is_integer(value)
                       ? json_sprintf("%" JSON_INTEGER_FORMAT, json_integer_value(value))
                   : json_is_true(value)   ? json_string("yes")
                   : json_is_string(value) ? json_incref(value)
                                           : NULL;
    return json_object_set_new(settings, name, text) == 0;
}

static const char *reset(struct backend *backend, json_t *body)
{
    static const char names[] =
        "seed faults guarantee key compare destination order-by allow-unjudged added "
        "changelog route-by routes on-failure dead-letters bad-rows skipped-rows rejected-rows";
    json_t *settings = json_deep_copy(backend->first_json);
    const char *problem = json_is_object(body) ? NULL : "expected an object of settings";
    for (void *at = json_object_iter(body); at != NULL; at = json_object_iter_next(body, at)) {
        const struct bytes name = bytes_of_text(json_object_iter_key(at));
        if (!words_contain(names, name) ||
            !put_setting(settings, json_object_iter_key(at), json_object_iter_value(at))) {
            problem = text_format(&backend->scratch,
                                  "\"%s\": allowed: a text, number or boolean for any of %s",
                                  words_printable(&backend->scratch, name),
                                  names);
        }
    }
    problem = problem != NULL ? problem : backend_request_reset(backend, settings);
    json_decref(settings);
    return problem;
}

static json_t *array_of(struct lines lines)
{
    json_t *array = json_array();
    for (size_t i = 0; i < lines.count; i++) {
        (void)json_array_append_new(array, json_string(lines.items[i]));
    }
    return array;
}

/* The body may say with which error the client stopped. */
static json_t *judge(struct backend *backend, struct bytes content)
{
    json_t *body = json_loadb((const char *)content.data, content.size, 0, NULL);
    const struct bytes error = json_string_bytes(json_object_get(body, "error"));
    const char *unfinished = error.size == 0
                                 ? NULL
                                 : text_format(&backend->scratch,
                                               "the client failed: %s",
                                               words_printable(&backend->scratch, error));
    json_decref(body);
    backend_heal(backend);
    backend->client_end = unfinished == NULL ? CLIENT_END_OTHER : CLIENT_END_FAILED;
    const struct served_verdict verdict = verdict_judge(backend, unfinished, &backend->scratch);
    return json_pack("{s:s,s:s,s:s,s:o,s:b}",
                     "verdict",
                     report_verdict_name(verdict.verdict),
                     "message",
                     verdict.message,
                     "report",
                     verdict_text(&verdict, &backend->scratch),
                     "faults",
                     array_of(verdict.faults),
                     "acceptable",
                     verdict.verdict == REPORT_NO_VIOLATION || verdict_is_void(&verdict));
}

static json_t *status(const struct backend *backend)
{
    json_t *faults = json_array();
    for (uint32_t i = 0; i < BUFFER_COUNT(&backend->plan.fired, struct fired_fault); i++) {
        (void)json_array_append_new(
            faults, json_string(BUFFER_AT(&backend->plan.fired, struct fired_fault, i)->text));
    }
    return json_pack("{s:I,s:o}", "requests", (json_int_t)backend->request_count, "faults", faults);
}

static const char *expect(struct backend *backend, struct bytes content)
{
    struct scenario_fault fault;
    if (records_expect(&backend->records, content, "body", &fault) != ERR_OK) {
        return words_printable(&backend->scratch, bytes_of_text(fault.message));
    }
    return NULL;
}

static const char *post(struct backend *backend, struct bytes name, struct bytes content)
{
    static const struct {
        const char *name;
        control_action *action;
        bool has_one_field;
    } actions[] = {
        {"advance", advance, true},
        {"checkpoint", checkpoint, true},
        {"create", create, false},
        {"dropped", dropped, true},
        {"faults", script_faults, true},
        {"heal", heal, true},
        {"reset", reset, false},
    };
    if (words_equal(name, "expect")) {
        return expect(backend, content);
    }
    for (size_t i = 0; i < ARRAY_COUNT(actions); i++) {
        if (words_equal(name, actions[i].name)) {
            json_t *body =
                content.size == 0
                    ? json_object()
                    : json_loadb(
                          (const char *)content.data, content.size, JSON_REJECT_DUPLICATES, NULL);
            const char *problem = actions[i].has_one_field && json_object_size(body) > 1
                                      ? "the body has more than one field"
                                      : actions[i].action(backend, body);
            json_decref(body);
            return problem;
        }
    }
    return "no such action; allowed: advance, checkpoint, create, dropped, expect, faults, finish, "
           "heal, reset, status, verdict";
}

json_t *
control_handle(struct backend *backend, const struct http_request *request, const char **problem)
{
    struct bytes name = request->path;
    if (!words_skip(&name, "/sinkproof/")) {
        return NULL;
    }
    const bool is_post = words_equal(request->verb, "POST");
    if (words_equal(name, "status")) {
        return status(backend);
    }
    if (is_post && (words_equal(name, "finish") || words_equal(name, "verdict"))) {
        backend->finish_requested |= words_equal(name, "finish");
        return judge(backend, request->body);
    }
    const char *cause = is_post ? post(backend, name, request->body) : "use POST";
    if (cause == NULL) {
        return json_object();
    }
    backend->has_refused_control = true;
    *problem = text_format(
        &backend->scratch, "%s: %s", words_printable(&backend->scratch, request->path), cause);
    return NULL;
}
