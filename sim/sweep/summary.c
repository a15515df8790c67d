#include "sim/sweep/summary.h"

#include "reports/findings.h"
#include "sim/core/mark.h"
#include "sim/os/interrupt.h"
#include "sim/os/words.h"
#include "sim/sweep/consequences.h"
#include "sinks/base/digest.h"

#include <jansson.h>

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* Keys of draw sites from here on belong to models (sim/core/tape/choice.h). */
#define FIRST_MODEL_KEY 0x1000

static_assert(ORACLE_MAX < SUMMARY_ORACLE_CRASH - SEVERITY_OTHER,
              "each oracle, each harm and the hazards have a bit of their own");

#define BIT_OF_HAZARDS (UINT64_C(1) << (SUMMARY_ORACLE_CRASH - SEVERITY_OTHER - 1))
#define STOP_AT_ANY    (SUMMARY_ORACLES_ALL & ~BIT_OF_HAZARDS)

static uint64_t bit_of_harm(enum severity harm)
{
    return harm == SEVERITY_NONE ? 0 : UINT64_C(1) << (SUMMARY_ORACLE_CRASH - harm);
}

void summary_marks_of(const struct run_config *config, struct summary_marks *marks)
{
    marks->count = 0;
    for (uint32_t i = 0; i < config->oracle_count; i++) {
        const struct oracle_type *oracle = config->oracles[i];
        for (const uint16_t *mark = oracle->marks; *mark != MARK_NONE; mark++) {
            CHECK(marks->count < SUMMARY_MARK_MAX);
            marks->items[marks->count++] = (struct summary_mark){
                .oracle = oracle->name,
                .mark = sim_mark(*mark),
            };
        }
    }
}

bool summary_finding_is_same(const struct summary_finding *a, const struct summary_finding *b)
{
    return strcmp(a->cause, b->cause) == 0 &&
           (a->cause[0] != '\0' || (a->oracle == b->oracle && a->subject_kind == b->subject_kind));
}

static uint32_t place_of(const struct summary *summary, const struct summary_finding *finding)
{
    uint32_t place = 0;
    while (place < summary->finding_count &&
           !summary_finding_is_same(&summary->findings[place], finding)) {
        place++;
    }
    return place;
}

bool summary_has(const struct summary *summary, const struct summary_finding *finding)
{
    return place_of(summary, finding) < summary->finding_count;
}

bool summary_covers(const struct summary *summary, const struct summary_finding *finding)
{
    for (uint32_t i = 0; i < summary->finding_count; i++) {
        const char *cause = summary->findings[i].cause;
        if (cause_includes(cause, (struct cause_key){finding->cause, finding->triggers.text})) {
            return true;
        }
    }
    return false;
}

void summary_add_triggers(const struct summary *summary, const char *id, struct triggers *triggers)
{
    for (uint32_t i = 0; i < summary->finding_count; i++) {
        const struct cause_key other = {summary->findings[i].cause,
                                        summary->findings[i].triggers.text};
        if (strcmp(id, other.id) == 0 || cause_includes(id, other)) {
            cause_add_triggers(triggers, id, other);
        }
    }
}

static void join_finding(struct summary_finding *kept, const struct summary_finding *finding)
{
    const uint64_t runs = kept->runs + finding->runs;
    const uint64_t last_seed =
        kept->last_seed > finding->last_seed ? kept->last_seed : finding->last_seed;
    const nanos delay_min =
        kept->delay_min < finding->delay_min ? kept->delay_min : finding->delay_min;
    struct triggers triggers = kept->triggers;
    triggers_add(&triggers, finding->triggers.text);
    *kept = finding->seed < kept->seed ? *finding : *kept;
    kept->last_seed = last_seed;
    kept->runs = runs;
    kept->delay_min = delay_min;
    kept->triggers = triggers;
}

static void keep_question(struct summary *summary, const struct summary_question *question)
{
    struct summary_question *kept = summary->questions;
    const struct summary_question *end = kept + summary->question_count;
    while (kept < end && strcmp(kept->finding.cause, question->finding.cause) != 0) {
        kept++;
    }
    if (kept < end) {
        kept->words = question->finding.seed < kept->finding.seed ? question->words : kept->words;
        join_finding(&kept->finding, &question->finding);
    } else if (summary->question_count < SUMMARY_QUESTION_MAX) {
        summary->questions[summary->question_count++] = *question;
    }
}

/* Keep a finding if it is the first of its kind or its seed is lower than what is kept. */
static void keep(struct summary *summary, const struct summary_finding *finding)
{
    const uint32_t place = place_of(summary, finding);
    if (place < summary->finding_count) {
        join_finding(&summary->findings[place], finding);
    } else if (place < SUMMARY_FINDING_MAX) {
        summary->findings[summary->finding_count++] = *finding;
    }
}

