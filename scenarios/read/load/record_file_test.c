/* Users' records files: every way to save the same rows gives the same records. jansson writes the
 * rows and iconv encodes them, so neither side of the comparison is the code under test.
 * link: product
 */
#include "scenarios/read/load/record_file.h"

#include "scenarios/read/load/scenario_reader.h"
#include "sim/os/text.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <iconv.h>
#include <stdlib.h>

#define ROWS 3

struct parsed {
    struct scenario_store store;
    struct scenario_fault fault;
    struct record_file file;
};

static enum err parse(struct bytes content, const char *key_or_null, struct parsed *parsed)
{
    *parsed = (struct parsed){0};
    struct reader reader = {.fault = &parsed->fault, .memory = &parsed->store};
    const struct record_file_options options = {.path = "f", .key_or_null = key_or_null};
    return record_file_parse(&reader, &options, content, &parsed->file);
}

static size_t pick(uint64_t *seed, size_t count)
{
    *seed = digest_mix(*seed + 1);
    return (size_t)(*seed % count);
}

/* Text that looks like syntax, and characters of every encoded length. */
static const char *random_text(struct text_pool *texts, uint64_t *seed)
{
    static const char *const parts[] = {"a",
                                        " ",
                                        "\"",
                                        "\\",
                                        "//",
                                        "/*",
                                        ",]",
                                        ",}",
                                        "{",
                                        ":",
                                        "\r\n",
                                        "\xc3\xa9",
                                        "\xef\xbb\xbf",
                                        "\xf0\x9f\x98\x80"};
    const char *text = "";
    for (size_t left = 1 + pick(seed, 5); left > 0; left--) {
        text = text_format(texts, "%s%s", text, parts[pick(seed, ARRAY_COUNT(parts))]);
    }
    return text;
}

static json_t *random_row(struct text_pool *texts, uint64_t *seed, const char *key)
{
    json_t *value = json_string(random_text(texts, seed));
    for (size_t depth = pick(seed, 25); depth > 0; depth--) {
        value = pick(seed, 2) == 0
                    ? json_pack("[o,f,n]", value, 2.5)
                    : json_pack("{s:o,s:b}", random_text(texts, seed), value, "id", 1);
    }
    return json_pack("{s:o,s:{s:s}}", random_text(texts, seed), value, "user", "id", key);
}

static const char *dump(struct text_pool *texts, json_t *json, size_t flags)
{
    char *dumped = json_dumps(json, flags);
    const char *text = text_copy(texts, bytes_of_text(dumped));
    free(dumped);
    return text;
}

static struct bytes encode(struct text_pool *texts, uint64_t *seed, const char *text)
{
    static const char *const encodings[] = {
        "UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"};
    const size_t encoding = pick(seed, ARRAY_COUNT(encodings));
    const bool has_mark = encoding > 0 || pick(seed, 2) == 0;
    char *from = text_format(texts, "%s%s", has_mark ? "\xef\xbb\xbf" : "", text);
    size_t size = strlen(from);
    size_t room = 4 * size;
    char *start = text_memory(texts, room, 1);
    char *to = start;
    iconv_t converter = iconv_open(encodings[encoding], "UTF-8");
    assert_int_equal(iconv(converter, &from, &size, &to, &room), 0);
    assert_int_equal(iconv_close(converter), 0);
    return (struct bytes){(const uint8_t *)start, (size_t)(to - start)};
}

static void layout_and_encoding_do_not_change_the_records(void **state)
{
    (void)state;
    static const char *const layouts[][3] = {
        {"", "\n", ""},
        {"", "\r\n\r\n", "\r\n\x1a"},
        {"", "\r", "\r"},
        {"", "\n\xef\xbb\xbf", "\n"},
        {"[", ",", "]"},
        {"/* [ */[", ", // \"\r\n", ",\n]"},
        {"{\"[\": [", ",\n", "]}\n"},
    };
    for (uint64_t round = 0; round < 400; round++) {
        struct text_pool texts = {0};
        uint64_t seed = round;
        const char *const *layout = layouts[pick(&seed, ARRAY_COUNT(layouts))];
        const char *text = layout[0];
        struct sink_record expected[ROWS];
        for (size_t i = 0; i < ROWS; i++) {
            const char *key = random_text(&texts, &seed);
            json_t *row = random_row(&texts, &seed, key);
            expected[i].key = bytes_of_text(key);
            expected[i].value = bytes_of_text(dump(&texts, row, JSON_COMPACT));
            const char *saved = dump(&texts, row, JSON_INDENT(pick(&seed, 3)));
            text = text_format(&texts, "%s%s%s", text, saved, layout[i + 1 < ROWS ? 1 : 2]);
            json_decref(row);
        }
        struct parsed parsed;
        assert_int_equal(parse(encode(&texts, &seed, text), "user.id", &parsed), ERR_OK);
        assert_int_equal(parsed.file.count, ROWS);
        for (size_t i = 0; i < ROWS; i++) {
            assert_bytes_equal(parsed.file.records[i].key, expected[i].key);
            assert_bytes_equal(parsed.file.records[i].value, expected[i].value);
        }
        scenario_give_all(&parsed.store);
        text_pool_fini(&texts);
    }
}

