/* The streaming system behind insertAll. It keeps recent rows apart from the table's storage, and it
 * learns late that a table was created, replaced or truncated (BQI-08 to BQI-11). */
#include "models/bigquery/state.h"

bool bigquery_is_buffered(const struct bigquery *state, const struct row_details *row_or_null)
{
    return row_or_null != NULL && row_or_null->is_streamed &&
           world_now(state->env.world) - row_or_null->streamed_at <
               bigquery_option(state, OPTION_STREAMING_BUFFER);
}

const struct bigquery_streaming_buffer *bigquery_buffer_of(struct bigquery *state,
                                                           const struct table *table)
{
    struct bigquery_streaming_buffer *buffer = NULL;
    for (uint32_t i = 0; table->was_streamed_to && i < table->rows.count; i++) {
        const struct row_details *row = table->rows.items[i].details_or_null;
        if (!bigquery_is_buffered(state, row)) {
            continue;
        }
        if (buffer == NULL) {
            buffer = scratch_take(&state->scratch, sizeof(*buffer));
            buffer->oldest_entry_time = (uint64_t)state->converter.now / 1000 -
                                        (world_now(state->env.world) - row->streamed_at) / MS(1);
        }
        buffer->estimated_rows++;
        buffer->estimated_bytes += row->json.size;
    }
    return buffer;
}

void bigquery_stream_row(struct bigquery *state,
                         struct table *table,
                         struct table_row row,
                         struct partition partition,
                         const struct model_request *request)
{
    /* Request 0 stands for rows that the table had long before the run. */
    if (bigquery_follows_rows(state) && request->request != 0) {
        table->was_streamed_to = true;
        row.details_or_null->is_streamed = true;
        row.details_or_null->streamed_at = world_now(state->env.world);
    }
    bigquery_add_row(state, table, row, partition, request);
}

void bigquery_note_omission(const struct bigquery *state,
                            struct table_row row,
                            enum port_code code,
                            const struct model_request *request)
{
    const struct model_effect effect = {.kind = WORLD_REFUSED,
                                        .code = (uint8_t)code,
                                        .content.record = row.content.record,
                                        .request_or_null = request};
    if (state->env.world->reading_or_null != NULL && row.content.record != 0) {
        model_note(&state->env, &effect);
    }
}

/* It can have an old idea only of a table that it has seen. */
void bigquery_note_truncation(struct bigquery *state, struct table *table)
{
    if (table->was_streamed_to) {
        table->drops_inserts_until = nanos_add(world_now(state->env.world),
                                               bigquery_option(state, OPTION_INSERT_PROPAGATION));
    }
}

enum insert_route_outcome bigquery_route_insert(struct bigquery *state,
                                                const struct table *table,
                                                const struct model_request *request)
{
    const nanos now = world_now(state->env.world);
    const bool is_new = bigquery_may_set_back(state) && table->created_at > 0 &&
                        !table->was_streamed_to &&
                        now - table->created_at < bigquery_option(state, OPTION_INSERT_PROPAGATION);
    if (state->healed || !bigquery_follows_rows(state) ||
        (!is_new && now >= table->drops_inserts_until)) {
        return INSERT_ROUTE_CURRENT;
    }
    /* The catalogue's entry is for a table that the program has created itself. */
    const uint32_t route =
        is_new && table->is_provided
            ? bigquery_draw_unlisted(state, SITE_INSERT_ROUTE, INSERT_ROUTE_NOT_FOUND)
            : bigquery_draw_one(
                  state, SITE_INSERT_ROUTE, is_new ? INSERT_ROUTE_NOT_FOUND : INSERT_ROUTE_DROPPED);
    if (route == INSERT_ROUTE_NOT_FOUND) {
        state->setback_count++;
        model_note_partial_fault(&state->env, request, FAULT_REFUSED, PORT_NOT_FOUND);
    }
    return (enum insert_route_outcome)route;
}
