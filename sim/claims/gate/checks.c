#include "sim/claims/gate/checks.h"

#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/type.h"
#include "sim/check/subject.h"
#include "sim/os/words.h"

#include <stdlib.h>
#include <string.h>

#define IN_FLIGHT_DEFAULT "in_flight"

/* "OPTION" or "CANDIDATE'S/CURRENT PATH'S" */
static const char *in_flight_option(struct text_pool *texts, const char *flag_or_null, uint32_t arm)
{
    struct bytes rest = bytes_of_text(flag_or_null != NULL ? flag_or_null : IN_FLIGHT_DEFAULT);
    const struct bytes first = words_split(&rest, '/');
    return text_copy(texts, arm == GATE_CANDIDATE || rest.size == 0 ? first : rest);
}

void gate_checks_plan(const struct gate_checks *checks,
                      const struct options *options,
                      struct text_pool *texts,
                      struct plan *plan)
{
    for (uint32_t arm = 0; arm < GATE_CHECK_COUNT; arm++) {
        plan->arms[arm] = (struct plan_arm){
            .name = checks->names[arm],
            .concurrency_option = in_flight_option(texts, options->in_flight, arm),
            .model_latency_option = "",
            .calls = 1,
            .hot_keys = "each row of a check has a key of its own",
        };
    }
    plan->arm_count = GATE_CHECK_COUNT;
    plan->candidates[0] = (struct plan_candidate){
        .name = text_format(
            texts, "%s/%s", checks->names[GATE_CANDIDATE], checks->names[GATE_CURRENT_PATH]),
        .candidate = GATE_CANDIDATE,
        .baseline = GATE_CURRENT_PATH,
        .primitive = PLAN_ARM_MAX,
        .exempt_latency = options->given[OPTION_THROUGHPUT_ONLY] ? "--throughput-only" : "",
        .exempt_stage_1 = "a check names a sink, and no primitive of its service",
        .expected_stage_2 = DECISION_NO_VERDICT,
    };
    plan->candidate_count = 1;
}

struct measurement {
    const struct options *gate_options;
    struct book *book;
    struct plan_arm *arm;
};

static bool has_option(const struct sink_type *sink, const char *key)
{
    for (uint32_t i = 0; i < sink->option_count; i++) {
        if (strcmp(sink->options[i].key, key) == 0) {
            return true;
        }
    }
    return false;
}

/* Why the gate cannot compare this sink with another, or NULL. */
static const char *obstacle_of(const struct generator *generator, const struct plan_arm *arm)
{
    const struct sink_type *sink = generator->settings.sink;
    const struct hosted_type *type = hosted_type_of(sink);
    if (type != NULL && (!engine_descriptor_of(sink)->has_contract || type->can->has_group)) {
        return "only a sink of Flink or Python can be an arm, not a worker, job or Kafka Connect "
               "task";
    }
    if (type != NULL && type->declared.changelog != CHANGELOG_NONE) {
        return "its input is a changelog; wanted: rows that each have a key of their own";
    }
    /* Unequal concurrency would decide the verdict. */
    return has_option(sink, arm->concurrency_option)
               ? NULL
               : text_format(generator->settings.texts,
                             "its sink has no option \"%s\"; --in-flight names the one that limits "
                             "its requests in flight",
                             arm->concurrency_option);
}

static enum status measure(const struct measurement *measurement, struct generator *generator)
{
    struct plan_arm *arm = measurement->arm;
    const char *obstacle = obstacle_of(generator, arm);
    if (obstacle != NULL) {
        complain("gate: %s: %s", arm->name, obstacle);
        return STATUS_USAGE;
    }
    const struct sink_type *sink = generator->settings.sink;
    struct plan_check check = {
        .base = generator_json(generator, generator->simplest_recipe),
        .options = {.sink_or_null = sink,
                    .schema_or_null = generator->records.schema_or_null,
                    .folder_or_null = "."},
        .is_hosted = engine_descriptor_of(sink)->is_hosted,
    };
    arm->is_protected = sink->guarantee >= SINK_EFFECTIVELY_ONCE;
    arm->is_staged = generator->simplest->config.facts.staged;
    arm->check_or_null = &check;
    /* For a Java or Python sink, the limit of the command line is on its child instead. */
    const enum status status = book_run(measurement->book,
                                        measurement->gate_options->jobs,
                                        generator->session->options->hang_after);
    arm->check_or_null = NULL;
    json_decref(check.base);
    return status;
}

static enum status visit(void *context, const struct options *options)
{
    struct check_subject *subject = memory_take(sizeof *subject);
    enum status status = check_subject_open(subject, "gate", options);
    status = status == STATUS_OK ? measure(context, &subject->generator) : status;
    check_subject_close(subject);
    free(subject);
    return status;
}

enum status gate_checks_run(const struct gate_checks *checks,
                            const struct options *options,
                            struct plan *plan,
                            struct book *book)
{
    CHECK(book->plan == plan);
    enum status status = STATUS_OK;
    for (uint32_t arm = 0; arm < GATE_CHECK_COUNT && status == STATUS_OK; arm++) {
        struct measurement measurement = {options, book, &plan->arms[arm]};
        status = checks->open(checks->context, arm, (struct options_visitor){&measurement, visit});
    }
    return status;
}
