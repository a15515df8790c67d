#include "sim/worker/learning/evidence.h"

#include "reports/story/journal/log_lines.h"
#include "reports/story/journal/trace_text.h"
#include "scenarios/read/workers/markers.h"
#include "sim/os/words.h"
#include "sim/worker/learning/refusal.h"
#include "sim/worker/runs.h"

#include <inttypes.h>
#include <string.h>

#define REFUSALS_SHOWN 20u
#define WARNINGS_SHOWN 4u

static void add(struct text_pool *texts, const char **lines, const char *label, const char *text)
{
    *lines = text_format(texts, "%s\n  %-8s %s", *lines, label, text);
}

/* --- requests ---------------------------------------------------------------------------------- */

/* The responses of one call with one status. Requests without rows must also be equal. */
struct refusal {
    uint32_t first;
    uint32_t issued;
    uint32_t count;
    bool is_overcome;
};

static bool is_same_call(const struct traced_run *run, uint32_t a, uint32_t b)
{
    const struct printed_message *first = trace_message(run, a);
    const struct printed_message *second = trace_message(run, b);
    return first->method == second->method &&
           (first->record_count > 0 || strcmp(first->text, second->text) == 0);
}

/* Returns the number of refused requests for which the list has no room. */
static uint32_t list_refusals(const struct traced_run *run, struct refusal list[REFUSALS_SHOWN])
{
    uint32_t others = 0;
    for (uint32_t at = 0; at < run->world->journal->count; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        /* A long poll ends in one of these, and what is not modelled is listed by itself. */
        if (entry->kind != WIRE_ANSWERED || entry->code == PORT_CANCELLED ||
            entry->code == PORT_DEADLINE_EXCEEDED || entry->code == PORT_UNIMPLEMENTED) {
            continue;
        }
        const uint32_t issued = trace_find(run, WIRE_ISSUED, entry->request, at);
        const bool is_error = trace_is_error(run, at);
        uint32_t i = 0;
        for (; i < REFUSALS_SHOWN && list[i].count > 0; i++) {
            const bool is_same = is_same_call(run, list[i].issued, issued);
            list[i].is_overcome |= is_same && !is_error;
            if (is_same && is_error && trace_entry(run, list[i].first)->code == entry->code) {
                break;
            }
        }
        if (is_error && i == REFUSALS_SHOWN) {
            others++;
        } else if (is_error) {
            list[i] = list[i].count == 0
                          ? (struct refusal){at, issued, 1, false}
                          : (struct refusal){list[i].first, issued, list[i].count + 1, false};
        }
    }
    return others;
}

static uint32_t service_bit_of_write(const struct traced_run *run, uint32_t issued)
{
    const struct port_method *method = trace_message(run, issued)->method;
    const struct model_type *model = run->world->services[trace_entry(run, issued)->service].type;
    for (uint32_t i = 0; i < SERVED_COUNT && method != NULL; i++) {
        if (served_services[i]->model == model &&
            words_contain(served_services[i]->write_methods, bytes_of_text(method->name))) {
            return UINT32_C(1) << i;
        }
    }
    return 0;
}

static void add_refusals(const struct traced_run *run, struct trial_evidence *evidence)
{
    struct refusal list[REFUSALS_SHOWN] = {{0}};
    const uint32_t others = list_refusals(run, list);
    for (uint32_t i = 0; i < REFUSALS_SHOWN && list[i].count > 0; i++) {
        evidence->refusing_services |=
            list[i].is_overcome ? 0 : service_bit_of_write(run, list[i].issued);
        evidence->has_refusal |= !list[i].is_overcome;
        add(run->texts,
            &evidence->facts,
            "refused:",
            text_format(run->texts,
                        "%s%s%s",
                        trace_call(run, list[i].first),
                        list[i].count > 1
                            ? text_format(run->texts, ", %" PRIu32 " times", list[i].count)
                            : "",
                        list[i].is_overcome ? "; a later one succeeded" : ""));
    }
    if (others > 0) {
        add(run->texts,
            &evidence->facts,
            "refused:",
            text_format(run->texts, "%" PRIu32 " further requests", others));
    }
}

static void add_lacks(const struct learning *learning, struct trial_evidence *evidence)
{
    struct text_pool *texts = learning->texts;
    const struct worker *worker = learning->worker;
    if (worker->go.refusal_or_null != NULL) {
        add(texts,
            &evidence->facts,
            "time:",
            text_format(texts, "real, because %s", worker->go.refusal_or_null));
    }
    if (worker->resources.problem[0] != '\0') {
        add(texts, &evidence->facts, "lacks:", worker_runs_lack(learning->worker));
    }
    for (struct bytes rest = buffer_bytes(&worker->trial_record.notes); rest.size > 0;) {
        struct bytes note = words_split(&rest, '\n');
        const bool is_unserved = words_skip(&note, "UNIMPLEMENTED: ");
        add(texts,
            &evidence->facts,
            is_unserved ? "lacks:" : "seen:",
            text_format(texts,
                        "%s%s",
                        is_unserved ? "sinkproof does not model " : "",
                        text_copy(texts, note)));
        evidence->has_lack |= is_unserved;
    }
    for (struct bytes rest = buffer_bytes(&worker->trial_record.hosts); rest.size > 0;) {
        add(texts,
            &evidence->facts,
            "lacks:",
            text_format(texts,
                        "sinkproof serves nothing at %s",
                        text_copy(texts, words_split(&rest, '\n'))));
        evidence->has_lack = true;
    }
}