static struct summary_finding
finding_of(uint64_t seed, uint64_t oracles, const struct result_finding *found)
{
    struct summary_finding finding = {
        .seed = seed,
        .oracles = oracles,
        .subject = found->finding.subject,
        .oracle = found->oracle,
        .subject_kind = found->finding.subject_kind,
        .class = found->finding.class,
    };
    memcpy(finding.message, found->finding.message, sizeof finding.message);
    finding.message[sizeof finding.message - 1] = '\0';
    return finding;
}

struct summary_finding summary_finding_of(uint64_t seed, const struct cause *cause)
{
    struct summary_finding finding = finding_of(seed, cause->oracles, &cause->violation);
    memcpy(finding.cause, cause->id, sizeof finding.cause);
    memcpy(finding.title, cause->title, sizeof finding.title);
    finding.severity = (uint8_t)cause->severity;
    finding.hazard = (uint8_t)cause->hazard;
    finding.triggers = cause->triggers;
    finding.trigger_digest = cause->trigger_digest;
    finding.runs = 1;
    finding.last_seed = seed;
    return finding;
}

void summary_add_violation(struct summary *summary,
                           uint64_t seed,
                           uint64_t oracles,
                           const struct result_finding *found)
{
    const struct summary_finding finding = finding_of(seed, oracles, found);
    keep(summary, &finding);
}

static void join_accepted(struct summary_accepted *accepted, const struct summary_accepted *later)
{
    if (accepted->runs == 0 || (later->runs > 0 && later->first_seed < accepted->first_seed)) {
        accepted->first_seed = later->first_seed;
    }
    const bool is_first = accepted->runs == 0 && !accepted->is_answer;
    if ((later->runs > 0 || later->is_answer) &&
        (is_first || later->delay_min < accepted->delay_min)) {
        accepted->delay_min = later->delay_min;
    }
    accepted->is_answer |= later->is_answer;
    accepted->runs += later->runs;
    triggers_add(&accepted->triggers, later->triggers.text);
}

uint64_t summary_add_causes(struct summary *summary,
                            uint64_t seed,
                            enum run_end end,
                            const struct causes *causes,
                            const struct accepted *accepted)
{
    uint64_t broken = 0;
    uint32_t entries[CAUSES_MAX];
    for (uint32_t i = 0; i < causes->count; i++) {
        const struct cause_key key = {causes->list[i].id, causes->list[i].triggers.text};
        const enum hazard hazard = causes->list[i].hazard;
        const uint32_t entry = entries[i] = accepted_match(accepted, key, causes->delay);
        bool is_counted = false; /* this run, with other triggers */
        for (uint32_t k = 0; k < i; k++) {
            is_counted |= entries[k] == entry &&
                          (entry < accepted->count || strcmp(causes->list[k].id, key.id) == 0);
        }
        if (entry < accepted->count) {
            struct summary_accepted seen = {
                .runs = is_counted ? 0 : 1, .first_seed = seed, .delay_min = causes->delay};
            accepted_add_triggers(&seen.triggers, &accepted->entries[entry], key);
            join_accepted(&summary->accepted[entry], &seen);
        } else {
            struct summary_finding finding = summary_finding_of(seed, &causes->list[i]);
            finding.runs = is_counted ? 0 : 1;
            finding.delay_min = causes->delay;
            keep(summary, &finding);
            broken |= hazard != HAZARD_NONE
                          ? BIT_OF_HAZARDS
                          : finding.oracles | bit_of_harm(causes->list[i].severity);
        }
    }
    summary->broken_by_causes |= broken;
    if (causes->count > 0 && causes->count < CAUSES_MAX && broken == 0) {
        summary->accepted_runs++;
        summary->cut_short += end != RUN_END_COMPLETE ? 1 : 0;
    }
    return broken;
}

void summary_add_question(struct summary *summary,
                          const struct summary_question *question,
                          const struct accepted *accepted)
{
    const nanos delay = question->finding.delay_min;
    struct bytes rest = bytes_of_text(question->finding.triggers.text);
    do {
        const struct bytes name = words_split(&rest, ',');
        struct triggers trigger = {""};
        (void)snprintf(trigger.text, sizeof trigger.text, "%.*s", (int)name.size, name.data);
        const uint32_t entry = accepted_answer(accepted, &question->words, trigger.text, delay);
        if (entry < accepted->count) {
            join_accepted(&summary->accepted[entry],
                          &(struct summary_accepted){
                              .delay_min = delay, .triggers = trigger, .is_answer = true});
            summary->has_answer = true;
        } else {
            struct summary_question open = *question;
            open.finding.triggers = trigger;
            keep_question(summary, &open);
        }
    } while (rest.size > 0);
}

