/* timely-send: a writer does not hold a record back for longer than its batch delay.
 *
 * A record may wait behind other requests, so only idle time counts: the writer must not be without an
 * open request while it holds a record that is overdue. Judged when the record is first written, and
 * only until the first fault or error of the run, after which a backoff may delay anything.
 *
 * Not to be flagged: waiting for an open request; equal records, whose writes cannot be told apart;
 * what a committer writes. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/ledger/oracle_table.h"

#include <inttypes.h>

#define TOLERANCE MS(10)

struct writer_idleness {
    nanos since; /* the last open request was answered */
    nanos from;  /* the latest idle period that was longer than the tolerance */
    nanos until;
};

struct timely_send {
    struct oracle_table writers;     /* by lane: struct writer_idleness */
    struct oracle_table accepted_at; /* by record, until it is written */
    bool is_disturbed;
};

static bool disturbs(const struct journal_entry *entry)
{
    return entry->kind == HOST_INJECTED || entry->kind == HOST_JOB_STOPPED ||
           entry->kind == HOST_REGION_STOPPED || entry->kind == WORLD_REFUSED ||
           entry->kind == WIRE_CANCELLED ||
           (entry->kind == WIRE_ANSWERED && entry->code != PORT_OK);
}

static struct writer_idleness *idleness_of(struct timely_send *send, struct judge *judge, lane who)
{
    return oracle_table_at(&send->writers, judge->arena, who, sizeof(struct writer_idleness));
}

static void
on_wire(struct timely_send *send, struct judge *judge, const struct journal_entry *entry)
{
    struct writer_idleness *idle = idleness_of(send, judge, entry->lane);
    const uint32_t open = ledger_lane(judge->ledger, entry->lane)->open;
    if (entry->kind == WIRE_ANSWERED && open == 0) {
        idle->since = entry->time;
    } else if (entry->kind == WIRE_ISSUED && open == 1 && entry->time - idle->since > TOLERANCE) {
        idle->from = idle->since;
        idle->until = entry->time;
    }
}

static void on_written(struct timely_send *send,
                       struct judge *judge,
                       const struct journal_entry *entry,
                       uint32_t position)
{
    const struct ledger_request *request = ledger_request(judge->ledger, entry->request);
    const nanos *accepted_at = oracle_table_find(&send->accepted_at, entry->record);
    if (accepted_at == NULL || request == NULL || lane_kind_of(request->lane) != LANE_WRITER ||
        entry->service != judge->facts->target_service) {
        return;
    }
    const struct writer_idleness *idle = idleness_of(send, judge, request->lane);
    const nanos due = nanos_add(*accepted_at, judge->facts->send_within);
    const nanos overdue = nanos_sub(idle->until, idle->from > due ? idle->from : due);
    oracle_table_drop(&send->accepted_at, entry->record);
    if (overdue > TOLERANCE) {
        judge_violation(judge,
                        (struct violation){
                            .class = FINDING_LATE, .position = position, .record = entry->record},
                        "the writer held {record} for %" PRIu64
                        " ms beyond its batch delay of %" PRIu64 " ms, with no request open",
                        overdue / NANOS_PER_MS,
                        judge->facts->send_within / NANOS_PER_MS);
    }
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct timely_send *send = state;
    send->is_disturbed = send->is_disturbed || disturbs(entry);
    if (send->is_disturbed) {
        return;
    }
    if (entry->kind == WIRE_ISSUED || entry->kind == WIRE_ANSWERED) {
        on_wire(send, judge, entry);
    } else if (entry->kind != HOST_ACCEPTED) {
        on_written(send, judge, entry, position);
    } else if (!ledger_record(judge->ledger, entry->record)->ambiguous) {
        *(nanos *)oracle_table_at(&send->accepted_at, judge->arena, entry->record, sizeof(nanos)) =
            entry->time;
    }
}

static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{
    (void)log;
    if (facts->send_within == 0) {
        return "the sink sets no batch delay";
    }
    return facts->shares_thread ? "processor time or reordering delays the writer" : NULL;
}

static const char *const mutants[] = {"m-sv-05", NULL};
static const uint16_t marks[] = {MARK_JUDGE_EFFECT, MARK_NONE};

const struct oracle_type oracle_timely_send = {
    .name = "timely-send",
    .sentence = "until the first fault, an idle writer holds no record beyond its batch delay",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_OTHER,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_SENDERS | EVIDENCE_RECORDS | EVIDENCE_TIMING,
    .obstacle = obstacle,
    .kinds = KINDS(HOST_ACCEPTED,
                   HOST_INJECTED,
                   HOST_JOB_STOPPED,
                   HOST_REGION_STOPPED,
                   WIRE_ISSUED,
                   WIRE_ANSWERED,
                   WIRE_CANCELLED,
                   WORLD_CREATED,
                   WORLD_REPLACED,
                   WORLD_REFUSED),
    .state_size = sizeof(struct timely_send),
    .on_entry = on_entry,
};
