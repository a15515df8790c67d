#include "sim/check/inputs/thresholds.h"

#include "reports/matrix.h"
#include "reports/story/journal/trace_text.h"
#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/rows.h"
#include "sim/check/generator/limit_rules.h"
#include "sim/sweep/time_budget.h"

#include <inttypes.h>

#define GROWTH     8u
#define ROWS_FIRST 20u
#define ROWS_MAX   1280u /* above the usual batch sizes; the seeds have larger floods */
/* Of the runs that seek a size. More rows would make them dearer, and fewer the bisection longer. */
#define BATCH_ROWS_MAX 500u
#define ROW_BYTES_MAX  900000u /* within Kafka's default limit for a message */
/* The first size that is tried, and the only one if the service has no limit within reach. */
#define BATCH_BYTES_FIRST 1500000u
#define REACH_BYTES       25000000u /* a request to sinkproof may have 32 MiB */
#define BISECTION_BYTES   12000000u /* in all its runs, if the service's limit is far away */
#define BISECTION_STEPS   12u
#define KEPT_ROWS_MAX     130u
#define KEPT_BYTES_MAX    300000u

#define SIZE_REMEDY                                                                                \
    "limit the bytes of a request, and leave room for what its encoding adds; if your rows are "   \
    "smaller, give their largest size with --set "

/* The options of models that limit the size of a write. */
static const char *const limit_paths[] = {"model.append_bytes_max", "model.max_request_bytes"};

/* Rows that arrive at once. */
struct burst {
    uint32_t rows;
    uint32_t bytes; /* of the padded field of each; 0: as in the sample */
};

struct search {
    struct stages *stages;
    struct text_pool *texts;
    const struct hosted_type *type;
    enum status status;
    bool is_over; /* a run has not passed, so later ones would show nothing */
    bool is_cut_short;
    struct burst burst; /* of the next run */
    uint32_t largest;   /* the rows of the largest request of the last */
};

static const char *size_setting_of(const struct hosted_type *type)
{
    return hosted_rows_grow_by_key(type) ? "workload.key_bytes" : "workload.padding_bytes";
}

bool thresholds_are_sought(const struct generator *generator)
{
    const struct settings *settings = &generator->settings;
    return engine_descriptor_of(settings->sink)->is_hosted &&
           engine_descriptor_of(settings->sink)->has_contract &&
           generator->records.file.count == 0 &&
           !settings_at(settings, "workload.records")->pinned &&
           !settings_at(settings, "workload.padding_bytes")->pinned &&
           !settings_at(settings, "workload.key_bytes")->pinned;
}

/* --- one run ----------------------------------------------------------------------------------- */

static const char *grouped(const struct search *search, uint64_t number)
{
    char *text = text_memory(search->texts, REPORT_NUMBER_SIZE, 1);
    report_number(number, text);
    return text;
}

static const char *name_of(const struct search *search, struct burst burst)
{
    return text_format(
        search->texts,
        "%s rows%s at once",
        grouped(search, burst.rows),
        burst.bytes == 0
            ? ""
            : text_format(search->texts, " of %s bytes", grouped(search, burst.bytes)));
}

/* A sink may merge the changes of a key, so those of a changelog rarely share one. */
static const char *settings_of(const struct search *search, struct burst burst, uint32_t bursts)
{
    return text_format(
        search->texts,
        "workload.sample=1 engine.channel_capacity=%u workload.records=%" PRIu32
        " engine.burst=%" PRIu32 " %s=%" PRIu32 "%s",
        ROWS_MAX,
        burst.rows * bursts,
        burst.rows,
        size_setting_of(search->type),
        burst.bytes,
        search->type->declared.changelog == CHANGELOG_NONE ? "" : " workload.key_count=20000");
}

