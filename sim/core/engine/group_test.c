/* The consumer group of a Kafka Connect sink.
 * link: sim/core/engine/toy_testkit sim/core/engine/group_testkit
 */
#include "sim/core/engine/group.h"

#include "sim/core/engine/group_testkit.h"
#include "sinks/base/test.h"

#include <string.h>

#define RECORDS    48u
#define PARTITIONS 4u

/* Outcomes of group.member. */
enum {
    ONE_MOVES = 1,
    EXPELLED = 3,
    UNAWARE = 4,
};

/* NOLINTBEGIN(cppcoreguidelines-avoid-non-const-global-variables): too large for the stack */
static struct toy toy;
static struct toy_group group;
/* NOLINTEND(cppcoreguidelines-avoid-non-const-global-variables) */

static void prepare(bool is_cooperative)
{
    toy_init(&toy, TOY_EAGER, RECORDS, PARTITIONS);
    toy.config.job.subtasks = 2;
    group = (struct toy_group){.is_cooperative = is_cooperative};
    toy_use_group(&toy, &group);
}

static uint32_t times_read(record_id record)
{
    return toy_count(&toy, (struct journal_entry){.kind = HOST_RECORD, .record = record});
}

static void disturb_once(uint32_t outcome)
{
    const struct toy_pin *pin = toy_pin(
        &toy,
        (struct toy_pin){.site = toy_site(ENGINE_SITE_GROUP_MEMBER), .value = outcome, .nth = 20});
    toy_run(&toy);
    assert_true(pin->taken);
    assert_int_equal(toy.result.end, RUN_END_COMPLETE);
}

static void without_faults_each_record_is_read_once(void **state)
{
    (void)state;
    prepare(false);
    toy_run(&toy);
    assert_int_equal(toy.result.end, RUN_END_COMPLETE);
    for (record_id record = 1; record <= RECORDS; record++) {
        assert_int_equal(times_read(record), 1);
    }
}

static uint32_t revoked_by_a_move(bool is_cooperative)
{
    prepare(is_cooperative);
    toy_run(&toy);
    const uint32_t at_start = group.revoked;
    prepare(is_cooperative);
    disturb_once(ONE_MOVES);
    return group.revoked - at_start;
}

static void only_an_eager_rebalance_revokes_partitions_that_stay(void **state)
{
    (void)state;
    assert_int_equal(revoked_by_a_move(true), 1);
    assert_int_equal(revoked_by_a_move(false), PARTITIONS);
}

static void an_expelled_task_loses_its_partitions_and_joins_again(void **state)
{
    (void)state;
    prepare(true);
    disturb_once(EXPELLED);
    assert_int_equal(group.losses, 1);
    assert_int_equal(toy_count(&toy, (struct journal_entry){.kind = HOST_EXPELLED}), 1);
}

static void a_task_that_is_unaware_of_its_expulsion_reads_on_and_cannot_commit(void **state)
{
    (void)state;
    prepare(true);
    disturb_once(UNAWARE);
    assert_true(group.fenced > 0);
    uint32_t twice = 0;
    for (record_id record = 1; record <= RECORDS; record++) {
        twice += times_read(record) > 1 ? 1u : 0u;
    }
    assert_true(twice > 0);
}

/* A partition's next owner starts at its committed offset, so nothing is passed over. */
static void every_record_is_read_under_all_faults(void **state)
{
    (void)state;
    for (uint32_t seed = 0; seed < 300; seed++) {
        prepare(seed % 2 == 0);
        toy_allow_all(&toy);
        toy.config.job.older_restores = false;
        toy.config.faults.cap_total = 8;
        toy_run_seed(&toy, seed);
        assert_int_equal(toy.result.end, RUN_END_COMPLETE);
        for (record_id record = 1; record <= RECORDS; record++) {
            const struct journal_entry by_zombie = {.kind = HOST_ZOMBIE_RECORD, .record = record};
            assert_true(times_read(record) + toy_count(&toy, by_zombie) > 0);
        }
    }
}

static void a_zombie_lives_for_at_most_an_hour(void **state)
{
    (void)state;
    const struct choice_site *site = toy_site(ENGINE_SITE_CRASH);
    uint32_t outcome = 0;
    while (strcmp(site->outcomes[outcome].name, "lost_contact_after_release") != 0) {
        outcome++;
    }
    prepare(true);
    toy_allow_all(&toy);
    toy.config.job.downtime[DOWNTIME_AFTER_RELEASE] = DAYS(2);
    toy.config.safety_bound = DAYS(3);
    (void)toy_pin(&toy, (struct toy_pin){.site = site, .value = outcome, .nth = 20});
    toy_run(&toy);
    const struct journal_entry fault = {.kind = HOST_INJECTED, .code = FAULT_ZOMBIE};
    assert_int_equal(toy_count(&toy, fault), 1);
    assert_in_range(toy.result.ended_at, HOURS(1), HOURS(2));
}

static void a_task_that_never_commits_is_stuck_after_few_calls(void **state)
{
    (void)state;
    prepare(false);
    group.never_commits = true;
    toy.config.facts.liveness_bound = HOURS(10);
    toy_run(&toy);
    assert_int_equal(toy.result.end, RUN_END_STUCK);
    assert_in_range(group.calls / 2, 24, 72); /* for each task */
}

static uint32_t blamed_for_not_stopping(bool is_held_up)
{
    prepare(false);
    group.never_stops = true;
    group.is_held_up = is_held_up;
    toy.config.job.close_bound = SECONDS(3);
    toy_run(&toy);
    return toy_count(&toy, (struct journal_entry){.kind = HOST_CONTRACT});
}

static void a_task_that_does_not_stop_is_blamed_unless_it_is_held_up(void **state)
{
    (void)state;
    assert_int_equal(blamed_for_not_stopping(false), 2);
    assert_int_equal(blamed_for_not_stopping(true), 0);
}

TEST_MAIN(group,
          TEST(a_task_that_does_not_stop_is_blamed_unless_it_is_held_up),
          TEST(without_faults_each_record_is_read_once),
          TEST(only_an_eager_rebalance_revokes_partitions_that_stay),
          TEST(an_expelled_task_loses_its_partitions_and_joins_again),
          TEST(a_task_that_is_unaware_of_its_expulsion_reads_on_and_cannot_commit),
          TEST(every_record_is_read_under_all_faults),
          TEST(a_zombie_lives_for_at_most_an_hour),
          TEST(a_task_that_never_commits_is_stuck_after_few_calls))
