/* Folders of migrations.
 * link: product
 */
#include "scenarios/read/workers/migrations.h"

#include "sim/os/files.h"
#include "sim/os/temporary_folder.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <string.h>

struct folder {
    struct temporary_folder place;
    struct text_pool texts;
};

static struct folder make_folder(void)
{
    struct folder folder = {0};
    assert_int_equal(temporary_folder_make(&folder.place, NULL), 0);
    return folder;
}

static void remove_folder(struct folder *folder)
{
    temporary_folder_remove(&folder->place);
    text_pool_fini(&folder->texts);
}

static void put(struct folder *folder, const char *name, struct bytes content)
{
    char *path = text_format(&folder->texts, "%s/%s", folder->place.path, name);
    *strrchr(path, '/') = '\0';
    assert_int_equal(folder_make(path), ERR_OK);
    path[strlen(path)] = '/';
    assert_int_equal(file_write(path, content), ERR_OK);
}

/* All that runs, in its order. */
static const char *sql_of(struct folder *folder)
{
    const struct migrations all = migrations_read(&folder->texts, folder->place.path);
    assert_null(all.problem_or_null);
    const char *sql = "";
    for (uint32_t i = 0; i < all.count; i++) {
        sql = text_format(&folder->texts, "%s%s", sql, text_copy(&folder->texts, all.items[i].sql));
    }
    return sql;
}

/* Pairs of a name and a content; NULL last. */
static void expect(const char *sql, const char *const *files)
{
    struct folder folder = make_folder();
    for (; *files != NULL; files += 2) {
        put(&folder, files[0], bytes_of_text(files[1]));
    }
    assert_string_equal(sql_of(&folder), sql);
    remove_folder(&folder);
}

#define EXPECT(sql, ...) expect(sql, (const char *const[]){__VA_ARGS__, NULL})

static void each_tool_has_its_order_and_nothing_is_undone(void **state)
{
    (void)state;
    EXPECT("abcde",
           "R__view.sql",
           "e",
           "V10__x.sql",
           "d",
           "old/V1_1__x.sql",
           "b",
           "V1.2__x.sql",
           "c",
           "V1__z.sql",
           "a",
           "U1__z.sql",
           "!",
           "notes.md",
           "!");
    EXPECT("ab", "000002_b.up.sql", "b", "000001_a.up.sql", "a", "000001_a.down.sql", "!");
    EXPECT(
        "ab", "2024-01-02_b/up.sql", "b", "2024-01-02_b/down.sql", "!", "2023-12-30_a/up.sql", "a");
    EXPECT("ab", "1_a.sql", "a", "2_count_down.sql", "b");
    EXPECT("a\n-- migrate:up\nb\n",
           "1.sql",
           "a\n-- +goose Down\n!",
           "2.sql",
           "-- migrate:up\r\nb\r\n-- migrate:down\r\n!");
    EXPECT("a\nb\n", "1.sql", "a\n--+goose  DOWN\n!", "2.sql", "b\n--migrate:down\n!");
}

static void versions_run_in_the_order_of_their_numbers(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct folder folder = make_folder();
        const char *sql = "";
        unsigned major = 0;
        unsigned minor = 0;
        for (uint64_t i = 0; i < 12; i++) {
            const uint64_t draw = digest_mix(digest_fold(seed, i));
            const unsigned step = 1 + (unsigned)(draw >> 8) % 60;
            major += draw % 2 == 0 ? step : 0;
            minor = draw % 2 == 0 ? 0 : minor + step;
            const char *name = text_format(
                &folder.texts,
                "V%0*u%s__%u.sql",
                (int)(draw >> 20 & 3),
                major,
                minor == 0 ? "" : text_format(&folder.texts, "%c%u", "._"[draw >> 1 & 1], minor),
                step);
            put(&folder, name, bytes_of_text(name));
            sql = text_format(&folder.texts, "%s%s", sql, name);
        }
        assert_string_equal(sql_of(&folder), sql);
        remove_folder(&folder);
    }
}

static void an_empty_folder_and_a_binary_file_are_refused(void **state)
{
    (void)state;
    struct folder folder = make_folder();
    assert_non_null(migrations_read(&folder.texts, folder.place.path).problem_or_null);
    put(&folder, "1.sql", BYTES_LITERAL("SELECT 1;\0DROP"));
    assert_non_null(
        strstr(migrations_read(&folder.texts, folder.place.path).problem_or_null, "1.sql"));
    remove_folder(&folder);
}

TEST_MAIN(migrations,
          TEST(each_tool_has_its_order_and_nothing_is_undone),
          TEST(versions_run_in_the_order_of_their_numbers),
          TEST(an_empty_folder_and_a_binary_file_are_refused))
