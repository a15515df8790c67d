/* The model of a file system with three kinds of reader (files_clauses.def).
 *
 * Guarantees: exclusive create, positional writes, atomic rename of one file, consistent listings.
 * Freedom: lines that were never synced may be gone when their file is moved (FS-05). By option the
 * power also fails between two attempts of the job, and takes those lines, or them and all changes
 * to a directory that was not synced (FS-12). Faults: a copy may stop halfway (FS-08), by option a
 * cleaner deletes a temporary file (FS-10), and those of any call (FS-09). Not modelled:
 * permissions, holes and multipart uploads. For sinks in C, all directories exist.
 *
 * A line is WORLD_CREATED when it is in a file with a final name, and WORLD_HIDDEN when it is
 * overwritten or that name goes away. A file of a Java sink that is not JSON Lines is read as a
 * whole, and the same holds for its rows (file_rows.h). */
#include "sinks/port/files.h"

#include "models/clause_probe.h"
#include "models/other_job.h"
#include "models/two_phase/files_state.h"
#include "sim/core/reading.h"
#include "sinks/base/digest.h"

#include <string.h>

enum files_mark {
    MARK_FILES_BEFORE = MARK_FIRST(FILES) - 1,
#define MARK(id, name, sentence) MARK_##id,
#include "models/two_phase/files_marks.def"
#undef MARK
};

/* The constants of the sites and of their outcomes, then the tables. The order matters. */
/* clang-format off */
enum {
#include "models/as_site_constants.def"
#include "models/two_phase/files_sites.def"
};
#include "models/as_outcome_constants.def"
#include "models/two_phase/files_sites.def"
#include "models/as_outcomes.def"
#include "models/two_phase/files_sites.def"
#include "models/as_fates.def"
#include "models/two_phase/files_sites.def"
static const struct choice_site sites[] = {
#include "models/as_sites.def"
#include "models/two_phase/files_sites.def"
#include "models/as_end.def"
};
/* clang-format on */

enum option {
    OPTION_CLEANER,
    OPTION_OTHER_JOB,
    OPTION_RESTART_LOSES,
    OPTION_LEASES,
    OPTION_RENAME
};

enum rename {
    RENAME_POSIX = 0,
    RENAME_HDFS
};

enum loss {
    LOSS_NOTHING = 0,
    LOSS_DATA,
    LOSS_NAMES
};

enum reader {
    READER_FINAL_NAMES = 0,
    READER_ALL_PATHS,
    READER_MANIFEST
};

/* A change to a directory that has not been synced since. */
struct name_change {
    struct name_change *earlier;
    struct file *file;
    struct file *renamed_from_or_null;
    bool had_contents; /* the name was in use */
    struct contents old_contents;
    uint32_t entry; /* the path that has changed in its directory: the file, or one above it */
};

size_t files_name_start(struct bytes path)
{
    size_t start = path.size;
    while (start > 0 && path.data[start - 1] != '/') {
        start--;
    }
    return start;
}

static uint8_t initial_of(struct bytes path)
{
    const size_t start = files_name_start(path);
    return start < path.size ? path.data[start] : 0;
}

/* Readers do not enter hidden directories either, unless they start in one. */
static bool is_skipped(struct bytes path)
{
    for (size_t i = 0; i < path.size; i++) {
        const bool is_initial = i == 0 ? files_name_start(path) == 0 : path.data[i - 1] == '/';
        if (is_initial &&
            (path.data[i] == FILES_TEMPORARY_MARK || path.data[i] == FILES_METADATA_MARK)) {
            return true;
        }
    }
    return false;
}

static struct file *file_at(struct files *files, uint32_t resource)
{
    struct world *world = files->target.env.world;
    struct file **place = arena_array_at(&files->paths, world->arena, resource, sizeof(void *));
    if (*place == NULL) {
        *place = target_take(&files->target, sizeof(**place));
        (*place)->resource = resource;
        (*place)->initial = initial_of(world_resource_name(world, resource));
        (*place)->is_skipped = is_skipped(world_resource_name(world, resource));
    }
    return *place;
}

