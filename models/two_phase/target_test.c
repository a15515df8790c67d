/* The broker, file system and database models, clause by clause. A line without "->" expects "OK".
 *
 * link: product models/clause_testkit models/model_testkit models/two_phase/script_testkit
 */
#include "models/clause_testkit.h"
#include "models/two_phase/script_testkit.h"
#include "sinks/base/test.h"
#include "sinks/port/broker.h"

#include <string.h>

#define PLAY(model, ...) play(&(model), (const char *const[]){__VA_ARGS__, NULL})

#define OPEN_TRANSACTION                                                                           \
    "InitProducerId a 60000 -> OK 1 0", "AddPartitionsToTxn a 1 0 t 0,1",                          \
        "Produce a 1 0 t 0 0 k:1,k:2 -> OK 0"
#define TEMPORARY_FILE  "Create d/.a", "Write d/.a 0 1,2"
#define PREPARED_BRANCH "Begin x", "Upsert x t a:1,b:2", "Prepare x"

static void play(const struct model_type *type, const char *const *lines)
{
    struct script script;
    script_open(&script, type);
    for (; *lines != NULL; lines++) {
        const char *arrow = strstr(*lines, " -> ");
        struct bytes line = bytes_of_text(*lines);
        line.size = arrow == NULL ? line.size : (size_t)(arrow - *lines);
        const char *result = script_run(&script, line);
        if (strcmp(result, arrow == NULL ? "OK" : arrow + 4) != 0) {
            fail_msg("%s: got %s", *lines, result);
        }
    }
    testkit_close(script.kit);
}

static void a_new_producer_aborts_and_fences_the_old_one(void **state)
{
    (void)state;
    PLAY(broker_model,
         OPEN_TRANSACTION,
         "InitProducerId a 60000 -> CONCURRENT_TRANSACTIONS",
         "InitProducerId a 60000 -> OK 1 2",
         "Produce a 1 0 t 0 2 k:3 -> INVALID_PRODUCER_EPOCH",
         "EndTxn a 1 0 1 -> PRODUCER_FENCED",
         "EndTxn a 9 2 1 -> INVALID_PRODUCER_ID_MAPPING",
         "read read_committed",
         "read read_uncommitted -> OK 1 2");
}

static void bad_requests_are_refused(void **state)
{
    (void)state;
    PLAY(broker_model,
         "InitProducerId a 900001 -> INVALID_TRANSACTION_TIMEOUT",
         "InitProducerId - 1 -> INVALID_REQUEST",
         "InitProducerId a 900000 -> OK 1 0",
         "AddPartitionsToTxn a 1 0 t 0,64 -> UNKNOWN_TOPIC_OR_PARTITION",
         "Produce a 1 0 t 0 0 k:1 -> INVALID_TXN_STATE",
         "EndTxn a 1 0 1 -> INVALID_TXN_STATE",
         "ListTransactions 0",
         "ListTransactions 1 -> OK a");
}

static void offsets_commit_with_their_transaction(void **state)
{
    (void)state;
    PLAY(broker_model,
         OPEN_TRANSACTION,
         "TxnOffsetCommit a 1 0 g 0:5 -> INVALID_TXN_STATE",
         "AddOffsetsToTxn a 1 0 g",
         "TxnOffsetCommit a 1 0 g 0:5",
         "OffsetFetch g 0 -> UNSTABLE_OFFSET_COMMIT",
         "EndTxn a 1 0 1",
         "AddOffsetsToTxn a 1 0 g",
         "TxnOffsetCommit a 1 0 g 0:9",
         "EndTxn a 1 0 0",
         "OffsetFetch g 0 -> OK 0 5");
}

static void a_retried_batch_is_appended_once(void **state)
{
    (void)state;
    PLAY(broker_model,
         OPEN_TRANSACTION,
         "Produce a 1 0 t 0 0 k:1,k:2 -> OK 0",
         "Produce a 1 0 t 0 3 k:3 -> OUT_OF_ORDER_SEQUENCE_NUMBER",
         "read read_uncommitted -> OK 1 2");
}