static void add_counted(struct summary *summary, uint64_t seed, const struct result *result)
{
    summary->counted++;
    const bool did_work = marks_has(&result->marks, MARK_JUDGE_EFFECT) ||
                          marks_has(&result->marks, MARK_JUDGE_RECORD_FAILED);
    summary->idle += result->end == RUN_END_COMPLETE && !did_work ? 1 : 0;
    summary->excused += result->inconclusive > 0 ? 1 : 0;
    summary->completing += result->checkpoints_completed > 0 ? 1 : 0;
    summary->crash_runs += result->crashes > 0 ? 1 : 0;
    summary->crash_points_hit += result->crashes;
    summary->crash_points_seen += result->crash_points_seen;
    for (uint32_t kind = 0; kind < FAULT_KIND_COUNT; kind++) {
        summary->kind_runs[kind] += result->kinds_fired >> kind & 1;
    }
    behaviour_add(&summary->behaviour, seed, &result->marks);
}

uint64_t summary_broken_oracles(const struct result *result)
{
    uint64_t oracles = 0;
    for (uint32_t i = 0; i < result->finding_count; i++) {
        oracles |= UINT64_C(1) << result->findings[i].oracle;
    }
    return oracles;
}

static void copy_message(char target[ORACLE_MESSAGE_SIZE], const char *message)
{
    if (target[0] == '\0') {
        (void)snprintf(target, ORACLE_MESSAGE_SIZE, "%s", message);
    }
}

static void count_limit(struct summary *summary, uint64_t seed, const char *message)
{
    if (summary->limited == 0) {
        summary->limit_seed = seed;
        copy_message(summary->limit, message);
    }
    summary->limited++;
}

void summary_add_counts(struct summary *summary, uint64_t seed, const struct result *result)
{
    summary->runs++;
    summary->events += result->events;
    summary->digest += digest_fold(digest_fold(0, seed), result->digest);
    switch ((enum run_verdict)result->verdict) {
    case RUN_VIOLATION:
        summary->violating++;
        for (uint32_t i = 0; i < result->finding_count; i++) {
            summary->violating_by[result->findings[i].oracle]++;
        }
        add_counted(summary, seed, result);
        break;
    case RUN_OK:
        add_counted(summary, seed, result);
        break;
    case RUN_VACUOUS:
        summary->vacuous++;
        break;
    case RUN_LIMIT:
        count_limit(summary, seed, result->message);
        break;
    case RUN_REFUSED:
        summary->refused++;
        copy_message(summary->refusal, result->message);
        break;
    }
}

uint64_t summary_add(struct summary *summary, uint64_t seed, const struct result *result)
{
    const uint64_t oracles = summary_broken_oracles(result);
    summary_add_counts(summary, seed, result);
    for (uint32_t i = 0; i < result->finding_count; i++) {
        summary_add_violation(summary, seed, oracles, &result->findings[i]);
    }
    return oracles;
}

void summary_add_lost(struct summary *summary, uint64_t seed, uint8_t oracle, const char *message)
{
    struct summary_finding finding = {
        .seed = seed,
        .oracles = UINT64_C(1) << oracle,
        .oracle = oracle,
        .subject_kind = SUBJECT_JOB,
    };
    (void)snprintf(finding.message, sizeof finding.message, "%s", message);
    summary->runs++;
    summary->counted++;
    summary->violating++;
    summary->violating_by[oracle]++;
    summary->digest += digest_fold(digest_fold(0, seed), oracle);
    keep(summary, &finding);
}

void summary_loss_message(char message[ORACLE_MESSAGE_SIZE],
                          bool is_hang,
                          int signal,
                          nanos hang_after)
{
    if (is_hang) {
        (void)snprintf(message,
                       ORACLE_MESSAGE_SIZE,
                       "the run did not end within %" PRIu64 " s",
                       hang_after / NANOS_PER_S);
    } else if (signal == 0) {
        (void)snprintf(message, ORACLE_MESSAGE_SIZE, "the process of the run ended by itself");
    } else {
        (void)snprintf(
            message, ORACLE_MESSAGE_SIZE, "the process of the run died of signal %d", signal);
    }
}

void summary_add_limit(struct summary *summary, uint64_t seed, const char *message)
{
    summary->runs++;
    summary->digest += digest_fold(digest_fold(0, seed), UINT64_MAX);
    count_limit(summary, seed, message);
}

static void join_tried(struct report_tried *tried, const struct report_tried *more)
{
    tried->rows = more->rows > tried->rows ? more->rows : tried->rows;
    tried->subtasks = more->subtasks > tried->subtasks ? more->subtasks : tried->subtasks;
    tried->outage_ns = more->outage_ns > tried->outage_ns ? more->outage_ns : tried->outage_ns;
    tried->crashes += more->crashes;
    tried->rescales += more->rescales;
    tried->rejections += more->rejections;
}

void summary_add_extent(struct summary *summary,
                        const struct scenario *scenario,
                        const struct world *world,
                        const struct result *result)
{
    if (result->verdict == RUN_LIMIT || result->verdict == RUN_REFUSED) {
        return;
    }
    const uint32_t rows =
        scenario->config.job.log->record_count - scenario->config.job.log->spare_count;
    const uint32_t written = world->kind_counts[HOST_RECORD]; /* a job may stop before its end */
    const uint32_t rejections = world->outputs_seen.rejections;
    join_tried(
        &summary->tried,
        &(struct report_tried){
            .rows = written < rows ? written : rows,
            .subtasks = world->extent.subtasks,
            .outage_ns = world->extent.outage,
            .crashes = result->crashes,
            .rescales = world->extent.rescales,
            .rejections = rejections > 0 ? rejections : world->kind_counts[HOST_RECORD_FAILED],
        });
}