struct file *files_named(struct files *files, struct bytes path)
{
    return path.size == 0 ? &files->root
                          : file_at(files, world_resource(files->target.env.world, path));
}

/* --- what readers see ------------------------------------------------------------------------- */

static void show_to(const struct files *files,
                    const struct file *file,
                    uint32_t line,
                    enum reader reader,
                    bool visible)
{
    const uint8_t appears = reader == READER_FINAL_NAMES ? WORLD_CREATED : WORLD_VISIBLE;
    const struct model_effect effect = {
        .kind = visible ? appears : (uint8_t)WORLD_HIDDEN,
        .code = (uint8_t)reader,
        .resource = file->resource,
        .generation = line + 1,
        .content = file->contents.lines[line],
        .request_or_null = files->target.request_or_null,
    };
    model_note(&files->target.env, &effect);
}

/* For a file that is read as a whole, of which so many lines now count. */
static void
show_rows(const struct files *files, struct file *file, uint32_t lines, bool is_being_written)
{
    if (file->contents.is_read_whole && !file->is_skipped) {
        const struct file_change change = {
            .env = &files->target.env,
            .request_or_null = files->target.request_or_null,
            .resource = file->resource,
            .pieces = file->contents.pieces_or_null,
            .piece_count = lines,
            .is_being_written = is_being_written,
        };
        file_rows_update(&file->rows, &change);
    }
}

/* FS-06. */
static void
show_line(const struct files *files, const struct file *file, uint32_t line, bool visible)
{
    const struct world *world = files->target.env.world;
    if (file->contents.is_read_whole) {
        return;
    }
    if (!file->is_skipped) {
        show_to(files, file, line, READER_FINAL_NAMES, visible);
    } else if (world->reading_or_null != NULL &&
               reading_has_stray(world, &file->contents.lines[line])) {
        return; /* the sink's own metadata */
    }
    show_to(files, file, line, READER_ALL_PATHS, visible);
    for (uint32_t i = 0; i < file->manifests; i++) {
        show_to(files, file, line, READER_MANIFEST, visible);
    }
}

/* FS-07: a file that two manifests list is read twice. */
static void show_file(struct files *files, struct file *file, bool visible)
{
    show_rows(files, file, visible ? file->contents.count : 0, false);
    for (uint32_t line = 0; line < file->contents.count; line++) {
        show_line(files, file, line, visible);
    }
    for (uint32_t i = 0; file->initial != FILES_TEMPORARY_MARK && i < file->contents.listed_count;
         i++) {
        struct file *listed = file_at(files, file->contents.listed[i]);
        CLAUSE_APPLIES("FS-07");
        listed->manifests = visible ? listed->manifests + 1 : listed->manifests - 1;
        for (uint32_t line = 0; line < listed->contents.count; line++) {
            show_to(files, listed, line, READER_MANIFEST, visible);
        }
    }
}

static void link_file(struct files *files, struct file *file, struct contents contents)
{
    const bool is_temporary = file->initial == FILES_TEMPORARY_MARK;
    (void)files_make_parents(files, file);
    file->exists = true;
    file->contents = contents;
    list_push_back(is_temporary ? &files->temporary : &files->lasting, &file->link);
    if (is_temporary) {
        target_note(&files->target, WORLD_CREATED, file->resource, TARGET_CAUSE_NONE);
    }
    show_file(files, file, true);
}

static void unlink_file(struct files *files, struct file *file, enum target_cause cause)
{
    const bool is_temporary = file->initial == FILES_TEMPORARY_MARK;
    show_file(files, file, false);
    file->exists = false;
    file->contents = (struct contents){0};
    list_remove(is_temporary ? &files->temporary : &files->lasting, &file->link);
    if (is_temporary) {
        target_note(&files->target, WORLD_REMOVED, file->resource, cause);
    }
}