static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    (void)index;
    (void)data;
    const struct search *search = context;
    (void)snprintf(probe->name, sizeof probe->name, "%s", name_of(search, search->burst));
    (void)snprintf(
        probe->preferred, sizeof probe->preferred, "%s", settings_of(search, search->burst, 1));
    (void)snprintf(probe->forced, sizeof probe->forced, "engine.restart.attempts=1");
    if (search->burst.bytes > 0) {
        probe->remedy_needs_failure = true;
        probe->remedy_or_null = hosted_rows_grow_by_key(search->type)
                                    ? SIZE_REMEDY "workload.key_bytes=N"
                                    : SIZE_REMEDY "workload.padding_bytes=N";
    }
}

static void observe(void *data, struct reproducer *reproducer)
{
    uint32_t *largest = data;
    struct text_pool scratch = {0};
    const struct traced_run run = reproducer_traced(reproducer, &scratch);
    for (uint32_t at = 0; at < run.world->journal->count; at++) {
        if (trace_entry(&run, at)->kind == WIRE_ISSUED) {
            const uint32_t rows = trace_message(&run, at)->record_count;
            *largest = rows > *largest ? rows : *largest;
        }
    }
    text_pool_fini(&scratch);
}

static bool take(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    (void)index;
    struct search *search = context;
    search->largest = *(const uint32_t *)outcome->data;
    search->is_over = outcome->verdict != RUN_OK && outcome->verdict != RUN_VACUOUS;
    search->is_cut_short = outcome->verdict == RUN_LIMIT;
    return outcome->verdict != RUN_REFUSED && outcome->verdict != RUN_LIMIT;
}

/* Returns the rows of the largest request, or 0 once the search is over. */
static uint32_t run(struct search *search, struct burst burst)
{
    const struct options *options = search->stages->generator->session->options;
    if (search->is_over || search->status != STATUS_OK || stages_are_over(search->stages)) {
        search->is_over = true;
    } else if (time_budget_ms_until(options->deadline_ms) == 0) {
        search->is_over = search->is_cut_short = true;
    } else {
        search->burst = burst;
        search->is_over = true;
        search->status = stage_run(search->stages,
                                   &(struct stage_batch){.title = "thresholds",
                                                         .count = 1,
                                                         .data_size = sizeof search->largest,
                                                         .context = search,
                                                         .describe = describe,
                                                         .observe = observe,
                                                         .take = take});
    }
    return search->is_over ? 0 : search->largest;
}

/* --- the search -------------------------------------------------------------------------------- */

/* Whether seeds bring a threshold of this kind within reach of a small run. */
static bool is_lowered(const struct search *search, enum limit_kind kind)
{
    const struct generator *generator = search->stages->generator;
    const struct sink_type *sink = generator->settings.sink;
    bool is = limit_rules_drawn(generator, kind) != NULL;
    for (uint32_t i = 0; !is && i < sink->option_count; i++) {
        is = sink->options[i].type ==
                 (kind == LIMIT_SIZES ? SINK_OPTION_BYTES : SINK_OPTION_COUNT) &&
             ruleset_varies(&generator->rules,
                            text_format(search->texts, "option.%s", sink->options[i].key));
    }
    return is;
}

static void keep(const struct search *search, struct burst burst, struct kept_inputs *kept)
{
    const bool is_cheap =
        burst.rows <= KEPT_ROWS_MAX && (uint64_t)burst.rows * burst.bytes <= KEPT_BYTES_MAX;
    if (!search->is_over &&
        (is_cheap || !is_lowered(search, burst.bytes > 0 ? LIMIT_SIZES : LIMIT_COUNTS))) {
        kept_inputs_add(
            kept,
            (struct kept_input){text_format(search->texts, "with %s", name_of(search, burst)),
                                settings_of(search, burst, 2)});
    }
}

/* Returns how many rows a request may have. A sink may send its first rows while it gathers the others,
 * so a request that lacks only a few shows no threshold. */
