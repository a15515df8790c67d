#include "sim/hosted/observers/memory.h"

#include "sim/core/engine/job.h"
#include "sim/hosted/observers/leaks.h"
#include "sim/os/words.h"

#include <inttypes.h>

struct collection {
    const char *name;
    int64_t first_size;
    struct leak_trend trend;
};

static const struct {
    uint32_t interval;
    enum journal_kind unit; /* becomes `b` of the finding's entry */
    const char *proof;      /* the key with which the host says that there is no bound */
    const char *words;
    const char *trial; /* the value of budgets.memory_trial that can settle it */
} series_table[] = {
    [MEMORY_OVER_CHECKPOINTS] = {LEAKS_CHECKPOINT_INTERVAL,
                                 HOST_CHECKPOINT_COMPLETED,
                                 "only_grows",
                                 "checkpoints",
                                 "steady"},
    [MEMORY_OVER_RESTARTS] =
        {LEAKS_FAILOVER_INTERVAL, HOST_JOB_STARTED, "only_grows", "restarts", "none"},
    [MEMORY_IN_OUTAGE] =
        {MEMORY_OUTAGE_INTERVAL, HOST_ACCEPTED, "fills_freely", "rows of an outage", "outage"},
};

void memory_watch_see_response(struct hosted *hosted, const struct port_answer *response)
{
    const bool is_error =
        response->outcome == PORT_OUTCOME_ERROR || response->outcome == PORT_OUTCOME_UNKNOWN;
    hosted->memory->errors = is_error ? hosted->memory->errors + 1 : 0;
    hosted->memory->successes += is_error ? 0 : 1;
}

void memory_watch_prepare(const struct hosted_operator *op)
{
    struct hosted *hosted = op->hosted;
    struct memory_watch *watch = hosted->memory;
    const uint32_t *counts = hosted->run.world->kind_counts;
    if (memory_trial_prepare(&watch->trial, op)) {
        return;
    }
    enum memory_series series = MEMORY_OVER_CHECKPOINTS;
    uint32_t now = counts[HOST_CHECKPOINT_COMPLETED] + counts[HOST_OFFSET_COMMIT];
    uint32_t disturbances = counts[HOST_INJECTED] + counts[HOST_JOB_STOPPED];
    if (host_has_failovers(hosted->run.world)) {
        series = MEMORY_OVER_RESTARTS;
        now = counts[HOST_JOB_STARTED];
        disturbances = counts[HOST_CRASHED] + counts[HOST_ZOMBIE];
    } else if (watch->errors > 0 && counts[HOST_INJECTED] > 0) {
        series = MEMORY_IN_OUTAGE;
        now = counts[HOST_ACCEPTED];
        disturbances = watch->successes + counts[HOST_JOB_STOPPED] + counts[HOST_REGION_STOPPED];
    }
    if (series != watch->series || disturbances != watch->disturbances) {
        watch->series = series;
        watch->disturbances = disturbances;
        watch->counted_at = now;
        watch->collections.size = 0;
    }
    /* A sink may rely on its next flush to stop the input, so one must lie between two counts. */
    const bool is_early =
        series == MEMORY_IN_OUTAGE && (watch->errors == watch->counted_errors ||
                                       hosted->run.now - watch->counted_time <=
                                           host_job(op->run.env_or_null)->checkpoint_interval);
    if (hosted->shared.has_memory && !watch->is_found && !is_early &&
        now - watch->counted_at >= series_table[series].interval) {
        watch->counted_at = now;
        watch->counted_errors = watch->errors;
        watch->counted_time = hosted->run.now;
        hosted_say(hosted, json_pack("{s:s}", "op", "memory"));
    }
}

static struct collection *collection_of(struct hosted *hosted, const char *name, int64_t size)
{
    struct buffer *all = &hosted->memory->collections;
    for (uint32_t i = 0; i < BUFFER_COUNT(all, struct collection); i++) {
        if (strcmp(BUFFER_AT(all, struct collection, i)->name, name) == 0) {
            return BUFFER_AT(all, struct collection, i);
        }
    }
    struct collection *added = BUFFER_ADD(all, struct collection);
    *added = (struct collection){.name = text_copy(&hosted->run.texts, bytes_of_text(name)),
                                 .first_size = size};
    return added;
}

void memory_watch_hear(struct hosted *hosted, json_t *reply)
{
    struct memory_watch *watch = hosted->memory;
    const uint32_t span = LEAKS_RISES * series_table[watch->series].interval;
    json_t *list = json_object_get(reply, "collections");
    if (watch->trial.kind != MEMORY_TRIAL_NONE) {
        memory_trial_hear(&watch->trial, hosted, list);
        return;
    }
    const char *undecided = NULL;
    for (size_t i = 0; i < json_array_size(list) && !watch->is_found; i++) {
        json_t *item = json_array_get(list, i);
        const char *name =
            words_printable(&hosted->scratch, json_string_bytes(json_object_get(item, "name")));
        const int64_t size = json_integer_value(json_object_get(item, "size"));
        struct collection *collection = collection_of(hosted, name, size);
        leak_trend_add(&collection->trend, size);
        if (!leak_trend_is_leak(&collection->trend) || size - collection->first_size < span / 2) {
            continue;
        }
        undecided = undecided != NULL ? undecided : name;
        if (json_is_true(json_object_get(item, series_table[watch->series].proof))) {
            watch->is_found = true;
            WORLD_DETAIL(hosted->run.world, .text = bytes_of_text(name));
            world_note(hosted->run.world,
                       (struct journal_entry){.kind = HOST_CONTRACT,
                                              .code = CONTRACT_LEAK,
                                              .lane = lane_make(LANE_RUN, 0),
                                              .a = span,
                                              .b = series_table[watch->series].unit});
        }
    }
    if (undecided != NULL && !watch->is_found) {
        const char *note = text_format(&hosted->scratch,
                                       "%s kept growing over %" PRIu32 " %s, and may have no bound",
                                       undecided,
                                       span,
                                       series_table[watch->series].words);
        hosted_note(hosted, note);
        board_count(
            hosted->board, &hosted->board->growing, note, series_table[watch->series].trial);
    }
}

void memory_watch_end_run(struct hosted *hosted)
{
    buffer_fini(&hosted->memory->collections);
    json_decref(hosted->memory->trial.sizes_or_null);
    *hosted->memory = (struct memory_watch){.last_trial = hosted->memory->trial.result};
}

struct memory_trial_result memory_watch_last_trial(const struct sink_type *sink)
{
    const struct hosted *hosted = hosted_type_of(sink)->host.context;
    return hosted->memory->last_trial;
}
