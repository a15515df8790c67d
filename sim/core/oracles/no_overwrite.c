/* no-overwrite: no write destroys stored data. no-stale-overwrite: none destroys the data of a
 * later record of its split.
 *
 * Both are judged at every WORLD_OVERWRITTEN of the target service, which a model notes directly
 * after the effect of the write. Storing the identical value again destroys nothing.
 *
 * Claims: KC-1, KC-2, BT-UP-4, BT-KL-2, BT-KL-3, BT-KL-4. */
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>

struct overwrites {
    record_id writer; /* of the latest effect */
};

static bool is_overwrite(struct overwrites *overwrites,
                         const struct judge *judge,
                         const struct journal_entry *entry)
{
    if (entry->service != judge->facts->target_service) {
        return false;
    }
    if (entry->kind != WORLD_OVERWRITTEN) {
        overwrites->writer = entry->record;
    }
    return entry->kind == WORLD_OVERWRITTEN;
}

static void
judge_any(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct overwrites *overwrites = state;
    if (!is_overwrite(overwrites, judge, entry)) {
        return;
    }
    if (entry->record == 0) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_OVERWRITE,
                                           .position = position,
                                           .subject_kind = SUBJECT_EFFECT,
                                           .subject = entry->resource,
                                           .resource = entry->resource},
                        "request %" PRIu32 " destroyed data of another application in {resource}",
                        entry->request);
        return;
    }
    judge_violation(
        judge,
        (struct violation){.class = FINDING_OVERWRITE,
                           .position = position,
                           .record = entry->record,
                           .other = entry->record == overwrites->writer ? 0 : overwrites->writer},
        "request %" PRIu32 " replaced the stored version of {record}%s",
        entry->request,
        entry->record == overwrites->writer ? " with another version of itself" : "");
}

static void
judge_stale(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct overwrites *overwrites = state;
    if (!is_overwrite(overwrites, judge, entry) || overwrites->writer == 0 ||
        overwrites->writer >= entry->record) {
        return;
    }
    const struct source_record *records = judge->log->records;
    if (records[overwrites->writer - 1].record.split == records[entry->record - 1].record.split) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_STALE_WRITE,
                                           .position = position,
                                           .record = entry->record,
                                           .other = overwrites->writer},
                        "{other} replaced the newer {record}");
    }
}

static const char *const any_mutants[] = {"m-bt-30", NULL};
static const char *const stale_mutants[] = {"m-bt-31", NULL};
static const uint16_t marks[] = {MARK_JUDGE_EFFECT, MARK_NONE};

const struct oracle_type oracle_no_overwrite = {
    .name = "no-overwrite",
    .sentence = "no write destroys data that is already stored",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_LOSS | HARM_DUPLICATE,
    .mutants = any_mutants,
    .marks = marks,
    .kinds = KINDS(WORLD_CREATED, WORLD_REPLACED, WORLD_OVERWRITTEN),
    .state_size = sizeof(struct overwrites),
    .on_entry = judge_any,
};

const struct oracle_type oracle_no_stale_overwrite = {
    .name = "no-stale-overwrite",
    .sentence = "no record ever replaces a newer one",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_DUPLICATE,
    .mutants = stale_mutants,
    .marks = marks,
    .kinds = KINDS(WORLD_CREATED, WORLD_REPLACED, WORLD_OVERWRITTEN),
    .state_size = sizeof(struct overwrites),
    .on_entry = judge_stale,
};
