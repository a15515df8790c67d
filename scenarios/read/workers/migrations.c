#include "scenarios/read/workers/migrations.h"

#include "scenarios/read/text_file.h"
#include "sim/os/buffer.h"
#include "sim/os/files.h"
#include "sim/os/words.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>

#define DIGITS "0123456789"

struct found {
    const char *name; /* of the file in the folder, or of its own folder and the file */
    const char *path;
};

static bool matches(const char *pattern, const char *name)
{
    return fnmatch(pattern, name, 0) == 0;
}

static bool is_migration(const char *name)
{
    return matches("*.sql", name) && !matches("down.sql", name) && !matches("*.down.sql", name) &&
           !matches("*.undo.*sql", name) && !matches("U[0-9]*__*", name);
}

/* A version ends at two underscores, and so comes before a longer one: V1__a, V1_1__b, V1.2__c. */
static int rank_of(const char *at)
{
    if (at[0] == '_' && at[1] == '_') {
        return 1;
    }
    return (at[0] == '_' || at[0] == '.') && isdigit((unsigned char)at[1]) ? '.'
                                                                           : (unsigned char)*at;
}

int migration_compare(const char *left, const char *right)
{
    const char *a = left;
    const char *b = right;
    int order = (int)matches("R__*", a) - (int)matches("R__*", b);
    while (order == 0 && (*a != '\0' || *b != '\0')) {
        if (isdigit((unsigned char)*a) && isdigit((unsigned char)*b)) {
            a += strspn(a, "0");
            b += strspn(b, "0");
            const size_t size = strspn(a, DIGITS);
            const size_t other = strspn(b, DIGITS);
            order = size != other ? (size > other) - (size < other) : strncmp(a, b, size);
            a += size;
            b += other;
        } else {
            order = rank_of(a++) - rank_of(b++);
        }
    }
    return order != 0 ? order : strcmp(left, right);
}

static int compare_found(const void *left, const void *right)
{
    return migration_compare(((const struct found *)left)->name,
                             ((const struct found *)right)->name);
}

static void
add_folder(struct text_pool *pool, const char *folder, const char *prefix, struct buffer *found)
{
    const char *const *names = NULL;
    const size_t count = folder_names(pool, folder, &names);
    for (size_t i = 0; i < count; i++) {
        if (is_migration(names[i])) {
            /* Flyway's versions have one order across folders. */
            const char *own = matches("[VR]*__*", names[i]) ? "" : prefix;
            *BUFFER_ADD(found, struct found) =
                (struct found){text_format(pool, "%s%s", own, names[i]),
                               text_format(pool, "%s/%s", folder, names[i])};
        }
    }
}

/* Whatever the spacing and the letter case of the line. */
static bool begins_with_mark(struct bytes line, const char *mark)
{
    for (size_t i = 0; i < line.size && *mark != '\0'; i++) {
        if (!isspace(line.data[i]) && tolower(line.data[i]) != *mark++) {
            return false;
        }
    }
    return *mark == '\0';
}

struct bytes migration_without_undoing(struct bytes sql)
{
    static const char *const marks[] = {
        "--+goosedown", "--+migratedown", "--migrate:down", "----createabove/dropbelow----"};
    for (struct bytes rest = sql; rest.size > 0;) {
        const size_t size = sql.size - rest.size;
        const struct bytes line = words_split(&rest, '\n');
        for (size_t i = 0; i < ARRAY_COUNT(marks); i++) {
            if (begins_with_mark(line, marks[i])) {
                return (struct bytes){sql.data, size};
            }
        }
    }
    return sql;
}

struct migrations migrations_read(struct text_pool *pool, const char *folder)
{
    struct buffer found = {0};
    const char *const *names = NULL;
    add_folder(pool, folder, "", &found);
    for (size_t i = 0, count = folder_names(pool, folder, &names); i < count; i++) {
        add_folder(pool,
                   text_format(pool, "%s/%s", folder, names[i]),
                   text_format(pool, "%s/", names[i]),
                   &found);
    }
    const uint32_t count = BUFFER_COUNT(&found, struct found);
    if (count == 0) {
        return (struct migrations){
            .problem_or_null = text_format(pool, "\"%s\" is no folder with .sql files", folder)};
    }
    qsort(found.data, count, sizeof(struct found), compare_found);
    struct migration *items = text_memory(pool, count, sizeof(*items));
    struct migrations migrations = {items, count, NULL};
    for (uint32_t i = 0; i < count && migrations.problem_or_null == NULL; i++) {
        items[i].path = BUFFER_AT(&found, struct found, i)->path;
        if (file_read_text(pool, items[i].path, &items[i].sql) != ERR_OK ||
            (items[i].sql.size > 0 && memchr(items[i].sql.data, 0, items[i].sql.size) != NULL)) {
            migrations = (struct migrations){
                .problem_or_null = text_format(
                    pool, "\"%s\" cannot be read, is not text, or exceeds 64 MiB", items[i].path)};
        } else {
            items[i].sql = migration_without_undoing(items[i].sql);
        }
    }
    buffer_fini(&found);
    return migrations;
}
