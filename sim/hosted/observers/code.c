#include "sim/hosted/observers/code.h"

#include "reports/story/journal/stack_trace.h"
#include "sim/os/files.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define WRAPPER_LINES   8u         /* a method with no more only passes a call on */
#define HANDLER_WEIGHT  4u         /* as so many lines */
#define FIRST_OF_METHOD (1u << 30) /* more than any suspicion */

/* The methods that Flink, the Python host and client libraries call. */
static const char *const entry_points[] = {
    [CODE_REACH_LIFE_CYCLE] =
        " createWriter restoreWriter createCommitter create_writer restore_writer "
        "create_committer open initializeState close abort recoverAndAbort "
        "serialize deserialize ",
    [CODE_REACH_DATA] =
        " write flush prepareCommit prepare_commit snapshotState snapshot_state commit "
        "invoke asyncInvoke processElement submitRequestEntries preCommit "
        "recoverAndCommit prepareSnapshotPreBarrier notifyCheckpointComplete endInput "
        "finish onTimer onProcessingTime onSuccess onFailure onCompletion onError "
        "onNext run call ",
};

/* --- reading ----------------------------------------------------------------------------------- */

static const char *text_of(json_t *json_or_null)
{
    return json_is_string(json_or_null) ? json_string_value(json_or_null) : "";
}

static const char *copy_of(struct text_pool *texts, json_t *json_or_null)
{
    return text_copy(texts, bytes_of_text(text_of(json_or_null)));
}

static struct code_method read_method(struct text_pool *texts, json_t *json)
{
    json_t *lines = json_object_get(json, "lines");
    struct code_method method = {
        .file = copy_of(texts, json_object_get(json, "file")),
        .owner = copy_of(texts, json_object_get(json, "class")),
        .name = copy_of(texts, json_object_get(json, "name")),
        .line = (uint32_t)json_integer_value(json_object_get(json, "line")),
        .lines = text_memory(texts, json_array_size(lines) + 1, sizeof(struct code_line)),
        .line_count = json_array_size(lines),
    };
    for (size_t i = 0; i < method.line_count; i++) {
        json_t *line = json_array_get(lines, i);
        json_t *has_run = json_array_get(line, 1);
        method.lines[i] = (struct code_line){(uint32_t)json_integer_value(json_array_get(line, 0)),
                                             json_is_true(has_run),
                                             copy_of(texts, json_array_get(line, 2)),
                                             json_is_true(json_array_get(line, 3))};
        method.has_run |= method.lines[i].has_run;
    }
    return method;
}

static bool
is_entry_point(struct text_pool *texts, const struct code_method *method, enum code_reach reach)
{
    return strstr(entry_points[reach], text_format(texts, " %s ", method->name)) != NULL;
}

/* Only a method that has run passes its reach on, so dead code and other sinks in the file have none. */
static void
mark_reach(struct text_pool *texts, struct code *code, json_t *list, enum code_reach reach)
{
    json_t *called = json_object();
    for (bool has_grown = true; has_grown;) {
        has_grown = false;
        for (size_t i = 0; i < code->count; i++) {
            struct code_method *method = &code->methods[i];
            json_t *json = json_array_get(list, i);
            const bool is_called =
                json_object_get(called, text_of(json_object_get(json, "id"))) != NULL &&
                !is_entry_point(texts, method, CODE_REACH_LIFE_CYCLE);
            const bool is_entry = json_is_true(json_object_get(json, "is_entry")) ||
                                  is_entry_point(texts, method, reach);
            if (method->reach >= reach || !(is_called || is_entry)) {
                continue;
            }
            method->reach = reach;
            has_grown = true;
            json_t *calls = method->has_run ? json_object_get(json, "calls") : NULL;
            for (size_t k = 0; k < json_array_size(calls); k++) {
                (void)json_object_set_new(called, text_of(json_array_get(calls, k)), json_true());
            }
        }
    }
    json_decref(called);
}

struct code code_read(struct text_pool *texts, json_t *reply_or_null)
{
    json_t *list = json_object_get(reply_or_null, "methods");
    json_t *error = json_object_get(reply_or_null, "error");
    struct code code = {
        .methods = text_memory(texts, json_array_size(list) + 1, sizeof(struct code_method)),
        .count = json_array_size(list),
        .error_or_null = error == NULL ? NULL : copy_of(texts, error),
    };
    for (size_t i = 0; i < code.count; i++) {
        code.methods[i] = read_method(texts, json_array_get(list, i));
    }
    mark_reach(texts, &code, list, CODE_REACH_DATA);
    mark_reach(texts, &code, list, CODE_REACH_LIFE_CYCLE);
    char *json = json_dumps(list, JSON_COMPACT);
    code.json_or_null = json == NULL ? NULL : text_copy(texts, bytes_of_text(json));
    free(json);
    return code;
}

