/* The link, unary calls: fates, deadlines, pauses, late effects, servers, senders, heal.
 * link: sim/core/link/link_testkit
 */
#include "sim/core/link/link_internal.h"
#include "sim/core/link/link_testkit.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#define LEG MS(1)

static void open_default(struct toy *toy)
{
    toy_open(toy, &(struct link_options){.latency_least = LEG}, NULL, NULL, 0xa5);
}

/* One call with one pinned fate, run to the end. */
static void run_fate(struct toy *toy, enum toy_fate fate)
{
    open_default(toy);
    toy_pin(toy, &toy_add_site, 0, fate);
    (void)toy_add(toy, 1, 7, 5, SECONDS(10));
    toy_run(toy);
    assert_int_equal(toy->heard_count, 1);
    assert_int_equal(toy->heard[0].request, 7);
    assert_int_equal(toy->heard[0].sender, 1);
    assert_int_equal(toy->heard[0].kind, PORT_ANSWER);
    assert_int_equal(link_pending(toy->link, 1), 0);
    assert_int_equal(link_effects_pending(toy->link), 0);
    assert_int_equal(toy_notes(toy, WIRE_ISSUED), 1);
    assert_int_equal(toy_notes(toy, WIRE_ANSWERED), 1);
    assert_int_equal(toy_note(toy, WIRE_ANSWERED, 0)->a, toy->heard[0].outcome);
}

static void expect_heard(const struct toy_heard *heard, enum port_outcome outcome, uint16_t code)
{
    assert_int_equal(heard->outcome, outcome);
    assert_int_equal(heard->code, code);
}

static void a_delivered_call_takes_effect_after_one_leg_and_answers_after_two(void **state)
{
    (void)state;
    struct toy toy;
    run_fate(&toy, TOY_DELIVERED);
    expect_heard(&toy.heard[0], PORT_OUTCOME_OK, PORT_OK);
    assert_int_equal(toy.state->log[0].time, LEG);
    assert_int_equal(toy.heard[0].time, 2 * LEG);
    assert_int_equal(toy.heard[0].total, 5);
    assert_true(toy.heard[0].note_is_right);
    assert_int_equal(toy_notes(&toy, HOST_INJECTED), 0);
    toy_close(&toy);
}

static void a_call_is_noted_with_its_method_value_identity_deadline_and_wall_clock(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    clock_jump(&toy.world->nodes[TOY_SENDER_NODE].clock, 0, 77);
    const uint32_t request = toy_add(&toy, 1, 7, 5, SECONDS(10));
    const struct journal_entry *entry = toy_note(&toy, WIRE_ISSUED, 0);
    uint8_t text[] = "a note";
    const struct toy_add same = {5, {text, sizeof(text) - 1}};
    uint64_t copy[16];
    uint64_t digest = 0;
    (void)port_clone_into(toy_add_method.request, &same, copy, sizeof(copy), &digest);
    assert_int_equal(entry->request, request);
    assert_int_equal(entry->code, toy_add_method.id);
    assert_true(entry->value == digest);
    assert_int_equal(entry->identity, digest_mix(5));
    assert_int_equal(entry->a, SECONDS(10));
    assert_int_equal(entry->b, CLOCK_BASE + 77);
    assert_int_equal(entry->lane, lane_make(LANE_WRITER, 0));
    assert_int_equal(entry->attempt, 1);
    toy_run(&toy);
    const struct journal_entry *effect = toy_note(&toy, WORLD_CREATED, 0);
    assert_int_equal(effect->request, request);
    assert_int_equal(effect->attempt, 1);
    assert_int_equal(effect->lane, lane_make(LANE_SERVICE, 0));
    assert_int_equal(effect->value, digest_bytes(BYTES_LITERAL("a note")));
    toy_close(&toy);
}

static void a_lost_request_has_no_effect_and_is_unknown_at_its_deadline(void **state)
{
    (void)state;
    struct toy toy;
    run_fate(&toy, TOY_REQUEST_LOST);
    expect_heard(&toy.heard[0], PORT_OUTCOME_UNKNOWN, PORT_DEADLINE_EXCEEDED);
    assert_int_equal(toy.heard[0].time, SECONDS(10));
    assert_int_equal(toy.state->count, 0);
    assert_int_equal(toy_note(&toy, HOST_INJECTED, 0)->code, FAULT_REQUEST_LOST);
    assert_int_equal(toy.fault.last_at, SECONDS(10));
    /* One event only: the timeout. */
    assert_int_equal(toy.sched.stepped, 1);
    toy_close(&toy);
}

static void a_lost_answer_leaves_the_effect_and_is_unknown_at_its_deadline(void **state)
{
    (void)state;
    struct toy toy;
    run_fate(&toy, TOY_ANSWER_LOST);
    expect_heard(&toy.heard[0], PORT_OUTCOME_UNKNOWN, PORT_DEADLINE_EXCEEDED);
    assert_int_equal(toy.heard[0].time, SECONDS(10));
    assert_int_equal(toy.state->log[0].time, LEG);
    assert_int_equal(toy.state->total, 5);
    toy_close(&toy);
}

