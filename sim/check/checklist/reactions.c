#include "sim/check/checklist/reactions.h"

#include "scenarios/read/contracts/raised_setting.h"
#include "sim/sweep/time_budget.h"

#include <inttypes.h>
#include <string.h>

#define NOTES_MAX    3u
#define OUTAGES_MAX  6u
#define SETTINGS_MAX 4u
#define SMALL_MAX    20u /* RaisedSetting.java has the same rule */

static const struct failure *failure_of(const struct cell *cell)
{
    const struct aim *aim = &cell->script.aims[cell->script.aim_count - 1];
    return &aim->point.table_or_null->failures[aim->outcome - 1];
}

/* Whether a request met a transient failure, and no other. */
static bool is_transient_alone(const struct cell *cell)
{
    return cell->site_or_null != NULL && cell->script.aim_count == 1 && !cell->is_last &&
           (failure_of(cell)->traits & FAILURE_TRANSIENT) != 0 &&
           !failure_precedes_request(failure_of(cell));
}

static const char *place_of(struct text_pool *texts, const struct cell *cell)
{
    const struct report_cell *shown = &cell->shown;
    const char *callers = strstr(shown->site, " < ");
    const size_t size = callers == NULL ? strlen(shown->site) : (size_t)(callers - shown->site);
    return size == 0 ? shown->call
                     : text_format(texts, "%s (%.*s)", shown->call, (int)size, shown->site);
}

/* Also the report of a failure has these lines, since they often explain a finding. */
static void report(struct generator *generator, const char **lines, const char *line)
{
    struct text_pool *texts = &generator->session->texts;
    *lines = text_format(texts, "%s%s\n", *lines, line);
    generator->reactions = text_format(texts, "%s%s\n", generator->reactions, line);
}

/* --- between calls ----------------------------------------------------------------------------- */

/* A failure that may have taken effect is rightly retried only by some calls. */
static bool is_compared(const struct cell *cell, enum report_reaction reaction)
{
    return cell->is_first && cell->shown.reaction == reaction && is_transient_alone(cell) &&
           failure_of(cell)->effect == APPLIED_NO;
}

static const struct cell *retrier_or_null(const struct cells *cells, const struct cell *dying)
{
    for (uint32_t i = 0; is_compared(dying, REACTION_FAILED_JOB) && i < cells_count(cells); i++) {
        const struct cell *cell = cells_at(cells, i);
        if (is_compared(cell, REACTION_RETRIED) && failure_of(cell) == failure_of(dying)) {
            return cell;
        }
    }
    return NULL;
}

/* NULL if the call has no such failure. */
static const char *note_or_null(const struct cells *cells, const struct known_site *site)
{
    const struct cell *first = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < cells_count(cells); i++) {
        const struct cell *cell = cells_at(cells, i);
        if (cell->site_or_null == site && retrier_or_null(cells, cell) != NULL) {
            first = count++ == 0 ? cell : first;
        }
    }
    return first == NULL
               ? NULL
               : text_format(cells->texts,
                             "%s fails the job at %s, which %s retries%s",
                             place_of(cells->texts, first),
                             first->shown.failure,
                             place_of(cells->texts, retrier_or_null(cells, first)),
                             count == 1 ? ""
                                        : text_format(cells->texts,
                                                      "; likewise for %" PRIu32 " more failure%s",
                                                      count - 1,
                                                      count == 2 ? "" : "s"));
}

void reactions_compare(struct generator *generator, const struct cells *cells)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < BUFFER_COUNT(&cells->sites, struct known_site *); i++) {
        const char *note = note_or_null(cells, *BUFFER_AT(&cells->sites, struct known_site *, i));
        if (note != NULL && ++count <= NOTES_MAX) {
            report(generator, &generator->remarks, note);
        }
    }
    if (count > NOTES_MAX) {
        generator->remarks = text_format(
            cells->texts,
            "%smore calls fail the job at a failure that others retry; --verbose has the table\n",
            generator->remarks);
    }
}

/* --- between settings -------------------------------------------------------------------------- */

struct raise {
    const char *name;
    const char *setting; /* of a probe */
};

struct experiment {
    const struct cell *outages[OUTAGES_MAX];
    uint32_t outage_count;
    struct raise raise;
    enum {
        EFFECT_UNKNOWN = 0,
        EFFECT_NONE,
        EFFECT_LONGER
    } effects[OUTAGES_MAX];
};

