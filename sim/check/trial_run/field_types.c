#include "sim/check/trial_run/field_types.h"

#include "scenarios/read/contracts/typed_samples.h"
#include "sim/hosted/observers/first_error.h"
#include "sim/os/words.h"

#include <inttypes.h>

#define PLACEMENT "option.connector_worker"

struct sight {
    bool has_dead_letter;
    bool has_accident;
};

struct search {
    struct stages *stages;
    const struct hosted_type *type;
    /* of the next run */
    uint32_t sample;
    bool is_elsewhere; /* the Connector instance runs on another worker */
    /* of the last */
    bool has_passed;
    bool is_refused;
};

static const struct typed_sample *sample_of(const struct search *search)
{
    return &search->type->declared.typed_samples[search->sample];
}

static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    (void)index;
    (void)data;
    const struct search *search = context;
    (void)snprintf(probe->name,
                   sizeof(probe->name),
                   "a field of the type %s%s%s%s",
                   sample_of(search)->name,
                   sample_of(search)->value[0] == '\0' ? "" : " with the value ",
                   sample_of(search)->value,
                   search->is_elsewhere ? ", on a worker without the Connector instance" : "");
    (void)snprintf(probe->forced,
                   sizeof(probe->forced),
                   "workload.records=1 workload.sample=%" PRIu32 " %s",
                   search->type->row_count + search->sample + 1,
                   search->is_elsewhere ? PLACEMENT "=other" : "engine.restart.attempts=1");
}

static void observe(void *data, struct reproducer *reproducer)
{
    struct sight *sight = data;
    const struct first_error *error =
        first_error_of(reproducer_scenario(reproducer)->config.job.sink);
    sight->has_accident = error->exception[0] != '\0' && error->is_accidental;
    sight->has_dead_letter = reproducer_world(reproducer)->kind_counts[WORLD_SECONDARY] > 0;
}

/* A type that the task takes beside its Connector instance, it must take on every worker. */
static bool take(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    (void)index;
    struct search *search = context;
    const struct sight *sight = outcome->data;
    search->has_passed = outcome->verdict == RUN_OK || outcome->verdict == RUN_VACUOUS;
    const bool is_accident = sight->has_accident && outcome->verdict == RUN_VIOLATION;
    search->is_refused =
        !search->is_elsewhere && !outcome->is_lost &&
        ((outcome->end != RUN_END_COMPLETE && !is_accident) || sight->has_dead_letter);
    return !sample_of(search)->is_group && !search->is_refused &&
           (outcome->summary->finding_count > 0 || outcome->verdict == RUN_VIOLATION);
}

static enum status run(struct search *search, bool is_elsewhere)
{
    const struct stage_batch batch = {.title = "field types",
                                      .count = 1,
                                      .data_size = sizeof(struct sight),
                                      .context = search,
                                      .describe = describe,
                                      .observe = observe,
                                      .take = take};
    search->is_elsewhere = is_elsewhere;
    search->has_passed = search->is_refused = false;
    return stages_are_over(search->stages) ? STATUS_OK : stage_run(search->stages, &batch);
}

static enum status try_sample(struct search *search, uint32_t sample)
{
    search->sample = sample;
    const enum status status = run(search, false);
    return status == STATUS_OK && search->has_passed && !search->is_refused &&
                   sample_of(search)->value[0] == '\0' &&
                   ruleset_varies(&search->stages->generator->rules, PLACEMENT)
               ? run(search, true)
               : status;
}

static void add_limit(struct generator *generator, const char *what, const char *list)
{
    if (list[0] != '\0') {
        generator->limits = text_format(&generator->session->texts,
                                        "%sthe task refuses records with %s:%s\n",
                                        generator->limits,
                                        what,
                                        list + 1);
    }
}

enum status field_types_try(struct stages *stages)
{
    struct generator *generator = stages->generator;
    struct text_pool *texts = &generator->session->texts;
    const struct settings *settings = &generator->settings;
    struct search search = {.stages = stages, .type = hosted_type_of(settings->sink)};
    const struct hosted_declarations *declared = &search.type->declared;
    if (declared->typed_sample_count == 0 || settings_at(settings, "sink.schema")->pinned ||
        settings_at(settings, "workload.sample")->pinned || generator->records.file.count > 0) {
        return STATUS_OK;
    }
    const struct options *options = generator->session->options;
    const bool tries_edges = stages_include_all(options) || options->given[OPTION_CHECKLIST];
    enum status status = STATUS_OK;
    bool takes_group = false;
    const char *failed_types = "";
    const char *refused_types = "";
    const char *refused_values = "";
    for (uint32_t i = 0; status == STATUS_OK && i < declared->typed_sample_count; i++) {
        const struct typed_sample *sample = &declared->typed_samples[i];
        const bool is_edge = sample->value[0] != '\0';
        if ((takes_group && !sample->is_group) || (is_edge && !tries_edges) ||
            words_contain(failed_types, bytes_of_text(sample->name))) {
            continue;
        }
        status = try_sample(&search, i);
        const bool is_taken = search.has_passed && !search.is_refused;
        if (sample->is_group) {
            takes_group = is_taken;
        } else if (is_edge && search.is_refused) {
            refused_values =
                text_format(texts, "%s, %s %s", refused_values, sample->name, sample->value);
        } else if (!is_edge && !is_taken) {
            failed_types = text_format(texts, "%s %s", sample->name, failed_types);
            refused_types = search.is_refused
                                ? text_format(texts, "%s, %s", refused_types, sample->name)
                                : refused_types;
        }
    }
    add_limit(generator, "a field of these types", refused_types);
    add_limit(generator, "these values", refused_values);
    return status;
}