static void a_refused_call_has_no_effect_and_its_code_decides_what_the_caller_knows(void **state)
{
    (void)state;
    struct toy toy;
    run_fate(&toy, TOY_REFUSED_UNAVAILABLE);
    expect_heard(&toy.heard[0], PORT_OUTCOME_UNKNOWN, PORT_UNAVAILABLE);
    assert_int_equal(toy.state->count, 0);
    assert_int_equal(toy_note(&toy, WORLD_REFUSED, 0)->code, PORT_UNAVAILABLE);
    assert_int_equal(toy_note(&toy, WORLD_REFUSED, 0)->lane, lane_make(LANE_SERVICE, 0));
    assert_int_equal(toy_note(&toy, WORLD_REFUSED, 0)->time, LEG);
    toy_close(&toy);

    run_fate(&toy, TOY_REFUSED_PERMISSION);
    expect_heard(&toy.heard[0], PORT_OUTCOME_ERROR, PORT_PERMISSION_DENIED);
    assert_int_equal(toy.heard[0].domain, PORT_DOMAIN_GRPC);
    assert_int_equal(toy.state->count, 0);
    toy_close(&toy);
}

static void an_ambiguous_code_comes_after_the_effect(void **state)
{
    (void)state;
    struct toy toy;
    run_fate(&toy, TOY_AMBIGUOUS);
    expect_heard(&toy.heard[0], PORT_OUTCOME_UNKNOWN, PORT_INTERNAL);
    assert_int_equal(toy.state->total, 5);
    assert_int_equal(toy.heard[0].time, 2 * LEG);
    toy_close(&toy);
}

static void a_duplicated_call_takes_effect_twice_and_is_answered_once(void **state)
{
    (void)state;
    struct toy toy;
    run_fate(&toy, TOY_DUPLICATED);
    expect_heard(&toy.heard[0], PORT_OUTCOME_OK, PORT_OK);
    assert_int_equal(toy.heard[0].total, 5);
    assert_int_equal(toy.state->total, 10);
    assert_int_equal(toy.state->log[0].request, toy.state->log[1].request);
    toy_close(&toy);
}

/* Goal: a payload in a block is not cloned, and its block is given back whoever hears of it. Method:
 * after a first call with two replies, further ones of any fate need no more memory. */
static void a_payload_in_a_block_is_handed_on_and_its_block_is_given_back(void **state)
{
    (void)state;
    static const enum toy_fate fates[] = {
        TOY_DUPLICATED, TOY_DELIVERED, TOY_AMBIGUOUS, TOY_ANSWER_LOST, TOY_APPLIED_LATER};
    struct toy toy;
    size_t used = 0;
    open_default(&toy);
    for (uint32_t i = 0; i < ARRAY_COUNT(fates); i++) {
        toy_pin(&toy, &toy_add_site, i, fates[i]);
        (void)toy_add(&toy, 1, i + 1, TOY_AMOUNT_BLOCK, SECONDS(10));
        toy_run(&toy);
        assert_int_equal(toy.heard_count, i + 1);
        used = i == 0 ? toy.arena.used : used;
    }
    assert_int_equal(toy.heard[0].total, TOY_AMOUNT_BLOCK);
    assert_true(toy.heard[0].note_is_right);
    assert_int_equal(toy.heard[1].total, 3 * TOY_AMOUNT_BLOCK);
    assert_int_equal(toy.state->total, 6 * (uint64_t)TOY_AMOUNT_BLOCK);
    assert_int_equal(toy.arena.used, used);
    toy_close(&toy);
}

static void a_wrapped_refusal_hides_its_code_behind_an_outer_cause(void **state)
{
    (void)state;
    struct toy toy;
    run_fate(&toy, TOY_WRAPPED);
    expect_heard(&toy.heard[0], PORT_OUTCOME_UNKNOWN, PORT_INVALID_ARGUMENT);
    assert_int_equal(toy.heard[0].cause_count, 2);
    assert_int_equal(toy.heard[0].domain, PORT_DOMAIN_CLIENT);
    assert_int_equal(toy.heard[0].inner, PORT_UNAVAILABLE);
    assert_int_equal(toy.state->count, 0);
    toy_close(&toy);
}

/* Goal: X-05. Method: the answer alone. */
static void an_outer_cause_may_leave_open_what_the_inner_one_settles(void **state)
{
    (void)state;
    static const struct {
        struct fate fate;
        enum port_outcome outcome;
    } cases[] = {
        {{FATE_WRAPPED, PORT_INVALID_ARGUMENT, PORT_INTERNAL, 0}, PORT_OUTCOME_UNKNOWN},
        {{FATE_WRAPPED, PORT_UNAVAILABLE, PORT_PERMISSION_DENIED, 0}, PORT_OUTCOME_UNKNOWN},
        {{FATE_WRAPPED, PORT_INVALID_ARGUMENT, PORT_PERMISSION_DENIED, 0}, PORT_OUTCOME_ERROR},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct link_reply reply = {0};
        link_reply_fate(&cases[i].fate, PORT_ANSWER, &reply);
        assert_int_equal(reply.outcome, cases[i].outcome);
        assert_int_equal(port_status_first(&reply.status), cases[i].fate.outer);
    }
}

static void an_outage_hits_further_calls_of_any_sender_without_a_draw(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    toy_pin(&toy, &toy_add_site, 0, TOY_OUTAGE);
    for (uint32_t i = 0; i < 4; i++) {
        (void)toy_add(&toy, 1 + i % 2, 10 + i, 1, SECONDS(10));
        toy_run(&toy);
    }
    for (uint32_t i = 0; i < 3; i++) {
        expect_heard(&toy.heard[i], PORT_OUTCOME_UNKNOWN, PORT_UNAVAILABLE);
    }
    expect_heard(&toy.heard[3], PORT_OUTCOME_OK, PORT_OK);
    assert_int_equal(toy.choice.recorded.count, 1);
    assert_int_equal(toy_notes(&toy, HOST_INJECTED), 1);
    toy_close(&toy);
}