void summary_join(struct summary *summary, const struct summary *later)
{
    summary->runs += later->runs;
    summary->counted += later->counted;
    summary->vacuous += later->vacuous;
    summary->refused += later->refused;
    if (summary->limited == 0) {
        summary->limit_seed = later->limit_seed;
    }
    summary->limited += later->limited;
    summary->excused += later->excused;
    summary->violating += later->violating;
    summary->idle += later->idle;
    for (uint32_t oracle = 0; oracle < SUMMARY_ORACLE_COUNT; oracle++) {
        summary->violating_by[oracle] += later->violating_by[oracle];
    }
    summary->events += later->events;
    join_tried(&summary->tried, &later->tried);
    summary->digest += later->digest;
    summary->completing += later->completing;
    summary->crash_runs += later->crash_runs;
    summary->pct_runs += later->pct_runs;
    summary->pct_chains =
        later->pct_chains > summary->pct_chains ? later->pct_chains : summary->pct_chains;
    summary->crash_points_hit += later->crash_points_hit;
    summary->crash_points_seen += later->crash_points_seen;
    for (uint32_t kind = 0; kind < FAULT_KIND_COUNT; kind++) {
        summary->kind_runs[kind] += later->kind_runs[kind];
    }
    for (uint32_t i = 0; i < SUMMARY_TALLY_MAX; i++) {
        summary->tallies[i] += later->tallies[i];
    }
    behaviour_join(&summary->behaviour, &later->behaviour);
    copy_message(summary->limit, later->limit);
    copy_message(summary->refusal, later->refusal);
    summary->accepted_runs += later->accepted_runs;
    summary->cut_short += later->cut_short;
    summary->broken_by_causes |= later->broken_by_causes;
    for (uint32_t i = 0; i < ACCEPTED_MAX; i++) {
        join_accepted(&summary->accepted[i], &later->accepted[i]);
    }
    for (uint32_t i = 0; i < later->finding_count; i++) {
        keep(summary, &later->findings[i]);
    }
    summary->has_answer |= later->has_answer;
    for (uint32_t i = 0; i < later->question_count; i++) {
        keep_question(summary, &later->questions[i]);
    }
}

const struct summary_finding *summary_leading_finding(const struct summary *summary, uint32_t first)
{
    const struct summary_finding *findings = summary->findings;
    const struct summary_finding *leading = &findings[first];
    for (uint32_t i = first; i < summary->finding_count && findings[i].seed == leading->seed; i++) {
        leading = findings[i].class < leading->class ? &findings[i] : leading;
    }
    return leading;
}

bool summary_breaks(const struct summary *summary, uint64_t oracles)
{
    for (uint32_t i = 0; i < summary->finding_count; i++) {
        const struct summary_finding *finding = &summary->findings[i];
        if ((finding->hazard == HAZARD_NONE || oracles != STOP_AT_ANY) &&
            (oracles >> finding->oracle & 1) != 0) {
            return true;
        }
    }
    return (summary->broken_by_causes & oracles) != 0;
}

const char *summary_oracle_name(uint8_t oracle)
{
    if (oracle == SUMMARY_ORACLE_QUESTION) {
        return REPORT_ORACLE_QUESTION;
    }
    if (oracle == SUMMARY_ORACLE_CRASH) {
        return "crash";
    }
    if (oracle == SUMMARY_ORACLE_HANG) {
        return "hang";
    }
    CHECK(oracle < oracle_type_count);
    return oracle_types[oracle]->name;
}

enum err summary_oracle_parse(const char *name, uint8_t *oracle)
{
    for (uint8_t i = 0; i < oracle_type_count; i++) {
        if (strcmp(name, oracle_types[i]->name) == 0) {
            *oracle = i;
            return ERR_OK;
        }
    }
    for (uint8_t i = SUMMARY_ORACLE_CRASH; i <= SUMMARY_ORACLE_HANG; i++) {
        if (strcmp(name, summary_oracle_name(i)) == 0) {
            *oracle = i;
            return ERR_OK;
        }
    }
    return ERR_NOT_FOUND;
}

enum severity summary_harm_named(const char *name_or_null)
{
    enum severity harm = name_or_null == NULL ? SEVERITY_NONE : SEVERITY_OTHER;
    while (harm != SEVERITY_NONE && strcmp(name_or_null, severity_name(harm)) != 0) {
        harm--;
    }
    return harm;
}

uint64_t summary_stop_oracles(const char *name_or_null)
{
    uint8_t oracle = 0;
    if (name_or_null == NULL) {
        return 0;
    }
    if (summary_harm_named(name_or_null) != SEVERITY_NONE) {
        return bit_of_harm(summary_harm_named(name_or_null));
    }
    if (strcmp(name_or_null, "any") == 0 || summary_oracle_parse(name_or_null, &oracle) != ERR_OK) {
        return STOP_AT_ANY;
    }
    return UINT64_C(1) << oracle;
}

