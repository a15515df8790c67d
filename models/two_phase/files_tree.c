/* What only real clients ask of the file system: directories, the renames of POSIX and HDFS, and
 * the bytes, lengths and times of files. */
#include "models/clause_probe.h"
#include "models/two_phase/files_state.h"

static struct bytes path_of(const struct files *files, const struct file *file)
{
    return file == &files->root ? BYTES_LITERAL("")
                                : world_resource_name(files->target.env.world, file->resource);
}

static struct bytes path_from(const struct files *files, const struct file *file, size_t start)
{
    const struct bytes path = path_of(files, file);
    return (struct bytes){path.data + start, path.size - start};
}

static struct bytes name_of(const struct files *files, const struct file *file)
{
    return path_from(files, file, files_name_start(path_of(files, file)));
}

static struct file *below(struct files *files, const struct file *directory, struct bytes rest)
{
    if (directory == &files->root) {
        return files_named(files, rest);
    }
    const uint32_t resource = target_child(&files->target, path_of(files, directory), rest);
    return files_named(files, world_resource_name(files->target.env.world, resource));
}

/* NULL for the root. */
static struct file *parent_of(struct files *files, struct file *file)
{
    if (file->parent_or_null == NULL && file != &files->root) {
        const struct bytes path = path_of(files, file);
        const size_t start = files_name_start(path);
        struct file *parent =
            files_named(files, (struct bytes){path.data, start == 0 ? 0 : start - 1});
        file->parent_or_null = parent;
        file->sibling_or_null = parent->first_child_or_null;
        parent->first_child_or_null = file;
    }
    return file->parent_or_null;
}

static bool is_there(const struct file *file)
{
    return file->exists || file->is_directory;
}

bool files_make_parents(struct files *files, struct file *file)
{
    if (!files->target.env.world->served) {
        return true;
    }
    for (struct file *at = parent_of(files, file); at != NULL; at = parent_of(files, at)) {
        if (at->exists) {
            return false;
        }
    }
    for (struct file *at = file->parent_or_null; at != NULL; at = at->parent_or_null) {
        at->is_directory = true;
    }
    return true;
}

static uint32_t child_count(const struct file *directory)
{
    uint32_t count = 0;
    for (const struct file *at = directory->first_child_or_null; at != NULL;
         at = at->sibling_or_null) {
        count += is_there(at) ? 1u : 0u;
    }
    return count;
}

enum port_code files_remove_directory(struct files *files, const void *payload)
{
    const struct files_path_request *request = payload;
    struct file *file = files_named(files, request->path);
    if (!file->is_directory) {
        return PORT_NOT_FOUND;
    }
    if (file == &files->root || child_count(file) > 0) {
        return PORT_FAILED_PRECONDITION;
    }
    file->is_directory = false;
    return PORT_OK;
}

enum port_code files_make_directory(struct files *files, const void *payload)
{
    const struct files_path_request *request = payload;
    struct file *file = files_named(files, request->path);
    if (file->exists || !files_make_parents(files, file)) {
        return PORT_ALREADY_EXISTS;
    }
    file->is_directory = true;
    return PORT_OK;
}

/* --- renames ---------------------------------------------------------------------------------- */

static bool is_within(struct files *files, struct file *file, const struct file *directory)
{
    while (file != NULL && file != directory) {
        file = parent_of(files, file);
    }
    return file != NULL;
}

/* The next path of a walk that takes parents first, or NULL. */
static struct file *next_within(const struct file *file, const struct file *top)
{
    if (file->first_child_or_null != NULL) {
        return file->first_child_or_null;
    }
    while (file != top && file->sibling_or_null == NULL) {
        file = file->parent_or_null;
    }
    return file == top ? NULL : file->sibling_or_null;
}

static void move_tree(struct files *files, struct file *from, struct file *to)
{
    const size_t start = path_of(files, from).size + 1;
    for (struct file *at = from; at != NULL; at = next_within(at, from)) {
        if (!is_there(at)) {
            continue;
        }
        struct file *place = at == from ? to : below(files, to, path_from(files, at, start));
        (void)parent_of(files, place);
        place->is_directory = at->is_directory;
        at->is_directory = false;
        if (at->exists) {
            files_relink(files, at, place, to);
        }
    }
}

/* Flink's local file system makes the directories above the target first. */
enum port_code
files_rename_path(struct files *files, struct file *from, struct file *to, bool is_hdfs)
{
    if (is_hdfs && to->is_directory && to != from) {
        to = below(files, to, name_of(files, from));
    }
    if (from == to) {
        return PORT_OK;
    }
    if (to == &files->root || is_within(files, to, from)) {
        return PORT_FAILED_PRECONDITION;
    }
    if (is_hdfs && (is_there(to) || !to->parent_or_null->is_directory)) {
        CLAUSE_APPLIES("FS-14");
        return is_there(to) ? PORT_ALREADY_EXISTS : PORT_FAILED_PRECONDITION;
    }
    if (is_there(to) && (to->is_directory != from->is_directory || child_count(to) > 0)) {
        CLAUSE_APPLIES("FS-15");
        return PORT_ALREADY_EXISTS;
    }
    if (!files_make_parents(files, to)) {
        return PORT_FAILED_PRECONDITION;
    }
    move_tree(files, from, to);
    return PORT_OK;
}

/* --- reading ---------------------------------------------------------------------------------- */

enum port_code files_read(struct files *files, const void *payload)
{
    const struct files_path_request *request = payload;
    const struct file *file = files_named(files, request->path);
    const struct contents *contents = &file->contents;
    if (contents->count > 0 && contents->pieces_or_null == NULL) {
        return PORT_UNIMPLEMENTED; /* of a sink in C, only digests are kept */
    }
    files->response.read.data =
        file_pieces_join(&files->scratch, contents->pieces_or_null, contents->count);
    return file->exists ? PORT_OK : PORT_NOT_FOUND;
}

static const struct files_entry *describe(struct files *files, const struct file *file)
{
    const struct contents *contents = &file->contents;
    struct files_entry *entry = scratch_take(&files->scratch, sizeof(*entry));
    *entry = (struct files_entry){
        .path = path_of(files, file),
        .is_directory = file->is_directory,
        .size = contents->pieces_or_null == NULL
                    ? 0
                    : file_pieces_size(contents->pieces_or_null, contents->count),
        .modified_ms = (CLOCK_BASE + contents->modified) / NANOS_PER_MS,
    };
    return entry;
}

enum port_code files_status(struct files *files, const void *payload)
{
    const struct files_path_request *request = payload;
    const struct file *file = files_named(files, request->path);
    const bool lists =
        file->is_directory && files->target.request_or_null->method == &files_list_status_method;
    const void **items = SCRATCH_NEW(&files->scratch, const void *, child_count(file) + 1);
    uint32_t count = 0;
    if (!lists) {
        items[count++] = describe(files, file);
    }
    for (const struct file *at = file->first_child_or_null; lists && at != NULL;
         at = at->sibling_or_null) {
        if (is_there(at)) {
            items[count++] = describe(files, at);
        }
    }
    files->response.status.entries = (struct port_list){items, count};
    return is_there(file) ? PORT_OK : PORT_NOT_FOUND;
}