static void heal_ends_an_outage(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    toy_pin(&toy, &toy_add_site, 0, TOY_OUTAGE);
    (void)toy_add(&toy, 1, 1, 1, SECONDS(10));
    toy_run(&toy);
    fault_heal(&toy.fault);
    link_heal(toy.link);
    (void)toy_add(&toy, 1, 2, 1, SECONDS(10));
    toy_run(&toy);
    expect_heard(&toy.heard[1], PORT_OUTCOME_OK, PORT_OK);
    toy_close(&toy);
}

/* --- what the model replies -------------------------------------------------------------------- */

static void a_definite_error_of_the_model_carries_its_detail(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    (void)toy_add(&toy, 1, 1, TOY_AMOUNT_INVALID, SECONDS(10));
    toy_run(&toy);
    expect_heard(&toy.heard[0], PORT_OUTCOME_ERROR, PORT_INVALID_ARGUMENT);
    assert_int_equal(toy.heard[0].detail, TOY_AMOUNT_INVALID);
    toy_close(&toy);
}

static void an_ambiguous_code_of_the_model_is_unknown_to_the_caller(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    (void)toy_add(&toy, 1, 1, TOY_AMOUNT_INTERNAL, SECONDS(10));
    toy_run(&toy);
    expect_heard(&toy.heard[0], PORT_OUTCOME_UNKNOWN, PORT_INTERNAL);
    toy_close(&toy);
}

static void
an_answer_that_takes_longer_than_the_deadline_is_a_timeout_after_the_effect(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    (void)toy_add(&toy, 1, 1, TOY_AMOUNT_SLOW, SECONDS(1));
    (void)toy_add(&toy, 1, 2, TOY_AMOUNT_SLOW, SECONDS(2));
    toy_run(&toy);
    expect_heard(&toy.heard[0], PORT_OUTCOME_UNKNOWN, PORT_DEADLINE_EXCEEDED);
    assert_int_equal(toy.heard[0].time, SECONDS(1));
    expect_heard(&toy.heard[1], PORT_OUTCOME_OK, PORT_OK);
    assert_int_equal(toy.heard[1].time, SECONDS(1) + 2 * LEG);
    assert_int_equal(toy.state->count, 2);
    toy_close(&toy);
}

static void a_call_without_a_reply_times_out(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    (void)toy_add(&toy, 1, 1, TOY_AMOUNT_SILENT, SECONDS(3));
    toy_run(&toy);
    expect_heard(&toy.heard[0], PORT_OUTCOME_UNKNOWN, PORT_DEADLINE_EXCEEDED);
    assert_int_equal(toy.heard[0].time, SECONDS(3));
    toy_close(&toy);
}

static void a_deadline_shorter_than_a_leg_times_out_before_the_effect(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    (void)toy_add(&toy, 1, 1, 5, US(100));
    toy_run(&toy);
    expect_heard(&toy.heard[0], PORT_OUTCOME_UNKNOWN, PORT_DEADLINE_EXCEEDED);
    assert_int_equal(toy.heard[0].time, US(100));
    assert_int_equal(toy.state->log[0].time, LEG);
    toy_close(&toy);
}

static void a_call_without_a_deadline_has_the_default_one(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    toy_pin(&toy, &toy_add_site, 0, TOY_REQUEST_LOST);
    (void)toy_add(&toy, 1, 1, 5, TIME_NEVER);
    toy_run(&toy);
    assert_int_equal(toy.heard[0].time, SECONDS(60));
    toy_close(&toy);
}

/* --- latency and late effects ------------------------------------------------------------------ */

static void latency_classes_delay_the_effect(void **state)
{
    (void)state;
    static const nanos effects[] = {LEG, 2 * LEG, 10 * LEG, SECONDS(10) - 1};
    for (uint32_t i = 0; i < ARRAY_COUNT(effects); i++) {
        struct toy toy;
        open_default(&toy);
        toy_pin(&toy, toy_link_site("link.latency"), 0, i);
        (void)toy_add(&toy, 1, 1, 5, SECONDS(10));
        toy_run(&toy);
        assert_int_equal(toy.state->log[0].time, effects[i]);
        toy_close(&toy);
    }
}

static void an_arrival_just_before_the_deadline_is_answered_too_late(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    toy_pin(&toy, toy_link_site("link.latency"), 0, 3);
    (void)toy_add(&toy, 1, 1, 5, SECONDS(10));
    toy_run(&toy);
    expect_heard(&toy.heard[0], PORT_OUTCOME_UNKNOWN, PORT_DEADLINE_EXCEEDED);
    assert_int_equal(toy.heard[0].time, SECONDS(10));
    assert_int_equal(toy.state->total, 5);
    toy_close(&toy);
}

struct late_case {
    nanos late_effect_max;
    uint32_t class;
    nanos effect;
};