static void values_and_keys_are_kept_as_written(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        const char *field;
        const char *key;
        const char *value; /* NULL: the text */
    } cases[] = {
        {"{\"p\":1.10,\"id\":123456789012345678901}", "id", "123456789012345678901", NULL},
        {"{\"a\":{\"b\":1},\"a.b\":2}", "a.b", "2", NULL},
        {"{\"\\u00e9\":\"\\u0041\"}", "\xc3\xa9", "A", NULL},
        {"{\"key\":\"k\",\"value\":21.5}", NULL, "", NULL},
        {"{\"value\":\"a\",\"change\":\"up\"}", NULL, "", NULL},
        {"{\"key\":\"k\",\"value\":\"v\",\"time_ms\":1e3}", NULL, "k", "v"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct parsed parsed;
        const char *value = cases[i].value == NULL ? cases[i].text : cases[i].value;
        assert_int_equal(parse(bytes_of_text(cases[i].text), cases[i].field, &parsed), ERR_OK);
        assert_bytes_equal(parsed.file.records[0].key, bytes_of_text(cases[i].key));
        assert_bytes_equal(parsed.file.records[0].value, bytes_of_text(value));
        scenario_give_all(&parsed.store);
    }
}

/* Random cells, written by the rules of RFC 4180 in each dialect, must come back as they were. */
static void csv_cells_survive_every_dialect(void **state)
{
    (void)state;
    static const char *const pieces[] = {
        "a", "007", ",", ";", "\t", "\"", "\n", " ", "\xc3\xa9", "\\", "{"};
    static const char *const dialects[][3] = {
        {"", ",", "\n"}, {"\xef\xbb\xbf", ";", "\r\n"}, {"", "\t", "\r"}, {"sep=|\n", "|", "\n"}};
    for (uint64_t seed = 0; seed < 400; seed++) {
        struct text_pool texts = {0};
        const char *const *dialect = dialects[seed % ARRAY_COUNT(dialects)];
        const char *cell = "";
        const char *quoted = "";
        for (uint64_t random = digest_mix(seed); random % 7 != 0; random /= 77) {
            const char *piece = pieces[random / 7 % ARRAY_COUNT(pieces)];
            cell = text_format(&texts, "%s%s", cell, piece);
            quoted = text_format(&texts, "%s%s%s", quoted, piece, piece[0] == '"' ? piece : "");
        }
        const char *gap = dialect[1];
        const char *end = dialect[2];
        const char *text = text_format(&texts,
                                       "%s id %snote%sempty%s%s%s%s%s01%s\"%s\"%s%s%s",
                                       dialect[0],
                                       gap,
                                       gap,
                                       gap,
                                       end,
                                       gap,
                                       gap,
                                       end,
                                       gap,
                                       quoted,
                                       gap,
                                       gap,
                                       end);
        struct parsed parsed;
        assert_int_equal(parse(bytes_of_text(text), "id", &parsed), ERR_OK);
        assert_int_equal(parsed.file.count, 1);
        const struct bytes row = parsed.file.records[0].value;
        json_t *found = json_loadb((const char *)row.data, row.size, 0, NULL);
        json_t *wanted = json_pack("{ssss}", "id", "01", "note", cell);
        assert_true(json_equal(found, wanted));
        json_decref(found);
        json_decref(wanted);
        scenario_give_all(&parsed.store);
        text_pool_fini(&texts);
    }
}

static void a_bad_or_ambiguous_file_gets_its_place_and_cause(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {"{}\r\n{\"a\":\"caf\xe9\"}", NULL, "line 2, column 10: not valid UTF-8"},
        {"\xff\xfe\x01\xd8\x01\x01", NULL, "not valid UTF-16"},
        {"{\"\xc3\xa9\xf4\x90\x80\x80\":1}", NULL, "line 1, column 4: not valid UTF-8"},
        {"\x1f\x8b\x08", NULL, "gzip"},
        {"Orders\nid,name\n1,a\n", NULL, "line 2 has 2 cells, but the header in line 1 has 1"},
        {"Orders,\nid,name\n1,a\n", NULL, "line 2: column 2 has no name in line 1"},
        {"id,name\n\"a\nb\",c\n1\n", NULL, "line 4 has 1 cells"},
        {"id,id\n1,2\n", NULL, "two CSV columns are named \"id\""},
        {"id\n\"a\n", NULL, "line 2: a quote of this CSV line is never closed"},
        {"id\n\"a\"b\n", NULL, "line 2: text after a closing quote"},
        {"id,name\n", NULL, "no record"},
        {"{\"count\":1,\"data\":[{}]}", NULL, "one row, or its field \"data\""},
        {"{\"value\":\"a\"}\n{\"vaule\":\"b\"}", NULL, "first line is in the record format"},
        {"{}\n{\"a\":1,\"a\":2}", NULL, "line 2, column 10: duplicate"},
        {"[{},\n{}", NULL, "line 2, column 3: unexpected end of file"},
        {"[{} {}]", NULL, "',' or ']'"},
        {"{}\n/* {}", NULL, "line 2"},
        {"{\"rows\":[]}", NULL, "no record"},
        {"{\"id\":1}\n{\"ID\":2}", "id", "line 2: id: missing"},
        {"{\"id\":null}", "id", "line 1: id: null"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct parsed parsed;
        assert_int_not_equal(parse(bytes_of_text(cases[i][0]), cases[i][1], &parsed), ERR_OK);
        if (strstr(parsed.fault.message, cases[i][2]) == NULL) {
            fail_msg("\"%s\" lacks \"%s\"", parsed.fault.message, cases[i][2]);
        }
        scenario_give_all(&parsed.store);
    }
}

TEST_MAIN(record_file,
          TEST(layout_and_encoding_do_not_change_the_records),
          TEST(values_and_keys_are_kept_as_written),
          TEST(csv_cells_survive_every_dialect),
          TEST(a_bad_or_ambiguous_file_gets_its_place_and_cause))