static uint32_t find_count(struct search *search, struct kept_inputs *kept)
{
    for (uint32_t rows = ROWS_FIRST; rows <= ROWS_MAX; rows *= GROWTH) {
        const uint32_t most = run(search, (struct burst){.rows = rows});
        if (most > rows - rows / 8) {
            continue;
        }
        if (most > 1) {
            (void)run(search, (struct burst){.rows = most});
            (void)run(search, (struct burst){.rows = most + 1});
            keep(search, (struct burst){.rows = most + 1}, kept);
        }
        return most;
    }
    return ROWS_MAX;
}

/* 0 if there is none within reach. */
static uint64_t limit_of(const struct settings *settings)
{
    for (size_t i = 0; i < ARRAY_COUNT(limit_paths); i++) {
        const uint32_t index = settings_find(settings, limit_paths[i]);
        if (index != SETTING_NONE && settings->items[index].initial.number < REACH_BYTES) {
            return settings->items[index].initial.number;
        }
    }
    return 0;
}

/* A request has had `full.rows` rows of `full.bytes`, and no room for another. Returns the largest rows
 * of which it still takes as many. Their other fields are at most twice as large as in JSON. */
static struct burst bisect(struct search *search, struct burst full, uint64_t budget)
{
    const uint32_t row_bytes = full.bytes + 2 * (uint32_t)search->type->rows[0].size;
    uint32_t too_large = full.bytes + row_bytes / full.rows + 1;
    too_large = too_large < ROW_BYTES_MAX ? too_large : ROW_BYTES_MAX;
    const uint64_t cost = (uint64_t)full.rows * full.bytes;
    for (uint32_t step = 1; step <= BISECTION_STEPS && step * cost <= budget &&
                            full.bytes + 1 < too_large && !search->is_over;
         step++) {
        const uint32_t middle = full.bytes + (too_large - full.bytes) / 2;
        const bool fits = run(search, (struct burst){full.rows + 2, middle}) >= full.rows;
        *(fits ? &full.bytes : &too_large) = middle;
    }
    return full;
}

static void find_size(struct search *search, uint32_t rows, struct kept_inputs *kept)
{
    const uint64_t limit = limit_of(&search->stages->generator->settings);
    const uint64_t beyond = limit + limit / 10;
    const uint64_t totals[] = {limit > 0 && beyond < BATCH_BYTES_FIRST ? 0 : BATCH_BYTES_FIRST,
                               beyond};
    const uint32_t usual = run(search, (struct burst){.rows = rows});
    for (size_t i = 0; i < ARRAY_COUNT(totals); i++) {
        const uint64_t share = totals[i] / rows;
        const uint32_t bytes = share < ROW_BYTES_MAX ? (uint32_t)share : ROW_BYTES_MAX;
        const uint32_t most = bytes == 0 ? usual : run(search, (struct burst){rows, bytes});
        if (most > 1 && most < usual) {
            const bool is_near = limit > 0 && (uint64_t)most * bytes >= limit / 3 * 2;
            struct burst full =
                bisect(search, (struct burst){most, bytes}, is_near ? UINT64_MAX : BISECTION_BYTES);
            full.rows++;
            keep(search, full, kept);
        }
        if (most < usual) {
            return;
        }
    }
}

enum status thresholds_find(struct stages *stages, struct kept_inputs *kept)
{
    struct generator *generator = stages->generator;
    struct search search = {.stages = stages,
                            .texts = &generator->session->texts,
                            .type = hosted_type_of(generator->settings.sink)};
    const uint32_t most = find_count(&search, kept);
    if (most > 1 && (search.type->padding[0] != '\0' || !search.type->has_own_rows ||
                     hosted_rows_grow_by_key(search.type))) {
        find_size(&search, most < BATCH_ROWS_MAX ? most : BATCH_ROWS_MAX, kept);
    }
    if (search.is_cut_short) {
        generator->remarks =
            text_format(search.texts,
                        "%sthe search for the sink's largest request did not finish\n",
                        generator->remarks);
    }
    return search.status;
}