static void a_late_effect_lands_within_its_bound(void **state)
{
    (void)state;
    static const struct late_case cases[] = {
        {0, 0, SECONDS(10) + 1},
        {0, 2, SECONDS(10) + LEG},
        {HOURS(1), 0, SECONDS(10) + 1},
        {HOURS(1), 1, SECONDS(40)},
        {HOURS(1), 2, HOURS(1)},
        {SECONDS(10), 0, SECONDS(10) - 1},
        {SECONDS(4), 0, SECONDS(4)},
        {SECONDS(10) + 1, 0, SECONDS(10) + 1},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct toy toy;
        toy_open(&toy,
                 &(struct link_options){.latency_least = LEG,
                                        .late_effect_max = cases[i].late_effect_max},
                 NULL,
                 NULL,
                 0);
        toy_pin(&toy, &toy_add_site, 0, TOY_APPLIED_LATER);
        toy_pin(&toy, toy_link_site("link.late"), 0, cases[i].class);
        (void)toy_add(&toy, 1, 1, 5, SECONDS(10));
        assert_int_equal(link_effects_pending(toy.link), 1);
        toy_run(&toy);
        expect_heard(&toy.heard[0], PORT_OUTCOME_UNKNOWN, PORT_DEADLINE_EXCEEDED);
        assert_int_equal(toy.heard[0].time, SECONDS(10));
        assert_int_equal(toy.state->log[0].time, cases[i].effect);
        assert_int_equal(toy.fault.last_at,
                         cases[i].effect > SECONDS(10) ? cases[i].effect : SECONDS(10));
        assert_int_equal(link_effects_pending(toy.link), 0);
        toy_close(&toy);
    }
}

static void classes_of_late_effects_that_fall_together_are_not_offered(void **state)
{
    (void)state;
    struct toy toy;
    toy_open(&toy,
             &(struct link_options){.late_effect_max = SECONDS(40)},
             &(struct choice_options){.offer_capacity = 16},
             NULL,
             0);
    toy_pin(&toy, &toy_add_site, 0, TOY_APPLIED_LATER);
    (void)toy_add(&toy, 1, 1, 5, SECONDS(10));
    const struct choice_offer *last = &toy.choice.offers[toy.choice.offer_count - 1];
    assert_int_equal(last->key, toy_link_site("link.late")->key);
    /* before_bound is at 40 s, where after_restart would be. */
    assert_int_equal(last->mask, 1 | 1 << 2);
    toy_close(&toy);
}

static void heal_lands_late_effects_at_once_in_order_of_sending(void **state)
{
    (void)state;
    struct toy toy;
    toy_open(&toy, &(struct link_options){.late_effect_max = HOURS(2)}, NULL, NULL, 0);
    for (uint32_t i = 0; i < 3; i++) {
        toy_pin(&toy, &toy_add_site, i, TOY_APPLIED_LATER);
        toy_pin(&toy, toy_link_site("link.late"), i, 2 - i % 2);
        (void)toy_add(&toy, 1, i, 1 + i, SECONDS(10));
    }
    toy_run_until(&toy, SECONDS(20));
    assert_int_equal(toy.state->count, 0);
    fault_heal(&toy.fault);
    link_heal(toy.link);
    toy_run_until(&toy, SECONDS(20));
    assert_int_equal(toy.state->count, 3);
    for (uint32_t i = 0; i < 3; i++) {
        assert_int_equal(toy.state->log[i].amount, 1 + i);
        assert_int_equal(toy.state->log[i].time, toy.sched.now);
    }
    assert_int_equal(link_effects_pending(toy.link), 0);
    toy_close(&toy);
}

/* --- pauses ------------------------------------------------------------------------------------ */

static void a_paused_request_with_an_absolute_deadline_expires_for_certain(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    toy_pin(&toy, toy_link_site("link.pause"), 0, 2);
    (void)toy_add_by(&toy, 1, 1, 5, SECONDS(10));
    assert_int_equal(toy.fault.last_at, SECONDS(10) + LEG);
    toy_run(&toy);
    assert_int_equal(toy.state->count, 0);
    assert_int_equal(toy_notes(&toy, WIRE_EXPIRED), 1);
    expect_heard(&toy.heard[0], PORT_OUTCOME_ERROR, PORT_DEADLINE_EXCEEDED);
    assert_int_equal(toy.heard[0].domain, PORT_DOMAIN_CLIENT);
    assert_int_equal(toy.heard[0].time, SECONDS(10) + LEG);
    assert_int_equal(toy_note(&toy, HOST_INJECTED, 0)->code, FAULT_PAUSE);
    assert_int_equal(toy_note(&toy, HOST_INJECTED, 0)->a, SECONDS(10) + LEG);
    toy_close(&toy);
}

static void a_short_pause_lets_an_absolute_deadline_hold(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    toy_pin(&toy, toy_link_site("link.pause"), 0, 1);
    (void)toy_add_by(&toy, 1, 1, 5, SECONDS(10));
    toy_run(&toy);
    assert_int_equal(toy.state->log[0].time, SECONDS(1) + LEG);
    expect_heard(&toy.heard[0], PORT_OUTCOME_OK, PORT_OK);
    toy_close(&toy);
}

static void a_relative_deadline_starts_when_a_paused_request_leaves(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    toy_pin(&toy, toy_link_site("link.pause"), 0, 3);
    (void)toy_add(&toy, 1, 1, 5, SECONDS(10));
    assert_int_equal(toy_note(&toy, WIRE_ISSUED, 0)->time, 0);
    assert_int_equal(toy_note(&toy, WIRE_ISSUED, 0)->a, HOURS(2) + SECONDS(10));
    toy_run(&toy);
    assert_int_equal(toy.state->log[0].time, HOURS(2) + LEG);
    expect_heard(&toy.heard[0], PORT_OUTCOME_OK, PORT_OK);
    toy_close(&toy);
}