static void a_commit_is_decided_before_it_is_visible(void **state)
{
    (void)state;
    PLAY(broker_model,
         OPEN_TRANSACTION,
         "pin broker.marker late",
         "EndTxn a 1 0 1",
         "read read_committed",
         "EndTxn a 1 0 1 -> CONCURRENT_TRANSACTIONS",
         "InitProducerId a 1 -> CONCURRENT_TRANSACTIONS",
         "Produce a 1 0 t 1 0 k:3 -> NOT_ENOUGH_REPLICAS",
         "EndTxn a 1 0 0 -> INVALID_TXN_STATE",
         "wait 201",
         "EndTxn a 1 0 1",
         "read read_committed -> OK 1 2");
}

static void a_flushed_transaction_times_out(void **state)
{
    (void)state;
    PLAY(broker_model,
         OPEN_TRANSACTION,
         "pin broker.expiry next_scan",
         "wait 69999",
         "ListTransactions 0 -> OK a",
         "wait 2",
         "EndTxn a 1 0 1 -> PRODUCER_FENCED",
         "read read_committed");
}

static void a_rejected_batch_must_not_be_overtaken(void **state)
{
    (void)state;
    PLAY(broker_model,
         "InitProducerId a 60000 -> OK 1 0",
         "Produce a 1 0 t 0 0 k:1 -> INVALID_TXN_STATE",
         "AddPartitionsToTxn a 1 0 t 0",
         "Produce a 1 0 t 0 1 k:2 -> OUT_OF_ORDER_SEQUENCE_NUMBER",
         "Produce a 1 0 t 0 0 k:1 -> OK 0",
         "EndTxn a 1 0 1",
         "Produce a 1 0 t 0 0 k:1 -> INVALID_TXN_STATE",
         "AddPartitionsToTxn a 1 0 t 0",
         "EndTxn a 1 0 0",
         "AddPartitionsToTxn a 1 0 t 0",
         "Produce a 1 0 t 0 1 k:2 -> OK 3");
}

static void an_idle_id_is_forgotten(void **state)
{
    (void)state;
    PLAY(broker_model,
         OPEN_TRANSACTION,
         "EndTxn a 1 0 1",
         "wait 604799999",
         "EndTxn a 1 0 1",
         "wait 1",
         "EndTxn a 1 0 1 -> INVALID_PRODUCER_ID_MAPPING",
         "InitProducerId a 1 -> OK 2 0");
}

static void an_open_transaction_withholds_what_follows(void **state)
{
    (void)state;
    PLAY(broker_model,
         OPEN_TRANSACTION,
         "InitProducerId b 60000 -> OK 2 0",
         "AddPartitionsToTxn b 2 0 t 0",
         "Produce b 2 0 t 0 0 k:3 -> OK 2",
         "Produce a 1 0 t 0 2 k:4 -> OK 3",
         "Produce - 0 0 t 0 0 k:5 -> OK 4",
         "EndTxn a 1 0 1",
         "read read_committed -> OK 1 2",
         "EndTxn b 2 0 0",
         "read read_committed -> OK 1 2 4 5");
}

static void a_write_replaces_what_is_at_its_offset(void **state)
{
    (void)state;
    PLAY(files_model,
         TEMPORARY_FILE,
         "Create d/.a -> ALREADY_EXISTS",
         "Write d/.a 1 3,4",
         "Write d/.a 4 5 -> OUT_OF_RANGE",
         "Write d/.b 0 5 -> NOT_FOUND",
         "Stat d/.a -> OK 3",
         "read all_paths -> OK 1 3 4");
}