char *summary_subject(struct text_pool *texts, uint8_t subject_kind, uint64_t subject)
{
    char name[LANE_NAME_SIZE];
    switch ((enum subject_kind)subject_kind) {
    case SUBJECT_RECORD:
        return text_format(texts, "record %" PRIu64, subject);
    case SUBJECT_IDENTITY:
        return text_format(texts, "identity 0x%016" PRIx64, subject);
    case SUBJECT_CHECKPOINT:
        return text_format(texts, "checkpoint %" PRIu64, subject);
    case SUBJECT_EFFECT:
        return text_format(texts, "effect 0x%016" PRIx64, subject);
    case SUBJECT_LANE:
        lane_name((lane)subject, name);
        return text_format(texts, "lane %s", name);
    case SUBJECT_JOB:
        return text_format(texts, "the job");
    case SUBJECT_NONE:
        return text_format(texts, "the run");
    }
    UNREACHABLE();
}

/* --- what may fire ----------------------------------------------------------------------------- */

static bool is_licensed(const char *clause_or_null, enum profile profile)
{
    static const struct {
        const char *prefix;
        enum profile least;
    } tags[] = {{"adversary", PROFILE_ADVERSARY}, {"observed", PROFILE_OBSERVED}};
    for (size_t i = 0; clause_or_null != NULL && i < ARRAY_COUNT(tags); i++) {
        if (strncmp(clause_or_null, tags[i].prefix, strlen(tags[i].prefix)) == 0) {
            return profile >= tags[i].least;
        }
    }
    return true;
}

static uint32_t site_kinds(const struct choice_site *site, enum profile profile)
{
    uint32_t kinds = 0;
    for (uint16_t i = 1; i < site->outcome_count; i++) {
        if (is_licensed(site->outcomes[i].clause, profile)) {
            kinds |= UINT32_C(1) << site->outcomes[i].kind;
        }
    }
    return kinds;
}

/* Sites of the simulator are always there; those of a model only with their service. */
static uint32_t all_site_kinds(const struct run_config *config)
{
    uint32_t kinds = 0;
    for (size_t i = 0; i < config->registry->site_count; i++) {
        if (config->registry->sites[i]->key < FIRST_MODEL_KEY) {
            kinds |= site_kinds(config->registry->sites[i], config->profile);
        }
    }
    for (uint32_t i = 0; i < config->service_count; i++) {
        const struct model_type *type = config->services[i].type;
        for (size_t k = 0; k < type->site_count; k++) {
            kinds |= site_kinds(&type->sites[k], config->profile);
        }
    }
    return kinds;
}

uint32_t summary_kinds_offered(const struct run_config *config)
{
    const struct job_config *job = &config->job;
    uint32_t kinds = config->faults.kinds & all_site_kinds(config);
    kinds &= ~(UINT32_C(1) << FAULT_MEMORY); /* only a sink that takes a local step can meet it */
    if (!job->zombies) {
        kinds &= ~(UINT32_C(1) << FAULT_ZOMBIE);
    }
    if (job->clock_offset_max == 0 && job->clock_jump == 0) {
        kinds &= ~(UINT32_C(1) << FAULT_CLOCK);
    }
    if (job->rescale_to[0] == 0 && job->checkpoint_retained <= 1 &&
        job->savepoint.at != JOB_SAVEPOINT_DRAWN &&
        job->savepoint.failure != JOB_SAVEPOINT_FAILURE_DRAWN &&
        job->stateless_restores == JOB_STATELESS_NEVER && job->next_sink_or_null == NULL) {
        kinds &= ~(UINT32_C(1) << FAULT_RESTORE);
    }
    if (!job->checkpointing) {
        kinds &= ~(UINT32_C(1) << FAULT_CHECKPOINT_ABORTED | UINT32_C(1) << FAULT_NOTICE_LOST |
                   UINT32_C(1) << FAULT_NOTICE_LATE);
    }
    return kinds;
}

/* --- judging ----------------------------------------------------------------------------------- */

/* The record being filled, with the list of what is missing. */
struct judgement {
    const struct summary *summary;
    const struct summary_demand *demand;
    struct text_pool *texts;
    const char **shortfalls;
    size_t shortfall_count;
    size_t shortfall_capacity;
};

static void fall_short(struct judgement *judgement, const char *text)
{
    if (judgement->shortfall_count < judgement->shortfall_capacity) {
        judgement->shortfalls[judgement->shortfall_count++] = text;
    }
}

/* Coverage is asked for of sweeps over enough runs that have a verdict. */
static bool asks_for_coverage(const struct judgement *judgement)
{
    return !judgement->demand->one_run && judgement->summary->counted >= SPOT_CHECK_BELOW;
}

