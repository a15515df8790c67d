#include "scenarios/src/run/hosted/view.h"

#include "scenarios/src/base/text.h"
#include "sim/reading.h"

#include <inttypes.h>
#include <stdlib.h>

struct view_row {
    struct model_content content;
    uint32_t copy; /* counts equal rows, from 1 */
};

/* A record stays the same row when a field that is not compared changes. */
static int compare_contents(const void *left, const void *right)
{
    const struct model_content *a = &((const struct view_row *)left)->content;
    const struct model_content *b = &((const struct view_row *)right)->content;
    if (a->record != 0 || b->record != 0) {
        return (a->record > b->record) - (a->record < b->record);
    }
    return (a->digest > b->digest) - (a->digest < b->digest);
}

static int compare_rows(const void *left, const void *right)
{
    const struct view_row *a = left;
    const struct view_row *b = right;
    const int order = compare_contents(a, b);
    return order != 0 ? order : (a->copy > b->copy) - (a->copy < b->copy);
}

static struct buffer recognise(const struct model_env *env, struct port_texts texts)
{
    struct buffer rows = {0};
    for (uint32_t i = 0; i < texts.count; i++) {
        *BUFFER_ADD(&rows, struct view_row) =
            (struct view_row){model_content_of(env, texts.items[i]), 1};
    }
    if (texts.count > 0) {
        qsort(rows.data, texts.count, sizeof(struct view_row), compare_contents);
    }
    for (uint32_t i = 1; i < texts.count; i++) {
        struct view_row *row = BUFFER_AT(&rows, struct view_row, i);
        row->copy = compare_contents(row - 1, row) == 0 ? row[-1].copy + 1 : 1;
    }
    return rows;
}

/* Note the effect for each of `rows` that `others` lacks. */
static void note_difference(const struct view *view,
                            const struct model_env *env,
                            struct model_effect effect,
                            const struct buffer *rows,
                            const struct buffer *others)
{
    struct text_pool scratch = {0};
    const uint32_t other_count = BUFFER_COUNT(others, struct view_row);
    for (uint32_t i = 0; i < BUFFER_COUNT(rows, struct view_row); i++) {
        const struct view_row *row = BUFFER_AT(rows, struct view_row, i);
        if (other_count > 0 &&
            bsearch(row, others->data, other_count, sizeof(*row), compare_rows) != NULL) {
            continue;
        }
        const char *name =
            text_format(&scratch,
                        "%s(row %" PRIu32 "%s)",
                        view->destination,
                        row->content.record,
                        row->copy == 1 ? "" : text_format(&scratch, ", copy %" PRIu32, row->copy));
        effect.resource = world_resource(env->world, bytes_of_text(name));
        effect.content = row->content;
        model_note(env, &effect);
    }
    text_pool_fini(&scratch);
}

void view_update(struct view *view,
                 const struct model_env *env,
                 const struct model_request *cause_or_null,
                 struct port_texts rows)
{
    const struct buffer now = recognise(env, rows);
    struct model_effect effect = {.kind = view->is_changelog ? WORLD_REMOVED : WORLD_HIDDEN,
                                  .generation = 1,
                                  .request_or_null = cause_or_null};
    note_difference(view, env, effect, &view->rows, &now);
    effect.kind = WORLD_CREATED;
    note_difference(view, env, effect, &now, &view->rows);
    buffer_fini(&view->rows);
    view->rows = now;
}