static void a_rename_publishes_one_file(void **state)
{
    (void)state;
    PLAY(files_model,
         TEMPORARY_FILE,
         "Create d/a",
         "Write d/a 0 3",
         "List d/ -> OK d/.a d/a",
         "Rename d/.a d/a 0 -> ALREADY_EXISTS",
         "read final_names -> OK 3",
         "Rename d/.a d/a 1",
         "Rename d/.a d/a 1 -> NOT_FOUND",
         "read final_names -> OK 1 2",
         "read all_paths -> OK 1 2");
}

static void only_synced_lines_survive_a_power_loss(void **state)
{
    (void)state;
    PLAY(files_model,
         TEMPORARY_FILE,
         "pin files.power lost",
         "Sync d/.a",
         "Write d/.a 2 3",
         "Rename d/.a d/a",
         "read final_names -> OK 1 2");
}

static void a_restart_may_lose_unsynced_lines(void **state)
{
    (void)state;
    PLAY(files_model,
         "set restart_loses 1",
         TEMPORARY_FILE,
         "pin files.restart power_lost",
         "Sync d/.a",
         "Write d/.a 2 3",
         "Stat d/.a -> OK 3",
         "restart",
         "Truncate d/.a 3 -> OUT_OF_RANGE",
         "read all_paths -> OK 1 2");
}

static void only_names_in_synced_directories_survive_a_power_loss(void **state)
{
    (void)state;
    PLAY(files_model,
         "set restart_loses 2",
         TEMPORARY_FILE,
         "pin files.restart power_lost",
         "Sync d/.a",
         "Create d/old",
         "SyncDirectory d",
         "Rename d/.a d/a",
         "Delete d/old",
         "Create d/new",
         "Create d/e/kept",
         "SyncDirectory d/e",
         "read final_names -> OK 1 2",
         "restart",
         "List d/ -> OK d/.a d/e/kept d/old",
         "read final_names",
         "read all_paths -> OK 1 2");
}

static void a_truncation_takes_the_lease(void **state)
{
    (void)state;
    PLAY(files_model,
         TEMPORARY_FILE,
         "restart",
         "Truncate d/.a 1",
         "zombie",
         "Write d/.a 1 4 -> FAILED_PRECONDITION",
         "Truncate d/.a 0 -> FAILED_PRECONDITION",
         "read all_paths -> OK 1",
         "set leases 0",
         "Write d/.a 1 4",
         "read all_paths -> OK 1 4");
}

static void a_manifest_decides_what_its_readers_see(void **state)
{
    (void)state;
    PLAY(files_model,
         TEMPORARY_FILE,
         "Rename d/.a d/a",
         "read manifest",
         "Create d/_m d/a",
         "Create d/_n d/a",
         "read manifest -> OK 1 1 2 2",
         "Delete d/_n",
         "read manifest -> OK 1 2",
         "Delete d/a",
         "read manifest");
}

static void a_cleaner_deletes_temporary_files(void **state)
{
    (void)state;
    PLAY(files_model,
         TEMPORARY_FILE,
         "pin files.cleaner deleted",
         "Rename d/.a d/.b",
         "set cleaner 1",
         "Rename d/.b d/a -> NOT_FOUND",
         "read all_paths");
}

static void a_copy_is_not_atomic(void **state)
{
    (void)state;
    PLAY(files_model,
         TEMPORARY_FILE,
         "pin files.copy half",
         "Copy d/.a d/a -> UNAVAILABLE",
         "read final_names -> OK 1",
         "read all_paths -> OK 1 1 2");
}

static void a_prepared_branch_outlives_its_session(void **state)
{
    (void)state;
    PLAY(database_model,
         PREPARED_BRANCH,
         "restart",
         "Recover -> OK x",
         "Recover y",
         "read read_committed",
         "Select t a -> OK 0",
         "Commit x",
         "read read_committed -> OK 1 2",
         "Select t a -> OK 1",
         "Commit x -> NOT_FOUND",
         "Rollback x -> NOT_FOUND");
}

