#include "models/two_phase/file_rows.h"

#include "models/values/json_span.h"
#include "sim/core/reading.h"
#include "sinks/base/digest.h"

bool file_rows_are_needed(const struct model_env *env, struct bytes first_line)
{
    return env->world->reading_or_null != NULL &&
           (reading_is_left_to_reader(env) || !span_is(span_parse(first_line), '{'));
}

static void
note(const struct file_change *change, uint8_t kind, uint32_t index, struct model_content content)
{
    const struct model_effect effect = {
        .kind = kind,
        .resource = change->resource,
        .generation = index + 1,
        .content = content,
        .request_or_null = change->request_or_null,
    };
    model_note(change->env, &effect);
}

size_t file_pieces_size(const struct bytes *pieces, uint32_t count)
{
    size_t size = 0;
    for (uint32_t i = 0; i < count; i++) {
        size += pieces[i].size;
    }
    return size;
}

struct bytes
file_pieces_join(struct model_scratch *scratch, const struct bytes *pieces, uint32_t count)
{
    const size_t size = file_pieces_size(pieces, count);
    struct byte_writer writer;
    byte_writer_init(&writer, scratch_take(scratch, size), size);
    for (uint32_t i = 0; i < count; i++) {
        byte_writer_bytes(&writer, pieces[i]);
    }
    return byte_writer_view(&writer);
}

/* Rows at the start that stay as they are get no entry. */
static void
replace(struct file_rows *rows, const struct file_change *change, struct reading_pack pack)
{
    uint32_t same = 0;
    while (same < rows->count && same < pack.count &&
           rows->items[same].digest == pack.rows[same].digest) {
        same++;
    }
    for (uint32_t i = rows->count; i > same; i--) {
        note(change, WORLD_HIDDEN, i - 1, rows->items[i - 1]);
    }
    struct model_content *items =
        arena_take(change->env->world->arena, (pack.count + (size_t)1) * sizeof(*items));
    for (uint32_t i = 0; i < pack.count; i++) {
        items[i] = pack.rows[i];
        if (i >= same) {
            note(change, WORLD_CREATED, i, items[i]);
        }
    }
    rows->items = items;
    rows->count = pack.count;
}

/* No call says that a file is closed. So one that cannot be read while it is written keeps the run
 * from being judged until it can, and none of it is shown meanwhile. */
static void
doubt(struct file_rows *rows, const struct file_change *change, struct model_content content)
{
    const struct reading_state *reading = change->env->world->reading_or_null;
    if (reading->unreadable_or_null == NULL) {
        note(change, WORLD_HIDDEN, 0, content);
        rows->unreadable_or_null = reading->unreadable_or_null;
    }
}

void file_rows_update(struct file_rows *rows, const struct file_change *change)
{
    struct world *world = change->env->world;
    if (reading_is_left_to_reader(change->env)) {
        return;
    }
    if (rows->unreadable_or_null != NULL) {
        world->reading_or_null->unreadable_or_null = NULL;
        rows->unreadable_or_null = NULL;
    }
    struct model_scratch scratch = {.arena = world->arena};
    const struct bytes value = file_pieces_join(&scratch, change->pieces, change->piece_count);
    struct model_content content = value.size > 0
                                       ? reading_content_of(change->env, value, digest_bytes(value))
                                       : (struct model_content){0};
    struct reading_pack pack = reading_pack_of(world, &content);
    const bool is_sound = !pack.is_damaged && pack.unreadable_or_null == NULL;
    if (is_sound || !change->is_being_written) {
        if (reading_has_stray(world, &content)) {
            content = model_content_of(change->env, value); /* keeps it for the report */
        }
        replace(
            rows, change, is_sound ? pack : (struct reading_pack){.rows = &content, .count = 1});
    } else if (!pack.is_damaged) {
        doubt(rows, change, content);
    }
    scratch_reset(&scratch);
}
