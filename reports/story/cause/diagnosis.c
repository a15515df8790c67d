#include "reports/story/cause/diagnosis.h"

#include "reports/story/cause/analysis.h"
#include "reports/story/cause/blame.h"
#include "reports/story/cause/causes.h"
#include "reports/story/cause/earlier_requests.h"
#include "reports/story/cause/rules/rules.h"
#include "reports/story/facts/worker_steps.h"
#include "reports/story/journal/finding_text.h"
#include "sim/core/audit.h"
#include "sim/core/engine/descriptor.h"
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/reading.h"

#include <inttypes.h>

#define SIDE_REQUESTS_MAX 3u

/* The few faults of a shrunk run all matter, even where they hit other records: add those requests,
 * and the ones that sent their first record again. */
static void add_faulted_requests(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const uint32_t count =
        run->world->kind_counts[HOST_INJECTED] > SIDE_REQUESTS_MAX ? 0 : run->world->journal->count;
    for (uint32_t at = 0; at < count; at++) {
        const struct journal_entry *fault = trace_entry(run, at);
        const uint32_t issued = fault->kind != HOST_INJECTED || fault->request == 0
                                    ? NO_POSITION
                                    : trace_find(run, WIRE_ISSUED, fault->request, count);
        if (issued == NO_POSITION) {
            continue;
        }
        analysis->diagnosis.chain.has[at] = true;
        analysis_add_request(analysis, issued);
        const struct printed_message *first = trace_message(run, issued);
        for (uint32_t later = issued + 1; later < count && first->record_count > 0; later++) {
            if (chain_is_sent_at(run, later, first->records[0])) {
                analysis_add_request(analysis, later);
                break;
            }
        }
    }
}

/* What an attempt sends while it closes can take away what the next one needs. */
static void add_requests_of_close(struct analysis *analysis, uint32_t end)
{
    const struct traced_run *run = analysis->run;
    uint32_t added = 0;
    for (uint32_t at = 0; at < end; at++) {
        const struct journal_entry *close = trace_entry(run, at);
        for (uint32_t later = at; close->kind == HOST_CLOSE && later < end; later++) {
            const struct journal_entry *entry = trace_entry(run, later);
            if (entry->lane == close->lane && entry->kind == HOST_CLOSED) {
                break;
            }
            if (entry_is_request_by(run, later, at) &&
                trace_message(run, later)->names[0] != '\0') {
                analysis_add_request(analysis, later);
                if (++added == SIDE_REQUESTS_MAX) {
                    return;
                }
            }
        }
    }
}

/* Add what else the finding is about to the chain of its record. */
static void widen_chain(struct analysis *analysis, const struct finding *finding)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    struct chain *chain = &diagnosis->chain;
    const lane who = trace_entry(run, diagnosis->position)->lane;
    if (chain->record != 0 && finding->other != 0) {
        const struct chain other = chain_to_reader(run, finding->other, finding->reader_class);
        for (uint32_t at = 0; at < run->world->journal->count; at++) {
            chain->has[at] = chain->has[at] || other.has[at];
        }
        diagnosis->chain_of =
            phrase(run, "{records} %" PRIu32 " and %" PRIu32, chain->record, finding->other);
    } else if (chain->record == 0 && finding->resource != 0) {
        chain_add_resource(run, chain, finding->resource);
        diagnosis->chain_of = trace_resource(run, finding->resource);
    } else if (chain->record == 0 && ledger_is_sink_lane(who)) {
        chain_add_operator(run, chain, diagnosis->position);
        diagnosis->chain_of = trace_lane(run, diagnosis->position);
    }
    if (finding->class == FINDING_LOSS) {
        chain_add_zombies(run, chain);
    }
    if (!earlier_requests_add(run, diagnosis) && run->world->kind_counts[HOST_CALL] > 0) {
        add_faulted_requests(analysis);
        add_requests_of_close(analysis, diagnosis->step == STEP_FAILURE ? diagnosis->position : 0);
    }
    if (engine_descriptor_of_run(run->world)->fetches_input) {
        add_faulted_requests(analysis);
    }
    chain_add_calls(run, chain);
    worker_steps_add(run, diagnosis->record, chain);
}

static enum topic
topic_of(const struct traced_run *run, const struct finding *finding, record_id record)
{
    const bool has_rows = record != 0 && run->transcript_or_null != NULL;
    if (engine_descriptor_of_run(run->world)->fetches_input &&
        finding->subject_kind == SUBJECT_EFFECT && finding->subject < AUDIT_FLAW_COUNT) {
        return TOPIC_AUDIT;
    }
    switch (finding->class) {
    case FINDING_LOSS:
        return TOPIC_LOSS;
    case FINDING_DUPLICATE:
        return record != 0 ? TOPIC_DUPLICATE : TOPIC_OTHER;
    case FINDING_STUCK:
    case FINDING_JOB_FAILED:
    case FINDING_NEEDLESS_RESTART:
        return TOPIC_STALL;
    case FINDING_DEAD_TASK:
        return TOPIC_DEAD_TASK;
    case FINDING_FINAL_VALUE:
        return has_rows ? TOPIC_FINAL_VALUE : TOPIC_OTHER;
    case FINDING_ORDER:
        return finding->resource == 0 ? TOPIC_ORDER : TOPIC_OTHER;
    case FINDING_STALLED_READERS:
        return has_rows ? TOPIC_READERS : TOPIC_OTHER;
    default:
        return TOPIC_OTHER;
    }
}

