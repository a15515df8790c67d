/* What a transcript keeps of statuses and texts, and how it prints a message.
 *
 * link: product reports/story/cause/script_testkit
 */
#include "reports/story/journal/transcript.h"

#include "reports/story/cause/script_testkit.h"
#include "reports/story/journal/message_text.h"
#include "sinks/base/test.h"

#include <stdlib.h>
#include <string.h>

struct fixture {
    struct script *script;
    struct traced_run run;
    struct transcript *transcript;
};

static struct fixture begin(void)
{
    struct fixture fixture = {.script = script_create()};
    fixture.run = script_play(fixture.script, FINDING_LOSS, "").run;
    void *memory = malloc(TRANSCRIPT_SIZE);
    CHECK(memory != NULL);
    fixture.transcript = transcript_init(memory, fixture.run.transcript_or_null->log);
    return fixture;
}

static void end(const struct fixture *fixture)
{
    free(fixture->transcript);
    script_destroy(fixture->script);
}

static const struct transcript_detail *observe(const struct fixture *fixture,
                                               struct world_detail detail)
{
    struct world_observer *observer = &fixture->transcript->observer;
    observer->observe(observer, fixture->run.world, &detail);
    return transcript_at(fixture->transcript, fixture->run.world->journal->count);
}

static void a_status_names_each_of_its_causes(void **state)
{
    (void)state;
    const struct fixture fixture = begin();
    struct port_status status = port_status_grpc(PORT_UNAVAILABLE);
    status = port_status_wrap(status, PORT_DOMAIN_HTTP, 503);
    status =
        port_status_wrap(status, port_status_grpc(PORT_UNKNOWN).causes[0].domain, PORT_CODE_NONE);
    assert_string_equal(observe(&fixture, (struct world_detail){.status_or_null = &status})->status,
                        "client error caused by HTTP 503 caused by UNAVAILABLE");
    end(&fixture);
}

static void a_full_transcript_keeps_its_earlier_details(void **state)
{
    (void)state;
    const struct fixture fixture = begin();
    (void)observe(&fixture, (struct world_detail){.text = BYTES_LITERAL("first")});
    fixture.transcript->free_end = sizeof *fixture.transcript;
    (void)observe(&fixture, (struct world_detail){.log = BYTES_LITERAL("WARN late\n")});
    assert_true(fixture.transcript->is_full);
    assert_int_equal(fixture.transcript->warning_count, 0);
    for (int i = 0; i < 2; i++) {
        fixture.transcript->is_full = i == 0;
        assert_string_equal(
            observe(&fixture, (struct world_detail){.text = BYTES_LITERAL("second")})->text,
            "first");
    }
    end(&fixture);
}

static void only_the_first_warnings_are_kept(void **state)
{
    (void)state;
    const struct fixture fixture = begin();
    for (uint32_t i = 0; i <= TRANSCRIPT_WARNINGS; i++) {
        (void)observe(&fixture, (struct world_detail){.log = BYTES_LITERAL("WARN a\nINFO b\n")});
    }
    assert_int_equal(fixture.transcript->warning_count, TRANSCRIPT_WARNINGS);
    assert_string_equal(fixture.transcript->warnings[0].text, "WARN a");
    end(&fixture);
}

static void a_half_close_belongs_to_the_last_request_of_its_call(void **state)
{
    (void)state;
    const struct fixture fixture = begin();
    (void)observe(&fixture, (struct world_detail){.call = 1});
    (void)observe(&fixture, (struct world_detail){.call = 2});
    fixture.transcript->details[0].half_closed_at = fixture.transcript->details[1].half_closed_at =
        7;
    (void)observe(&fixture, (struct world_detail){.call = 3, .envelope_kind = PORT_HALF_CLOSE});
    (void)observe(&fixture, (struct world_detail){.call = 1, .envelope_kind = PORT_HALF_CLOSE});
    assert_int_equal(fixture.transcript->count, 2);
    assert_int_equal(fixture.transcript->details[0].half_closed_at, world_now(fixture.run.world));
    assert_int_equal(fixture.transcript->details[1].half_closed_at, 7);
    end(&fixture);
}

static void a_text_cannot_steer_a_terminal(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    assert_string_equal(transcript_line(&texts, BYTES_LITERAL("a\tb\033\x7f\xc3\xa9")),
                        "a b?\?\xc3\xa9");
    assert_string_equal(transcript_line(&texts, BYTES_LITERAL("a\xff")), "a?");
    assert_string_equal(message_short_name(&texts, BYTES_LITERAL("a/b\n\x7f"), 1), "b\\x0a\\x7f");
    assert_true(message_has_name(BYTES_LITERAL("s10 s1,"), BYTES_LITERAL("s1")));
    assert_true(message_has_name(BYTES_LITERAL("s1"), BYTES_LITERAL("s1")));
    assert_false(message_has_name(BYTES_LITERAL("s10"), BYTES_LITERAL("s1")));
    text_pool_fini(&texts);
}

static void each_wire_type_is_printed_and_bad_fields_are_left_out(void **state)
{
    (void)state;
    static const struct port_field fields[] = {{.number = 1, .type = PORT_TEXT, .name = "a"}};
    static const struct port_message type = {.fields = fields, .field_count = 1};
    const struct {
        struct bytes encoded;
        const char *text;
    } rows[] = {
        {BYTES_LITERAL("\x08\x07"), "a=7"},
        {BYTES_LITERAL("\x09\x10\0\0\0\0\0\0\0"), "a=0x10"},
        {BYTES_LITERAL("\x0d\x11\0\0\0"), "a=0x11"},
        {BYTES_LITERAL("\x0a\x03x y"), "a=\"x y\""},
        {BYTES_LITERAL("\x0a\0"), "a="},
        {BYTES_LITERAL("\x10\x01\x08\x02"), "a=2"},
        {BYTES_LITERAL("\x08\x03\x0a\x7fx"), "a=3"},
    };
    const struct fixture fixture = begin();
    const struct message_context context = {
        fixture.run.texts, fixture.run.world, fixture.transcript->log, &(struct wiring_print){0}};
    for (size_t i = 0; i < ARRAY_COUNT(rows); i++) {
        const struct message_copy copy = {.type = &type, .encoded = rows[i].encoded, .summary = ""};
        assert_string_equal(message_print(&context, &copy).text, rows[i].text);
    }
    end(&fixture);
}

TEST_MAIN(transcript,
          TEST(a_status_names_each_of_its_causes),
          TEST(a_full_transcript_keeps_its_earlier_details),
          TEST(only_the_first_warnings_are_kept),
          TEST(a_half_close_belongs_to_the_last_request_of_its_call),
          TEST(a_text_cannot_steer_a_terminal),
          TEST(each_wire_type_is_printed_and_bad_fields_are_left_out))