static void cut_file(struct files *files, struct file *file, uint32_t lines)
{
    struct contents *contents = &file->contents;
    if (contents->count > lines) {
        show_rows(files, file, lines, false);
    }
    for (; contents->count > lines; contents->count--) {
        show_line(files, file, contents->count - 1, false);
    }
    contents->synced = lines < contents->synced ? lines : contents->synced;
}

/* --- power failures --------------------------------------------------------------------------- */

/* Call before a name is created, replaced or deleted. */
static void remember_name(struct files *files, struct file *file, struct file *from_or_null)
{
    if (files->target.env.options[OPTION_RESTART_LOSES].number == LOSS_NAMES) {
        struct name_change *change = target_take(&files->target, sizeof(*change));
        *change = (struct name_change){
            files->last_change, file, from_or_null, file->exists, file->contents, file->resource};
        files->last_change = change;
    }
}

static void undo_change(struct files *files, const struct name_change *change)
{
    struct file *from = change->renamed_from_or_null;
    CLAUSE_APPLIES("FS-12");
    if (change->file->exists) {
        const struct contents contents = change->file->contents;
        unlink_file(files, change->file, TARGET_DISCONNECTED);
        if (from != NULL && !from->exists) {
            link_file(files, from, contents);
        }
    }
    if (change->had_contents) {
        link_file(files, change->file, change->old_contents);
    }
}

/* Returns whether a file in the list has lines that are not synced. */
static bool find_unsynced(struct files *files, const struct list *list, bool drops_them)
{
    bool found = false;
    for (struct list_link *link = list_first(list); link != NULL; link = list_next(list, link)) {
        struct file *file = LIST_ITEM(link, struct file, link);
        found |= file->contents.synced < file->contents.count;
        if (drops_them) {
            file->contents.has_lost_lines |= file->contents.synced < file->contents.count;
            cut_file(files, file, file->contents.synced);
        }
    }
    return found;
}

/* FS-05, FS-12. A disk that loses power takes its writers with it, so a new attempt is the first to
 * see the loss. */
static void risk_power_loss_at_restart(struct files *files)
{
    const bool has_unsynced = files->last_change != NULL ||
                              find_unsynced(files, &files->temporary, false) ||
                              find_unsynced(files, &files->lasting, false);
    if (!has_unsynced ||
        target_pick(&files->target, &sites[SITE_RESTART], CHOICE_ALL) == RESTART_POWERED) {
        return;
    }
    for (; files->last_change != NULL; files->last_change = files->last_change->earlier) {
        undo_change(files, files->last_change);
    }
    (void)find_unsynced(files, &files->temporary, true);
    (void)find_unsynced(files, &files->lasting, true);
}

/* --- calls ------------------------------------------------------------------------------------ */

/* Move the lines to new memory that has room for more. */
static void reallocate(const struct files *files, struct contents *contents)
{
    contents->capacity = 2 * contents->count + 4;
    struct model_content *lines = target_take(&files->target, contents->capacity * sizeof(*lines));
    if (contents->count > 0) {
        memcpy(lines, contents->lines, contents->count * sizeof(*lines));
    }
    contents->lines = lines;
    if (contents->pieces_or_null != NULL) {
        struct bytes *pieces = target_take(&files->target, contents->capacity * sizeof(*pieces));
        contents->pieces_or_null =
            memcpy(pieces, contents->pieces_or_null, contents->count * sizeof(*pieces));
    }
}

static void add_other_job(struct files *files, struct bytes path)
{
    const struct model_env *env = &files->target.env;
    for (uint32_t i = 0; env->options[OPTION_OTHER_JOB].number != 0 && i < OTHER_JOB_NAME_COUNT;
         i++) {
        struct file *file = file_at(files, other_job_resource(env, path, i));
        file->exists = true;
        list_push_back(&files->temporary, &file->link);
    }
}

