/* Inheritance, variants, and settings files as editors save them.
 * link: product binary sim/os/workshop_testkit
 */
#include "scenarios/read/load/scenario_file.h"

#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

/* JSON is written with single quotes here. */
static const char *quoted(struct workshop *shop, const char *text)
{
    char *json = text_copy(&shop->texts, bytes_of_text(text));
    for (char *at = strchr(json, '\''); at != NULL; at = strchr(at, '\'')) {
        *at = '"';
    }
    return json;
}

static void save(struct workshop *shop, const char *name, const char *text)
{
    workshop_write(shop, name, quoted(shop, text));
}

static void assert_shows(struct workshop *shop, const char *name, const char *settings)
{
    workshop_must(shop, text_format(&shop->texts, "$SINKPROOF show %s", name), 0);
    json_t *shown = json_loads(shop->output, 0, NULL);
    json_t *expected = json_loads(quoted(shop, settings), 0, NULL);
    if (!json_equal(shown, expected)) {
        fail_msg("%s\nis not %s", shop->output, settings);
    }
    json_decref(shown);
    json_decref(expected);
}

static void a_child_patches_its_parent(void **state)
{
    struct workshop *shop = *state;
    static const char *const cases[][3] = {
        {"'a':{'b':1,'c':2,'d':3}", "'a':{'b':4,'c':null}", "{'a':{'b':4,'d':3}}"},
        {"'a':[1,2],'about':'x'", "'a':[3]", "{'a':[3]}"},
        {"'t_ms':1,'a':{'t_ns':1}", "'t_ns':2,'a':{'t_ms':2}", "{'t_ns':2,'a':{'t_ms':2}}"},
        {"'a':1", "'t_ns':2,'t_ms':2", "{'a':1,'t_ns':2,'t_ms':2}"},
        {"'models':[{'type':'x'},{'type':'y','options':{'a':1}}]",
         "'models':{'x':null,'y':{'b':2},'z':{}}",
         "{'models':[{'type':'y','options':{'a':1,'b':2}},{'type':'z'}]}"},
        {"'$schema':'s', // note\r\n'a':'//,}',",
         "'b':[500.0,1e3,0.5,/* x */]",
         "{'a':'//,}','b':[500,1000,0.5]}"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        save(shop, "parent.json", text_format(&shop->texts, "{%s}", cases[i][0]));
        save(shop, "child.json", text_format(&shop->texts, "{'extends':'parent',%s}", cases[i][1]));
        assert_shows(shop, "child.json", cases[i][2]);
    }
}

static void variants_nest_and_can_be_extended(void **state)
{
    struct workshop *shop = *state;
    save(shop, "x-y.json", "{'a':1,'variants':{'b-c':{'b':2,'variants':{'d':{'a':3}}},'b':{}}}");
    save(shop, "z.json", "{'extends':'x-y-b-c','c':4}");
    assert_shows(shop, "x-y", "{'a':1}");
    assert_shows(shop, "x-y-b-c-d.json", "{'a':3,'b':2}");
    assert_shows(shop, "z", "{'a':1,'b':2,'c':4}");
    workshop_must(shop, "$SINKPROOF show z-d", 2);
}

static void broken_inheritance_names_the_cause(void **state)
{
    struct workshop *shop = *state;
    static const char *const cases[][2] = {
        {"{'extends':'bad'}", "extends: a cycle"},
        {"{'extends':'nowhere'}", "no scenario \"nowhere\""},
        {"{'variants':{'a':{'extends':'x'}}}", "at the top of a file"},
        {"{'variants':{'a-b':{},'a':{'variants':{'b':{}}}}}", "\"a-b\" is defined twice"},
        {"{'variants':{'a':1}}", "a: not a JSON object"},
        {"{'models':{'type':'bigquery'}}", "models.type"},
        {"{'extends':'generic/staged','abstract':true}", "is abstract"},
        {"{'extends':'generic/staged','seeds':1.5}", "seeds: 1.5"},
        {"{'extends':'generic/staged','workload':{'key':'id'}}", "only with workload.file"},
        {"/*\n*/{,}", "line 2, column 4"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        save(shop, "bad.json", cases[i][0]);
        workshop_must(shop, "$SINKPROOF run bad.json", 2);
        workshop_says(shop, cases[i][1]);
    }
}

static void a_records_file_stays_relative_to_the_file_that_names_it(void **state)
{
    struct workshop *shop = *state;
    workshop_must(shop, "mkdir base", 0);
    save(shop, "base/rows.json", "[{'id':1},{'id':2},{'id':2,'n':1},{'id':3}]");
    save(shop, "base/a.json", "{'extends':'generic/staged','workload':{'file':'rows.json'}}");
    save(shop,
         "b.json",
         "{'extends':'base/a','workload':{'key':'id','first':1,'limit':2,'changes':'updates'}}");
    struct scenario *scenario = NULL;
    struct scenario_fault fault;
    const char *path = text_format(&shop->texts, "%s/b", shop->folder);
    assert_int_equal(scenario_load(path, &(struct scenario_options){0}, &scenario, &fault), ERR_OK);
    const struct source_log *log = scenario->config.job.log;
    assert_int_equal(log->record_count, 2);
    assert_bytes_equal(log->records[0].record.value, BYTES_LITERAL("{\"id\":2}"));
    assert_int_equal(log->records[0].record.change, SINK_INSERT);
    assert_int_equal(log->records[1].record.change, SINK_UPDATE_AFTER);
    scenario_destroy(scenario);
}

static void every_reader_takes_files_saved_on_windows(void **state)
{
    struct workshop *shop = *state;
    workshop_must(shop,
                  "set -e; windows() { sed 's/$/\\r/' $1 | iconv -t UTF-16 >tmp; mv tmp $1; }\n"
                  "$SINKPROOF show cloudtasks/at-least-once-ct-al-2 >s.json; windows s.json\n"
                  "$SINKPROOF run s.json --seeds 1-30 --jobs 1 --json r.json\n"
                  "$SINKPROOF shrink s.json --seed 1 --below 5 -o kept.tape\n"
                  "windows r.json; $SINKPROOF run s.json --seeds 1-30 --jobs 1 --baseline r.json\n"
                  "{ echo '# my note'; cat kept.tape; } >t.tape; windows t.tape\n"
                  "shrink() { $SINKPROOF shrink s.json --tape t.tape --below 5 --resume state; }\n"
                  "shrink; windows state; shrink\n"
                  "echo '{\"extends\":\"old\",\"workload\":{\"seed\":\"0x9\"}}' >new.json\n"
                  "mv s.json old.json; mv new.json s.json\n"
                  "$SINKPROOF rejudge --update t.tape; grep -x '# my note' t.tape",
                  0);
}

TEST_MAIN(scenario_file,
          WORKSHOP_TEST(a_child_patches_its_parent),
          WORKSHOP_TEST(variants_nest_and_can_be_extended),
          WORKSHOP_TEST(broken_inheritance_names_the_cause),
          WORKSHOP_TEST(a_records_file_stays_relative_to_the_file_that_names_it),
          WORKSHOP_TEST(every_reader_takes_files_saved_on_windows))