static void nothing_reaches_or_leaves_a_paused_process(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    toy_pin(&toy, toy_link_site("link.pause"), 1, 1);
    (void)toy_add(&toy, 1, 1, 1, SECONDS(10));
    (void)toy_add(&toy, 1, 2, 2, SECONDS(10));
    (void)toy_add(&toy, 1, 3, 3, SECONDS(10));
    (void)toy_add(&toy, 2, 4, 4, SECONDS(10));
    assert_int_equal(link_node_free_at(toy.link, TOY_SENDER_NODE), SECONDS(1));
    assert_int_equal(toy.world->nodes[TOY_SENDER_NODE].cpu_free_at, SECONDS(1));
    toy_run(&toy);
    /* The first had left; its answer waits. The other node goes on. */
    assert_int_equal(toy.heard_count, 4);
    assert_int_equal(toy.heard[0].request, 4);
    assert_int_equal(toy.heard[0].time, 2 * LEG);
    assert_int_equal(toy.heard[1].request, 1);
    assert_int_equal(toy.heard[1].time, SECONDS(1));
    assert_int_equal(toy.heard[2].time, SECONDS(1) + 2 * LEG);
    assert_int_equal(toy.heard[3].time, SECONDS(1) + 2 * LEG);
    toy_close(&toy);
}

static void heal_ends_a_pause_and_what_it_held_back_goes_on(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    toy_pin(&toy, toy_link_site("link.pause"), 1, 3);
    toy_pin(&toy, &toy_add_site, 1, TOY_REQUEST_LOST);
    (void)toy_add(&toy, 1, 1, 1, SECONDS(10));
    (void)toy_add(&toy, 1, 2, 2, SECONDS(10));
    (void)toy_add_by(&toy, 1, 3, 3, SECONDS(60));
    toy_run_until(&toy, SECONDS(30));
    assert_int_equal(toy.heard_count, 0);
    const nanos healed_at = toy.sched.now;
    fault_heal(&toy.fault);
    link_heal(toy.link);
    assert_int_equal(toy.world->nodes[TOY_SENDER_NODE].cpu_free_at, healed_at);
    toy_run(&toy);
    assert_int_equal(toy.heard_count, 3);
    assert_int_equal(toy.heard[0].request, 1);
    assert_int_equal(toy.heard[0].time, healed_at);
    assert_int_equal(toy.heard[1].request, 3);
    assert_int_equal(toy.heard[1].outcome, PORT_OUTCOME_OK);
    assert_int_equal(toy.heard[2].request, 2);
    assert_int_equal(toy.heard[2].time, healed_at + SECONDS(10));
    toy_close(&toy);
}

static void a_process_that_dies_while_paused_sends_nothing(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    toy_pin(&toy, toy_link_site("link.pause"), 0, 1);
    (void)toy_add(&toy, 1, 1, 5, SECONDS(10));
    toy_run_until(&toy, MS(500));
    link_forget(toy.link, 1);
    assert_int_equal(link_effects_pending(toy.link), 0);
    toy_run(&toy);
    assert_int_equal(toy.state->count, 0);
    assert_int_equal(toy.heard_count, 0);
    assert_int_equal(toy_notes(&toy, WIRE_DROPPED), 1);
    toy_close(&toy);
}

static void an_absolute_deadline_that_has_passed_is_dropped_without_any_pause(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    (void)toy_add_by(&toy, 1, 1, 5, 0);
    assert_int_equal(toy.heard_count, 0);
    toy_run(&toy);
    expect_heard(&toy.heard[0], PORT_OUTCOME_ERROR, PORT_DEADLINE_EXCEEDED);
    assert_int_equal(toy.heard[0].time, 0);
    assert_int_equal(toy.state->count, 0);
    toy_close(&toy);
}

/* --- senders ----------------------------------------------------------------------------------- */

static void effects_of_a_forgotten_sender_land_and_its_answers_are_dropped(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    (void)toy_add(&toy, 1, 1, 1, SECONDS(10));
    (void)toy_add(&toy, 2, 2, 2, SECONDS(10));
    assert_int_equal(link_pending(toy.link, 1), 1);
    link_forget(toy.link, 1);
    assert_int_equal(link_pending(toy.link, 1), 0);
    toy_run(&toy);
    assert_int_equal(toy.state->total, 3);
    assert_int_equal(toy.heard_count, 1);
    assert_int_equal(toy.heard[0].sender, 2);
    assert_int_equal(toy_notes(&toy, WIRE_DROPPED), 1);
    assert_int_equal(toy_note(&toy, WIRE_DROPPED, 0)->request, 1);
    toy_close(&toy);
}

static void forgetting_drops_an_answer_that_is_on_its_way(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    (void)toy_add(&toy, 1, 1, 1, SECONDS(10));
    toy_run_until(&toy, LEG);
    assert_int_equal(toy.state->count, 1);
    link_forget(toy.link, 1);
    link_forget(toy.link, 1);
    link_forget(toy.link, 99);
    toy_run(&toy);
    assert_int_equal(toy.heard_count, 0);
    assert_int_equal(toy.sched.pending, 0);
    toy_close(&toy);
}