static bool is_same_method(json_t *a, json_t *b)
{
    static const char *const keys[] = {"line", "id", "class", "file", "calls"};
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
        if (!json_equal(json_object_get(a, keys[i]), json_object_get(b, keys[i]))) {
            return false;
        }
    }
    return true;
}

void code_join(json_t *whole, json_t *part)
{
    const size_t known = json_array_size(whole);
    for (size_t i = 0; i < json_array_size(part); i++) {
        json_t *method = json_array_get(part, i);
        size_t at = 0;
        while (at < known && !is_same_method(json_array_get(whole, at), method)) {
            at++;
        }
        if (at == known) {
            const int appended = json_array_append(whole, method);
            CHECK(appended == 0);
            continue;
        }
        json_t *joined = json_object_get(json_array_get(whole, at), "lines");
        json_t *lines = json_object_get(method, "lines");
        for (size_t k = 0; k < json_array_size(lines); k++) {
            if (json_is_true(json_array_get(json_array_get(lines, k), 1))) {
                (void)json_array_set_new(json_array_get(joined, k), 1, json_true());
            }
        }
    }
}

/* --- ranges of lines --------------------------------------------------------------------------- */

static const char *name_of_file(const struct code_method *method)
{
    const char *slash = strrchr(method->file, '/');
    return slash == NULL ? method->file : slash + 1;
}

static struct report_source source_of(struct text_pool *texts,
                                      const struct code_method *method,
                                      struct code_line first,
                                      uint32_t last)
{
    const char *name = method->name[0] == '<' ? method->owner : method->name;
    const char *remark = text_format(texts,
                                     "%s%s%s",
                                     name,
                                     name[0] != '\0' && first.handler[0] != '\0' ? ": " : "",
                                     first.handler);
    return (struct report_source){
        .file = method->file,
        .first = first.number,
        .last = last,
        .words = text_format(texts,
                             "%s:%" PRIu32 "%s%s",
                             name_of_file(method),
                             first.number,
                             last > first.number ? text_format(texts, "-%" PRIu32, last) : "",
                             remark[0] == '\0' ? "" : text_format(texts, " (%s)", remark)),
    };
}

struct ranked {
    struct report_source source;
    uint32_t tier;
    size_t weight;
    bool is_handler;
};

static int compare_ranks(const void *a, const void *b)
{
    const struct ranked *left = a;
    const struct ranked *right = b;
    if (left->tier != right->tier) {
        return left->tier > right->tier ? -1 : 1;
    }
    if (left->weight != right->weight) {
        return left->weight > right->weight ? -1 : 1;
    }
    const int by_file = strcmp(left->source.file, right->source.file);
    if (by_file != 0) {
        return by_file;
    }
    if (left->source.first != right->source.first) {
        return left->source.first < right->source.first ? -1 : 1;
    }
    return strcmp(left->source.words, right->source.words);
}

static bool has_line_run(const struct code *code, const struct code_method *like, size_t index)
{
    for (const struct code_method *at = code->methods; at < code->methods + code->count; at++) {
        if (at->line == like->line && index < at->line_count && at->lines[index].has_run &&
            strcmp(at->name, like->name) == 0 && strcmp(at->file, like->file) == 0) {
            return true;
        }
    }
    return false;
}

/* A file may hold several sinks, of which only one is under test. */
static bool is_owner_used(const struct code *code, const struct code_method *method)
{
    for (const struct code_method *at = code->methods; at < code->methods + code->count; at++) {
        if (at->has_run && strcmp(at->owner, method->owner) == 0 &&
            strcmp(at->file, method->file) == 0) {
            return true;
        }
    }
    return method->owner[0] == '\0';
}

static bool
is_listed(const struct code_method *method, size_t index, const struct code *other_or_null)
{
    return other_or_null == NULL
               ? !method->lines[index].has_run
               : method->lines[index].has_run && !has_line_run(other_or_null, method, index);
}

/* The ranges of a method that are listed. Returns their number. */
static size_t list_ranges(struct text_pool *texts,
                          const struct code_method *method,
                          const struct code *other_or_null,
                          struct ranked *found)
{
    const struct code_line *lines = method->lines;
    size_t count = 0;
    for (size_t first = 0, end = 1; first < method->line_count; first = end++) {
        if (!is_listed(method, first, other_or_null)) {
            continue;
        }
        while (end < method->line_count && is_listed(method, end, other_or_null) &&
               (lines[end].handler[0] == '\0' || !method->has_run)) {
            end++;
        }
        const bool is_handler = lines[first].handler[0] != '\0';
        found[count++] = (struct ranked){
            .source = source_of(texts, method, lines[first], lines[end - 1].number),
            .weight = end - first + (is_handler ? HANDLER_WEIGHT : 0),
            .is_handler = is_handler,
        };
    }
    return count;
}