/* --- output ------------------------------------------------------------------------------------ */

/* The last lines are often of a shutdown, long after the cause. Errors come before warnings. */
static const char *first_errors(struct text_pool *texts, struct bytes output)
{
    const char *found[WARNINGS_SHOWN];
    uint32_t count = 0;
    const char *lines = "";
    for (int takes_warnings = 0; takes_warnings <= 1; takes_warnings++) {
        for (struct bytes rest = output; rest.size > 0 && count < WARNINGS_SHOWN;) {
            struct text_pool scratch = {0};
            const char *line = log_take_warning(&scratch, &rest);
            bool is_new = line != NULL && (takes_warnings || line[line[0] == '['] != 'W');
            for (uint32_t i = 0; i < count && is_new; i++) {
                is_new = !log_are_alike(found[i], line);
            }
            if (is_new) {
                found[count++] = text_format(texts, "%s", line);
                lines = text_format(texts, "%s\n  | %s", lines, line);
            }
            text_pool_fini(&scratch);
        }
    }
    return count == 0 ? "" : text_format(texts, "\n  its first errors and warnings:%s", lines);
}

static const char *last_lines(struct text_pool *texts, const char *log_or_null)
{
    struct bytes log = bytes_of_text(log_or_null == NULL ? "" : log_or_null);
    const char *text = log.size == 0 ? "" : "\n  its last output:";
    for (struct bytes previous = {0}; log.size > 0;) {
        struct bytes line = words_split(&log, '\n');
        if (bytes_equal(line, previous)) {
            continue;
        }
        previous = line;
        const char *indent = words_skip(&line, "\t") ? "    " : "";
        text = text_format(texts, "%s\n  | %s%s", text, indent, words_printable(texts, line));
    }
    return text;
}

/* --- all --------------------------------------------------------------------------------------- */

/* Of two trials that came equally far, one that met a lack of sinkproof tells more: the other may have failed
 * at something that sinkproof then made up. */
static uint32_t progress_of(const struct learning *learning)
{
    const struct worker_routes *routes = learning->routes;
    const struct worker *worker = learning->worker;
    const uint32_t stage = routes->output_count > 0            ? 4
                           : routes->read_count > 0            ? 3
                           : worker->terms.source != FEED_NONE ? 2
                                                               : 1;
    return 2 * stage +
           (worker->seen.unserved_or_null != NULL || worker->trial_record.hosts.size > 0 ? 1 : 0);
}

void evidence_keep(struct learning *learning, const struct traced_run *run)
{
    struct worker *worker = learning->worker;
    struct text_pool *texts = learning->texts;
    struct trial_evidence *evidence = &learning->furthest;
    if (progress_of(learning) < evidence->progress) {
        evidence->is_last = false;
        return;
    }
    const struct bytes output = buffer_bytes(&worker->trial_record.output);
    /* A later trial that gets no further may fail at something that sinkproof has made up for it. */
    const struct bytes earlier =
        progress_of(learning) == evidence->progress ? evidence->output : (struct bytes){0};
    const char *first = log_first_exception(texts, earlier);
    const char *own = log_first_exception(texts, output);
    const bool keeps_earlier = first != NULL && (own == NULL || strcmp(first, own) != 0);
    const char *both = text_format(
        texts, "%s%s", keeps_earlier ? text_copy(texts, earlier) : "", text_copy(texts, output));
    *evidence = (struct trial_evidence){
        .progress = progress_of(learning),
        .obstacle = refusal_obstacle(learning),
        .is_last = true,
        .facts = "",
        .log = text_format(texts,
                           "%s%s",
                           first_errors(texts, output),
                           last_lines(texts, worker->seen.log_or_null)),
        .output = keeps_earlier
                      ? bytes_of_text(both)
                      : (struct bytes){(const uint8_t *)text_copy(texts, output), output.size},
    };
    if (keeps_earlier) {
        add(texts,
            &evidence->facts,
            "first:",
            text_format(texts, "an earlier trial run raised %s", first));
    }
    if (worker->seen.status != 0) {
        add(texts,
            &evidence->facts,
            "exit:",
            text_format(texts, "status %d%s", worker->seen.status, worker->seen.exception));
    }
    add_lacks(learning, evidence);
    add_refusals(run, evidence);
    learning->request_count = run->world->kind_counts[WIRE_ISSUED];
    if (evidence->obstacle.what_or_null != NULL) {
        evidence->cause = trial_cause_find(learning);
    }
    if (push_refusal(worker->push, texts) != NULL) {
        add(texts, &evidence->facts, "push:", push_refusal(worker->push, texts));
    }
    if (worker->terms.source != FEED_NONE) {
        add(texts,
            &evidence->facts,
            "row:",
            words_printable(texts, markers_fill(texts, worker->terms.samples[0], 1)));
    }
    evidence->facts =
        text_format(texts,
                    "%s%s",
                    evidence->facts,
                    surroundings_advice(&worker->surroundings, worker->seen.unreached_or_null));
}
