/* Per-request memory: a bump allocator over recycled blocks of the arena. */
#include "models/scratch.h"

#include "sinks/base/format.h"

#define ALIGNMENT   16u
#define HEADER_SIZE 32u
#define BLOCK_SIZE  2048u
#define FIRST_TRY   128u /* bytes that most texts and messages fit in, which saves measuring them */

struct model_scratch_block {
    struct model_scratch_block *previous;
    size_t size;
    size_t used;
};

_Static_assert(sizeof(struct model_scratch_block) <= HEADER_SIZE, "the header fits");

void *scratch_take(struct model_scratch *scratch, size_t size)
{
    const size_t rounded = (size + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    struct model_scratch_block *block = scratch->block;
    if (block == NULL || rounded > block->size - block->used) {
        const size_t needed = rounded + HEADER_SIZE;
        const size_t block_size = needed > BLOCK_SIZE ? needed : BLOCK_SIZE;
        block = arena_take_recycled(scratch->arena, block_size);
        *block = (struct model_scratch_block){scratch->block, block_size, HEADER_SIZE};
        scratch->block = block;
    }
    void *memory = (uint8_t *)block + block->used;
    block->used += rounded;
    return memset(memory, 0, size);
}

void *scratch_grow(struct model_scratch *scratch, void *pointers, uint32_t count)
{
    if ((count & (count - 1)) != 0) { /* it is full at each power of two */
        return pointers;
    }
    void *grown = SCRATCH_NEW(scratch, void *, 2 * (size_t)count + 1);
    return count == 0 ? grown : memcpy(grown, pointers, count * sizeof(void *));
}

struct bytes scratch_join(struct model_scratch *scratch, struct bytes first, struct bytes second)
{
    const size_t size = first.size + second.size;
    struct byte_writer writer;
    byte_writer_init(&writer, scratch_take(scratch, size), size);
    byte_writer_bytes(&writer, first);
    byte_writer_bytes(&writer, second);
    return byte_writer_view(&writer);
}

struct bytes scratch_format(struct model_scratch *scratch, const char *format, ...)
{
    struct byte_writer writer = {.size = FIRST_TRY - 1};
    do {
        byte_writer_init(&writer, scratch_take(scratch, writer.size + 1), writer.size + 1);
        va_list arguments;
        va_start(arguments, format);
        format_append_list(&writer, format, arguments);
        va_end(arguments);
    } while (writer.overflowed);
    return byte_writer_view(&writer);
}

struct bytes
scratch_encode(struct model_scratch *scratch, const struct port_message *message, const void *value)
{
    struct byte_writer writer = {.size = FIRST_TRY};
    do {
        byte_writer_init(&writer, scratch_take(scratch, writer.size), writer.size);
        port_encode(message, value, &writer);
    } while (writer.overflowed);
    return byte_writer_view(&writer);
}

struct bytes scratch_keep(struct model_scratch *scratch, struct bytes source)
{
    if (source.size > 0) {
        source.data = memcpy(arena_take(scratch->arena, source.size), source.data, source.size);
    }
    return source;
}

void *scratch_keep_message(struct model_scratch *scratch,
                           const struct port_message *message,
                           const void *value)
{
    const size_t size = port_clone_size(message, value);
    return port_clone_into(message, value, arena_take(scratch->arena, size), size, NULL);
}

void scratch_sort(struct model_scratch *scratch,
                  void **items,
                  size_t count,
                  int (*compare)(const void *, const void *))
{
    void **merged = SCRATCH_NEW(scratch, void *, count);
    for (size_t width = 1; width < count; width *= 2) {
        for (size_t start = 0; start + width < count; start += 2 * width) {
            const size_t middle = start + width;
            const size_t end = middle + width < count ? middle + width : count;
            size_t left = start;
            size_t right = middle;
            for (size_t i = start; i < end; i++) {
                const bool takes_left =
                    right == end || (left < middle && compare(items[left], items[right]) <= 0);
                merged[i] = takes_left ? items[left++] : items[right++];
            }
            memcpy(items + start, merged + start, (end - start) * sizeof(void *));
        }
    }
}

void scratch_reset(struct model_scratch *scratch)
{
    while (scratch->block != NULL) {
        struct model_scratch_block *block = scratch->block;
        scratch->block = block->previous;
        arena_give_recycled(scratch->arena, block, block->size);
    }
}
