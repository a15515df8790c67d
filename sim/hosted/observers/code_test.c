/* The ranking and look-up of a hosted sink's lines.
 * link: product
 */
#include "sim/hosted/observers/code.h"

#include "sim/hosted/observers/code_share.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <string.h>

#define METHOD(owner, name, line, calls, lines)                                                    \
    "{'file':'src/W.java','class':'" owner "','name':'" name "','id':'" name "','line':" #line     \
    ",'calls':[" calls "],'lines':[" lines "]}"

/* clang-format off */
static const char listing[] = "{'methods':["
    METHOD("W", "configure", 1, "", "[1,true],[2,false],[3,false],[4,false]") ","
    METHOD("W", "close", 10, "", "[10,true],[11,false,'catch Late']") ","
    METHOD("W", "flush", 20, "'send'", "[20,true],[21,false],[22,true]") ","
    METHOD("W", "send", 30, "'retry'", "[30,true],[31,false,'catch A'],[33,false],[34,false,'catch B']") ","
    METHOD("W", "retry", 40, "", "[40,false],[41,false]") ","
    METHOD("W", "toString", 50, "", "[50,false]") ","
    METHOD("OtherSink", "flush", 60, "", "[60,false]") "]}";
/* clang-format on */

static struct code read_text(struct text_pool *texts, const char *quoted)
{
    char *text = text_format(texts, "%s", quoted);
    for (char *at = strchr(text, '\''); at != NULL; at = strchr(at, '\'')) {
        *at = '"';
    }
    json_t *json = json_loads(text, 0, NULL);
    const struct code code = code_read(texts, json);
    json_decref(json);
    return code;
}

static void what_writing_can_reach_comes_first(void **state)
{
    static const char *const expected[] = {"W.java:31-33 (send: catch A)",
                                           "W.java:34 (send: catch B)",
                                           "W.java:21 (flush)",
                                           "W.java:40-41 (retry)",
                                           "W.java:11 (close: catch Late)",
                                           "W.java:2-4 (configure)"};
    (void)state;
    struct text_pool texts = {0};
    const struct code code = read_text(&texts, listing);
    const struct report_source *ranges = NULL;
    assert_int_equal(code_never_ran(&texts, &code, &ranges), ARRAY_COUNT(expected));
    for (size_t i = 0; i < ARRAY_COUNT(expected); i++) {
        assert_string_equal(ranges[i].words, expected[i]);
    }
    text_pool_fini(&texts);
}

/* Line 22 is also that of a lambda which has not run, and U was never loaded. */
static void each_line_counts_once_and_a_class_that_never_ran_counts_too(void **state)
{
    (void)state;
    /* clang-format off */
    static const char text[] = "{'methods':["
        METHOD("W", "flush", 20, "", "[20,true],[21,true,'catch A'],[22,true]") ","
        METHOD("W", "a lambda in flush", 22, "", "[22,false],[23,false,'catch B']") ","
        "{'file':'src/U.java','class':'U','name':'run','lines':[[20,false],[21,false]]}]}";
    /* clang-format on */
    struct text_pool texts = {0};
    const struct code code = read_text(&texts, text);
    struct report_scope scope = {0};
    code_share_report(&texts, &code, &scope);
    assert_int_equal(scope.code_run.lines, 6);
    assert_int_equal(scope.code_run.lines_run, 3);
    assert_int_equal(scope.code_run.handlers, 2);
    assert_int_equal(scope.code_run.handlers_run, 1);
    assert_int_equal(scope.code_file_count, 2);
    assert_string_equal(scope.code_files[0].file, "src/U.java");
    assert_int_equal(scope.code_files[1].lines, 4);
    text_pool_fini(&texts);
}

static void calls_and_frames_are_found_in_the_code_that_ran(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    const struct code code = read_text(&texts, listing);
    assert_int_equal(code_find_call(&texts, &code, "flush(a.b)")->first, 20);
    assert_null(code_find_call(&texts, &code, "W.commit()"));
    assert_string_equal(
        code_find_frame(&texts, &code, "at a(RawW.java:1) at b(W.java:33) at c(W.java:20)")->words,
        "W.java:33 (send)");
    assert_null(code_find_frame(&texts, &code, "at b(W.java:99)"));
    text_pool_fini(&texts);
}