static uint64_t kind_runs_wanted(const struct judgement *judgement)
{
    const uint64_t asked = judgement->demand->budget;
    const uint64_t budget = asked > 0 ? asked : judgement->summary->counted;
    if (!asks_for_coverage(judgement)) {
        return 0;
    }
    const uint64_t share = budget / KIND_RUNS_SHARE;
    return share < 1 ? 1 : share > KIND_RUNS ? KIND_RUNS : share;
}

static void judge_kinds(struct judgement *judgement, struct report_run *run)
{
    const uint64_t wanted = kind_runs_wanted(judgement);
    const uint32_t menu = judgement->demand->kinds;
    struct report_count *kinds = text_memory(judgement->texts, FAULT_KIND_COUNT, sizeof *kinds);
    size_t count = 0;
    for (uint32_t kind = 1; kind < FAULT_KIND_COUNT; kind++) {
        if ((menu >> kind & 1) == 0) {
            continue;
        }
        const bool is_fault = fault_kind_is_fault((enum fault_kind)kind);
        kinds[count] = (struct report_count){
            .name = fault_kind_name((enum fault_kind)kind),
            .count = judgement->summary->kind_runs[kind],
            .wanted = is_fault && (judgement->demand->optional_kinds >> kind & 1) == 0 ? wanted : 0,
        };
        if (kinds[count].count < kinds[count].wanted) {
            fall_short(judgement,
                       text_format(judgement->texts,
                                   "fault %s fired in %" PRIu64 " counted runs, wanted: %" PRIu64,
                                   kinds[count].name,
                                   kinds[count].count,
                                   kinds[count].wanted));
        }
        count++;
    }
    run->kinds = kinds;
    run->kind_count = count;
}

static void judge_crashes(struct judgement *judgement, struct report_run *run)
{
    const uint32_t menu = judgement->demand->kinds;
    const bool wanted = judgement->demand->is_claim && (menu >> FAULT_CRASH & 1) != 0 &&
                        asks_for_coverage(judgement);
    run->crashes = (struct report_count){
        .name = "crash with restore",
        .count = judgement->summary->crash_runs,
        .wanted = wanted ? (judgement->summary->counted + 3) / 4 : 0,
    };
    if (run->crashes.count < run->crashes.wanted) {
        fall_short(judgement,
                   text_format(judgement->texts,
                               "a crash with a restore in %" PRIu64 " of %" PRIu64
                               " counted runs, wanted: a quarter",
                               run->crashes.count,
                               judgement->summary->counted));
    }
}

static bool is_demanded(const struct summary_demand *demand, const char *oracle_name)
{
    uint8_t oracle = 0;
    return summary_oracle_parse(oracle_name, &oracle) == ERR_OK &&
           (demand->oracles >> oracle & 1) != 0;
}

/* What the scenario itself must reach is asked for when all of its seeds were run. */
static void judge_must(struct judgement *judgement, struct report_count *marks)
{
    const struct summary_demand *demand = judgement->demand;
    const bool is_due = !demand->one_run && judgement->summary->runs >= demand->must_after;
    for (size_t i = 0; i < demand->must_count; i++) {
        marks[i] = demand->must[i];
        if (is_due && marks[i].count < marks[i].wanted) {
            fall_short(judgement,
                       text_format(judgement->texts,
                                   "coverage point %s never reached in %" PRIu64 " runs",
                                   marks[i].name,
                                   judgement->summary->runs));
        }
    }
}

static void judge_marks(struct judgement *judgement, struct report_run *run)
{
    const struct summary_marks *names = judgement->demand->marks;
    const size_t capacity = names->count + judgement->demand->must_count;
    struct report_count *marks = text_memory(judgement->texts, capacity + 1, sizeof *marks);
    for (uint32_t i = 0; i < names->count; i++) {
        marks[i] = (struct report_count){
            .name = text_format(
                judgement->texts, "%s: %s", names->items[i].oracle, names->items[i].mark->name),
            .count = judgement->summary->behaviour.runs[names->items[i].mark->id],
            .wanted = judgement->demand->is_claim && asks_for_coverage(judgement) &&
                              is_demanded(judgement->demand, names->items[i].oracle)
                          ? 1
                          : 0,
        };
        if (marks[i].count < marks[i].wanted) {
            fall_short(
                judgement,
                text_format(judgement->texts, "coverage point %s never seen", marks[i].name));
        }
    }
    run->marks = marks;
    run->mark_count = names->count;
    judge_must(judgement, &marks[names->count]);
    run->mark_count += judgement->demand->must_count;
    run->must_after = judgement->demand->must_after;
}

static void judge_budget(struct judgement *judgement)
{
    const struct summary *summary = judgement->summary;
    const uint64_t asked = judgement->demand->budget;
    const uint64_t wanted = asked > 0 ? asked : (summary->runs + 1) / 2;
    if (!judgement->demand->one_run && summary->counted < wanted) {
        fall_short(judgement,
                   text_format(judgement->texts,
                               "%" PRIu64 " counted runs of %" PRIu64 ", wanted: %" PRIu64,
                               summary->counted,
                               summary->runs,
                               wanted));
    }
}