static void a_cancelled_call_may_take_effect_but_is_never_answered(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    (void)toy_add(&toy, 1, 1, 1, SECONDS(10));
    assert_false(link_cancel(toy.link, 1, 2));
    assert_false(link_cancel(toy.link, 2, 1));
    assert_true(link_cancel(toy.link, 1, 1));
    assert_false(link_cancel(toy.link, 1, 1));
    assert_int_equal(link_pending(toy.link, 1), 0);
    toy_run(&toy);
    assert_int_equal(toy.heard_count, 0);
    assert_int_equal(toy.state->count, 1);
    assert_int_equal(toy_notes(&toy, WIRE_CANCELLED), 1);
    assert_int_equal(toy_notes(&toy, WIRE_DROPPED), 1);
    toy_close(&toy);
}

static void send_again(struct toy *toy, const struct link_answer *answer)
{
    if (answer->sender_request < 5) {
        (void)toy_add(toy, answer->sender, answer->sender_request + 1, 1, SECONDS(10));
    } else {
        link_forget(toy->link, answer->sender);
    }
}

static void the_receiver_may_send_and_forget(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    toy.on_answer = send_again;
    (void)toy_add(&toy, 1, 1, 1, SECONDS(10));
    toy_run(&toy);
    assert_int_equal(toy.heard_count, 5);
    assert_int_equal(toy.heard[4].total, 5);
    toy_close(&toy);
}

static void many_senders_keep_their_calls_apart(void **state)
{
    (void)state;
    struct toy toy;
    open_default(&toy);
    for (uint32_t i = 0; i < 60; i++) {
        (void)toy_add(&toy, i * 1024 + 1, i, 1, SECONDS(10));
    }
    for (uint32_t i = 0; i < 60; i++) {
        assert_int_equal(link_pending(toy.link, i * 1024 + 1), 1);
    }
    toy_run(&toy);
    for (uint32_t i = 0; i < 60; i++) {
        assert_int_equal(toy.heard[i].sender, i * 1024 + 1);
        assert_int_equal(toy.heard[i].request, i);
    }
    toy_close(&toy);
}

/* --- servers ----------------------------------------------------------------------------------- */

static void requests_queue_for_the_servers_of_a_service(void **state)
{
    (void)state;
    struct toy toy;
    toy_open(&toy,
             &(struct link_options){
                 .latency_least = LEG, .service_parallelism = 2, .service_time = SECONDS(1)},
             NULL,
             NULL,
             0);
    for (uint32_t i = 0; i < 5; i++) {
        (void)toy_add(&toy, 1, i, 1, SECONDS(10));
    }
    toy_run(&toy);
    static const nanos effects[] = {SECONDS(1), SECONDS(1), SECONDS(2), SECONDS(2), SECONDS(3)};
    for (uint32_t i = 0; i < 5; i++) {
        assert_int_equal(toy.state->log[i].time, LEG + effects[i]);
    }
    toy_close(&toy);
}

static void what_waits_past_the_bound_of_late_effects_never_takes_effect(void **state)
{
    (void)state;
    struct toy toy;
    toy_open(&toy,
             &(struct link_options){
                 .latency_least = LEG, .service_parallelism = 1, .service_time = SECONDS(4)},
             NULL,
             NULL,
             0);
    for (uint32_t i = 0; i < 3; i++) {
        (void)toy_add(&toy, 1, i, 1, SECONDS(10));
    }
    toy_run(&toy);
    assert_int_equal(toy.state->count, 2);
    assert_int_equal(toy.heard_count, 3);
    expect_heard(&toy.heard[2], PORT_OUTCOME_UNKNOWN, PORT_DEADLINE_EXCEEDED);
    assert_int_equal(link_effects_pending(toy.link), 0);
    toy_close(&toy);
}

/* Goal: the bound is for what its caller has given up; who still waits gets an answer. */
static void what_waits_within_its_deadline_is_answered_whatever_the_bound(void **state)
{
    (void)state;
    struct toy toy;
    toy_open(&toy,
             &(struct link_options){.latency_least = LEG,
                                    .late_effect_max = SECONDS(1),
                                    .service_parallelism = 1,
                                    .service_time = SECONDS(4)},
             NULL,
             NULL,
             0);
    (void)toy_add(&toy, 1, 0, 1, SECONDS(10));
    (void)toy_add(&toy, 1, 1, 2, SECONDS(10));
    toy_run(&toy);
    assert_int_equal(toy.state->total, 3);
    assert_int_equal(toy.heard_count, 2);
    expect_heard(&toy.heard[0], PORT_OUTCOME_OK, PORT_OK);
    expect_heard(&toy.heard[1], PORT_OUTCOME_OK, PORT_OK);
    assert_int_equal(toy.heard[1].time, SECONDS(8) + 2 * LEG);
    toy_close(&toy);
}

/* Goal: where service times differ, each request takes one of them, the same in each run of a scenario,
 * and another seed deals them out otherwise. Method: requests that never wait for one another. */
static void service_times_are_dealt_out_by_the_seed(void **state)
{
    (void)state;
    nanos taken[3][32];
    for (uint32_t round = 0; round < 3; round++) {
        struct toy toy;
        toy_open(&toy,
                 &(struct link_options){.latency_least = LEG,
                                        .service_parallelism = 64,
                                        .service_time = SECONDS(2),
                                        .service_times = {SECONDS(1), SECONDS(2)},
                                        .service_time_count = 2,
                                        .service_seed = round == 2},
                 NULL,
                 NULL,
                 0);
        for (uint32_t i = 0; i < 32; i++) {
            (void)toy_add(&toy, 1, i, 1, SECONDS(10));
        }
        toy_run(&toy);
        for (uint32_t i = 0; i < 32; i++) {
            taken[round][toy.heard[i].request] = toy.heard[i].time - 2 * LEG;
        }
        toy_close(&toy);
    }
    uint32_t short_ones = 0;
    for (uint32_t i = 0; i < 32; i++) {
        assert_true(taken[0][i] == SECONDS(1) || taken[0][i] == SECONDS(2));
        short_ones += taken[0][i] == SECONDS(1) ? 1 : 0;
    }
    assert_in_range(short_ones, 8, 24);
    assert_memory_equal(taken[0], taken[1], sizeof(taken[0]));
    assert_memory_not_equal(taken[0], taken[2], sizeof(taken[0]));
}

