/* A text is recognised only when it is first read, so reading an unchanged row costs one digest. */
#include "sim/servers/view.h"

#include "sim/core/reading.h"
#include "sim/os/text.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdlib.h>

struct view_text {
    struct model_content content;
    uint32_t count;
    uint32_t next_count; /* during an update */
};

struct change {
    struct model_content content;
    int64_t difference; /* in the number of copies */
};

void view_fini(struct view *view)
{
    if (view->texts.size > 0) {
        map_fini(&view->indexes);
        map_fini(&view->copies);
    }
    buffer_fini(&view->texts);
}

/* A record stays the same row when a field that is not compared changes. */
static int compare_rows(const struct model_content *a, const struct model_content *b)
{
    if (a->record != 0 || b->record != 0) {
        return (a->record > b->record) - (a->record < b->record);
    }
    return (a->digest > b->digest) - (a->digest < b->digest);
}

static int compare_changes(const void *left, const void *right)
{
    const struct change *a = left;
    const struct change *b = right;
    const int order = compare_rows(&a->content, &b->content);
    return order != 0
               ? order
               : (a->content.digest > b->content.digest) - (a->content.digest < b->content.digest);
}

static struct view_text *text_of(struct view *view, const struct model_env *env, struct bytes row)
{
    if (view->texts.size == 0) {
        view->allocator = allocator_of_malloc();
        map_init(&view->indexes, &view->allocator);
        map_init(&view->copies, &view->allocator);
    }
    const uint64_t digest = digest_bytes(row);
    const struct bytes key = {(const uint8_t *)&digest, sizeof(digest)};
    uint64_t index = 0;
    if (!map_get(&view->indexes, key, &index)) {
        index = BUFFER_COUNT(&view->texts, struct view_text);
        const enum err err = map_set(&view->indexes, key, index);
        CHECK(err == ERR_OK);
        struct model_content content = model_content_of(env, row);
        if (view->hides_other_fields && content.record != 0 && content.pack == 0) {
            content.digest = digest_mix(content.record) | 1;
        }
        *BUFFER_ADD(&view->texts, struct view_text) = (struct view_text){.content = content};
    }
    return BUFFER_AT(&view->texts, struct view_text, (size_t)index);
}

static void note_copy(const struct view *view,
                      const struct model_env *env,
                      struct model_effect effect,
                      uint64_t copy)
{
    struct text_pool scratch = {0};
    const char *row = text_format(&scratch,
                                  "row %" PRIu32 "%s",
                                  effect.content.record,
                                  copy == 1 ? "" : text_format(&scratch, ", copy %" PRIu64, copy));
    const char *name = view->is_for_serve ? text_format(&scratch, "%s/%s", view->destination, row)
                                          : text_format(&scratch, "%s(%s)", view->destination, row);
    effect.resource = world_resource(env->world, bytes_of_text(name));
    model_note(env, &effect);
    text_pool_fini(&scratch);
}

static void note_change(struct view *view,
                        const struct model_env *env,
                        const struct model_request *cause_or_null,
                        struct change change)
{
    const uint64_t identity[] = {change.content.record,
                                 change.content.record == 0 ? change.content.digest : 0};
    const struct bytes key = {(const uint8_t *)identity, sizeof(identity)};
    uint64_t before = 0;
    (void)map_get(&view->copies, key, &before);
    const uint64_t after = before + (uint64_t)change.difference;
    const enum err err = map_set(&view->copies, key, after);
    CHECK(err == ERR_OK);
    const struct model_effect effect = {.kind = after > before       ? WORLD_CREATED
                                                : view->is_changelog ? WORLD_REMOVED
                                                                     : WORLD_HIDDEN,
                                        .generation = 1,
                                        .content = change.content,
                                        .request_or_null = cause_or_null};
    const uint64_t last = after > before ? after : before;
    for (uint64_t copy = (after > before ? before : after) + 1; copy <= last; copy++) {
        note_copy(view, env, effect, copy);
    }
}

/* Removals come first. Frees the changes. */
static bool note_changes(struct view *view,
                         const struct model_env *env,
                         const struct model_request *cause_or_null,
                         struct buffer *changes)
{
    const uint32_t count = BUFFER_COUNT(changes, struct change);
    if (count > 0) {
        qsort(changes->data, count, sizeof(struct change), compare_changes);
    }
    bool has_changed = false;
    for (uint32_t i = 1; i < count; i++) {
        struct change *change = BUFFER_AT(changes, struct change, i);
        if (compare_rows(&change[-1].content, &change->content) != 0) {
            continue;
        }
        if (view->is_for_serve && change[-1].difference * change->difference < 0) {
            change->content = change->difference > 0 ? change->content : change[-1].content;
            const struct model_effect update = {.kind = WORLD_REPLACED,
                                                .generation = 1,
                                                .content = change->content,
                                                .request_or_null = cause_or_null};
            note_copy(view, env, update, 1);
            has_changed = true;
        }
        change->difference += change[-1].difference;
        change[-1].difference = 0;
    }
    for (int64_t sign = -1; sign <= 1; sign += 2) {
        for (uint32_t i = 0; i < count; i++) {
            const struct change *change = BUFFER_AT(changes, struct change, i);
            if (change->difference * sign > 0) {
                note_change(view, env, cause_or_null, *change);
                has_changed = true;
            }
        }
    }
    buffer_fini(changes);
    return has_changed;
}

bool view_update(struct view *view,
                 const struct model_env *env,
                 const struct model_request *cause_or_null,
                 struct port_texts rows)
{
    for (uint32_t i = 0; i < rows.count; i++) {
        text_of(view, env, rows.items[i])->next_count++;
    }
    struct buffer changes = {0};
    for (uint32_t i = 0; i < BUFFER_COUNT(&view->texts, struct view_text); i++) {
        struct view_text *text = BUFFER_AT(&view->texts, struct view_text, i);
        if (text->next_count != text->count) {
            *BUFFER_ADD(&changes, struct change) =
                (struct change){text->content, (int64_t)text->next_count - text->count};
        }
        text->count = text->next_count;
        text->next_count = 0;
    }
    return note_changes(view, env, cause_or_null, &changes);
}

bool view_add(struct view *view,
              const struct model_env *env,
              const struct model_request *cause_or_null,
              struct port_texts rows)
{
    struct buffer changes = {0};
    for (uint32_t i = 0; i < rows.count; i++) {
        struct view_text *text = text_of(view, env, rows.items[i]);
        text->count++;
        *BUFFER_ADD(&changes, struct change) = (struct change){text->content, 1};
    }
    return note_changes(view, env, cause_or_null, &changes);
}
