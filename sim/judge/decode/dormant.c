#include "sim/judge/decode/dormant.h"

#include "sim/judge/decode/pool_index.h"
#include "sim/os/buffer.h"
#include "sinks/base/digest.h"

#include <stdlib.h>

struct dormant {
    struct text_pool pool;
    struct pool_index *values; /* struct bytes, by a digest */
    struct pool_index *places; /* struct changes, by the digest of the place */
    struct bytes last_named;
    struct buffer digests; /* uint64_t: of all places */
};

struct changes {
    struct dormant_change *first_or_null;
    struct dormant_change *last_or_null;
};

struct dormant *dormant_create(void)
{
    struct dormant *dormant = memory_take(sizeof(*dormant));
    dormant->values = pool_index_create(&dormant->pool);
    dormant->places = pool_index_create(&dormant->pool);
    return dormant;
}

void dormant_close(struct dormant *dormant_or_null)
{
    if (dormant_or_null != NULL) {
        text_pool_fini(&dormant_or_null->pool);
        *dormant_or_null = (struct dormant){.digests = dormant_or_null->digests};
    }
}

void dormant_destroy(struct dormant *dormant_or_null)
{
    if (dormant_or_null != NULL) {
        dormant_close(dormant_or_null);
        buffer_fini(&dormant_or_null->digests);
        free(dormant_or_null);
    }
}

/* A value is usually named just before it is written. */
static struct bytes kept(struct dormant *dormant, struct bytes value)
{
    return bytes_equal(value, dormant->last_named)
               ? dormant->last_named
               : (struct bytes){(const uint8_t *)text_copy(&dormant->pool, value), value.size};
}

void dormant_name_value(struct dormant *dormant, uint64_t digest, struct bytes value)
{
    struct bytes *named = pool_index_at(dormant->values, POOL_KEY(digest), sizeof(*named));
    *named = dormant->last_named = kept(dormant, value);
}

const struct bytes *dormant_value_or_null(const struct dormant *dormant, uint64_t digest)
{
    return pool_index_find_or_null(dormant->values, POOL_KEY(digest));
}

void dormant_add(struct dormant *dormant,
                 struct bytes place,
                 const struct audit_change *change,
                 uint32_t position)
{
    const uint64_t digest = digest_bytes(place);
    struct changes *changes = pool_index_at(dormant->places, POOL_KEY(digest), sizeof(*changes));
    struct dormant_change *added = text_memory(&dormant->pool, 1, sizeof(*added));
    *added = (struct dormant_change){.value = kept(dormant, change->value),
                                     .version = change->version,
                                     .resource = change->resource,
                                     .position = position,
                                     .record = change->record,
                                     .is_removal = change->is_removal,
                                     .is_hidden = change->is_hidden,
                                     .is_increment = change->is_increment};
    if (changes->last_or_null == NULL) {
        changes->first_or_null = added;
        *BUFFER_ADD(&dormant->digests, uint64_t) = digest;
    } else {
        changes->last_or_null->next = added;
    }
    changes->last_or_null = added;
}

const struct dormant_change *dormant_wake_or_null(struct dormant *dormant, struct bytes place)
{
    struct changes *changes =
        pool_index_find_or_null(dormant->places, POOL_KEY(digest_bytes(place)));
    if (changes == NULL) {
        return NULL;
    }
    const struct dormant_change *first = changes->first_or_null;
    *changes = (struct changes){0};
    return first;
}

bool dormant_has_place(const struct dormant *dormant, struct bytes place)
{
    const uint64_t digest = digest_bytes(place);
    bool has = false;
    for (uint32_t i = 0; i < BUFFER_COUNT(&dormant->digests, uint64_t) && !has; i++) {
        has = *BUFFER_AT(&dormant->digests, uint64_t, i) == digest;
    }
    return has;
}
