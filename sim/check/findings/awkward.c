#include "sim/check/findings/awkward.h"

#include "models/values/json_span.h"
#include "sim/os/interrupt.h"
#include "sim/os/words.h"

#define SAMPLES_MAX     32u
#define VALUE_SHOWN_MAX 60u

static const char *name_of(struct text_pool *texts, const char *field, struct bytes value)
{
    const char *column = words_printable(texts, bytes_of_text(field));
    if (value.size == 0) {
        return text_format(texts, "a row without the field \"%s\"", column);
    }
    return value.size > VALUE_SHOWN_MAX
               ? text_format(texts, "a value of %zu bytes in the field \"%s\"", value.size, column)
               : text_format(texts,
                             "the value %s in the field \"%s\"",
                             words_printable(texts, value),
                             column);
}

static uint32_t sample_count(const struct generator *generator)
{
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    if (type == NULL || generator->records.file.count > 0 ||
        settings_at(&generator->settings, "workload.sample")->is_from_user) {
        return 0;
    }
    return type->row_count < SAMPLES_MAX ? type->row_count : SAMPLES_MAX;
}

static void
search_fields(struct generator *generator, uint32_t row, void *context, awkward_trial *fails)
{
    struct text_pool *texts = &generator->session->texts;
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    bool is_named = false;
    for (uint32_t i = 1; hosted_sample_field(texts, type, i) != NULL; i++) {
        const char *field = hosted_sample_field(texts, type, i);
        const struct bytes value = span_member(type->rows[row - 1], field);
        if (!bytes_equal(value, span_member(type->rows[0], field))) {
            is_named |=
                fails(context, (struct hosted_sample){row, i}, name_of(texts, field, value));
        }
    }
    if (!is_named) {
        (void)fails(context,
                    (struct hosted_sample){.row = row},
                    text_format(texts, "the row %s", words_printable(texts, type->rows[row - 1])));
    }
}

void awkward_search(struct generator *generator, void *context, awkward_trial *fails)
{
    for (uint32_t row = 2; row <= sample_count(generator); row++) {
        if (fails(context, (struct hosted_sample){.row = row}, NULL)) {
            search_fields(generator, row, context, fails);
        }
    }
}

/* --- for a failure with faults ----------------------------------------------------------------- */

struct replay {
    const struct awkward_failure *failure;
    const char *name_or_null;
};

static struct scenario *scenario_with(const struct awkward_failure *failure,
                                      struct hosted_sample sample)
{
    struct settings *settings = &failure->generator->settings;
    struct setting *row = &settings->items[settings_find(settings, "workload.sample")];
    struct setting *field = &settings->items[settings_find(settings, "workload.sample_field")];
    const struct setting before[] = {*row, *field};
    row->initial = (struct setting_value){.number = sample.row, .given = true};
    field->initial = (struct setting_value){.number = sample.field, .given = true};
    struct scenario_fault fault;
    struct scenario *scenario = generator_build(failure->generator, failure->recipe, &fault);
    *row = before[0];
    *field = before[1];
    return scenario;
}

static bool replay_fails(void *context, struct hosted_sample sample, const char *name_or_null)
{
    struct replay *replay = context;
    const struct awkward_failure *failure = replay->failure;
    const bool is_over = replay->name_or_null != NULL || interrupt_is_pending();
    struct scenario *scenario = is_over ? NULL : scenario_with(failure, sample);
    if (scenario == NULL) {
        return false;
    }
    const struct run_request request = reproducer_tape_request(failure->tape);
    reproducer_use(failure->reproducer, scenario);
    const bool shows = reproducer_shows(failure->reproducer,
                                        &request,
                                        failure->culprit,
                                        failure->generator->session->options->hang_after);
    reproducer_use(failure->reproducer, failure->generator->simplest);
    scenario_destroy(scenario);
    replay->name_or_null = shows ? name_or_null : NULL;
    return shows;
}

const char *awkward_value_of(const struct awkward_failure *failure)
{
    struct replay replay = {.failure = failure};
    if (sample_count(failure->generator) > 1 &&
        !replay_fails(&replay, (struct hosted_sample){.row = 1}, NULL)) {
        awkward_search(failure->generator, &replay, replay_fails);
    }
    return replay.name_or_null == NULL ? "" : replay.name_or_null;
}
