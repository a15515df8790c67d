#include "sim/worker/flink_job/operators.h"

#include "sim/core/engine/engine.h"
#include "sim/core/engine/feed_plan.h"

static uint64_t number_in(const json_t *report, const char *key)
{
    const json_int_t number = json_integer_value(json_object_get(report, key));
    return number < 0 ? 0 : (uint64_t)number;
}

static nanos duration_in(const json_t *report, const char *key)
{
    return nanos_mul(NANOS_PER_MS, number_in(report, key));
}

static void
keep_text(struct text_pool *texts, const json_t *json, const char *key, const char **kept)
{
    const char *text = json_string_value(json_object_get(json, key));
    if (*kept == NULL && text != NULL) {
        char *copy = text_format(texts, "%s", text);
        for (char *at = copy; *at != '\0'; at++) {
            if ((unsigned char)*at < ' ') {
                *at = ' ';
            }
        }
        *kept = copy;
    }
}

static void keep(struct flink_operators *operators, struct text_pool *texts, const json_t *report)
{
    const json_t *sinks = json_object_get(report, "sink_rows");
    for (uint32_t i = 0; i < json_array_size(sinks) && i < FLINK_SINKS_MAX; i++) {
        const json_t *sink = json_array_get(sinks, i);
        keep_text(texts, sink, "name", &operators->sinks[i].name);
        operators->sinks[i].has_rows |= json_is_true(json_object_get(sink, "has_rows"));
        operators->sink_count += i == operators->sink_count && operators->sinks[i].name != NULL;
    }
    operators->has_event_time |= json_is_true(json_object_get(report, "event_time"));
    operators->has_checkpoint |= number_in(report, "checkpoint") > 0;
    operators->shortest_ttl =
        time_limit_shorter(operators->shortest_ttl, duration_in(report, "ttl_ms"));
    operators->shortest_timer =
        time_limit_shorter(operators->shortest_timer, duration_in(report, "timer_ms"));
    keep_text(texts, report, "uncommitted", &operators->uncommitted_or_null);
    keep_text(texts, report, "conflict", &operators->conflict_or_null);
    keep_text(texts, report, "mode_conflict", &operators->mode_conflict_or_null);
}

static void note(const struct sink_env *env, enum flink_job_event event, uint64_t amount)
{
    if (amount > 0) {
        flink_job_take_report(env, &(struct flink_job_report){.event = event, .amount = amount});
    }
}

void flink_operators_see(struct flink_operators *operators,
                         struct text_pool *texts,
                         const struct sink_env *env,
                         const json_t *report)
{
    struct world *world = half_of(env)->job->world;
    struct feed *feed = feed_of(world);
    time_limits_note(&world->limits, TIME_LIMIT_STATE, duration_in(report, "ttl_ms"));
    if (!operators->is_settled) {
        keep(operators, texts, report);
    }
    if (number_in(report, "timer_ms") > 0) {
        flink_job_note_timers(feed);
    }
    const json_t *sinks = json_object_get(report, "sink_rows");
    bool is_silent = false;
    for (size_t i = 0; i < json_array_size(sinks); i++) {
        is_silent |= !json_is_true(json_object_get(json_array_get(sinks, i), "has_rows"));
        flink_job_note_silent_sink(feed, is_silent);
    }
    note(env, FLINK_JOB_DROPS_LATE_ROWS, number_in(report, "late_rows"));
    note(env, FLINK_JOB_STATE_EXPIRES, duration_in(report, "expired_ttl_ms"));
    if (feed_plan(feed)->habits.job.has_conflict && number_in(report, "job") == 1 &&
        feed_reader_of(env).attempt == 1) {
        host_note_broken_condition(env, operators->conflict_or_null);
    }
}