/* List the oracles that cannot judge the scenario; true if one of the others asks for no writes. */
static bool list_not_judged(const struct judgement *judgement, struct report_run *run)
{
    const struct run_config *config = &judgement->demand->scenario_or_null->config;
    const char **list = text_memory(judgement->texts, ORACLE_MAX, sizeof *list);
    bool wants_nothing = false;
    run->not_judged = list;
    run->not_judged_count = 0;
    for (uint32_t i = 0; i < config->oracle_count; i++) {
        const struct oracle_type *oracle = config->oracles[i];
        const char *why = oracle_not_judged(oracle, &config->facts, config->job.log);
        wants_nothing = wants_nothing || oracle->wants_nothing;
        if (why == NULL) {
            continue;
        }
        list[run->not_judged_count++] = text_format(judgement->texts, "%s: %s", oracle->name, why);
        if (judgement->demand->is_claim && is_demanded(judgement->demand, oracle->name)) {
            run->doubt_or_null =
                text_format(judgement->texts, "%s is not judged: %s", oracle->name, why);
        }
    }
    if (run->not_judged_count == config->oracle_count && run->doubt_or_null == NULL) {
        run->doubt_or_null = "an oracle that can judge this scenario";
    }
    return wants_nothing;
}

/* "Holds" needs runs in which the sink had something to do, and an oracle that looked at them. */
static void judge_substance(struct judgement *judgement, struct report_run *run)
{
    const struct summary *summary = judgement->summary;
    const bool wants_nothing =
        judgement->demand->scenario_or_null != NULL && list_not_judged(judgement, run);
    run->idle = wants_nothing ? 0 : summary->idle;
    if (interrupt_is_pending()) {
        run->doubt_or_null = "the remaining runs: the command was interrupted";
    }
    if (run->doubt_or_null != NULL) {
        fall_short(judgement, run->doubt_or_null);
    }
    if (summary->runs == 0) {
        fall_short(judgement,
                   "any run: none falls into this shard or range, so there is no verdict");
    } else if (run->idle == summary->counted && summary->limited == 0) {
        fall_short(judgement, "a run in which a record is written: nothing was checked");
    } else if (summary->cut_short * 10 > summary->counted * 9) {
        fall_short(judgement,
                   "runs that finish: accepted findings cut more than nine in ten short");
    }
}

static void count_violating(const struct judgement *judgement, struct report_run *run)
{
    struct report_count *counts =
        text_memory(judgement->texts, SUMMARY_ORACLE_COUNT, sizeof *counts);
    run->violating_by = counts;
    run->violating_by_count = 0;
    for (uint8_t oracle = 0; oracle < SUMMARY_ORACLE_COUNT; oracle++) {
        if (judgement->summary->violating_by[oracle] > 0) {
            counts[run->violating_by_count++] =
                (struct report_count){.name = summary_oracle_name(oracle),
                                      .count = judgement->summary->violating_by[oracle]};
        }
    }
}

/* The default menu and "all" mean every kind that can fire for this sink; a kind that the scenario
 * names must fire. */
static uint32_t optional_kinds_of(const struct scenario *scenario)
{
    json_t *root = json_loadb((const char *)scenario->json.data, scenario->json.size, 0, NULL);
    json_t *names = json_object_get(json_object_get(root, "faults"), "kinds");
    uint32_t kinds = root == NULL ? 0 : scenario->config.faults.kinds;
    for (size_t i = 0; i < json_array_size(names); i++) {
        enum fault_kind kind = FAULT_NONE;
        if (fault_kind_parse(bytes_of_text(json_string_value(json_array_get(names, i))), &kind) ==
            ERR_OK) {
            kinds &= ~(UINT32_C(1) << kind);
        }
    }
    json_decref(root);
    return kinds;
}

static enum report_verdict expected_of(const struct scenario *scenario)
{
    switch ((enum scenario_expectation)scenario->expectation) {
    case EXPECT_HOLDS:
        return REPORT_HOLDS;
    case EXPECT_FAILS:
        return REPORT_FAILS;
    case EXPECT_REFUSED:
        return REPORT_REFUSED;
    }
    UNREACHABLE();
}

struct summary_demand summary_demand_of(const struct scenario *scenario,
                                        const struct summary_marks *marks)
{
    return (struct summary_demand){
        .expected = expected_of(scenario),
        .expected_oracle = scenario->expected_oracle,
        .kinds = summary_kinds_offered(&scenario->config),
        .marks = marks,
        .scenario_or_null = scenario,
        .optional_kinds = optional_kinds_of(scenario),
        .must_after = scenario->default_seeds,
        .oracles = SUMMARY_ORACLES_ALL,
    };
}

/* The bits of the oracles by which an expected failure must be seen. */
static uint64_t expected_oracles(const struct summary_demand *demand)
{
    uint8_t oracle = 0;
    if (demand->expected_oracle[0] == '\0' ||
        summary_oracle_parse(demand->expected_oracle, &oracle) != ERR_OK) {
        return SUMMARY_ORACLES_ALL;
    }
    return UINT64_C(1) << oracle;
}