static void a_heuristic_outcome_is_reported_until_forgotten(void **state)
{
    (void)state;
    PLAY(database_model,
         PREPARED_BRANCH,
         "set prepared 3",
         "pin database.heuristic resolved",
         "Forget x -> NOT_FOUND",
         "Commit x -> XA_HEURRB",
         "Rollback x -> XA_HEURRB",
         "Recover -> OK x",
         "Forget x",
         "Commit x -> NOT_FOUND",
         "read read_committed");
}

static void a_heuristic_commit_publishes_the_rows(void **state)
{
    (void)state;
    PLAY(database_model,
         PREPARED_BRANCH,
         "set prepared 4",
         "pin database.heuristic resolved",
         "Commit x -> XA_HEURCOM",
         "read read_committed -> OK 1 2");
}

static void a_sync_reports_lost_lines(void **state)
{
    (void)state;
    PLAY(files_model,
         "set restart_loses 1",
         TEMPORARY_FILE,
         "pin files.restart power_lost",
         "restart",
         "Stat d/.a -> OK 0",
         "zombie",
         "Sync d/.a -> DATA_LOSS",
         "restart",
         "Truncate d/.a 0",
         "Sync d/.a");
}

/* The last word of each Rename is FILES_RENAME_NATIVE. */
#define STAGED_DIRECTORY                                                                           \
    "real-client", "Create d/_t/p/a", "Write d/_t/p/a 0 1,2", "Create d/b", "Write d/b 0 3",       \
        "read final_names -> OK 3"

static void a_posix_rename_replaces_its_own_kind(void **state)
{
    (void)state;
    PLAY(files_model,
         STAGED_DIRECTORY,
         "Rename d/_t d/b 0 1 -> ALREADY_EXISTS",
         "Rename d/_t/p d 0 1 -> ALREADY_EXISTS",
         "Rename d/_t d/_t/p/q 0 1 -> FAILED_PRECONDITION",
         "Rename d/_t d/b/c 0 1 -> FAILED_PRECONDITION",
         "Rename d/_t d/x/y 0 1",
         "read final_names -> OK 1 2 3",
         "GetStatus d/_t/p -> NOT_FOUND",
         "Rename d/x/y/p/a d/b 0 1",
         "Read d/b -> OK 12",
         "read final_names -> OK 1 2",
         "ListStatus d -> OK 2",
         "RemoveDirectory d/x/y -> FAILED_PRECONDITION",
         "RemoveDirectory d/x/y/p",
         "ListStatus d/x/y -> OK 0");
}

static void an_hdfs_rename_keeps_its_target(void **state)
{
    (void)state;
    PLAY(files_model,
         "set rename 1",
         STAGED_DIRECTORY,
         "Rename d/_t/p/a d/b 0 1 -> ALREADY_EXISTS",
         "Read d/b -> OK 3",
         "Rename d/_t/p d/x/y 0 1 -> FAILED_PRECONDITION",
         "MakeDirectory d/b/c -> ALREADY_EXISTS",
         "MakeDirectory d/x/y",
         "Create d/x -> ALREADY_EXISTS",
         "Rename d/_t/p d/x/y 0 1",
         "Read d/x/y/a -> NOT_FOUND",
         "Read d/x/y/p/a -> OK 12",
         "read final_names -> OK 1 2 3");
}

static void a_disconnect_rolls_back(void **state)
{
    (void)state;
    PLAY(database_model,
         PREPARED_BRANCH,
         "Begin y",
         "Upsert y t c:3",
         "restart",
         "Upsert - t c:4",
         "Prepare y -> NOT_FOUND",
         "set prepared 1",
         "Commit x -> NOT_FOUND",
         "read read_committed -> OK 4");
}

static void an_orphan_keeps_its_locks(void **state)
{
    (void)state;
    PLAY(database_model,
         PREPARED_BRANCH,
         "restart",
         "Begin x -> ALREADY_EXISTS",
         "Begin y",
         "Upsert y t c:3,a:4 -> ABORTED",
         "Rollback y",
         "Rollback x",
         "Upsert - t a:5",
         "read read_committed -> OK 5");
}

