/* The resumable upload of a load's file. The job exists only once the last byte has come (BQJ-43). */
#include "models/bigquery/job_reasons.h"
#include "models/bigquery/state.h"
#include "models/clause_probe.h"
#include "models/storage/content.h"
#include "models/values/scan.h"
#include "sinks/base/digest.h"

#include <inttypes.h>

#define UPLOAD_NAME "upload-"
#define CHUNK_UNIT  ((size_t)256 << 10)

struct upload {
    struct bigquery_insert_job_request *insert;
    struct content content;
    const struct job *job_or_null;
    uint32_t session; /* the outcome of SITE_UPLOAD_SESSION */
};

static void reply_upload(struct bigquery *state,
                         uint32_t number,
                         const struct upload *upload,
                         struct model_replies *replies)
{
    struct bigquery_upload *answer = scratch_take(&state->scratch, sizeof(*answer));
    *answer = (struct bigquery_upload){
        .upload_id = scratch_format(&state->scratch, UPLOAD_NAME "%" PRIu32, number),
        .persisted_size = upload->content.size,
        .job = upload->job_or_null == NULL ? NULL : bigquery_job_answer(state, upload->job_or_null),
    };
    model_reply(replies, PORT_OK, answer);
}

static struct upload *upload_at(struct bigquery *state, uint32_t number)
{
    return arena_array_at(&state->uploads, state->env.world->arena, number, sizeof(struct upload));
}

void bigquery_start_upload(struct bigquery *state,
                           const struct model_request *request,
                           struct model_replies *replies)
{
    struct upload *upload = upload_at(state, ++state->upload_count);
    upload->insert = scratch_keep_message(
        &state->scratch, &bigquery_insert_job_request_message, request->payload);
    state->digest = digest_fold(state->digest, state->upload_count);
    reply_upload(state, state->upload_count, upload, replies);
}

/* False: the call was answered with an error. */
static bool take_chunk(struct bigquery *state,
                       struct upload *upload,
                       const struct model_request *request,
                       struct model_replies *replies)
{
    const struct bigquery_upload_request *chunk = request->payload;
    struct bytes data = content_news(&upload->content, chunk->offset, chunk->data);
    if (data.size > CONTENT_SIZE_MAX - upload->content.size) {
        bigquery_refuse(state, request, PORT_UNIMPLEMENTED, BIGQUERY_REASON_NONE, replies);
        bigquery_explain(replies, CONTENT_TOO_LARGE, (struct bytes){0});
        return false;
    }
    if (!chunk->is_last && chunk->data.size > 0 && chunk->data.size < CHUNK_UNIT) {
        CLAUSE_APPLIES("BQJ-46");
        bigquery_refuse(state, request, PORT_INVALID_ARGUMENT, BIGQUERY_REASON_INVALID, replies);
        bigquery_explain(
            replies, "Only the last chunk may have fewer than 262144 bytes", (struct bytes){0});
        return false;
    }
    const bool is_cut = data.size > 0 && bigquery_draw(state, SITE_UPLOAD) == UPLOAD_CUT;
    data.size = is_cut ? data.size / 2 : data.size;
    if (is_cut || !chunk->is_last) {
        data = content_whole_units(&upload->content, data, CHUNK_UNIT);
    }
    content_add(state->env.world->arena, &upload->content, data);
    state->digest = digest_fold(state->digest, digest_bytes(data));
    if (is_cut) {
        model_note_partial_fault(&state->env, request, FAULT_STREAM_CUT, PORT_UNAVAILABLE);
        model_reply(replies, PORT_UNAVAILABLE, NULL);
    }
    return !is_cut;
}

/* False: the job was refused. */
static bool finish(struct bigquery *state,
                   struct upload *upload,
                   const struct model_request *request,
                   struct model_replies *replies)
{
    struct bigquery_insert_job_request insert = *upload->insert;
    insert.has_media = true;
    insert.media = content_view(&upload->content);
    CLAUSE_APPLIES("BQJ-43");
    upload->job_or_null = bigquery_submit_job(state, &insert, request, replies);
    if (upload->job_or_null != NULL) {
        content_release(state->env.world->arena, &upload->content);
    }
    return upload->job_or_null != NULL;
}

/* BQJ-45. A session that has started its job is kept. */
static bool
is_lost(struct bigquery *state, struct upload *upload, const struct model_request *request)
{
    if (upload->session != UPLOAD_SESSION_KEPT || upload->job_or_null != NULL) {
        return upload->session != UPLOAD_SESSION_KEPT;
    }
    upload->session = bigquery_draw(state, SITE_UPLOAD_SESSION);
    if (upload->session != UPLOAD_SESSION_KEPT) {
        model_note_partial_fault(&state->env, request, FAULT_REFUSED, PORT_NOT_FOUND);
        content_release(state->env.world->arena, &upload->content);
    }
    return upload->session != UPLOAD_SESSION_KEPT;
}

void bigquery_upload(struct bigquery *state,
                     const struct model_request *request,
                     struct model_replies *replies)
{
    const struct bigquery_upload_request *chunk = request->payload;
    struct bytes id = chunk->upload_id;
    int64_t number = 0;
    const bool is_known = scan_text(&id, UPLOAD_NAME) && scan_number(&id, 9, &number) &&
                          id.size == 0 && number >= 1 && number <= state->upload_count;
    struct upload *upload = is_known ? upload_at(state, (uint32_t)number) : NULL;
    if (!is_known || is_lost(state, upload, request)) {
        const bool is_gone = is_known && upload->session == UPLOAD_SESSION_GONE;
        bigquery_refuse(state,
                        request,
                        PORT_NOT_FOUND,
                        is_gone ? BIGQUERY_REASON_UPLOAD_GONE : BIGQUERY_REASON_NOT_FOUND,
                        replies);
        bigquery_explain(replies, "Not found: Upload ", chunk->upload_id);
        return;
    }
    const bool is_open = upload->job_or_null == NULL;
    const bool leaves_gap = chunk->offset > upload->content.size;
    if (is_open && leaves_gap && chunk->data.size > 0) {
        bigquery_refuse(state, request, PORT_OUT_OF_RANGE, BIGQUERY_REASON_INVALID, replies);
        bigquery_explain(replies, "The chunk starts behind the uploaded bytes", (struct bytes){0});
        return;
    }
    if (!is_open || leaves_gap ||
        (take_chunk(state, upload, request, replies) &&
         (!chunk->is_last || finish(state, upload, request, replies)))) {
        reply_upload(state, (uint32_t)number, upload, replies);
    }
}
