/* A clause shows in a run in two ways. A model settles on one of several readings, which an option can change.
 * Or the tape has a fault that only this clause permits, and the other reading is that it never happens. */
#include "sim/sweep/assumptions.h"

#include "models/failures/catalogue.h"
#include "scenarios/read/services/catalogue.h"
#include "sim/os/interrupt.h"
#include "sim/os/words.h"
#include "sim/sweep/exploration/anchors.h"

#include <stdio.h>
#include <string.h>

struct trial {
    struct assumptions *assumptions;
    struct reproducer *reproducer;
    const struct scenario *scenario;
    const char *cause;
    struct text_pool texts;
    struct anchors anchors; /* of the failing run, once they were needed */
};

/* --- clauses ----------------------------------------------------------------------------------- */

static const struct clause *clause_named(struct bytes id)
{
    for (size_t i = 0; i < catalogue_model_count; i++) {
        for (size_t k = 0; k < catalogue_models[i]->clause_count; k++) {
            if (words_equal(id, catalogue_models[i]->clauses[k].id)) {
                return &catalogue_models[i]->clauses[k];
            }
        }
    }
    return NULL;
}

/* The first clause of an outcome if all of them are open or conflicting; else NULL. The general clauses of gRPC
 * are left out: they say which statuses a call may get, and not what a service does. */
static const struct clause *unclear_clause(const struct choice_outcome *outcome)
{
    const struct clause *first = NULL;
    for (struct bytes rest = bytes_of_text(outcome->clause == NULL ? "" : outcome->clause);
         rest.size > 0;) {
        const struct bytes id = words_split(&rest, ' ');
        const struct clause *clause =
            words_find(id, BYTES_LITERAL("X-"), 0) == 0 ? NULL : clause_named(id);
        if (clause != NULL && clause->class != CLAUSE_OPEN && clause->class != CLAUSE_CONFLICT) {
            return NULL;
        }
        first = first == NULL ? clause : first;
    }
    return first;
}

/* An entry of the catalogue of failures may stand for an outcome of a model. */
static const struct choice_outcome *outcome_of(uint16_t key, uint32_t value)
{
    for (uint32_t i = 0; i < failure_catalogue.count; i++) {
        const struct failure_table *table = &failure_catalogue.tables[i];
        if ((table->sites[0].key != key && table->sites[1].key != key) ||
            table->failures[value - 1].site == NULL) {
            continue;
        }
        const struct failure *failure = &table->failures[value - 1];
        const struct choice_site *site =
            choice_site_by_name(catalogue_registry(), bytes_of_text(failure->site));
        for (uint32_t k = 0; site != NULL && failure->outcome != NULL && k < site->outcome_count;
             k++) {
            if (strcmp(site->outcomes[k].name, failure->outcome) == 0) {
                return &site->outcomes[k];
            }
        }
    }
    return &choice_site_by_key(catalogue_registry(), key)->outcomes[value];
}

/* A clock can be wrong, and a connection can break, whatever the clause that such a fault cites leaves open. */
static const struct clause *clause_of_fault(uint16_t key, uint32_t value)
{
    const struct choice_outcome *outcome = outcome_of(key, value);
    return outcome->kind == FAULT_READING || outcome->kind == FAULT_CLOCK ||
                   outcome->kind == FAULT_STREAM_CUT
               ? NULL
               : unclear_clause(outcome);
}

/* --- runs -------------------------------------------------------------------------------------- */

/* A sink that fails in a new way under the other reading is wrong under both. */
static bool passes(const struct trial *trial, const struct causes *causes)
{
    const enum run_verdict verdict = reproducer_result(trial->reproducer)->verdict;
    bool is_gone =
        verdict != RUN_LIMIT && verdict != RUN_REFUSED && causes_get(causes, trial->cause) == NULL;
    for (uint32_t i = 0; i < causes->count; i++) {
        is_gone &= causes_get(&trial->assumptions->causes, causes->list[i].id) != NULL;
    }
    return is_gone;
}

static const struct anchors *anchors_of(struct trial *trial)
{
    if (trial->anchors.items == NULL) {
        reproducer_use(trial->reproducer, trial->scenario);
        trial->anchors = anchors_of_tape(&trial->texts, trial->reproducer, &trial->scenario->tape);
    }
    return &trial->anchors;
}

/* Another response can move the tape's faults to harmless places, so the run must also pass by its anchors. */
static bool passes_under(struct trial *trial, const struct world_reading *reading, uint32_t outcome)
{
    struct scenario *other = text_memory(&trial->texts, 1, sizeof *other);
    *other = *trial->scenario;
    struct run_service *service = &other->config.services[reading->service];
    struct sink_option_value *options =
        text_memory(&trial->texts, service->type->option_count, sizeof *options);
    memcpy(options, service->options, service->type->option_count * sizeof *options);
    options[reading->option].number = 1 + outcome;
    service->options = options;

    const struct run_request request = reproducer_tape_request(&other->tape);
    reproducer_use(trial->reproducer, other);
    (void)reproducer_run_for_causes(trial->reproducer, &request);
    bool has_passed = passes(trial, reproducer_causes(trial->reproducer, &request));
    if (has_passed && other->tape.count > 0) {
        const struct anchors *anchors = anchors_of(trial);
        reproducer_use(trial->reproducer, other);
        has_passed = passes(trial, anchors_run(trial->reproducer, anchors));
    }
    reproducer_use(trial->reproducer, trial->scenario);
    return has_passed;
}