/* FS-01, FS-07. */
static enum port_code create_file(struct files *files, const void *payload)
{
    const struct files_create_request *request = payload;
    struct file *file = files_named(files, request->path);
    if (file->exists || file->is_directory || !files_make_parents(files, file)) {
        CLAUSE_APPLIES("FS-01");
        return PORT_ALREADY_EXISTS;
    }
    if (!files->has_begun && file->initial == FILES_TEMPORARY_MARK) {
        files->has_begun = true;
        add_other_job(files, request->path);
    }
    const struct contents contents = {
        .pieces_or_null = files->target.env.world->served ? target_take(&files->target, 1) : NULL,
        .modified = world_now(files->target.env.world),
        .listed = target_take(&files->target, request->manifest.count * sizeof(uint32_t) + 1),
        .listed_count = request->manifest.count,
    };
    for (uint32_t i = 0; i < contents.listed_count; i++) {
        contents.listed[i] = files_named(files, request->manifest.items[i])->resource;
    }
    remember_name(files, file, NULL);
    link_file(files, file, contents);
    return PORT_OK;
}

/* A line of a real client ends with its newline, if it has one. */
static struct model_content
content_of_line(struct files *files, struct contents *contents, struct bytes value)
{
    const struct model_env *env = &files->target.env;
    if (contents->count == 0) {
        contents->is_read_whole = file_rows_are_needed(env, value);
    }
    if (contents->is_read_whole) {
        return (struct model_content){.digest = digest_bytes(value)};
    }
    value.size -= env->world->served && value.size > 0 && value.data[value.size - 1] == '\n';
    return model_content_of(env, value);
}

static void write_line(struct files *files, struct file *file, uint32_t line, struct bytes value)
{
    struct contents *contents = &file->contents;
    const struct model_content content = content_of_line(files, contents, value);
    if (line < contents->count) {
        CLAUSE_APPLIES("FS-11");
        COVER(files->target.env.world, FILES_REWRITTEN);
        if (contents->lines[line].digest == content.digest) {
            return;
        }
        show_line(files, file, line, false);
        contents->synced = line < contents->synced ? line : contents->synced;
    } else {
        if (contents->count == contents->capacity) {
            reallocate(files, contents);
        }
        contents->count++;
    }
    contents->lines[line] = content;
    if (contents->pieces_or_null != NULL) {
        struct model_scratch scratch = {.arena = files->target.env.world->arena};
        contents->pieces_or_null[line] = scratch_keep(&scratch, value);
    }
    show_line(files, file, line, true);
}

/* FS-13. */
static bool is_fenced(const struct files *files, const struct file *file)
{
    if (files->target.env.options[OPTION_LEASES].number == 0 ||
        files->target.request_or_null->attempt >= file->lessee) {
        return false;
    }
    CLAUSE_APPLIES("FS-13");
    return true;
}

static enum port_code write_file(struct files *files, const void *payload)
{
    const struct files_write_request *request = payload;
    struct file *file = files_named(files, request->path);
    if (!file->exists) {
        return PORT_NOT_FOUND;
    }
    if (is_fenced(files, file)) {
        return PORT_FAILED_PRECONDITION;
    }
    if (request->offset > file->contents.count) {
        return PORT_OUT_OF_RANGE;
    }
    for (uint32_t i = 0; i < request->lines.count; i++) {
        const struct files_line *line = request->lines.items[i];
        write_line(files, file, narrow_u32(request->offset + i), line->value);
    }
    file->contents.modified = world_now(files->target.env.world);
    show_rows(files, file, file->contents.count, true);
    return PORT_OK;
}

static enum port_code truncate_file(struct files *files, const void *payload)
{
    const struct files_truncate_request *request = payload;
    struct file *file = files_named(files, request->path);
    if (!file->exists) {
        return PORT_NOT_FOUND;
    }
    if (is_fenced(files, file)) {
        return PORT_FAILED_PRECONDITION;
    }
    if (request->lines > file->contents.count) {
        return PORT_OUT_OF_RANGE;
    }
    file->contents.has_lost_lines = false;
    file->lessee = files->target.request_or_null->attempt;
    cut_file(files, file, narrow_u32(request->lines));
    return PORT_OK;
}

