/* The multipart uploads of S3 (S3-03 to S3-05). s3.h has the form of their requests. */
#include "models/clause_probe.h"
#include "models/storage/state.h"
#include "sinks/base/digest.h"
#include "sinks/base/format.h"

#include <inttypes.h>

#define PART_SIZE_MIN ((size_t)5 << 20)

struct part {
    bool is_there;
    uint8_t md5[MD5_SIZE];
    struct content content;
};

struct s3_upload {
    struct s3_upload *next;
    struct bytes name;
    struct object_traits traits;
    struct arena_array parts; /* struct part by number */
    uint32_t number_max;
};

static void refuse(struct storage *state,
                   const struct model_request *request,
                   enum s3_reason reason,
                   struct model_replies *replies)
{
    storage_refuse(state,
                   request,
                   reason == S3_NO_SUCH_UPLOAD ? PORT_NOT_FOUND : PORT_INVALID_ARGUMENT,
                   replies);
    replies->items[replies->count - 1].status.causes[0].reason = (uint16_t)reason;
}

static bool is_part_number(int64_t number)
{
    return number >= 1 && number <= S3_PARTS_MAX;
}

static struct part *part_at(struct storage *state, struct s3_upload *upload, int64_t number)
{
    CHECK(is_part_number(number));
    return arena_array_at(
        &upload->parts, state->env.world->arena, (uint32_t)number, sizeof(struct part));
}

static void
create(struct storage *state, const struct model_request *request, struct model_replies *replies)
{
    const struct storage_start_resumable_write_request *start = request->payload;
    const struct storage_object *object = start->write_object_spec->resource;
    if (!storage_has_bucket(state, object->bucket)) {
        storage_refuse(state, request, PORT_NOT_FOUND, replies);
        return;
    }
    const struct bytes id =
        scratch_format(&state->scratch, "multipart-%" PRIu32, ++state->multipart_count);
    const struct bytes name = scratch_format(&state->scratch,
                                             "%.*s/%.*s?%.*s",
                                             FORMAT_BYTES(object->bucket),
                                             FORMAT_BYTES(object->name),
                                             FORMAT_BYTES(id));
    struct s3_upload *upload = arena_take_recycled(state->env.world->arena, sizeof(*upload));
    *upload =
        (struct s3_upload){.next = state->multiparts_or_null,
                           .name = scratch_keep(&state->scratch, name),
                           .traits.attributes = scratch_keep(&state->scratch, object->attributes)};
    state->multiparts_or_null = upload;
    state->digest = digest_fold(state->digest, digest_bytes(name));
    state->start_answer = (struct storage_start_resumable_write_response){id};
    model_reply(replies, PORT_OK, &state->start_answer);
}

static void put_part(struct storage *state,
                     struct s3_upload *upload,
                     const struct model_request *request,
                     struct model_replies *replies)
{
    const struct storage_write_object_request *write = request->payload;
    const struct bytes data = write->checksummed_data->content;
    uint8_t md5[MD5_SIZE];
    md5_of(data, md5);
    if (!is_part_number(write->write_offset) ||
        (write->md5_hash.size > 0 &&
         !bytes_equal(write->md5_hash, (struct bytes){md5, MD5_SIZE}))) {
        storage_refuse(state, request, PORT_INVALID_ARGUMENT, replies);
        return;
    }
    CLAUSE_APPLIES("S3-03");
    struct part *part = part_at(state, upload, write->write_offset);
    content_release(state->env.world->arena, &part->content);
    content_add(state->env.world->arena, &part->content, data);
    memcpy(part->md5, md5, MD5_SIZE);
    part->is_there = true;
    if (write->write_offset > upload->number_max) {
        upload->number_max = (uint32_t)write->write_offset;
    }
    state->digest = digest_fold(state->digest, (uint64_t)s3_version(md5));
    struct storage_object *described = scratch_take(&state->scratch, sizeof(*described));
    described->md5_hash = (struct bytes){part->md5, MD5_SIZE};
    state->write_answer = (struct storage_write_object_response){.resource = described};
    model_reply(replies, PORT_OK, &state->write_answer);
}

static void end(struct storage *state, struct s3_upload **link)
{
    struct s3_upload *upload = *link;
    for (uint32_t number = 1; number <= upload->number_max; number++) {
        content_release(state->env.world->arena, &part_at(state, upload, number)->content);
    }
    state->digest = digest_fold(state->digest, digest_bytes(upload->name));
    *link = upload->next;
}

