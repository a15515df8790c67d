#include "scenarios/src/hosted/worker/learning/job_trial.h"

#include "scenarios/src/hosted/worker/learning/lines.h"

#include <string.h>

#define FIRST_PATIENCE  SECONDS(20) /* waiting costs time, and most jobs need none */
#define LONG_PATIENCE   MINUTES(65) /* for windows of an hour in processing time */
#define SETTLING_MARGIN SECONDS(2)

static bool is_job(const struct learning *learning)
{
    return worker_is_flink_job(&learning->worker->terms);
}

static void adopt_graph(struct learning *learning)
{
    struct worker *worker = learning->worker;
    const struct flink_graph *graph = &worker->graph;
    worker->graph.is_adopted = true;
    worker->terms.input.checkpoint_interval = graph->interval;
    if (learning->flags->guarantee == NULL && graph->count > 0 &&
        graph->exactly_once_count == graph->count) {
        struct worker_flags *flags = text_memory(learning->texts, 1, sizeof *flags);
        learning->flags = memcpy(flags, learning->flags, sizeof *flags);
        flags->guarantee = "exactly-once";
    }
    if (graph->lines != NULL) {
        (void)fprintf(stderr, "The graph of %s shows:\n", worker->hosted->name);
    }
    for (const struct flink_graph_line *line = graph->lines; line != NULL; line = line->next) {
        lines_say(line->label, line->text);
    }
}

void job_trial_begin(const struct learning *learning)
{
    if (is_job(learning) && !learning->worker->terms.input.habits.job.is_known) {
        learning->worker->terms.input.patience = FIRST_PATIENCE;
    }
}

bool job_trial_observe(struct learning *learning)
{
    struct worker *worker = learning->worker;
    if (!is_job(learning)) {
        return false;
    }
    if (!worker->graph.is_adopted && worker->graph.count > 0) {
        adopt_graph(learning);
    }
    const struct worker_routes *routes = learning->routes;
    struct worker_input *input = &worker->terms.input;
    if (input->patience == FIRST_PATIENCE && worker->graph.count > 0) {
        input->patience = 0;
        return learning->stored_count < routes->record_count ||
               learning->reading.seen.job.needed_drain ||
               routes->output_count < worker->graph.sink_count;
    }
    if (worker->graph.count > 0 && worker->graph.sink_count == 0 && routes->output_count == 0 &&
        routes->unmarked_or_null == NULL && learning->reading.outcome.ending == FEED_ALL_RELEASED) {
        worker->graph.refusal_or_null =
            "its sinks only print or discard, and no operator wrote to a "
            "service, so there is nothing to judge";
        return false;
    }
    const bool may_need_time = routes->output_count == 0 && routes->unmarked_or_null == NULL &&
                               learning->reading.outcome.ending == FEED_ALL_RELEASED &&
                               input->patience == 0;
    input->patience = may_need_time ? LONG_PATIENCE : input->patience;
    return may_need_time;
}

void job_trial_settle(const struct learning *learning)
{
    struct worker_input *input = &learning->worker->terms.input;
    const struct flink_job_sightings *seen = &learning->reading.seen.job;
    if (is_job(learning) && learning->reading.outcome.ending == FEED_ALL_RELEASED) {
        input->habits.job.is_known = true;
        input->habits.job.cannot_rescale = !seen->can_rescale;
        input->habits.job.needs_drain = seen->needed_drain;
        input->habits.job.settling_time =
            seen->delay + seen->delay / 2 + input->checkpoint_interval + SETTLING_MARGIN;
    }
}

const char *job_trial_refusal(const struct learning *learning)
{
    return learning->worker->graph.refusal_or_null;
}

void job_trial_announce(const struct learning *learning)
{
    for (const struct flink_graph_line *line = learning->worker->graph.lines; line != NULL;
         line = line->next) {
        if (line->is_caution) {
            lines_keep_caution(learning, line->label, line->text);
        }
    }
    if (learning->worker->terms.input.habits.job.needs_drain) {
        lines_caution(
            learning,
            "event time",
            "its last rows wait for a watermark, so each run ends by draining the job. In "
            "production, an idle partition or subtask holds them back, unless the source "
            "has an idle timeout");
    }
}