static void an_upsert_needs_a_unique_key(void **state)
{
    (void)state;
    PLAY(database_model,
         "Upsert - t a:1,-:2",
         "Upsert - t a:3,-:2",
         "read read_committed -> OK 2 2 3",
         "set unique_key 0",
         "Upsert - t a:3",
         "read read_committed -> OK 2 2 3 3");
    PLAY(database_model, "Upsert - t a:1,a:2,a:3", "read read_committed -> OK 3");
}

static void an_exhausted_epoch_gets_a_new_producer_id(void **state)
{
    (void)state;
    struct script script;
    script_open(&script, &broker_model);
    const struct broker_init_request request = {.transactional_id = BYTES_LITERAL("a"),
                                                .timeout_ms = 1};
    for (uint32_t i = 0; i < 32766; i++) {
        assert_int_equal(testkit_call(script.kit, &broker_init_method, &request), PORT_OK);
    }
    assert_string_equal(script_run(&script, BYTES_LITERAL("InitProducerId a 1")), "OK 1 32766");
    assert_string_equal(script_run(&script, BYTES_LITERAL("InitProducerId a 1")), "OK 2 0");
    testkit_close(script.kit);
}

static void a_producer_bumps_its_own_epoch_once(void **state)
{
    (void)state;
    PLAY(broker_model,
         "InitProducerId a 60000 -> OK 1 0",
         "InitProducerId a 60000 0 1 0 -> OK 1 1",
         "InitProducerId a 60000 0 1 0 -> OK 1 1",
         "InitProducerId a 60000 0 2 1 -> PRODUCER_FENCED",
         "InitProducerId a 60000 -> OK 1 2",
         "InitProducerId a 60000 0 1 1 -> PRODUCER_FENCED");
}

static void idempotence_needs_no_transaction(void **state)
{
    (void)state;
    PLAY(broker_model,
         "InitProducerId - 0 1 -> OK 1 0",
         "Produce - 1 0 t 0 2147483646 k:1,k:2 -> OK 0",
         "Produce - 1 0 t 0 2147483646 k:1,k:2 -> OK 0",
         "Produce - 1 0 t 0 1 k:3 -> OUT_OF_ORDER_SEQUENCE_NUMBER",
         "Produce - 1 0 t 0 0 k:3 -> OK 2",
         "Produce - 1 1 t 0 1 k:4 -> OUT_OF_ORDER_SEQUENCE_NUMBER",
         "Produce - 1 1 t 0 0 k:4 -> OK 3",
         "Produce - 1 0 t 0 1 k:5 -> INVALID_PRODUCER_EPOCH",
         "wait 86399999",
         "Produce - 1 1 t 0 0 k:4 -> OK 3",
         "wait 1",
         "Produce - 1 1 t 0 0 k:4 -> OK 4",
         "read read_committed -> OK 1 2 3 4 4");
}

static void a_rename_that_failed_may_have_been_done(void **state)
{
    (void)state;
    PLAY(files_model,
         TEMPORARY_FILE,
         "pin files.retransmit not_found",
         "Rename d/.a d/a -> NOT_FOUND",
         "read final_names -> OK 1 2");
}

static void a_failed_branch_is_rolled_back_in_silence(void **state)
{
    (void)state;
    PLAY(database_model,
         PREPARED_BRANCH,
         "Begin y",
         "Upsert y t c:3,a:4 -> ABORTED",
         "Prepare y",
         "Recover -> OK x",
         "Commit y -> NOT_FOUND",
         "Begin y",
         "Upsert y t c:3,a:4 -> ABORTED",
         "Commit y 1",
         "read read_committed");
}

static void tables_agree(void **state)
{
    (void)state;
    const struct model_type *const types[] = {&broker_model, &files_model, &database_model};
    for (uint32_t i = 0; i < ARRAY_COUNT(types); i++) {
        testkit_check_tables(
            types[i], (uint16_t)(0x1b00 + 0x100 * i), (uint16_t)(0x1bff + 0x100 * i));
        testkit_check_profiles(types[i]);
    }
}

