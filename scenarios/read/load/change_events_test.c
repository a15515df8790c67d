/* Changelogs and CSV without a header, from the file's text to `check`.
 * link: product binary sim/os/workshop_testkit
 */
#include "scenarios/read/load/change_events.h"

#include "scenarios/read/load/record_file.h"
#include "sim/os/text.h"
#include "sim/os/workshop_testkit.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

/* The records as "+I1{...} ", or the error. The text has ' for ". */
static const char *records_of(struct text_pool *texts, const char *text, const char *key_or_null)
{
    char *json = text_format(texts, "%s", text);
    for (char *quote = json; (quote = strchr(quote, '\'')) != NULL;) {
        *quote = '"';
    }
    struct scenario_store store = {0};
    struct scenario_fault fault;
    struct reader reader = {.fault = &fault, .memory = &store};
    const struct record_file_options options = {
        .path = "f", .key_or_null = key_or_null, .finds_changes = true};
    struct record_file file = {0};
    const bool is_read = record_file_parse(&reader, &options, bytes_of_text(json), &file) == ERR_OK;
    char *result = text_format(texts, "%s", is_read ? "" : fault.message);
    for (uint32_t i = 0; is_read && i < file.count; i++) {
        result = text_format(texts,
                             "%s%.2s%s%s ",
                             result,
                             &"+I-U+U-D"[(size_t)2 * file.records[i].change],
                             text_copy(texts, file.records[i].key),
                             text_copy(texts, file.records[i].value));
    }
    for (char *quote = result; (quote = strchr(quote, '"')) != NULL;) {
        *quote = '\'';
    }
    scenario_give_all(&store);
    return result;
}

static const char *
event_text(struct text_pool *texts, uint64_t dialect, size_t kind, const char *row)
{
    static const char *const names[][3] = {
        {"c", "INSERT", "insert"}, {"u", "UPDATE", "update"}, {"d", "DELETE", "delete"}};
    if (dialect < 2) {
        const char *event = text_format(texts,
                                        "{'before':%s,'after':%s,'op':'%s'}",
                                        kind == 2 ? row : "null",
                                        kind == 2 ? "null" : row,
                                        names[kind][0]);
        return dialect == 0 ? text_format(texts, "%s%s", event, kind == 2 ? "\nnull" : "")
                            : text_format(texts, "{'schema':{},'payload':%s}", event);
    }
    return dialect == 2
               ? text_format(texts, "{'data':[%s],'old':null,'type':'%s'}", row, names[kind][1])
               : text_format(texts,
                             "{'database':'d','table':'t','type':'%s','data':%s}",
                             names[kind][2],
                             row);
}

static void every_envelope_gives_the_same_changes(void **state)
{
    (void)state;
    static const char *const kinds[] = {"+I", "+U", "-D"};
    static const char *const keys[] = {"after.id", "payload.after.id", "id", "data.id"};
    for (uint64_t seed = 0; seed < 200; seed++) {
        struct text_pool texts = {0};
        const char *text = "";
        const char *wanted = "";
        for (uint64_t i = 0; i < 2 + seed % 7; i++) {
            const uint64_t random = digest_fold(digest_mix(seed), i);
            const unsigned id = (unsigned)(random >> 8) % 3;
            const char *row = text_format(&texts, "{'id':%u,'op':%u}", id, (unsigned)i);
            text =
                text_format(&texts, "%s%s\n", text, event_text(&texts, seed % 4, random % 3, row));
            wanted = text_format(&texts, "%s%s%u%s ", wanted, kinds[random % 3], id, row);
        }
        assert_string_equal(records_of(&texts, text, keys[seed % 4]), wanted);
        text_pool_fini(&texts);
    }
}