static void
add(struct trial *trial, const struct clause *clause, const char *question, const char *answer)
{
    CHECK(trial->assumptions->count < ASSUMPTIONS_MAX);
    struct assumption *item = &trial->assumptions->items[trial->assumptions->count++];
    item->clause = clause;
    (void)snprintf(item->text,
                   sizeof item->text,
                   "one reading of %s, which the sources %s (%s); this run %s",
                   question,
                   clause->class == CLAUSE_OPEN ? "leave open" : "disagree on",
                   clause->id,
                   answer);
}

/* Readings that no source supports count only under the profile that has them. */
static void test_reading(struct trial *trial, const struct world_reading *reading)
{
    const struct run_config *config = &trial->scenario->config;
    const struct model_type *model = config->services[reading->service].type;
    const struct choice_site *site = reading->site;
    const struct clause *clause = unclear_clause(&site->outcomes[1]);
    for (uint32_t i = 0; clause != NULL && i < site->outcome_count && !interrupt_is_pending();
         i++) {
        const bool is_supported = fault_outcome_profile(&site->outcomes[i]) != PROFILE_ADVERSARY ||
                                  config->profile == PROFILE_ADVERSARY;
        if (i != reading->outcome && is_supported && passes_under(trial, reading, i)) {
            struct bytes question = bytes_of_text(site->sentence);
            question.size = words_find(question, BYTES_LITERAL(", for the run"), 0);
            add(trial,
                clause,
                text_copy(&trial->texts, question),
                text_format(&trial->texts,
                            "fails with %s.%s=%s, and passes with %s",
                            reading->service == 0 ? "model" : model->name,
                            model->options[reading->option].key,
                            site->outcomes[reading->outcome].name,
                            site->outcomes[i].name));
            return;
        }
    }
}

static void test_fault(struct trial *trial, uint32_t index)
{
    const struct tape_entry *entries = trial->scenario->tape.entries;
    const struct clause *clause = clause_of_fault(entries[index].key, entries[index].value);
    for (uint32_t i = 0; i < index && clause != NULL; i++) {
        clause = clause_of_fault(entries[i].key, entries[i].value) == clause ? NULL : clause;
    }
    if (clause == NULL) {
        return;
    }
    const struct anchors *all = anchors_of(trial);
    struct anchors rest = {
        text_memory(&trial->texts, (size_t)all->count + 1, sizeof *rest.items), 0, all->identity};
    for (uint32_t i = 0; i < all->count; i++) {
        if (clause_of_fault(all->items[i].place.key, all->items[i].value) != clause) {
            rest.items[rest.count++] = all->items[i];
        }
    }
    if (passes(trial, anchors_run(trial->reproducer, &rest))) {
        const struct choice_site *site =
            choice_site_by_key(catalogue_registry(), entries[index].key);
        add(trial,
            clause,
            text_format(&trial->texts,
                        "whether the fault %s can happen",
                        site->outcomes[entries[index].value].name),
            "passes without it");
    }
}

void assumptions_note(struct assumptions *assumptions, struct reproducer *reproducer)
{
    const struct transcript *transcript = reproducer_traced(reproducer, NULL).transcript_or_null;
    CHECK(transcript != NULL);
    assumptions->causes = *reproducer_causes(reproducer, &(struct run_request){0});
    assumptions->reading_count = transcript->reading_count;
    memcpy(assumptions->readings, transcript->readings, sizeof assumptions->readings);
}

void assumptions_test(struct assumptions *assumptions,
                      struct reproducer *reproducer,
                      const char *cause)
{
    struct trial trial = {.assumptions = assumptions,
                          .reproducer = reproducer,
                          .scenario = reproducer_scenario(reproducer),
                          .cause = cause};
    if (causes_get(&assumptions->causes, cause) == NULL) {
        return;
    }
    for (uint32_t i = 0; i < assumptions->reading_count; i++) {
        test_reading(&trial, &assumptions->readings[i]);
    }
    for (uint32_t i = 0; i < trial.scenario->tape.count && !interrupt_is_pending(); i++) {
        test_fault(&trial, i);
    }
    text_pool_fini(&trial.texts);
}

void assumptions_report(const struct assumptions *assumptions,
                        struct text_pool *texts,
                        struct report_violation *violation)
{
    struct report_assumption *list =
        text_memory(texts, (size_t)assumptions->count + 1, sizeof *list);
    for (uint32_t i = 0; i < assumptions->count; i++) {
        list[i].clause = assumptions->items[i].clause->id;
        list[i].text = text_copy(texts, bytes_of_text(assumptions->items[i].text));
    }
    violation->assumptions = list;
    violation->assumption_count = assumptions->count;
}
