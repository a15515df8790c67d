/* datasets.list, tables.list and datasets.delete (BQT-09). */
#include "models/bigquery/state.h"
#include "models/clause_probe.h"
#include "models/freedoms.h"

#define PAGE_ITEMS_DEFAULT 50u

struct found {
    void **references; /* struct bigquery_table_reference, by name */
    uint32_t count;
};

static int by_name(const void *first, const void *second)
{
    const struct bigquery_table_reference *a = first;
    const struct bigquery_table_reference *b = second;
    const int order = bytes_compare(a->dataset_id, b->dataset_id);
    return order != 0 ? order : bytes_compare(a->table_id, b->table_id);
}

/* The tables of a dataset or, without one, the datasets of a project. */
static struct found find_all(struct bigquery *state, struct bytes project, struct bytes dataset)
{
    const uint32_t count = world_resource_count(state->env.world);
    struct found found = {.references = SCRATCH_NEW(&state->scratch, void *, count)};
    for (uint32_t resource = 1; resource <= count; resource++) {
        const struct named *named = arena_array_find(&state->named, resource, sizeof(*named));
        if (named != NULL && named->table != NULL) {
            bigquery_expire_table(state, named->table);
        }
        if (named == NULL ||
            (dataset.size > 0 ? named->table == NULL || !named->table->exists
                              : named->dataset == NULL || !named->dataset->exists)) {
            continue;
        }
        struct bigquery_table_reference *reference =
            scratch_take(&state->scratch, sizeof(*reference));
        *reference = bigquery_reference_of(world_resource_name(state->env.world, resource));
        if (bytes_equal(reference->project_id, project) &&
            (dataset.size == 0 || bytes_equal(reference->dataset_id, dataset))) {
            found.references[found.count++] = reference;
        }
    }
    scratch_sort(&state->scratch, found.references, found.count, by_name);
    return found;
}

void bigquery_list(struct bigquery *state,
                   const struct model_request *request,
                   struct model_replies *replies)
{
    const struct bigquery_list_request *list = request->payload;
    const struct bigquery_dataset_reference dataset = {list->dataset_id, list->project_id};
    if (list->dataset_id.size > 0 &&
        bigquery_find_dataset(state, dataset, request, replies) == NULL) {
        return;
    }
    const struct found found = find_all(state, list->project_id, list->dataset_id);
    const uint32_t wanted = list->max_results > 0 ? list->max_results : PAGE_ITEMS_DEFAULT;
    const void **items = SCRATCH_NEW(&state->scratch, const void *, found.count);
    struct bigquery_listing *listing = scratch_take(&state->scratch, sizeof(*listing));
    *listing = (struct bigquery_listing){.items.items = items, .total_items = found.count};
    for (uint64_t i = list->start_index; i < found.count && listing->items.count < wanted; i++) {
        items[listing->items.count++] = found.references[i];
    }
    listing->items.count = freedom_draw(&state->env, listing->items.count).count;
    model_reply(replies, PORT_OK, listing);
}

void bigquery_delete_dataset(struct bigquery *state,
                             const struct model_request *request,
                             struct model_replies *replies)
{
    const struct bigquery_delete_dataset_request *delete = request->payload;
    const struct bigquery_dataset_reference named = {delete->dataset_id, delete->project_id};
    struct dataset *dataset = bigquery_find_dataset(state, named, request, replies);
    if (dataset == NULL) {
        return;
    }
    const struct found tables = find_all(state, delete->project_id, delete->dataset_id);
    if (tables.count > 0 && !delete->delete_contents) {
        CLAUSE_APPLIES("BQT-09");
        bigquery_refuse(
            state, request, PORT_INVALID_ARGUMENT, BIGQUERY_REASON_RESOURCE_IN_USE, replies);
        bigquery_explain(replies, "Dataset is still in use: ", delete->dataset_id);
        return;
    }
    for (uint32_t i = 0; i < tables.count; i++) {
        bigquery_drop_table(state, bigquery_table_named(state, tables.references[i]), request);
    }
    *dataset =
        (struct dataset){.was_deleted = true, .location = state->env.options[OPTION_LOCATION].text};
    model_reply(replies, PORT_OK, NULL);
}
