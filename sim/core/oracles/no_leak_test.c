/* no-leak: the account of resources, and of memory.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

static void prepare(struct kit *kit)
{
    kit_init(kit, &oracle_no_leak);
    world_init(&kit->world, &kit->arena, NULL, &kit->sched, &kit->journal, NULL, NULL);
    kit->facts.resources_live_max = 1;
    kit_start(kit);
}

/* Something happens to a resource without a record's content. */
static void note(struct kit *kit, enum journal_kind kind, uint32_t resource, bool by_sink)
{
    (void)kit_note(kit,
                   (struct journal_entry){
                       .kind = (uint8_t)kind,
                       .lane = LANE_SERVICE << 11,
                       .service = KIT_TARGET,
                       .resource = resource,
                       .request = by_sink ? kit_send(kit, kit_writer, 0) : 0,
                   });
}

static void created_is_live_and_removed(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    note(&kit, WORLD_CREATED, 1, true);
    note(&kit, WORLD_CREATED, 2, true);
    note(&kit, WORLD_CREATED, 3, true);
    note(&kit, WORLD_REMOVED, 1, true);
    note(&kit, WORLD_EXPIRED, 2, false);
    note(&kit, WORLD_EXPIRED, 2, false);
    note(&kit, WORLD_CREATED, 2, true);
    note(&kit, WORLD_REMOVED, 2, true);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

static void one_alive_too_many_is_a_violation(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    note(&kit, WORLD_CREATED, 1, true);
    note(&kit, WORLD_CREATED, 2, true);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_VIOLATION);
}

static void created_twice_is_a_violation(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    note(&kit, WORLD_CREATED, 1, true);
    note(&kit, WORLD_CREATED, 1, true);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject, 1);
}

/* Goal: where nothing can be removed, each attempt of a half makes so many and no more. Method: one of
 * whose making it never hears, one per attempt, and then a second one. */
static void one_made_too_many_is_a_violation(void **state)
{
    (void)state;
    struct kit kit;
    kit_init(&kit, &oracle_no_leak);
    kit.facts.resources_made_max = 1;
    kit_start(&kit);
    note(&kit, WORLD_CREATED, 1, true);
    for (uint32_t attempt = 1; attempt <= 2; attempt++) {
        note(&kit, WORLD_CREATED, 1 + attempt, true);
        kit_answer(&kit, kit.requests);
        kit_restart(&kit, 0);
    }
    note(&kit, WORLD_CREATED, 4, true);
    kit_answer(&kit, kit.requests);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    note(&kit, WORLD_CREATED, 5, true);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    kit_answer(&kit, kit.requests);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject, kit_writer);
}

static void data_and_what_others_make_are_not_counted(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_deliver(&kit, 1, 0, 1);
    kit_deliver(&kit, 2, 0, 2);
    note(&kit, WORLD_CREATED, 3, false);
    note(&kit, WORLD_CREATED, 4, false);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

static void a_failed_job_may_leave_some(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    note(&kit, WORLD_CREATED, 1, true);
    note(&kit, WORLD_CREATED, 2, true);
    assert_int_equal(kit_fail(&kit, SINK_REASON_SERVICE), VERDICT_OK);
}

static void memory_that_is_kept_is_a_violation(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    (void)kit_note(&kit,
                   (struct journal_entry){
                       .kind = HOST_CONTRACT, .code = CONTRACT_LEAK, .lane = kit_writer, .a = 40});
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject, kit_writer);
}

/* Goal: a sink that cleans up may leave only what a fault may have orphaned. */
static void an_orphan_needs_a_fault_after_its_creation(void **state)
{
    (void)state;
    for (int fault_first = 0; fault_first < 2; fault_first++) {
        struct kit kit;
        kit_init(&kit, &oracle_no_leak);
        kit.facts.resources.cleans_up = true;
        kit_start(&kit);
        kit_inject(&kit, FAULT_REFUSED, 0);
        kit_wait(&kit, SECONDS(1));
        (void)kit_note(&kit,
                       (struct journal_entry){.kind = WORLD_CREATED,
                                              .service = KIT_FURTHER,
                                              .resource = 1,
                                              .value = 7,
                                              .request = kit_send(&kit, kit_writer, 0)});
        if (!fault_first) {
            kit_inject(&kit, FAULT_REFUSED, 0);
        }
        assert_int_equal(kit_end(&kit, RUN_END_COMPLETE),
                         fault_first ? VERDICT_VIOLATION : VERDICT_OK);
    }
}