static void special_files_are_read_or_refused(void **state)
{
    (void)state;
#define INSERT "{'op':'c','after':{'id':1},'source':{'table':'a'}}\n"
    static const char *const cases[][3] = {
        {"[{'type':'UPDATE','data':[{'id':2,'v':5},{'id':3,'v':6}],'old':[{'id':1},{'v':0}]}]",
         "id",
         "-D1{'id':1,'v':5} +I2{'id':2,'v':5} +U3{'id':3,'v':6} "},
        {"{'database':'d','table':'a','type':'ALTER','sql':'x'}\n" INSERT, "id", "+I1{'id':1} "},
        {"{'id':1,'type':'delete','data':{'id':2}}", "id", "+I1{'id':1,'type'"},
        {INSERT, NULL, "need --key"},
        {INSERT "{'op':'t'}", "id", "line 2: an event with the operation 't'"},
        {INSERT "{'op':'d','before':null}", "id", "line 2: the event has no row"},
        {INSERT "{'op':'c','after':{'id':1},'source':{'table':'b'}}", "id", "second table, 'b'"},
        {"tea,8\nrice,5\n", NULL, "line 1 may be a row and not a header, as it has '8'"},
        {"order-9,tea\norder-10,rice\n", NULL, "as it has 'order-9'"},
        {"id,2024\n1,5\nid,2024\n2,6\n", "id", "+I1{'id':'1','2024':'5'} +I2{"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const char *result = records_of(&texts, cases[i][0], cases[i][1]);
        if (strstr(result, cases[i][2]) == NULL) {
            fail_msg("%s\nlacks: %s", result, cases[i][2]);
        }
    }
    text_pool_fini(&texts);
}

static void check_sends_changes_and_first_rows(void **state)
{
    assert_int_equal(workshop_open(state), 0);
    struct workshop *workshop = *state;
#define CHECK_SINK "\"$SINKPROOF\" check bigquery-at-least-once --jobs 1 --seeds 1-300 --verbose "
    workshop_write(workshop,
                   "s.json",
                   "[{\"name\":\"id\",\"type\":\"INT64\"},{\"name\":\"v\",\"type\":\"STRING\"}]");
    workshop_write(workshop, "rows.csv", "7;a;\n8;b;\n");
    workshop_must(workshop, CHECK_SINK "--records rows.csv --schema s.json --key id", 0);
    workshop_says(workshop, "of the 2 in the file");
    workshop_write(workshop, "titled.csv", "Orders,\nID,v\n7,a\n");
    workshop_must(workshop, CHECK_SINK "--records titled.csv --schema s.json", 2);
    workshop_says(workshop, "line 2: a header below other lines");
    workshop_write(workshop, "other.jsonl", "{\"x\":1}\n{\"x\":2}\n");
    workshop_must(
        workshop, CHECK_SINK "--records other.jsonl --schema s.json --ignore-unknown-values", 2);
    workshop_says(workshop, "no row has any field of the schema");
    workshop_write(workshop,
                   "events.jsonl",
                   "{\"op\":\"c\",\"after\":{\"id\":1,\"v\":\"a\"}}\n{\"op\":\"u\",\"after\":{"
                   "\"id\":1,\"v\":\"b\"}}\n"
                   "{\"op\":\"c\",\"after\":{\"id\":2,\"v\":\"c\"}}\n{\"op\":\"d\",\"before\":{"
                   "\"id\":2,\"v\":\"c\"}}\n");
#define CHANGES CHECK_SINK "--records events.jsonl --schema s.json --key after.id "
    workshop_must(workshop, CHANGES "| grep -c latest-per-key", 0);
    workshop_must(workshop, CHANGES "--without ordered-changes --out out", 1);
    workshop_must(workshop, "grep -rq '\"format\": *\"changes\"' out", 0);
    workshop_must(workshop, "\"$SINKPROOF\" replay $(grep -rl file_text out --include=*.json)", 1);
    assert_int_equal(workshop_close(state), 0);
}

TEST_MAIN(change_events,
          TEST(every_envelope_gives_the_same_changes),
          TEST(special_files_are_read_or_refused),
          TEST(check_sends_changes_and_first_rows))
