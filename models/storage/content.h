/* The bytes of an object, or of a resumable upload to Cloud Storage or BigQuery. */
#ifndef MODELS_STORAGE_CONTENT_H
#define MODELS_STORAGE_CONTENT_H

#include "sim/core/arena.h"
#include "sinks/base/bytes.h"

#define CONTENT_SIZE_MAX  ((size_t)128 << 20)
#define CONTENT_TOO_LARGE "the upload exceeds sinkproof's limit of 128 MiB"

/* In a recycled block. Zeroed, it is empty. */
struct content {
    uint8_t *data;
    size_t size;
    size_t capacity;
};

static inline struct bytes content_view(const struct content *content)
{
    return (struct bytes){content->data, content->size};
}

void content_add(struct arena *arena, struct content *content, struct bytes more);
void content_release(struct arena *arena, struct content *content);

/* The part of a chunk that is not stored yet. Its offset is at most the content's size. */
struct bytes content_news(const struct content *content, uint64_t offset, struct bytes chunk);

/* As much of more as makes the content's size a multiple of a unit. */
struct bytes content_whole_units(const struct content *content, struct bytes more, size_t unit);

#endif
