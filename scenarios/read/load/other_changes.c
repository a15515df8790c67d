#include "scenarios/read/load/other_changes.h"

#include "models/values/json_span.h"
#include "sim/os/words.h"

#include <inttypes.h>

static const struct form {
    const char *field;
    const char *beside_or_null; /* needed too, where plain rows may have such a field */
    const char *name;
} forms[] = {
    {"__deleted", NULL, "Debezium's ExtractNewRecordState"},
    {"__op", NULL, "Debezium's ExtractNewRecordState"},
    {"_ab_cdc_deleted_at", NULL, "Airbyte"},
    {"_sdc_deleted_at", NULL, "Singer"},
    {"_fivetran_deleted", NULL, "Fivetran"},
    {"_peerdb_is_deleted", NULL, "PeerDB"},
    {"_hoodie_is_deleted", NULL, "Hudi"},
    {"_change_type", NULL, "Delta Lake or Iceberg"},
    {"METADATA$ACTION", NULL, "a Snowflake stream"},
    {"__$operation", NULL, "SQL Server"},
    {"_metadata_deleted", NULL, "Datastream"},
    {"source_metadata", "payload", "Datastream"},
    {"op_type", "op_ts", "GoldenGate"},
    {"op_type", "after", "GoldenGate"},
    {"operationType", "documentKey", "a MongoDB change stream"},
    {"eventName", "dynamodb", "a DynamoDB stream"},
    {"modType", "tableName", "a Spanner change stream"},
    {"mod_type", "mods", "a Spanner change stream"},
    {"action", "columns", "wal2json"},
    {"after", "updated", "a CockroachDB changefeed"},
    {"after", "op", "Debezium, with rows that are not JSON objects or an unknown operation"},
    {"data", "op", "Flink CDC"},
};

static const struct form *form_of(struct bytes row, const char *data_fields)
{
    static const struct form dms = {"metadata", NULL, "AWS DMS"};
    const struct bytes inner = span_member(row, "payload");
    row = span_member(row, "schema").size > 0 && span_is(inner, '{') ? inner : row;
    for (const struct form *form = forms; form < forms + ARRAY_COUNT(forms); form++) {
        if (span_member(row, form->field).size > 0 &&
            (form->beside_or_null == NULL || span_member(row, form->beside_or_null).size > 0) &&
            !words_contain(data_fields, bytes_of_text(form->field))) {
            return form;
        }
    }
    return span_member(span_member(row, dms.field), "record-type").size > 0 ? &dms : NULL;
}

enum err
other_changes_refuse(struct reader *reader, const struct json_rows *rows, const char *data_fields)
{
    for (size_t i = 0; i < rows->count; i++) {
        const struct form *form = form_of(span_parse(rows->items[i].text), data_fields);
        if (form != NULL) {
            return reader_say(
                reader,
                ERR_INVALID,
                "",
                "line %" PRIu32 ": \"%s\" marks a change event of %s, which is not "
                "read; allowed: events of Debezium, Canal or Maxwell. If the field is "
                "data, name it in --compare or the contract's fields",
                rows->items[i].line,
                form->field,
                form->name);
        }
    }
    return ERR_OK;
}