static enum port_code sync_directory(struct files *files, const void *payload)
{
    const struct files_path_request *request = payload;
    for (struct name_change **link = &files->last_change; *link != NULL;) {
        const struct bytes path = world_resource_name(files->target.env.world, (*link)->entry);
        const size_t start = files_name_start(path);
        if (bytes_equal(request->path, (struct bytes){path.data, start == 0 ? 0 : start - 1})) {
            *link = (*link)->earlier;
        } else {
            link = &(*link)->earlier;
        }
    }
    return PORT_OK;
}

/* A writer that has outlived a power failure, as in another region, learns of its loss here. */
static enum port_code sync_file(struct files *files, const void *payload)
{
    const struct files_path_request *request = payload;
    struct file *file = files_named(files, request->path);
    if (file->contents.has_lost_lines) {
        return PORT_DATA_LOSS;
    }
    file->contents.synced = file->contents.count;
    return file->exists ? PORT_OK : PORT_NOT_FOUND;
}

/* FS-05. The loss is drawn when it starts to matter, not when the power fails. */
static void risk_power_loss(struct files *files, struct file *file)
{
    const struct contents *contents = &file->contents;
    if (contents->synced < contents->count &&
        target_pick(&files->target, &sites[SITE_POWER], CHOICE_ALL) == POWER_LOST) {
        cut_file(files, file, contents->synced);
    }
}

/* FS-10. */
static void risk_cleaner(struct files *files, struct file *file)
{
    if (files->target.env.options[OPTION_CLEANER].number != 0 && file->exists &&
        file->initial == FILES_TEMPORARY_MARK &&
        target_pick(&files->target, &sites[SITE_CLEANER], CHOICE_ALL) == CLEANER_DELETED) {
        unlink_file(files, file, TARGET_TIMED_OUT);
    }
}

void files_relink(struct files *files,
                  struct file *from,
                  struct file *to,
                  const struct file *target)
{
    CLAUSE_APPLIES("FS-02");
    remember_name(files, to, from);
    if (files->last_change != NULL) {
        files->last_change->entry = target->resource;
    }
    if (to->exists) {
        unlink_file(files, to, TARGET_ABORTED);
    }
    risk_power_loss(files, from);
    const struct contents contents = from->contents;
    unlink_file(files, from, TARGET_COMMITTED);
    link_file(files, to, contents);
}

/* FS-09: the status of a rename that was done. */
static enum port_code risk_retransmission(struct files *files)
{
    if (target_pick(&files->target, &sites[SITE_RETRANSMIT], CHOICE_ALL) != RETRANSMIT_FAILS) {
        return PORT_OK;
    }
    model_note_partial_fault(
        &files->target.env, files->target.request_or_null, FAULT_AMBIGUOUS, PORT_NOT_FOUND);
    return PORT_NOT_FOUND;
}

/* FS-08. */
static enum port_code copy_file(struct files *files, struct file *from, struct file *to)
{
    remember_name(files, to, NULL);
    if (to->exists) {
        unlink_file(files, to, TARGET_ABORTED);
    }
    risk_power_loss(files, from);
    struct contents contents = from->contents;
    enum port_code code = PORT_OK;
    if (contents.count > 1 &&
        target_pick(&files->target, &sites[SITE_COPY], CHOICE_ALL) == COPY_HALF) {
        contents.count /= 2;
        code = PORT_UNAVAILABLE;
    }
    contents.synced = 0;
    reallocate(files, &contents);
    link_file(files, to, contents);
    return code;
}

