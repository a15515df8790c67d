/* other-jobs-unharmed: the sink leaves the files, transactions and branches of other jobs alone.
 *
 * A model notes WORLD_FOREIGN for each resource of another job that it lets the sink see. No request
 * of the sink's may then remove, replace, commit or abort it, at any service.
 *
 * Not to be flagged: listing or reading it; what the service or its owner does to it. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/ledger/oracle_table.h"

#include <inttypes.h>

struct other_jobs {
    struct oracle_table resources; /* theirs, by service and resource */
};

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct other_jobs *others = state;
    const uint64_t key = (uint64_t)entry->service << 32 | entry->resource;
    if (entry->kind == WORLD_FOREIGN) {
        (void)oracle_table_at(&others->resources, judge->arena, key, sizeof(bool));
        return;
    }
    if (entry->resource == 0 || oracle_table_find(&others->resources, key) == NULL ||
        ledger_request(judge->ledger, entry->request) == NULL) {
        return;
    }
    judge_violation(judge,
                    (struct violation){.class = FINDING_OTHER_JOB,
                                       .position = position,
                                       .subject_kind = SUBJECT_EFFECT,
                                       .subject = entry->resource,
                                       .resource = entry->resource},
                    "request %" PRIu32 " %s {resource}, which belongs to another job",
                    entry->request,
                    entry->kind == WORLD_REMOVED ? "ended or deleted" : "overwrote");
}

static const char *const mutants[] = {"m-sv-04", NULL};
static const uint16_t marks[] = {MARK_NONE};

const struct oracle_type oracle_other_jobs_unharmed = {
    .name = "other-jobs-unharmed",
    .sentence =
        "no request ends, deletes or overwrites a file, transaction or branch of another job",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_OTHER,
    .mutants = mutants,
    .marks = marks,
    .kinds = KINDS(WORLD_FOREIGN, WORLD_REMOVED, WORLD_REPLACED, WORLD_OVERWRITTEN),
    .state_size = sizeof(struct other_jobs),
    .on_entry = on_entry,
};