static struct ranked *room_for_ranges(struct text_pool *texts, const struct code *code)
{
    size_t room = 1;
    for (size_t i = 0; i < code->count; i++) {
        room += code->methods[i].line_count;
    }
    return text_memory(texts, room, sizeof(struct ranked));
}

static const struct report_source *
sources_in_order(struct text_pool *texts, struct ranked *found, size_t count)
{
    qsort(found, count, sizeof *found, compare_ranks);
    struct report_source *list = text_memory(texts, count + 1, sizeof *list);
    for (size_t i = 0; i < count; i++) {
        list[i] = found[i].source;
    }
    return list;
}

/* A gap in a method that has run comes before a whole method, whose caller has such a gap. */
size_t code_never_ran(struct text_pool *texts,
                      const struct code *code,
                      const struct report_source **ranges)
{
    struct ranked *found = room_for_ranges(texts, code);
    size_t count = 0;
    for (const struct code_method *at = code->methods; at < code->methods + code->count; at++) {
        const bool matters =
            at->has_run || (at->reach != CODE_REACH_NONE && is_owner_used(code, at));
        const size_t end = count + (matters ? list_ranges(texts, at, NULL, found + count) : 0);
        for (; count < end; count++) {
            found[count].tier = 2 * (uint32_t)at->reach + (at->has_run ? 1 : 0);
        }
    }
    *ranges = sources_in_order(texts, found, count);
    return count;
}

void code_report(struct text_pool *texts, const struct code *code, struct report_scope *scope)
{
    scope->never_ran_count = code_never_ran(texts, code, &scope->never_ran);
    scope->coverage_remark_or_null = scope->never_ran_count > 0 ? NULL
                                     : scope->is_of_worker
                                         ? "nothing in the worker's own code"
                                         : "nothing that the sink's calls can reach";
}

static bool is_of_operator(const struct code_method *method)
{
    return strstr(method->owner, "Writer") != NULL || strstr(method->owner, "Committer") != NULL;
}

static bool has_place(const struct code_method *method, const struct report_source *place_or_null)
{
    return place_or_null != NULL && method->line_count > 0 &&
           strcmp(method->file, place_or_null->file) == 0 && method->line <= place_or_null->first &&
           place_or_null->first <= method->lines[method->line_count - 1].number;
}

/* Each line that ran only in the failing run may be the wrong one, and more likely so near the blamed call. */
static uint32_t suspicion_of(const struct code_method *method, struct code_comparison comparison)
{
    const struct report_source *blamed = comparison.blamed_or_null;
    uint32_t lines = 0;
    for (size_t i = 0; i < method->line_count; i++) {
        lines += is_listed(method, i, comparison.passing) ? 1 : 0;
    }
    const bool is_near = blamed != NULL && strcmp(method->file, blamed->file) == 0;
    const bool is_constructor = method->name[0] == '<' || strcmp(method->name, "__init__") == 0;
    return lines * (is_near ? 4u : is_of_operator(method) ? 2u : 1u) * (is_constructor ? 1u : 4u);
}

size_t code_ran_only(struct text_pool *texts,
                     const struct code *code,
                     struct code_comparison comparison,
                     const struct report_source **ranges)
{
    struct ranked *found = room_for_ranges(texts, code);
    size_t count = 0;
    for (size_t i = 0; i < code->count && comparison.passing->count > 0; i++) {
        const struct code_method *method = &code->methods[i];
        struct ranked *own = found + count;
        const size_t listed =
            method->has_run ? list_ranges(texts, method, comparison.passing, own) : 0;
        const uint32_t suspicion = listed == 0 ? 0 : suspicion_of(method, comparison);
        qsort(own, listed, sizeof *own, compare_ranks);
        for (size_t k = 0; k < listed; k++) {
            const bool is_first =
                found + count == own && !has_place(method, comparison.blamed_or_null);
            own[k].tier = suspicion + (is_first ? FIRST_OF_METHOD : 0);
            if (!own[k].is_handler || !comparison.skips_handlers) {
                found[count++] = own[k];
            }
        }
    }
    *ranges = sources_in_order(texts, found, count);
    return count;
}

