#include "sim/check/stages/pacing.h"

#include "sim/sweep/time_budget.h"

#include <inttypes.h>
#include <string.h>

#define FIRST_TURN_RUNS 8u

void pacing_init(struct pacing *pacing)
{
    const struct options *options = pacing->stages->generator->session->options;
    const uint64_t left_ms = time_budget_ms_until(options->deadline_ms);
    if (left_ms != UINT64_MAX) {
        pacing->runs_end_ms = options->deadline_ms - left_ms / TIME_BUDGET_RESERVE;
    }
}

/* It grows with each new finding and each new trigger. */
static uint64_t news_of(const struct summary *summary)
{
    uint64_t news = summary->finding_count;
    for (uint32_t i = 0; i < summary->finding_count; i++) {
        news += strlen(summary->findings[i].triggers.text);
    }
    return news;
}

void pacing_add_turn(struct pacing *pacing, enum source_kind kind, struct forecast_turn turn)
{
    const struct summary *summary = pacing->stages->summary;
    forecast_add(&pacing->sources[kind], turn);
    if (news_of(summary) != pacing->news) {
        pacing->news = news_of(summary);
        pacing->runs_at_news = summary->runs;
    }
}

bool pacing_has_enough(const struct pacing *pacing)
{
    const struct sweep *sweep = pacing->stages->sweep;
    return pacing->patience > 0 && pacing->news > 0 &&
           (sweep->seeds_taken >= pacing->patience || sweep->patience.is_used_up) &&
           sweep->summary.runs - pacing->runs_at_news >= pacing->patience;
}

uint64_t pacing_ms_left(const struct pacing *pacing)
{
    return time_budget_ms_until(pacing->runs_end_ms);
}

uint32_t pacing_fit_turn(const struct pacing *pacing, enum source_kind kind, uint32_t runs)
{
    if (pacing->runs_end_ms == 0) {
        return runs;
    }
    const uint32_t jobs = pacing->stages->generator->session->options->jobs;
    const uint64_t fitting =
        forecast_runs_within(&pacing->sources[kind], pacing_ms_left(pacing) / 2);
    const uint64_t known = fitting == UINT64_MAX ? FIRST_TURN_RUNS : fitting;
    const uint64_t most = known > jobs ? known : jobs;
    return most < runs ? (uint32_t)most : runs;
}

/* If nothing new turns up, the cells and the seeds share what is left of the patience. */
static void expect_early_end(const struct pacing *pacing, struct forecast_stage *sources)
{
    const struct sweep *sweep = pacing->stages->sweep;
    const uint64_t quiet = sweep->summary.runs - pacing->runs_at_news;
    const uint64_t done = quiet < sweep->seeds_taken ? quiet : sweep->seeds_taken;
    const uint64_t most = done < pacing->patience ? pacing->patience - done : 0;
    for (enum source_kind kind = SOURCE_CHECKLIST; kind <= SOURCE_SEEDS; kind++) {
        sources[kind].runs_left = sources[kind].runs_left < most ? sources[kind].runs_left : most;
    }
}

void pacing_show(const struct pacing *pacing)
{
    const struct stages *stages = pacing->stages;
    const struct options *options = stages->generator->session->options;
    struct forecast_stage sources[SOURCE_COUNT];
    memcpy(sources, pacing->sources, sizeof sources);
    if (pacing->patience > 0 && pacing->news > 0) {
        expect_early_end(pacing, sources);
    }
    struct progress_forecast forecast = {.done = stages->summary->runs,
                                         .deadline_ms = options->deadline_ms};
    if (options->duration == 0) {
        forecast.total = forecast.done + sources[SOURCE_CHECKLIST].runs_left +
                         sources[SOURCE_SEEDS].runs_left + sources[SOURCE_WINDOWS].runs_left;
        forecast.ms_left = forecast_ms_left(sources, SOURCE_COUNT);
    } else if (forecast.deadline_ms == 0) {
        forecast.deadline_ms =
            wall_milliseconds() + options->duration / NANOS_PER_MS - stages->sweep->elapsed_ms;
    }
    progress_expect(stages->progress_or_null, forecast);
}

const char *pacing_left_out(const struct pacing *pacing)
{
    static const struct {
        const char *before;
        const char *noun;
        uint32_t runs_of_each;
    } words[SOURCE_COUNT] = {[SOURCE_CHECKLIST] = {"about ", "fault case", 1},
                             [SOURCE_SEEDS] = {"", "seed", 1},
                             [SOURCE_WINDOWS] = {"", "recovery window", PACING_RUNS_OF_WINDOW}};
    struct text_pool *texts = &pacing->stages->generator->session->texts;
    const char *list = NULL;
    const char *last = NULL;
    for (enum source_kind kind = SOURCE_CHECKLIST; kind < SOURCE_COUNT; kind++) {
        const uint64_t count = pacing->sources[kind].runs_left / words[kind].runs_of_each;
        if (count > 0) {
            list = list == NULL ? last : text_format(texts, "%s, %s", list, last);
            last = text_format(texts,
                               "%s%" PRIu64 " %s%s",
                               words[kind].before,
                               count,
                               words[kind].noun,
                               count == 1 ? "" : "s");
        }
    }
    if (last == NULL || stages_are_over(pacing->stages)) {
        return NULL;
    }
    list = list == NULL ? last : text_format(texts, "%s and %s", list, last);
    if (pacing_has_enough(pacing) || pacing->stages->sweep->patience.is_used_up) {
        return text_format(texts,
                           "%s, because the last runs found nothing new; they run once the "
                           "findings are fixed or accepted",
                           list);
    }
    return pacing->runs_end_ms == 0
               ? NULL
               : text_format(texts, "%s, for which --time-limit left no time", list);
}