static void a_frame_of_python_is_matched_by_its_whole_path(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct code_line last = {.number = 2000};
    struct code_method method = {"/app/base.py", "run", "run", 1, .lines = &last, .line_count = 1};
    const struct code code = {.methods = &method, .count = 1};
    const char *stack =
        "Traceback (most recent call last):\n"
        "  File \"/app/base.py\", line 21, in run\n"
        "  File \"/venv/site-packages/sqlalchemy/engine/base.py\", line 950, in begin\n";
    assert_int_equal(code_find_frame(&texts, &code, stack)->first, 21);
    text_pool_fini(&texts);
}

static void each_method_gets_a_place_before_any_gets_two(void **state)
{
    (void)state;
    /* clang-format off */
#define RUN(ran) "{'methods':[" \
    METHOD("W", "flush", 20, "'send'", "[20,true],[21," ran "],[22," ran "]") "," \
    METHOD("W", "send", 30, "'count'", "[30,true],[31," ran "],[32,true],[33," ran ",'catch A']") "," \
    METHOD("W", "count", 40, "", "[40," ran "],[41," ran "],[42," ran "]") "]}"
    /* clang-format on */
    struct text_pool texts = {0};
    const struct code failing = read_text(&texts, RUN("true"));
    const struct code passing = read_text(&texts, RUN("false"));
    struct code_comparison comparison = {
        &passing, code_find_call(&texts, &failing, "flush"), false};
    const struct report_source *ranges = NULL;
    assert_int_equal(code_ran_only(&texts, &failing, comparison, &ranges), 4);
    assert_string_equal(ranges[0].words, "W.java:40-42 (count)");
    assert_string_equal(ranges[1].words, "W.java:33 (send: catch A)");
    assert_string_equal(ranges[2].words, "W.java:21-22 (flush)");
    comparison.skips_handlers = true;
    assert_int_equal(code_ran_only(&texts, &failing, comparison, &ranges), 3);
    assert_string_equal(ranges[1].words, "W.java:31 (send)");
    text_pool_fini(&texts);
}

static void a_call_site_is_the_first_frame_that_is_no_wrapper(void **state)
{
    (void)state;
    /* clang-format off */
    static const char text[] = "{'methods':["
        METHOD("W", "get", 5, "", "[5,true]") ","
        METHOD("W", "await", 10, "", "[10,true],[11,true],[12,true],[13,true],[14,true],[15,true],"
                                     "[16,true],[17,true],[18,true]") "]}";
    /* clang-format on */
    struct text_pool texts = {0};
    const struct code code = read_text(&texts, text);
    assert_string_equal(code_find_site(&texts, &code, "X.java:12 < W.java:5 < 14")->words,
                        "W.java:14 (await)");
    assert_null(code_find_site(&texts, &code, "W.java:5 < < X.java:14 < :"));
    text_pool_fini(&texts);
}

static void a_damaged_listing_names_no_more_than_it_has(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 2000; seed++) {
        struct text_pool texts = {0};
        char *text = text_format(&texts, "%s", listing);
        text[digest_mix(seed) % strlen(text)] = "0-x ,"[seed % 5];
        const struct code code = read_text(&texts, text);
        const struct report_source *ranges = NULL;
        assert_in_range(code_never_ran(&texts, &code, &ranges), 0, 8);
        assert_int_equal(
            code_ran_only(&texts, &code, (struct code_comparison){.passing = &code}, &ranges), 0);
        text_pool_fini(&texts);
    }
}

TEST_MAIN(code,
          TEST(what_writing_can_reach_comes_first),
          TEST(each_line_counts_once_and_a_class_that_never_ran_counts_too),
          TEST(calls_and_frames_are_found_in_the_code_that_ran),
          TEST(a_frame_of_python_is_matched_by_its_whole_path),
          TEST(each_method_gets_a_place_before_any_gets_two),
          TEST(a_call_site_is_the_first_frame_that_is_no_wrapper),
          TEST(a_damaged_listing_names_no_more_than_it_has))