/* Rename (FS-02 to FS-04) and Copy. */
static enum port_code move_file(struct files *files, const void *payload)
{
    const struct files_move_request *request = payload;
    struct file *from = files_named(files, request->from);
    struct file *to = files_named(files, request->to);
    const bool is_rename = files->target.request_or_null->method == &files_rename_method;
    const bool takes_directories = is_rename && request->rules != FILES_RENAME_BY_FLAG;
    risk_cleaner(files, from);
    if (!from->exists && !(from->is_directory && takes_directories)) {
        CLAUSE_APPLIES("FS-04");
        COVER(files->target.env.world, FILES_SOURCE_GONE);
        return PORT_NOT_FOUND;
    }
    if (takes_directories) {
        const bool is_hdfs = request->rules == FILES_RENAME_HDFS ||
                             files->target.env.options[OPTION_RENAME].number == RENAME_HDFS;
        const enum port_code code = files_rename_path(files, from, to, is_hdfs);
        return code != PORT_OK || is_hdfs || from == to ? code : risk_retransmission(files);
    }
    if (to->is_directory || (to->exists && !request->replace) || !files_make_parents(files, to)) {
        CLAUSE_APPLIES("FS-03");
        return PORT_ALREADY_EXISTS;
    }
    if (from == to) {
        return PORT_OK;
    }
    if (!is_rename) {
        return copy_file(files, from, to);
    }
    files_relink(files, from, to, to);
    return risk_retransmission(files);
}

static enum port_code delete_file(struct files *files, const void *payload)
{
    const struct files_path_request *request = payload;
    struct file *file = files_named(files, request->path);
    if (!file->exists) {
        return PORT_NOT_FOUND;
    }
    COVER(files->target.env.world, FILES_DELETED);
    remember_name(files, file, NULL);
    unlink_file(files, file, TARGET_ABORTED);
    return PORT_OK;
}

static void list_from(struct files *files, const struct list *list, struct bytes prefix)
{
    for (struct list_link *link = list_first(list); link != NULL; link = list_next(list, link)) {
        target_list(&files->target, LIST_ITEM(link, struct file, link)->resource, prefix);
    }
}

static enum port_code list_files(struct files *files, const void *payload)
{
    const struct files_list_request *request = payload;
    CLAUSE_APPLIES("FS-06");
    list_from(files, &files->temporary, request->prefix);
    if (initial_of(request->prefix) != FILES_TEMPORARY_MARK) {
        list_from(files, &files->lasting, request->prefix);
    }
    files->response.list.paths = (struct port_texts){files->target.names, files->target.name_count};
    return PORT_OK;
}

static enum port_code stat_file(struct files *files, const void *payload)
{
    const struct files_path_request *request = payload;
    const struct file *file = files_named(files, request->path);
    files->response.stat.lines = file->contents.count;
    return file->exists ? PORT_OK : PORT_NOT_FOUND;
}

/* --- the model -------------------------------------------------------------------------------- */

static void model_init(void *state, const struct model_env *env)
{
    struct files *files = state;
    files->target.env = *env;
    files->scratch.arena = env->world->arena;
    files->root.is_directory = true;
    list_init(&files->temporary);
    list_init(&files->lasting);
}

static void
model_handle(void *state, const struct model_request *request, struct model_replies *replies)
{
    /* In the order of the method ids. */
    static enum port_code (*const handlers[])(struct files *,
                                              const void *) = {create_file,
                                                               write_file,
                                                               sync_file,
                                                               move_file,
                                                               move_file,
                                                               delete_file,
                                                               list_files,
                                                               stat_file,
                                                               truncate_file,
                                                               sync_directory,
                                                               files_read,
                                                               files_status,
                                                               files_status,
                                                               files_make_directory,
                                                               files_remove_directory};
    struct files *files = state;
    if (request->attempt > files->attempt &&
        files->target.env.options[OPTION_RESTART_LOSES].number != LOSS_NOTHING) {
        files->attempt = request->attempt;
        target_enter(&files->target, NULL);
        risk_power_loss_at_restart(files);
    }
    reading_see_request(&files->target.env, request);
    scratch_reset(&files->scratch);
    target_enter(&files->target, request);
    const enum port_code code = handlers[request->method->id - 1](files, request->payload);
    target_reply(&files->target, replies, code, &files->response);
}