static struct analysis analyse(const struct traced_run *run, const struct finding *finding)
{
    const record_id record = finding->record != 0
                                 ? finding->record
                                 : chain_subject(run, finding->subject_kind, finding->subject);
    const uint32_t count = run->world->journal->count;
    const uint32_t end = finding->position < count ? finding->position + 1 : count;
    struct analysis analysis = {
        .run = run,
        .finding = finding,
        .topic = topic_of(run, finding, record),
        .diagnosis = {.class = (enum finding_class)finding->class,
                      .position = finding->position,
                      .request = NO_POSITION,
                      .triggers = TRIGGER_NONE,
                      .record = record,
                      .end = end,
                      .chain = chain_to_reader(run, record, finding->reader_class),
                      .chain_of = ""},
        .end = end,
        .seen = finding_text(run, finding),
        .covered = "",
    };
    struct diagnosis *diagnosis = &analysis.diagnosis;
    analysis_say_seen(&analysis);
    for (uint32_t at = 0; end == count && at < count; at++) {
        diagnosis->position = diagnosis->chain.has[at] ? at : diagnosis->position;
    }
    if (record != 0 && count > 0) {
        const bool is_copy = finding->class == FINDING_DUPLICATE && diagnosis->position < count;
        analysis.tracking = tracking_follow(
            run, &diagnosis->chain, finding->reader_class, is_copy ? diagnosis->position + 1 : end);
        analysis.location = analysis.tracking.now;
    }
    diagnosis->handed = analysis.location.handed == 0 ? NO_POSITION : analysis.location.handed;
    diagnosis->altered = analysis.tracking.altered;
    diagnosis->unknown_value_count =
        analysis.location.write == 0 ? analysis.tracking.unknown_value_count : 0;
    diagnosis->was_visible = analysis.tracking.was_visible;
    failure_find_last(&analysis);
    causes_decide(&analysis);
    return analysis;
}

struct diagnosis diagnose_step(const struct traced_run *run, const struct finding *finding)
{
    return analyse(run, finding).diagnosis;
}

/* An operator that does harm while it closes does so because of the failure that closed it. */
static bool follows_failure(const struct traced_run *run, const struct diagnosis *diagnosis)
{
    if (diagnosis->failure == NO_POSITION || diagnosis->request == NO_POSITION) {
        return false;
    }
    return duty_at(run, diagnosis->request) == DUTY_CLOSE &&
           trace_entry(run, diagnosis->request)->attempt ==
               trace_entry(run, diagnosis->failure)->attempt;
}

/* The oracle explains only some wrong values, and the finding may be about another. */
static void explain_value(struct analysis *analysis, const struct finding *finding)
{
    const struct traced_run *run = analysis->run;
    uint8_t text[ORACLE_MESSAGE_SIZE];
    struct byte_writer writer;
    byte_writer_init(&writer, text, sizeof text);
    if (finding->class == FINDING_CORRUPT && finding->resource != 0) {
        reading_explain(run->world, finding->subject, &writer);
    }
    if (writer.size > 0) {
        analysis_say(analysis,
                     text_format(run->texts,
                                 "%s: %s",
                                 finding_class_heading(FINDING_CORRUPT),
                                 text_copy(run->texts, byte_writer_view(&writer))));
    }
}

struct diagnosis diagnose(const struct traced_run *run, const struct finding *finding)
{
    struct analysis analysis = analyse(run, finding);
    struct diagnosis *diagnosis = &analysis.diagnosis;
    explain_value(&analysis, finding);
    const struct blamed_call harm = blame_find(&analysis);
    widen_chain(&analysis, finding);
    diagnosis->has_failure = diagnosis->has_failure || follows_failure(run, diagnosis);
    if (diagnosis->has_failure) {
        diagnosis->chain.has[diagnosis->failure] = true;
    }
    if (harm.position != NO_POSITION) {
        diagnosis->chain.has[harm.position] = true;
        diagnosis->call_or_null = harm.call;
        diagnosis->harm_or_null = harm.sentence;
        /* The step was one that the sink did not take. */
        if (trace_entry(run, diagnosis->position)->kind == HOST_RECORD ||
            step_is_uncommitted(diagnosis->step)) {
            diagnosis->position = harm.position;
        }
    }
    return *diagnosis;
}
