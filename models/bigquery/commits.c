/* BatchCommitWriteStreams: the rows of finalized PENDING streams become readable, all or none (BQW-38 to
 * BQW-43). The status is OK either way: only a commit time says that it was done.
 *
 *   a stream is                          its error
 *   unknown, or of another table         STREAM_NOT_FOUND
 *   not PENDING                          INVALID_STREAM_TYPE
 *   past its time, or not finalized      INVALID_STREAM_STATE
 *   committed                            STREAM_ALREADY_COMMITTED; by reading none, if all of them are
 */
#include "models/bigquery/state.h"
#include "models/clause_probe.h"

/* What the streams of a request come to. */
struct survey {
    struct bigquery_stream_error *errors;
    const void **items;
    uint32_t error_count;
    uint32_t committed_count;
    uint64_t bytes;
};

static enum bigquery_storage_error
error_of(struct bigquery *state, const struct table *table, struct stream *stream_or_null)
{
    if (stream_or_null == NULL || stream_or_null->table != table) {
        return BIGQUERY_STREAM_NOT_FOUND;
    }
    if (stream_or_null->type != BIGQUERY_PENDING) {
        return BIGQUERY_INVALID_STREAM_TYPE;
    }
    if (bigquery_stream_is_over(state, stream_or_null) || !stream_or_null->finalized) {
        return BIGQUERY_INVALID_STREAM_STATE;
    }
    CLAUSE_APPLIES("BQW-42");
    return stream_or_null->committed ? BIGQUERY_STREAM_ALREADY_COMMITTED
                                     : BIGQUERY_STORAGE_ERROR_NONE;
}

static struct survey
survey_of(struct bigquery *state, const struct table *table, const struct port_texts *names)
{
    struct survey survey = {0};
    survey.errors = scratch_take(&state->scratch, names->count * sizeof(survey.errors[0]));
    survey.items = scratch_take(&state->scratch, names->count * sizeof(survey.items[0]));
    for (uint32_t i = 0; i < names->count; i++) {
        struct stream *stream = bigquery_stream_of(state, names->items[i]);
        const enum bigquery_storage_error error = error_of(state, table, stream);
        if (error == BIGQUERY_STORAGE_ERROR_NONE) {
            survey.bytes += stream->bytes;
            continue;
        }
        CLAUSE_APPLIES("BQW-41");
        survey.errors[survey.error_count] =
            (struct bigquery_stream_error){error, bigquery_keep(state, names->items[i])};
        survey.items[survey.error_count] = &survey.errors[survey.error_count];
        survey.error_count++;
        survey.committed_count += error == BIGQUERY_STREAM_ALREADY_COMMITTED ? 1u : 0u;
    }
    return survey;
}

/* A stream is committed once, however often it is named (BQW-42). */
static void commit_all(struct bigquery *state,
                       const struct port_texts *names,
                       const struct model_request *request)
{
    for (uint32_t i = 0; i < names->count; i++) {
        struct stream *stream = bigquery_stream_of(state, names->items[i]);
        if (!stream->committed) {
            bigquery_stream_commit(state, stream, request);
        }
        state->committed = (struct bigquery_batch_commit_response){
            .commit_time = bigquery_commit_time(state, stream)};
    }
}

void bigquery_batch_commit(struct bigquery *state,
                           const struct model_request *request,
                           struct model_replies *replies)
{
    const struct bigquery_batch_commit_request *commit = request->payload;
    const struct port_texts *names = &commit->write_streams;
    const struct table *table = bigquery_table_of(state, commit->parent);
    if (!bigquery_table_answers(state, table, false, request, replies) ||
        !bigquery_table_permits(state, table, request, replies)) {
        return;
    }
    const struct survey survey = survey_of(state, table, names);
    if (names->count == 0 || names->count > bigquery_option(state, OPTION_COMMIT_STREAMS) ||
        survey.bytes > bigquery_option(state, OPTION_COMMIT_BYTES)) {
        CLAUSE_APPLIES("BQW-39");
        bigquery_refuse(
            state, request, PORT_INVALID_ARGUMENT, BIGQUERY_STORAGE_ERROR_NONE, replies);
        return;
    }
    if (survey.error_count == 0 ||
        (survey.committed_count == names->count &&
         bigquery_reading(state, OPTION_RECOMMIT, SITE_RECOMMIT_READING) == RECOMMIT_OK)) {
        CLAUSE_APPLIES("BQW-38 BQW-40 BQW-43");
        commit_all(state, names, request);
    } else {
        state->committed = (struct bigquery_batch_commit_response){
            .stream_errors = {survey.items, survey.error_count}};
    }
    model_reply(replies, PORT_OK, &state->committed);
}
