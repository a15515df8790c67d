/* The rows that a reader finds in the objects of a destination.
 *
 * An object is read whole. Its rows are WORLD_CREATED when it appears, and WORLD_HIDDEN when it is
 * deleted or replaced by other bytes. */
#include "models/storage/state.h"
#include "sim/core/audit.h"
#include "sinks/base/digest.h"

/* Hadoop, Flink and Spark skip a file or folder whose name begins with '.' or '_'. */
static bool has_hidden_segment(struct bytes path)
{
    for (size_t i = 1; i < path.size; i++) {
        if (path.data[i - 1] == '/' && (path.data[i] == '.' || path.data[i] == '_')) {
            return true;
        }
    }
    return false;
}

static bool is_read(const struct storage *state, struct bytes uri)
{
    struct bytes rest = state->env.options[OPTION_DESTINATIONS].text;
    for (struct bytes root = bytes_next_word(&rest); root.size > 0; root = bytes_next_word(&rest)) {
        root.size -= root.data[root.size - 1] == '/';
        if (uri.size < root.size || !bytes_equal((struct bytes){uri.data, root.size}, root)) {
            continue;
        }
        const struct bytes path = {uri.data + root.size, uri.size - root.size};
        if ((path.size == 0 || path.data[0] == '/') && !has_hidden_segment(path)) {
            return true;
        }
    }
    return false;
}

static void note(const struct file_change *change, uint8_t kind, struct model_content content)
{
    const struct model_effect effect = {.kind = kind,
                                        .resource = change->resource,
                                        .content = content,
                                        .request_or_null = change->request_or_null};
    if (content.digest != 0) {
        model_note(change->env, &effect);
    }
}

void storage_show_rows(struct storage *state,
                       uint32_t resource,
                       struct object *object,
                       const struct model_request *request_or_null)
{
    const bool is_hidden = !is_read(state, world_resource_name(state->env.world, resource));
    const struct bytes value = content_view(&object->content);
    audit_note_change(&state->env,
                      &(struct audit_change){.resource = resource,
                                             .value = value,
                                             .request_or_null = request_or_null,
                                             .is_removal = !object->is_there,
                                             .is_hidden = is_hidden,
                                             .attributes = object->traits.attributes});
    if (is_hidden) {
        return;
    }
    const struct file_change change = {.env = &state->env,
                                       .request_or_null = request_or_null,
                                       .resource = resource,
                                       .pieces = &value,
                                       .piece_count = 1};
    if (state->env.world->reading_or_null != NULL) {
        file_rows_update(&object->rows, &change);
    } else if (object->shown.digest != digest_bytes(value)) {
        /* `serve` splits a value into its rows when it judges. */
        note(&change, WORLD_HIDDEN, object->shown);
        object->shown = model_content_of(&state->env, value);
        note(&change, WORLD_CREATED, object->shown);
    }
}
