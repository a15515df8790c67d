#include "sim/check/trial_run/optional_field.h"

#include "models/values/json_span.h"
#include "scenarios/read/contracts/rows.h"
#include "sim/check/trial_run/trial_run.h"

#define PATH "workload.optional_every"

static struct setting *setting_of(const struct generator *generator)
{
    return &generator->settings.items[settings_find(&generator->settings, PATH)];
}

static bool is_drawn(const struct generator *generator)
{
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    return type != NULL && hosted_rows_are_default(type) && generator->records.file.count == 0 &&
           !setting_of(generator)->pinned;
}

void optional_field_add_rule(struct generator *generator)
{
    if (is_drawn(generator)) {
        ruleset_add(&generator->rules,
                    &(struct wiring_rule){.when = "workload.records>2", .set = PATH "=-*4|2|3"});
    }
}

static bool has_field(const struct source_log *log)
{
    bool has = false;
    for (uint32_t i = 0; !has && i < log->record_count; i++) {
        has = span_member(log->records[i].record.value, HOSTED_OPTIONAL_FIELD).size > 0;
    }
    return has;
}

static bool is_stored(struct generator *generator)
{
    struct setting *setting = setting_of(generator);
    const struct setting before = *setting;
    struct scenario_fault fault;
    setting->initial = (struct setting_value){.number = 1, .given = true};
    setting->pinned = true;
    struct scenario *scenario = generator_build(generator, generator->simplest_recipe, &fault);
    *setting = before;
    if (scenario == NULL) {
        return false;
    }
    const bool passes = trial_run_passes(generator->session->hosted_or_null, scenario);
    scenario_destroy(scenario);
    return passes;
}

void optional_field_after_sweep(struct generator *generator)
{
    if (is_drawn(generator) &&
        hosted_board(generator->session->hosted_or_null)->optional_field == BOARD_NO) {
        setting_of(generator)->pinned = true;
        generator_forget(generator);
    }
}

void optional_field_settle(struct generator *generator)
{
    if (!is_drawn(generator)) {
        return;
    }
    struct board *board = hosted_board(generator->session->hosted_or_null);
    if (board->optional_field == BOARD_UNKNOWN) {
        board->optional_field = is_stored(generator) ? BOARD_YES : BOARD_NO;
    }
    optional_field_after_sweep(generator);
}

const struct scenario *optional_field_scenario_of(void *context, uint64_t seed)
{
    struct generator *generator = context;
    if (is_drawn(generator) && has_field(generator_scenario_of(generator, seed)->config.job.log)) {
        optional_field_settle(generator);
    }
    return generator_scenario_of(generator, seed);
}

const char *optional_field_untested(const struct generator *generator)
{
    const struct setting *setting = setting_of(generator);
    return setting->pinned && !setting->is_from_user
               ? "optional fields, since the sink does not store a further field\n"
               : "";
}