/* A sink may retry only some failures, so all calls get the most common one. */
static void list_outages(const struct cells *cells, struct experiment *experiment)
{
    for (uint32_t i = 0; i < cells_count(cells) && experiment->outage_count < OUTAGES_MAX; i++) {
        const struct cell *cell = cells_at(cells, i);
        bool is_new = cell->shown.is_lasting && cell->shown.reaction == REACTION_FAILED_JOB &&
                      is_transient_alone(cell) && failure_of(cell)->shape == SHAPE_STATUS &&
                      failure_of(cell)->effect == APPLIED_NO &&
                      failure_of(cell)->code == PORT_UNAVAILABLE;
        for (uint32_t k = 0; is_new && k < experiment->outage_count; k++) {
            is_new = experiment->outages[k]->site_or_null != cell->site_or_null;
        }
        if (is_new) {
            experiment->outages[experiment->outage_count++] = cell;
        }
    }
}

/* A count of retries may also set a budget of time, which must outlast a library's own retries. */
static uint64_t raised(const struct sink_option *option)
{
    const uint64_t value = 10 * option->fallback + 10;
    return value < option->max ? value : option->max;
}

static uint32_t list_raises(const struct generator *generator, struct raise *raises)
{
    struct text_pool *texts = &generator->session->texts;
    const struct sink_type *sink = generator->settings.sink;
    uint32_t count = 0;
    for (uint32_t i = 0; i < sink->option_count; i++) {
        const struct sink_option *option = &sink->options[i];
        const char *path = text_format(texts, "option.%s", option->key);
        const bool is_list = strcmp(option->key, HOSTED_RAISED_SETTING_OPTION) == 0;
        for (size_t k = 1; is_list && option->names[k] != NULL && count < SETTINGS_MAX; k++) {
            raises[count++] = (struct raise){option->names[k],
                                             text_format(texts, "%s=%s", path, option->names[k])};
        }
        if (option->type == SINK_OPTION_COUNT && option->fallback <= SMALL_MAX &&
            raised(option) >= 2 * option->fallback && count < SETTINGS_MAX &&
            ruleset_varies(&generator->rules, path)) {
            raises[count++] = (struct raise){
                option->key, text_format(texts, "%s=%" PRIu64, path, raised(option))};
        }
    }
    return count;
}

static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    const struct experiment *experiment = context;
    const struct cell *cell = experiment->outages[index];
    struct sighting *sighting = data;
    sighting->script = cell->script;
    (void)snprintf(probe->name, sizeof probe->name, "an outage of %s", cell->shown.call);
    jobs_describe(cell->job, probe, sighting);
    (void)snprintf(probe->forced, sizeof probe->forced, "%s", experiment->raise.setting);
}

/* More threads also make more attempts, and a longer pause also takes longer. Only retries do both. */
static bool take(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    struct experiment *experiment = context;
    const struct sighting *sighting = outcome->data;
    const struct patience usual = experiment->outages[index]->patience;
    const struct patience now = sighting->patience;
    const bool is_longer = 2 * now.attempts > 3 * usual.attempts && 2 * now.span > 3 * usual.span;
    experiment->effects[index] = now.attempts == 0                           ? EFFECT_UNKNOWN
                                 : is_longer                                 ? EFFECT_LONGER
                                 : sighting->reaction == REACTION_FAILED_JOB ? EFFECT_NONE
                                                                             : EFFECT_UNKNOWN;
    return false;
}

static void conclude(struct generator *generator, const struct experiment *experiment)
{
    struct text_pool *texts = &generator->session->texts;
    const struct cell *follower = NULL;
    for (uint32_t i = experiment->outage_count; i > 0; i--) {
        follower =
            experiment->effects[i - 1] == EFFECT_LONGER ? experiment->outages[i - 1] : follower;
    }
    for (uint32_t i = 0; follower != NULL && i < experiment->outage_count; i++) {
        if (experiment->effects[i] == EFFECT_NONE) {
            report(generator,
                   &generator->limits,
                   text_format(texts,
                               "%s ignores the setting %s, which makes %s try longer in an outage",
                               place_of(texts, experiment->outages[i]),
                               experiment->raise.name,
                               follower->shown.call));
        }
    }
}

enum status reactions_try_settings(struct stages *stages, const struct cells *cells)
{
    struct generator *generator = stages->generator;
    struct experiment experiment = {0};
    struct raise raises[SETTINGS_MAX];
    list_outages(cells, &experiment);
    const uint32_t count = experiment.outage_count < 2 ? 0 : list_raises(generator, raises);
    const struct stage_batch batch = {.title = "retry settings",
                                      .count = experiment.outage_count,
                                      .data_size = sizeof(struct sighting),
                                      .context = &experiment,
                                      .describe = describe,
                                      .choose = script_choose,
                                      .observe = sighting_observe,
                                      .take = take};
    enum status status = STATUS_OK;
    for (uint32_t i = 0; i < count && status == STATUS_OK && !stages_are_over(stages) &&
                         time_budget_ms_until(generator->session->options->deadline_ms) > 0;
         i++) {
        experiment.raise = raises[i];
        memset(experiment.effects, 0, sizeof experiment.effects);
        status = stage_run(stages, &batch);
        conclude(generator, &experiment);
    }
    return status;
}
