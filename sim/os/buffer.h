/* A growing run of bytes or of equal items on the heap. Zeroed, it is empty. */
#ifndef SIM_OS_BUFFER_H
#define SIM_OS_BUFFER_H

#include "sinks/base/bytes.h"

struct buffer {
    uint8_t *data; /* moves when the buffer grows */
    size_t size;
    size_t capacity;
};

/* Add size uninitialised bytes and return their place. */
void *buffer_extend(struct buffer *buffer, size_t size);
void buffer_append(struct buffer *buffer, struct bytes bytes);
void buffer_fini(struct buffer *buffer);

static inline struct bytes buffer_bytes(const struct buffer *buffer)
{
    return (struct bytes){buffer->data, buffer->size};
}

static inline void *buffer_item(const struct buffer *buffer, size_t index, size_t item_size)
{
    CHECK(index < buffer->size / item_size);
    return buffer->data + index * item_size;
}

#define BUFFER_COUNT(buffer, type)     ((uint32_t)((buffer)->size / sizeof(type)))
#define BUFFER_AT(buffer, type, index) ((type *)buffer_item(buffer, index, sizeof(type)))
#define BUFFER_ADD(buffer, type)       ((type *)buffer_extend(buffer, sizeof(type)))

#endif
