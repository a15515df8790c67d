/* A table's schema is the JSON of `bq show --schema`, or a whole table as `bq show --format=json`
 * prints it, which may have a primary key. Its dataset comes with it. */
#include "scenarios/read/services/creations.h"
#include "scenarios/read/workers/descriptions/document_google.h"

#include <stdlib.h>

static json_t *string_of(struct bytes text)
{
    return json_stringn((const char *)text.data, text.size);
}

/* NULL if the text is neither JSON nor YAML. */
static json_t *table_of(struct text_pool *scratch, struct bytes schema)
{
    struct document document = {.texts = scratch, .path = ""};
    const struct document_node *node = document_parse_one(&document, schema);
    node = node == NULL ? NULL : document_in_rest_form(&document, node);
    json_t *table = document.problem_or_null != NULL
                        ? NULL
                        : json_loads(document_json(&document, node), 0, NULL);
    table = json_is_array(table) ? json_pack("{s:o}", "fields", table) : table;
    return json_object_get(table, "fields") != NULL ? json_pack("{s:o}", "schema", table) : table;
}

struct creation bigquery_creation(struct text_pool *scratch, struct bytes name, struct bytes schema)
{
    struct bytes ids[3];
    if (!service_match(name, "projects/*/datasets/*/tables/*", ids)) {
        return (struct creation){0};
    }
    json_t *table = table_of(scratch, schema);
    if (json_object_get(table, "schema") == NULL) {
        json_decref(table);
        return (struct creation){
            .step_count = 1, .error_or_null = "give its schema as the JSON of `bq show --schema`"};
    }
    (void)json_object_set_new(table,
                              "tableReference",
                              json_pack("{s:o,s:o,s:o}",
                                        "projectId",
                                        string_of(ids[0]),
                                        "datasetId",
                                        string_of(ids[1]),
                                        "tableId",
                                        string_of(ids[2])));
    char *body = json_dumps(table, JSON_COMPACT);
    const char *path = text_format(scratch, "/%s/tables", text_copy(scratch, service_parent(name)));
    const struct http_request request = {.verb = BYTES_LITERAL("POST"),
                                         .path = bytes_of_text(path),
                                         .body = bytes_of_text(text_format(scratch, "%s", body))};
    free(body);
    json_decref(table);
    const struct rest_call call = served_bigquery.rest_request(scratch, &request);
    return (struct creation){.steps = {{call.method, call.payload}},
                             .step_count = 1,
                             .error_or_null = call.error_or_null};
}