static void without_a_limit_service_time_only_delays(void **state)
{
    (void)state;
    struct toy toy;
    toy_open(&toy,
             &(struct link_options){.latency_least = LEG, .service_time = SECONDS(4)},
             NULL,
             NULL,
             0);
    (void)toy_add(&toy, 1, 1, 1, SECONDS(10));
    (void)toy_add(&toy, 1, 2, 1, SECONDS(10));
    toy_run(&toy);
    assert_int_equal(toy.state->log[1].time, SECONDS(4) + LEG);
    toy_close(&toy);
}

/* --- determinism ------------------------------------------------------------------------------- */

/* 40 seeded calls of two senders with every fault on, one of whom may die midway, with or without a
 * heal; returns the digest of the trace. */
static uint64_t seeded_digest(uint64_t seed, uint8_t fill, uint32_t *draws)
{
    struct toy toy;
    toy_open(&toy,
             &(struct link_options){.late_effect_max = MINUTES(5)},
             &(struct choice_options){.mode = CHOICE_SEEDED, .seed = seed},
             NULL,
             fill);
    for (uint32_t i = 0; i < 40; i++) {
        (void)toy_add(&toy, 1 + i % 2, i, i, SECONDS(5));
        toy_run_until(&toy, toy.sched.now + (i % 3 == 0 ? SECONDS(7) : 0));
        if (i == 20 && seed % 3 == 0) {
            fault_heal(&toy.fault);
            link_heal(toy.link);
        }
        if (i == 30 && seed % 5 == 0) {
            link_forget(toy.link, 2);
        }
    }
    toy_run(&toy);
    assert_int_equal(toy_notes(&toy, WIRE_ISSUED), 40);
    assert_int_equal(toy_notes(&toy, WIRE_ANSWERED) + toy_notes(&toy, WIRE_DROPPED), 40);
    assert_int_equal(toy.heard_count, toy_notes(&toy, WIRE_ANSWERED));
    assert_true(toy.heard_count == 40 || seed % 5 == 0);
    assert_int_equal(link_effects_pending(toy.link), 0);
    assert_int_equal(toy.link->calls.used, 0);
    *draws = toy.choice.recorded.count;
    const uint64_t digest = toy.trace.digest;
    toy_close(&toy);
    return digest;
}

static void one_seed_gives_one_trace_whatever_was_in_memory(void **state)
{
    (void)state;
    uint32_t deviations = 0;
    for (uint64_t seed = 0; seed < 100; seed++) {
        uint32_t draws[2];
        const uint64_t first = seeded_digest(seed, 0x00, &draws[0]);
        assert_int_equal(first, seeded_digest(seed, 0xff, &draws[1]));
        assert_int_equal(draws[0], draws[1]);
        deviations += draws[0];
    }
    assert_true(deviations > 1000);
}

/* Goal: a sender that brings tables of its own, as a plugin does, is served like one that shares the
 * model's. Method: copies of the tables at other addresses; the answer names the sender's. */
static void tables_of_the_senders_own_are_known_by_name(void **state)
{
    (void)state;
    struct toy toy;
    struct port_service service = *toy_type.service;
    struct port_method method = toy_add_method;
    const struct toy_add add = {.amount = 5};
    const struct port_envelope envelope = {.request = 1,
                                           .kind = PORT_CALL,
                                           .method = &method,
                                           .deadline = SECONDS(1),
                                           .payload = &add};
    service.methods = NULL; /* nobody may look there */
    method.service = &service;
    toy_open(&toy, &(struct link_options){0}, NULL, NULL, 0);
    assert_true(link_takes(toy.link, &envelope));
    (void)link_send(toy.link, TOY_SENDER_NODE, 1, lane_make(LANE_WRITER, 0), 1, &envelope);
    toy_run(&toy);
    assert_int_equal(toy.heard_count, 1);
    assert_int_equal(toy.heard[0].outcome, PORT_OUTCOME_OK);
    assert_int_equal(toy.heard[0].total, 5);
    toy_close(&toy);
}

static void take(const struct toy *toy, struct port_envelope envelope, bool wanted)
{
    assert_int_equal(link_takes(toy->link, &envelope), wanted);
}

