/* Rows in protobuf's wire form, as the writer's schema of their connection says (BQW-10, BQW-17, BQW-24).
 * A row is kept by its table's columns (values/cell.h), so a value that went into another column, or
 * into none, makes another row. */
#include "models/bigquery/state.h"
#include "models/clause_probe.h"
#include "sinks/base/digest.h"

static const void *clone(struct model_scratch *scratch,
                         const struct port_message *message,
                         const void *value,
                         uint64_t *digest)
{
    const size_t size = port_clone_size(message, value);
    return port_clone_into(message, value, scratch_take(scratch, size), size, digest);
}

static void take_descriptor(struct bigquery *state,
                            struct connection *connection,
                            const struct bigquery_descriptor *descriptor)
{
    CLAUSE_APPLIES("BQW-09");
    const struct port_message *type = &bigquery_descriptor_message;
    if (connection->descriptor != NULL &&
        (port_equal(type, connection->descriptor, descriptor) ||
         (!connection->stream->is_default &&
          bigquery_reading(state, OPTION_LATER_SCHEMA, SITE_LATER_SCHEMA_READING) ==
              LATER_SCHEMA_IGNORED))) {
        return;
    }
    uint64_t digest = 0;
    scratch_reset(&connection->scratch);
    connection->descriptor = clone(&connection->scratch, type, descriptor, &digest);
    connection->bound_to = NULL;
    state->digest = digest_fold(state->digest, digest);
}

/* A connection outlives the columns of a table that is replaced or made anew. */
static void bind(const struct bigquery *state, struct connection *connection)
{
    const struct table *table = connection->stream->table;
    connection->bound_to = table->schemas;
    connection->binder = (struct binder){
        .scratch = &connection->scratch,
        .descriptor = connection->descriptor,
        .takes_changes = connection->stream->is_default && table->key.count > 0,
    };
    connection->binding =
        binding_of_descriptor(&connection->binder,
                              table->columns,
                              bigquery_known_schema(state, table, connection->opened_at)->fields);
}

/* Which columns get their default where a row leaves a field out (BQT-07, BQW-24). */
static void choose_defaults(struct connection *connection,
                            const struct bigquery_append_rows_request *append)
{
    struct binding *binding = connection->binding;
    if (append->default_missing_value_interpretation != BIGQUERY_MISSING_AS_BEFORE) {
        connection->fills_defaults =
            append->default_missing_value_interpretation == BIGQUERY_MISSING_IS_DEFAULT;
    }
    for (uint32_t i = 0; i < binding->columns.count; i++) {
        CLAUSE_APPLIES("BQW-24 BQT-07");
        binding->bound[i].takes_default =
            binding->bound[i].number == 0 || connection->fills_defaults;
    }
    for (uint32_t i = 0; i < append->missing_value_interpretations.count; i++) {
        const struct bigquery_missing_value_entry *entry =
            append->missing_value_interpretations.items[i];
        const uint32_t index = bigquery_find_column(binding->columns, entry->key, 0);
        if (index < binding->columns.count && binding->bound[index].number != 0) {
            binding->bound[index].takes_default = entry->value == BIGQUERY_MISSING_IS_DEFAULT;
        }
    }
}

enum schema_fit bigquery_take_schema(struct bigquery *state,
                                     struct connection *connection,
                                     const struct model_request *request)
{
    const struct bigquery_append_rows_request *append = request->payload;
    const struct bigquery_proto_data *data = append->proto_rows;
    if (data != NULL && data->writer_schema != NULL &&
        data->writer_schema->proto_descriptor != NULL) {
        take_descriptor(state, connection, data->writer_schema->proto_descriptor);
    }
    if (connection->descriptor == NULL) {
        (void)field_error_set(&connection->binder.error, "the first request needs a writer schema");
        return SCHEMA_WRONG;
    }
    if (connection->bound_to != connection->stream->table->schemas) {
        bind(state, connection);
    }
    choose_defaults(connection, append);
    return connection->binder.fit;
}

bool bigquery_convert_row(struct bigquery *state,
                          const struct connection *connection,
                          struct bytes row,
                          struct bytes *stored)
{
    return binding_convert(connection->binding, &state->converter, row, stored) &&
           bigquery_change_is_valid(&connection->binder, row, &state->converter.error);
}
