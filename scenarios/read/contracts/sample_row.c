#include "scenarios/read/contracts/sample_row.h"

#include "models/values/json_span.h"
#include "scenarios/read/contracts/rows.h"
#include "scenarios/read/load/record_file.h"
#include "sim/os/buffer.h"

#include <sys/stat.h>

#define DEPTH_MAX     16u
#define TEXT_SIZE_MAX 1000u
#define ROW_SIZE_MAX  ((size_t)64 << 10)

static bool is_number(struct bytes value)
{
    return value.size > 0 && strchr("-0123456789", value.data[0]) != NULL;
}

/* NOLINTBEGIN(misc-no-recursion): at most DEPTH_MAX deep */

static struct bytes
merge(struct text_pool *pool, struct bytes first, struct bytes second, uint32_t depth);

static struct bytes
merge_objects(struct text_pool *pool, const struct bytes sides[2], uint32_t depth)
{
    struct buffer members = {0};
    for (size_t i = 0; i < 2; i++) {
        struct bytes rest = sides[i];
        for (struct bytes name = {0}, value = {0}; span_next_member(&rest, &name, &value);) {
            const struct bytes other = span_member(sides[1 - i], text_copy(pool, span_raw(name)));
            if (i == 0 || other.size == 0) {
                buffer_append(&members, bytes_of_text(members.size > 0 ? "," : ""));
                buffer_append(&members, name);
                buffer_append(&members, BYTES_LITERAL(":"));
                buffer_append(&members, merge(pool, value, other, depth + 1));
            }
        }
    }
    const char *text = text_format(pool, "{%s}", text_copy(pool, buffer_bytes(&members)));
    buffer_fini(&members);
    return bytes_of_text(text);
}

static struct bytes
merge_arrays(struct text_pool *pool, const struct bytes sides[2], uint32_t depth)
{
    struct bytes all = BYTES_LITERAL("");
    for (size_t i = 0; i < 2; i++) {
        struct bytes rest = sides[i];
        for (struct bytes item = {0}; span_next_item(&rest, &item);) {
            all = merge(pool, all, item, depth + 1);
        }
    }
    return bytes_of_text(text_format(pool, "[%s]", text_copy(pool, all)));
}

static struct bytes
merge(struct text_pool *pool, struct bytes first, struct bytes second, uint32_t depth)
{
    const bool is_widened = is_number(first) && is_number(second) && hosted_value_is_key(first) &&
                            !hosted_value_is_key(second);
    const bool is_unknown = first.size == 0 || (span_is(first, 'n') && second.size > 0);
    const struct bytes value = is_widened || is_unknown ? second : first;
    if (depth < DEPTH_MAX && span_is(value, '{')) {
        return merge_objects(
            pool,
            (struct bytes[]){value, span_is(second, '{') ? second : BYTES_LITERAL("{}")},
            depth);
    }
    if (depth < DEPTH_MAX && span_is(value, '[')) {
        return merge_arrays(pool,
                            (struct bytes[]){first.data == value.data ? value : BYTES_LITERAL("[]"),
                                             span_is(second, '[') ? second : BYTES_LITERAL("[]")},
                            depth);
    }
    return span_is(value, '"') && value.size > TEXT_SIZE_MAX ? BYTES_LITERAL("\"text\"") : value;
}

/* NOLINTEND(misc-no-recursion) */

struct bytes sample_row_merge(struct text_pool *pool, struct bytes first, struct bytes second)
{
    return merge(pool, first, second, 0);
}

static const char *merge_all(struct text_pool *pool, const struct record_file *file)
{
    struct buffer row = {0};
    buffer_append(&row, BYTES_LITERAL("{}"));
    for (uint32_t i = 0; i < file->count && row.size <= ROW_SIZE_MAX; i++) {
        struct text_pool scratch = {0};
        const struct bytes merged =
            sample_row_merge(&scratch, buffer_bytes(&row), file->records[i].value);
        row.size = 0;
        buffer_append(&row, merged);
        text_pool_fini(&scratch);
    }
    const char *text = row.size <= ROW_SIZE_MAX ? text_copy(pool, buffer_bytes(&row)) : NULL;
    buffer_fini(&row);
    return text;
}

const char *sample_row_of_file(struct text_pool *pool, const char *path)
{
    struct stat status = {0};
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode)) {
        return NULL;
    }
    struct scenario_fault fault = {{0}};
    struct scenario_store memory = {0};
    struct reader reader = {.name = path, .fault = &fault, .memory = &memory};
    struct record_file file = {0};
    const enum err err =
        record_file_read(&reader, &(struct record_file_options){.path = path}, &file);
    const char *row = err == ERR_OK && file.is_rows ? merge_all(pool, &file) : NULL;
    scenario_give_all(&memory);
    return row;
}