static enum s3_reason
flaw_of(struct storage *state, struct s3_upload *upload, struct port_list list)
{
    enum s3_reason flaw = S3_REASON_NONE;
    for (uint32_t i = 1; i < list.count; i++) {
        const struct storage_get_object_request *before = list.items[i - 1];
        const struct storage_get_object_request *listed = list.items[i];
        flaw = listed->generation <= before->generation ? S3_INVALID_PART_ORDER : flaw;
    }
    for (uint32_t i = 0; i < list.count && flaw == S3_REASON_NONE; i++) {
        const struct storage_get_object_request *listed = list.items[i];
        if (!is_part_number(listed->generation) || listed->if_generation_match == NULL) {
            return S3_INVALID_PART;
        }
        const struct part *part = part_at(state, upload, listed->generation);
        if (!part->is_there || s3_version(part->md5) != listed->if_generation_match->value) {
            flaw = S3_INVALID_PART;
        } else if (i + 1 < list.count && part->content.size < PART_SIZE_MIN) {
            flaw = S3_ENTITY_TOO_SMALL;
        }
    }
    return flaw;
}

/* A refused upload stays open, but after a conflict the client must begin another. */
static void complete(struct storage *state,
                     struct s3_upload **link,
                     const struct model_request *request,
                     struct model_replies *replies)
{
    const struct storage_compose_object_request *compose = request->payload;
    const uint32_t count = compose->sources.count;
    const enum s3_reason flaw = flaw_of(state, *link, compose->sources);
    CLAUSE_APPLIES("S3-04");
    if (flaw != S3_REASON_NONE) {
        refuse(state, request, flaw, replies);
        return;
    }
    struct bytes *contents = SCRATCH_NEW(&state->scratch, struct bytes, count);
    uint8_t *hashes = scratch_take(&state->scratch, (size_t)count * MD5_SIZE);
    size_t size = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct storage_get_object_request *listed = compose->sources.items[i];
        const struct part *part = part_at(state, *link, listed->generation);
        contents[i] = content_view(&part->content);
        memcpy(hashes + (size_t)i * MD5_SIZE, part->md5, MD5_SIZE);
        size += part->content.size;
    }
    if (size > CONTENT_SIZE_MAX) {
        (void)model_fail(replies, PORT_UNIMPLEMENTED, CONTENT_TOO_LARGE);
        return;
    }
    const struct object_traits traits = {
        .attributes = (*link)->traits.attributes,
        .component_count = count,
        .part_hashes =
            scratch_keep(&state->scratch, (struct bytes){hashes, (size_t)count * MD5_SIZE})};
    const struct storage_object *stored = storage_store(state,
                                                        compose->destination,
                                                        (struct port_texts){contents, count},
                                                        traits,
                                                        request,
                                                        replies);
    if (stored != NULL) {
        end(state, link);
        model_reply(replies, PORT_OK, stored);
    } else if (replies->items[replies->count - 1].status.causes[0].reason ==
               S3_CONDITIONAL_CONFLICT) {
        end(state, link);
    }
}

/* The upload that a request goes on with, or the bucket of one that it starts; else empty. */
static struct bytes name_in(const struct model_request *request)
{
    const struct storage_start_resumable_write_request *start = request->payload;
    const struct storage_compose_object_request *compose = request->payload;
    if (request->method == &storage_start_resumable_write_method) {
        const struct storage_write_object_spec *spec = start->write_object_spec;
        return spec == NULL || spec->resource == NULL ? (struct bytes){0} : spec->resource->bucket;
    }
    if (request->method == &storage_write_object_method) {
        return ((const struct storage_write_object_request *)request->payload)->upload_id;
    }
    if (request->method == &storage_cancel_resumable_write_method) {
        return ((const struct storage_cancel_resumable_write_request *)request->payload)->upload_id;
    }
    return request->method == &storage_compose_object_method && compose->sources.count > 0
               ? ((const struct storage_get_object_request *)compose->sources.items[0])->bucket
               : (struct bytes){0};
}

bool storage_handle_multipart(struct storage *state,
                              const struct model_request *request,
                              struct model_replies *replies)
{
    const struct bytes name = name_in(request);
    if (!s3_has_name(name)) {
        return false;
    }
    struct s3_upload **link = &state->multiparts_or_null;
    while (*link != NULL && !bytes_equal((*link)->name, name)) {
        link = &(*link)->next;
    }
    if (request->method == &storage_start_resumable_write_method) {
        create(state, request, replies);
    } else if (*link == NULL) {
        CLAUSE_APPLIES("S3-05");
        refuse(state, request, S3_NO_SUCH_UPLOAD, replies);
    } else if (request->method == &storage_write_object_method) {
        put_part(state, *link, request, replies);
    } else if (request->method == &storage_compose_object_method) {
        complete(state, link, request, replies);
    } else {
        end(state, link);
        model_reply(replies, PORT_OK, NULL);
    }
    return true;
}