/* Broken by another oracle than the expected one is not the expected failure. */
static bool is_other_failure(const struct judgement *judgement)
{
    const struct summary_demand *demand = judgement->demand;
    return demand->expected == REPORT_FAILS &&
           summary_breaks(judgement->summary, demand->oracles) &&
           !summary_breaks(judgement->summary, expected_oracles(demand));
}

/* An expected failure does not excuse a violation that has nothing to do with it. */
static bool has_unrelated_failure(const struct judgement *judgement)
{
    const struct summary_demand *demand = judgement->demand;
    return demand->expected == REPORT_FAILS && demand->expected_oracle[0] != '\0' &&
           summary_breaks(judgement->summary, consequences_unrelated(demand->expected_oracle));
}

static enum report_verdict verdict_of(const struct judgement *judgement)
{
    const struct summary *summary = judgement->summary;
    if (summary->refused > 0) {
        return REPORT_REFUSED;
    }
    if (is_other_failure(judgement) || has_unrelated_failure(judgement)) {
        return REPORT_INCONCLUSIVE;
    }
    if (summary_breaks(summary, judgement->demand->oracles)) {
        return REPORT_FAILS;
    }
    return judgement->shortfall_count > 0 || summary->limited > 0 ? REPORT_INCONCLUSIVE
                                                                  : REPORT_HOLDS;
}

void summary_judge(const struct summary *summary,
                   const struct summary_demand *demand,
                   struct text_pool *texts,
                   struct report_run *run)
{
    const size_t capacity = FAULT_KIND_COUNT + SUMMARY_MARK_MAX + SCENARIO_MUST_MAX + 8;
    struct summary_demand whole = *demand;
    if (demand->scenario_or_null != NULL) {
        whole.must =
            behaviour_must(&summary->behaviour, demand->scenario_or_null, texts, &whole.must_count);
        behaviour_report(&summary->behaviour, demand->scenario_or_null, demand->kinds, texts, run);
    }
    struct judgement judgement = {
        .summary = summary,
        .demand = &whole,
        .texts = texts,
        .shortfalls = text_memory(texts, capacity, sizeof(const char *)),
        .shortfall_capacity = capacity,
    };
    run->runs = summary->runs;
    run->counted = summary->counted;
    run->events = summary->events;
    run->digest = summary->digest;
    run->budget = demand->budget;
    run->violating = summary->violating;
    run->accepted_runs = summary->accepted_runs;
    run->cut_short = summary->cut_short;
    run->vacuous = summary->vacuous;
    run->refused = summary->refused;
    run->limited = summary->limited;
    run->excused = summary->excused;
    run->refusal = text_copy(texts, bytes_of_text(summary->refusal));
    run->limit =
        summary->limited == 0
            ? ""
            : text_format(texts, "seed %" PRIu64 ": %s", summary->limit_seed, summary->limit);
    run->expected = demand->expected;
    run->expected_oracle = demand->expected_oracle;
    run->optional_kinds = demand->optional_kinds;
    count_violating(&judgement, run);
    judge_budget(&judgement);
    judge_substance(&judgement, run);
    judge_kinds(&judgement, run);
    judge_crashes(&judgement, run);
    judge_marks(&judgement, run);
    if (is_other_failure(&judgement)) {
        fall_short(&judgement,
                   text_format(texts,
                               "a violation by %s, the oracle that is expected to find it",
                               demand->expected_oracle));
    }
    if (!is_other_failure(&judgement) && has_unrelated_failure(&judgement)) {
        fall_short(
            &judgement,
            text_format(texts,
                        "only %s is expected to fail, but an unrelated property is broken too",
                        demand->expected_oracle));
    }
    run->verdict = verdict_of(&judgement);
    run->as_expected = run->verdict == run->expected;
    /* What is missing matters only where nothing else decided. */
    run->shortfalls = judgement.shortfalls;
    run->shortfall_count = run->verdict == REPORT_INCONCLUSIVE ? judgement.shortfall_count : 0;
}

void summary_doubt(struct report_run *run, struct text_pool *texts, const char *why)
{
    const char **shortfalls = text_memory(texts, 1, sizeof *shortfalls);
    shortfalls[0] = why;
    run->doubt_or_null = why;
    run->shortfalls = shortfalls;
    run->shortfall_count = 1;
    run->verdict = REPORT_INCONCLUSIVE;
    run->as_expected = false;
}

enum status summary_status(const struct report_run *run)
{
    if (run->as_expected) {
        return STATUS_OK;
    }
    if (run->verdict != REPORT_INCONCLUSIVE) {
        return STATUS_BROKEN;
    }
    return run->limited > 0             ? STATUS_INTERNAL
           : run->scope_or_null != NULL ? STATUS_NO_VERDICT
                                        : STATUS_BROKEN;
}