static void check_fates(const struct model_type *type)
{
    for (uint16_t i = 0; i < type->service->method_count; i++) {
        const struct port_method *method = type->service->methods[i];
        clause_check_fate(type, method, "request_lost", FATE_REQUEST_LOST, PORT_OK);
        clause_check_fate(type, method, "answer_lost", FATE_ANSWER_LOST, PORT_OK);
    }
}

static void every_method_can_end_with_an_unknown_outcome(void **state)
{
    (void)state;
    check_fates(&broker_model);
    check_fates(&files_model);
    check_fates(&database_model);
}

TEST_MAIN(targets,
          TEST(tables_agree),
          TEST_CLAUSES("KT-01 KT-02 KT-05", a_new_producer_aborts_and_fences_the_old_one),
          TEST_CLAUSES("KT-03", bad_requests_are_refused),
          TEST_CLAUSES("KT-06", offsets_commit_with_their_transaction),
          TEST_CLAUSES("KT-07", a_retried_batch_is_appended_once),
          TEST_CLAUSES("KT-08 KT-09 KT-14 KT-22", a_commit_is_decided_before_it_is_visible),
          TEST_CLAUSES("KT-10 KT-11 KT-12", a_flushed_transaction_times_out),
          TEST_CLAUSES("KT-18", a_rejected_batch_must_not_be_overtaken),
          TEST_CLAUSES("KT-15", an_idle_id_is_forgotten),
          TEST_CLAUSES("KT-16", an_open_transaction_withholds_what_follows),
          TEST_CLAUSES("KT-04", an_exhausted_epoch_gets_a_new_producer_id),
          TEST_CLAUSES("KT-19", a_producer_bumps_its_own_epoch_once),
          TEST_CLAUSES("KT-20 KT-21", idempotence_needs_no_transaction),
          TEST_CLAUSES("FS-01 FS-11", a_write_replaces_what_is_at_its_offset),
          TEST_CLAUSES("FS-02 FS-03 FS-04 FS-06", a_rename_publishes_one_file),
          TEST_CLAUSES("FS-05", only_synced_lines_survive_a_power_loss),
          TEST_CLAUSES("FS-05", a_restart_may_lose_unsynced_lines),
          TEST_CLAUSES("FS-12", only_names_in_synced_directories_survive_a_power_loss),
          TEST_CLAUSES("FS-13", a_truncation_takes_the_lease),
          TEST(a_sync_reports_lost_lines),
          TEST_CLAUSES("FS-14", an_hdfs_rename_keeps_its_target),
          TEST_CLAUSES("FS-15", a_posix_rename_replaces_its_own_kind),
          TEST_CLAUSES("FS-07", a_manifest_decides_what_its_readers_see),
          TEST_CLAUSES("FS-10", a_cleaner_deletes_temporary_files),
          TEST_CLAUSES("FS-08", a_copy_is_not_atomic),
          TEST_CLAUSES("FS-09", a_rename_that_failed_may_have_been_done),
          TEST_CLAUSES("XA-01 XA-02 XA-03", a_prepared_branch_outlives_its_session),
          TEST_CLAUSES("XA-04", a_heuristic_outcome_is_reported_until_forgotten),
          TEST_CLAUSES("XA-04", a_heuristic_commit_publishes_the_rows),
          TEST_CLAUSES("XA-05", a_disconnect_rolls_back),
          TEST_CLAUSES("XA-06", an_orphan_keeps_its_locks),
          TEST_CLAUSES("XA-08 XA-09", an_upsert_needs_a_unique_key),
          TEST_CLAUSES("XA-10", a_failed_branch_is_rolled_back_in_silence),
          TEST_CLAUSES("KT-13 FS-09 XA-07", every_method_can_end_with_an_unknown_outcome))