/* --- places ------------------------------------------------------------------------------------ */

static const struct report_source *
place_at(struct text_pool *texts, const struct code_method *method, uint32_t line)
{
    struct report_source *place = text_memory(texts, 1, sizeof *place);
    *place = source_of(texts, method, (struct code_line){.number = line, .handler = ""}, line);
    return place;
}

const struct report_source *
code_find_call(struct text_pool *texts, const struct code *code, const char *call)
{
    const char *whole = text_format(texts, "%.*s", (int)strcspn(call, "("), call);
    const char *name = strrchr(whole, '.') == NULL ? whole : strrchr(whole, '.') + 1;
    /* A committer may have a helper that is named like a writer's method. */
    const char *role = strcmp(name, "commit") == 0 ? "Committer" : "Writer";
    const struct code_method *best = NULL;
    uint32_t best_score = 0;
    for (size_t i = 0; i < code->count; i++) {
        const struct code_method *method = &code->methods[i];
        if (strcmp(method->name, name) != 0 || !is_owner_used(code, method)) {
            continue;
        }
        const bool is_named = strcmp(whole, text_format(texts, "%s.%s", method->owner, name)) == 0;
        const uint32_t score = 1u + (is_named ? 4u : 0u) + (method->has_run ? 2u : 0u) +
                               (strstr(method->owner, role) != NULL ? 1u : 0u);
        /* Of equals the last is taken: in one file, a subclass follows its base class. */
        if (score >= best_score) {
            const bool is_rival =
                score == best_score && (best == NULL || strcmp(best->file, method->file) != 0);
            best = is_rival ? NULL : method;
            best_score = score;
        }
    }
    return best == NULL ? NULL : place_at(texts, best, best->line);
}

/* Python prints the whole path of a frame in quotes, so a library's base.py is not taken for the user's. `end` is
 * where the file's name ends. The JVM prints only that name. */
static bool
is_in_file(struct text_pool *texts, const char *stack, const char *end, const char *file)
{
    if (*end != '"') {
        return true;
    }
    const char *start = end;
    while (start > stack && start[-1] != '"') {
        start--;
    }
    const char *path = text_format(texts, "%.*s", (int)(end - start), start);
    return strcmp(path, path_whole(texts, file)) == 0 || file_is_same(path, file);
}

const struct report_source *
code_find_frame(struct text_pool *texts, const struct code *code, const char *stack)
{
    const struct stack_format *format = stack_format_of(stack);
    const struct code_method *best = NULL;
    const char *best_at = NULL;
    uint32_t best_line = 0;
    for (size_t i = 0; i < code->count; i++) {
        const struct code_method *method = &code->methods[i];
        const char *start = text_format(
            texts, "%s%s%s", format->before_file, name_of_file(method), format->before_line);
        const uint32_t last =
            method->line_count == 0 ? 0 : method->lines[method->line_count - 1].number;
        for (const char *at = strstr(stack, start); at != NULL; at = strstr(at + 1, start)) {
            const unsigned long line = strtoul(at + strlen(start), NULL, 10);
            const char *end = at + strlen(start) - strlen(format->before_line);
            if (line >= method->line && line <= last &&
                is_in_file(texts, stack, end, method->file) &&
                (best_at == NULL || (format->is_innermost_last ? at >= best_at : at < best_at))) {
                best = method;
                best_at = at;
                best_line = (uint32_t)line;
            }
        }
    }
    return best == NULL ? NULL : place_at(texts, best, best_line);
}

static const struct code_method *
method_at(const struct code *code, struct bytes file, uint32_t line)
{
    const struct code_method *found = NULL;
    for (const struct code_method *at = code->methods; at < code->methods + code->count; at++) {
        const struct report_source place = {.file = at->file, .first = line};
        if (at->has_run && words_equal(file, name_of_file(at)) && has_place(at, &place) &&
            (found == NULL || at->line > found->line)) {
            found = at;
        }
    }
    return found;
}

const struct report_source *
code_find_site(struct text_pool *texts, const struct code *code, const char *frames)
{
    struct bytes file = {0};
    for (struct bytes rest = bytes_of_text(frames); rest.size > 0;) {
        struct bytes frame = words_trim(words_split(&rest, '<'));
        file = memchr(frame.data, ':', frame.size) != NULL ? words_split(&frame, ':') : file;
        const uint32_t line = (uint32_t)strtoul(text_copy(texts, frame), NULL, 10);
        const struct code_method *method = method_at(code, file, line);
        if (method != NULL && method->line_count > WRAPPER_LINES) {
            return place_at(texts, method, line);
        }
    }
    return NULL;
}