static void a_skipped_record_needs_no_resource(void **state)
{
    (void)state;
    for (int skipped = 0; skipped < 2; skipped++) {
        struct kit kit;
        kit_init(&kit, &oracle_no_leak);
        kit.facts.resources.on_demand = true;
        kit.records[0].traits = skipped ? RECORD_SKIPPED : 0;
        kit_start(&kit);
        kit_host(&kit, HOST_RECORD, 1);
        note(&kit, WORLD_CREATED, 1, true);
        assert_int_equal(kit_verdict(&kit), skipped ? VERDICT_VIOLATION : VERDICT_OK);
    }
}

/* Goal: a replaced attempt is judged by its own input, not by that of its replacement. */
static void a_replaced_attempt_needs_a_record_of_its_own(void **state)
{
    (void)state;
    for (int is_fed = 0; is_fed < 2; is_fed++) {
        struct kit kit;
        kit_init(&kit, &oracle_no_leak);
        kit.facts.resources.on_demand = true;
        kit_start(&kit);
        kit_restart(&kit, 0);
        kit_host(&kit, HOST_RECORD, 1);
        struct journal_entry entry = {
            .kind = HOST_ZOMBIE_RECORD, .lane = kit_writer, .attempt = 1, .record = 2};
        if (is_fed) {
            (void)kit_note(&kit, entry);
        }
        entry = (struct journal_entry){
            .kind = WIRE_ISSUED, .lane = kit_writer, .attempt = 1, .request = ++kit.requests};
        (void)kit_note(&kit, entry);
        entry.kind = WORLD_CREATED;
        entry.lane = LANE_SERVICE << 11;
        entry.resource = 1;
        (void)kit_note(&kit, entry);
        assert_int_equal(kit_verdict(&kit), is_fed ? VERDICT_OK : VERDICT_VIOLATION);
    }
}

static void a_hosted_sink_is_judged_by_its_process(void **state)
{
    (void)state;
    for (int grows = 0; grows < 2; grows++) {
        struct kit kit;
        prepare(&kit);
        kit.facts.evidence_missing = EVIDENCE_INTENT;
        note(&kit, WORLD_CREATED, 1, true);
        note(&kit, WORLD_CREATED, 1, true);
        if (grows) {
            (void)kit_note(
                &kit,
                (struct journal_entry){.kind = HOST_CONTRACT, .code = CONTRACT_THREAD_GROWTH});
        }
        assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), grows ? VERDICT_VIOLATION : VERDICT_OK);
    }
}

static void a_hosted_sink_ends_its_prepared_transactions_unless_a_fault_intervenes(void **state)
{
    (void)state;
    /* After the prepare: commit, fault, restart. */
    static const struct {
        const char *steps;
        enum verdict verdict;
    } cases[] = {{"", VERDICT_VIOLATION},
                 {"c", VERDICT_OK},
                 {"f", VERDICT_OK},
                 {"fr", VERDICT_VIOLATION},
                 {"frc", VERDICT_OK},
                 {"rf", VERDICT_OK}};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct kit kit;
        prepare(&kit);
        kit.facts.evidence_missing = EVIDENCE_INTENT;
        const uint32_t resource = world_resource(&kit.world, BYTES_LITERAL("transaction 'x'"));
        note(&kit, WORLD_CREATED, resource, true);
        for (const char *step = cases[i].steps; *step != '\0'; step++) {
            kit_wait(&kit, SECONDS(1));
            if (*step == 'c') {
                note(&kit, WORLD_REMOVED, resource, true);
            } else if (*step == 'f') {
                kit_inject(&kit, FAULT_REFUSED, 0);
            } else {
                kit_restart(&kit, 0);
            }
        }
        assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), cases[i].verdict);
    }
}

static void without_senders_nothing_is_judged(void **state)
{
    (void)state;
    struct kit kit;
    kit_init(&kit, &oracle_no_leak);
    kit.facts.evidence_missing = EVIDENCE_SENDERS;
    kit_start(&kit);
    note(&kit, WORLD_CREATED, 1, true);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_NOT_JUDGED);
}

TEST_MAIN(oracle_no_leak,
          TEST(created_is_live_and_removed),
          TEST(one_alive_too_many_is_a_violation),
          TEST(created_twice_is_a_violation),
          TEST(a_replaced_attempt_needs_a_record_of_its_own),
          TEST(one_made_too_many_is_a_violation),
          TEST(data_and_what_others_make_are_not_counted),
          TEST(a_failed_job_may_leave_some),
          TEST(memory_that_is_kept_is_a_violation),
          TEST(an_orphan_needs_a_fault_after_its_creation),
          TEST(a_skipped_record_needs_no_resource),
          TEST(a_hosted_sink_is_judged_by_its_process),
          TEST(a_hosted_sink_ends_its_prepared_transactions_unless_a_fault_intervenes),
          TEST(without_senders_nothing_is_judged))