/* Goal: an envelope that no service could take is told apart before it is sent. */
static void an_envelope_that_no_service_could_take_is_known(void **state)
{
    (void)state;
    struct toy toy;
    const struct toy_add add = {.amount = 5};
    const struct port_method *unary = &toy_add_method;
    const struct port_method *bidi = &toy_feed_method;
    struct port_method method = toy_add_method;
    struct port_service service = *toy_type.service;
#define ENVELOPE(...) ((struct port_envelope){.request = 1, __VA_ARGS__})
    toy_open(&toy, &(struct link_options){0}, NULL, NULL, 0);
    take(&toy, ENVELOPE(.kind = PORT_CALL, .method = unary, .payload = &add), true);
    take(&toy, ENVELOPE(.kind = PORT_CALL, .method = unary), false);
    take(&toy, ENVELOPE(.kind = PORT_CALL, .method = bidi, .payload = &add), false);
    take(&toy, ENVELOPE(.kind = PORT_CALL, .payload = &add), false);
    take(&toy, ENVELOPE(.kind = PORT_OPEN, .method = bidi, .payload = &add, .stream = 1), true);
    take(&toy, ENVELOPE(.kind = PORT_OPEN, .method = bidi, .payload = &add), false);
    take(&toy, ENVELOPE(.kind = PORT_OPEN, .method = unary, .payload = &add, .stream = 1), false);
    take(&toy, ENVELOPE(.kind = PORT_HALF_CLOSE, .method = bidi, .stream = 1), true);
    take(&toy, ENVELOPE(.kind = PORT_HALF_CLOSE, .method = bidi), false);
    take(&toy, ENVELOPE(.kind = PORT_CANCEL, .method = unary), true);
    take(&toy, ENVELOPE(.kind = PORT_ENVELOPE_NONE, .method = unary, .payload = &add), false);
    take(&toy, ENVELOPE(.kind = 200, .method = unary, .payload = &add), false);
    method.name = "Subtract";
    take(&toy, ENVELOPE(.kind = PORT_CALL, .method = &method, .payload = &add), false);
    method = toy_add_method;
    method.service = &service;
    service.name = "other";
    take(&toy, ENVELOPE(.kind = PORT_CALL, .method = &method, .payload = &add), false);
    method.service = NULL;
    take(&toy, ENVELOPE(.kind = PORT_CALL, .method = &method, .payload = &add), false);
#undef ENVELOPE
    toy_close(&toy);
}

static void marks_tell_what_was_reached(void **state)
{
    (void)state;
    struct toy toy;
    run_fate(&toy, TOY_ANSWER_LOST);
    assert_true(marks_has(&toy.world->marks, MARK_LINK_ANSWER_LOST));
    assert_false(marks_has(&toy.world->marks, MARK_LINK_REQUEST_LOST));
    toy_close(&toy);
}

TEST_MAIN(link,
          TEST(a_delivered_call_takes_effect_after_one_leg_and_answers_after_two),
          TEST(a_call_is_noted_with_its_method_value_identity_deadline_and_wall_clock),
          TEST(a_lost_request_has_no_effect_and_is_unknown_at_its_deadline),
          TEST(a_lost_answer_leaves_the_effect_and_is_unknown_at_its_deadline),
          TEST(a_refused_call_has_no_effect_and_its_code_decides_what_the_caller_knows),
          TEST(an_ambiguous_code_comes_after_the_effect),
          TEST(a_duplicated_call_takes_effect_twice_and_is_answered_once),
          TEST(a_payload_in_a_block_is_handed_on_and_its_block_is_given_back),
          TEST(a_wrapped_refusal_hides_its_code_behind_an_outer_cause),
          TEST(an_outer_cause_may_leave_open_what_the_inner_one_settles),
          TEST(an_outage_hits_further_calls_of_any_sender_without_a_draw),
          TEST(heal_ends_an_outage),
          TEST(a_definite_error_of_the_model_carries_its_detail),
          TEST(an_ambiguous_code_of_the_model_is_unknown_to_the_caller),
          TEST(an_answer_that_takes_longer_than_the_deadline_is_a_timeout_after_the_effect),
          TEST(a_call_without_a_reply_times_out),
          TEST(a_deadline_shorter_than_a_leg_times_out_before_the_effect),
          TEST(a_call_without_a_deadline_has_the_default_one),
          TEST(latency_classes_delay_the_effect),
          TEST(an_arrival_just_before_the_deadline_is_answered_too_late),
          TEST(a_late_effect_lands_within_its_bound),
          TEST(classes_of_late_effects_that_fall_together_are_not_offered),
          TEST(heal_lands_late_effects_at_once_in_order_of_sending),
          TEST(a_paused_request_with_an_absolute_deadline_expires_for_certain),
          TEST(a_short_pause_lets_an_absolute_deadline_hold),
          TEST(a_relative_deadline_starts_when_a_paused_request_leaves),
          TEST(nothing_reaches_or_leaves_a_paused_process),
          TEST(heal_ends_a_pause_and_what_it_held_back_goes_on),
          TEST(a_process_that_dies_while_paused_sends_nothing),
          TEST(an_absolute_deadline_that_has_passed_is_dropped_without_any_pause),
          TEST(effects_of_a_forgotten_sender_land_and_its_answers_are_dropped),
          TEST(forgetting_drops_an_answer_that_is_on_its_way),
          TEST(a_cancelled_call_may_take_effect_but_is_never_answered),
          TEST(the_receiver_may_send_and_forget),
          TEST(many_senders_keep_their_calls_apart),
          TEST(requests_queue_for_the_servers_of_a_service),
          TEST(what_waits_past_the_bound_of_late_effects_never_takes_effect),
          TEST(what_waits_within_its_deadline_is_answered_whatever_the_bound),
          TEST(service_times_are_dealt_out_by_the_seed),
          TEST(without_a_limit_service_time_only_delays),
          TEST(one_seed_gives_one_trace_whatever_was_in_memory),
          TEST(tables_of_the_senders_own_are_known_by_name),
          TEST(an_envelope_that_no_service_could_take_is_known),
          TEST(marks_tell_what_was_reached))
