#include "sim/serve/declarations.h"

#include "scenarios/read/records/fields.h"
#include "scenarios/read/text_file.h"

#define ROWS_SIZE_MAX ((size_t)16 << 20)

const char *served_declarations_flag(enum row_mark mark)
{
    static const char *const flags[ROW_MARK_COUNT] = {
        "--expect", "--bad-rows", "--skipped-rows", "--rejected-rows"};
    return flags[mark];
}

static const char *key_of(const char *flag)
{
    return flag + strlen("--");
}

static const char *text_of(const json_t *json, const char *flag)
{
    const char *text = json_string_value(json_object_get(json, key_of(flag)));
    return text == NULL ? "" : text;
}

static bool load_one(json_t *json, const char *flag, const char *path)
{
    struct text_file file = {0};
    const char *problem =
        text_file_read(path, ROWS_SIZE_MAX, &file) == ERR_OK ? NULL : file.problem;
    if (problem == NULL &&
        json_object_set_new(json,
                            key_of(flag),
                            json_stringn((const char *)text_file_bytes(&file).data, file.size)) !=
            0) {
        problem = "not valid UTF-8";
    }
    if (problem != NULL) {
        (void)fprintf(stderr, "sinkproof: %s %s: %s\n", flag, path, problem);
    }
    text_file_fini(&file);
    return problem == NULL;
}

bool served_declarations_load(json_t *json, const struct options *options)
{
    const char *paths[ROW_MARK_COUNT] = {
        NULL, options->bad_rows, options->skipped_rows, options->rejected_rows};
    bool ok = true;
    for (enum row_mark mark = ROW_BAD; ok && mark < ROW_MARK_COUNT; mark++) {
        ok = paths[mark] == NULL || load_one(json, served_declarations_flag(mark), paths[mark]);
    }
    return ok;
}

static enum err check_needs(struct reader *reader, const json_t *json)
{
    static const char *const needs[][2] = {
        {"--added", "--compare"},
        {"--changelog", "--key"},
        {"--route-by", "--key"},
        {"--route-by", "--routes"},
        {"--routes", "--route-by"},
        {"--dead-letters", "--key"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(needs); i++) {
        if (text_of(json, needs[i][0])[0] != '\0' && text_of(json, needs[i][1])[0] == '\0') {
            return reader_say(reader, ERR_INVALID, needs[i][0], "needs %s", needs[i][1]);
        }
    }
    return ERR_OK;
}

static enum err
read_policy(struct reader *reader, const json_t *json, struct served_declarations *declared)
{
    const char *name = text_of(json, "--on-failure");
    const bool has_letters = declared->dead_letters[0] != '\0';
    if (!hosted_policy_named(name[0] == '\0' && has_letters ? "dead-letter" : name,
                             &declared->policy)) {
        return reader_reject(reader, ERR_INVALID, "--on-failure", name, "fail, drop, dead-letter");
    }
    if ((declared->policy == POLICY_DEAD_LETTER) != has_letters) {
        return reader_say(
            reader, ERR_INVALID, "--on-failure", "dead-letter and --dead-letters go together");
    }
    if (declared->rows[ROW_BAD].size > 0 && declared->policy == POLICY_UNDECLARED) {
        return reader_say(
            reader, ERR_INVALID, "--bad-rows", "needs --on-failure or --dead-letters");
    }
    return ERR_OK;
}

static bool read_routes(struct text_pool *pool, const char *list, struct field_names *routes)
{
    bool ok = list[0] == '\0' || keys_parse_names(pool, list, routes);
    for (size_t i = 0; ok && i < routes->count; i++) {
        ok = fields_find(*routes, routes->items[i].name) == &routes->items[i];
    }
    return ok;
}

enum err served_declarations_read(struct reader *reader,
                                  struct text_pool *pool,
                                  const json_t *json,
                                  struct served_declarations *declared)
{
    const char *changelog = text_of(json, "--changelog");
    const char *routes = text_of(json, "--routes");
    const char *added = text_of(json, "--added");
    *declared = (struct served_declarations){.dead_letters = text_of(json, "--dead-letters"),
                                             .route_by = text_of(json, "--route-by")};
    for (enum row_mark mark = ROW_BAD; mark < ROW_MARK_COUNT; mark++) {
        declared->rows[mark] =
            json_string_bytes(json_object_get(json, key_of(served_declarations_flag(mark))));
    }
    if (!hosted_changelog_named(changelog, &declared->changelog)) {
        return reader_reject(reader, ERR_INVALID, "--changelog", changelog, "upserts, retractions");
    }
    if (!read_routes(pool, routes, &declared->routes)) {
        return reader_reject(
            reader, ERR_INVALID, "--routes", routes, "VALUE=NAME,... with each value once");
    }
    if (added[0] != '\0' && !keys_parse_names(pool, added, &declared->added)) {
        return reader_reject(reader, ERR_INVALID, "--added", added, "FIELD,...");
    }
    const enum err err = check_needs(reader, json);
    return err == ERR_OK ? read_policy(reader, json, declared) : err;
}
