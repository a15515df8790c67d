/* Objects that are made of other objects (GCS-18, GCS-19). */
#include "models/clause_probe.h"
#include "models/storage/state.h"

#include <inttypes.h>

#define SOURCES_MAX 32u

void storage_compose_object(struct storage *state,
                            const struct model_request *request,
                            struct model_replies *replies)
{
    const struct storage_compose_object_request *compose = request->payload;
    CLAUSE_APPLIES("GCS-18");
    if (compose->sources.count == 0 || compose->sources.count > SOURCES_MAX) {
        storage_refuse(state, request, PORT_INVALID_ARGUMENT, replies);
        return;
    }
    struct bytes parts[SOURCES_MAX];
    size_t size = 0;
    struct object_traits traits = {0};
    for (uint32_t i = 0; i < compose->sources.count; i++) {
        const struct object *source =
            storage_source(state, compose->sources.items[i], request, replies);
        if (source == NULL) {
            return;
        }
        parts[i] = content_view(&source->content);
        size += parts[i].size;
        const uint32_t count = source->traits.component_count;
        const uint64_t sum = (uint64_t)traits.component_count + (count > 0 ? count : 1);
        traits.component_count = sum < INT32_MAX ? (uint32_t)sum : INT32_MAX;
        if (size > CONTENT_SIZE_MAX) {
            (void)model_fail(replies, PORT_UNIMPLEMENTED, CONTENT_TOO_LARGE);
            return;
        }
    }
    const struct storage_object *stored =
        storage_store(state,
                      compose->destination,
                      (struct port_texts){parts, compose->sources.count},
                      traits,
                      request,
                      replies);
    if (stored != NULL) {
        model_reply(replies, PORT_OK, stored);
    }
}

/* Within a bucket, location and storage class are the same, and one call is enough. */
static bool pauses(struct storage *state, const struct storage_rewrite_object_request *rewrite)
{
    return !rewrite->is_copy && rewrite->rewrite_token.size == 0 &&
           !bytes_equal(rewrite->source->bucket, rewrite->destination->resource->bucket) &&
           storage_draw(state, SITE_REWRITE) == REWRITE_UNFINISHED;
}

void storage_rewrite_object(struct storage *state,
                            const struct model_request *request,
                            struct model_replies *replies)
{
    const struct storage_rewrite_object_request *rewrite = request->payload;
    if (rewrite->source == NULL || rewrite->destination == NULL ||
        rewrite->destination->resource == NULL) {
        storage_refuse(state, request, PORT_INVALID_ARGUMENT, replies);
        return;
    }
    const struct object *source = storage_source(state, rewrite->source, request, replies);
    if (source == NULL) {
        return;
    }
    const struct storage_object *target = rewrite->destination->resource;
    if (s3_has_name(target->bucket) && target->attributes.size == 0 &&
        bytes_equal(target->bucket, rewrite->source->bucket) &&
        bytes_equal(
            target->name,
            rewrite->source->object)) { /* it would change nothing, and MinIO refuses it too */
        storage_refuse(state, request, PORT_INVALID_ARGUMENT, replies);
        return;
    }
    CLAUSE_APPLIES("GCS-19");
    const struct bytes token =
        scratch_format(&state->scratch, "rewrite-%" PRId64, source->generation);
    if (rewrite->rewrite_token.size > 0 && !bytes_equal(rewrite->rewrite_token, token)) {
        storage_refuse_as_gone(state, request, replies);
        return;
    }
    const struct bytes content = content_view(&source->content);
    struct storage_rewrite_response *response = scratch_take(&state->scratch, sizeof(*response));
    *response = (struct storage_rewrite_response){.object_size = (int64_t)content.size};
    if (pauses(state, rewrite)) {
        response->total_bytes_rewritten = response->object_size / 2;
        response->rewrite_token = token;
        model_reply(replies, PORT_OK, response);
        return;
    }
    response->total_bytes_rewritten = response->object_size;
    /* In S3 a copy is one part, and its ETag says so. */
    const struct object_traits traits =
        s3_has_name(rewrite->source->bucket)
            ? (struct object_traits){.attributes = source->traits.attributes}
            : source->traits;
    response->resource = storage_store(
        state, rewrite->destination, (struct port_texts){&content, 1}, traits, request, replies);
    if (response->resource != NULL) {
        model_reply(replies, PORT_OK, response);
    }
}
