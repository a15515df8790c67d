#include "scenarios/src/run/story/cause.h"

#include "scenarios/src/run/story/diagnosis.h"

#include <stdio.h>
#include <string.h>

/* A diagnosis reads the whole journal, so a long run gets fewer. */
#define DIAGNOSED_ENTRIES 400000u
#define DIAGNOSES_MIN     4u
#define DIAGNOSES_MAX     64u

const char *severity_name(enum severity severity)
{
    static const char *const names[] = {
        "", "loss", "corruption", "duplicates", "order", "stall", "leak", "other"};
    CHECK((size_t)severity < ARRAY_COUNT(names));
    return names[severity];
}

static struct cause cause_of(const struct traced_run *run, const struct result_finding *violation)
{
    struct text_pool texts = {0};
    const struct traced_run own = {&texts, run->world, run->transcript_or_null};
    const struct diagnosis diagnosis = diagnose(&own, &violation->finding);
    const struct oracle_type *oracle = oracle_types[violation->oracle];
    struct cause cause = {.oracles = UINT64_C(1) << violation->oracle, .violation = *violation};
    cause.severity = diagnosis.class == FINDING_LOSS        ? SEVERITY_LOSS
                     : diagnosis.class == FINDING_DUPLICATE ? SEVERITY_DUPLICATES
                                                            : SEVERITY_OTHER;
    (void)snprintf(cause.id,
                   sizeof cause.id,
                   "%s/%s",
                   severity_name(cause.severity),
                   cause.severity == SEVERITY_OTHER
                       ? oracle->name
                       : journal_kind_name(trace_entry(run, diagnosis.position)->kind));
    (void)snprintf(cause.title, sizeof cause.title, "%s", finding_class_heading(diagnosis.class));
    text_pool_fini(&texts);
    return cause;
}

const struct cause *causes_get(const struct causes *causes, const char *id)
{
    for (uint32_t i = 0; i < causes->count; i++) {
        if (strcmp(causes->list[i].id, id) == 0) {
            return &causes->list[i];
        }
    }
    return NULL;
}

/* When the list is full, the least severe cause gives way. */
static void add(struct causes *causes, const struct cause *cause)
{
    const struct cause *same = causes_get(causes, cause->id);
    if (same != NULL) {
        causes->list[same - causes->list].oracles |= cause->oracles;
        return;
    }
    uint32_t at = causes->count;
    causes->count += causes->count < CAUSES_MAX ? 1 : 0;
    for (; at > 0 && causes->list[at - 1].severity > cause->severity; at--) {
        if (at < CAUSES_MAX) {
            causes->list[at] = causes->list[at - 1];
        }
    }
    if (at < CAUSES_MAX) {
        causes->list[at] = *cause;
    }
}

/* --- all violations of a run ------------------------------------------------------------------- */

static struct result_finding violation_at(const struct judge_log *all, uint32_t index)
{
    struct result_finding violation = {.finding = all->items[index].finding};
    while (violation.oracle + 1u < oracle_type_count &&
           oracle_types[violation.oracle] != all->items[index].type) {
        violation.oracle++;
    }
    return violation;
}

/* A record that is missing at a checkpoint and at the end was lost once, so its first violation of a
 * class stands for the later ones. */
static void
add_violation(const struct traced_run *run, struct result_finding violation, struct causes *causes)
{
    const struct judge_log *all = &run->transcript_or_null->violations;
    const uint8_t oracle = violation.oracle;
    for (uint32_t i = 0; i < all->count && violation.finding.record != 0; i++) {
        const struct finding *earlier = &all->items[i].finding;
        if (earlier->record == violation.finding.record &&
            earlier->class == violation.finding.class) {
            violation = violation_at(all, i);
            break;
        }
    }
    struct cause cause = cause_of(run, &violation);
    cause.oracles |= UINT64_C(1) << oracle;
    add(causes, &cause);
}

/* An even sample of an oracle's violations after its first, with the last among them. */
static void add_later(const struct traced_run *run, uint8_t oracle, struct causes *causes)
{
    const struct judge_log *all = &run->transcript_or_null->violations;
    const uint32_t affordable = DIAGNOSED_ENTRIES / (run->world->journal->count + 1);
    const uint32_t budget = affordable < DIAGNOSES_MIN   ? DIAGNOSES_MIN
                            : affordable > DIAGNOSES_MAX ? DIAGNOSES_MAX
                                                         : affordable;
    uint32_t count = 0;
    for (uint32_t i = 0; i < all->count; i++) {
        count += all->items[i].type == oracle_types[oracle] ? 1 : 0;
    }
    for (uint32_t i = 0, seen = 0; i < all->count; i++) {
        if (all->items[i].type == oracle_types[oracle] && ++seen > 1 &&
            (count - seen) % (count / budget + 1) == 0) {
            add_violation(run, violation_at(all, i), causes);
        }
    }
}

void causes_find(const struct traced_run *run, const struct result *result, struct causes *causes)
{
    CHECK(run->transcript_or_null != NULL);
    causes->count = 0;
    for (uint32_t i = 0; i < result->finding_count; i++) {
        add_violation(run, result->findings[i], causes);
    }
    for (uint32_t i = 0; i < result->finding_count; i++) {
        add_later(run, result->findings[i].oracle, causes);
    }
}