/* A real client may use one temporary name for all its commits. */
static uint64_t model_identity(const struct port_method *method, const void *payload)
{
    const struct files_move_request *move = payload;
    const bool is_move = method == &files_rename_method || method == &files_copy_method;
    return is_move && move->rules == FILES_RENAME_BY_FLAG ? digest_bytes(move->from) : 0;
}

static const char *const rename_names[] = {"posix", "hdfs", NULL};
static const char *const loss_names[] = {"nothing", "data", "names", NULL};

static const struct sink_option options[] = {
    [OPTION_CLEANER] = {.key = "cleaner",
                        .type = SINK_OPTION_BOOL,
                        .max = 1,
                        .sentence = "Whether a clean-up job may delete temporary files."},
    [OPTION_OTHER_JOB] = OTHER_JOB_OPTION,
    [OPTION_RESTART_LOSES] = {.key = "restart_loses",
                              .type = SINK_OPTION_ENUM,
                              .max = LOSS_NAMES,
                              .names = loss_names,
                              .sentence =
                                  "What a power failure between two attempts may take: unsynced "
                                  "data, or also the names in unsynced directories."},
    [OPTION_LEASES] = {.key = "leases",
                       .type = SINK_OPTION_BOOL,
                       .fallback = 1,
                       .max = 1,
                       .sentence =
                           "Whether truncating a file keeps earlier attempts from changing it."},
    [OPTION_RENAME] = {.key = "rename",
                       .type = SINK_OPTION_ENUM,
                       .max = RENAME_HDFS,
                       .names = rename_names,
                       .sentence = "Whose rules a Java sink's rename follows: POSIX replaces the "
                                   "target, and HDFS keeps it."},
};

static const char *const readers[] = {"final_names", "all_paths", "manifest", NULL};

static const struct fate_menu fates[] = {
    {&files_create_method, &sites[SITE_CREATE], create_fates},
    {&files_write_method, &sites[SITE_WRITE], write_fates},
    {&files_sync_method, &sites[SITE_WRITE], write_fates},
    {&files_truncate_method, &sites[SITE_WRITE], write_fates},
    {&files_sync_directory_method, &sites[SITE_WRITE], write_fates},
    {&files_rename_method, &sites[SITE_MOVE], move_fates},
    {&files_copy_method, &sites[SITE_MOVE], move_fates},
    {&files_delete_method, &sites[SITE_DELETE], delete_fates},
    {&files_list_method, &sites[SITE_READ], read_fates},
    {&files_stat_method, &sites[SITE_READ], read_fates},
    {&files_read_method, &sites[SITE_READ], read_fates},
    {&files_get_status_method, &sites[SITE_READ], read_fates},
    {&files_list_status_method, &sites[SITE_READ], read_fates},
    {&files_make_directory_method, &sites[SITE_CREATE], create_fates},
    {&files_remove_directory_method, &sites[SITE_DELETE], delete_fates},
};

static const struct clause clauses[] = {
#include "models/as_rows.def"
#include "models/two_phase/files_clauses.def"
};

static const struct mark marks[] = {
#include "models/two_phase/files_marks.def"
};

const struct model_type files_model = {
    .name = "files",
    .sentence = "a file system with temporary files, atomic rename, copies and manifests",
    .service = &files_service,
    .sites = sites,
    .site_count = ARRAY_COUNT(sites),
    .fates = fates,
    .fate_count = ARRAY_COUNT(fates),
    .clauses = clauses,
    .clause_count = ARRAY_COUNT(clauses),
    .marks = marks,
    .mark_count = ARRAY_COUNT(marks),
    .readers = readers,
    .causes = target_causes,
    .state_size = sizeof(struct files),
    .init = model_init,
    .handle = model_handle,
    .identity = model_identity,
    .digest = target_digest,
    .options = options,
    .option_count = ARRAY_COUNT(options),
};
