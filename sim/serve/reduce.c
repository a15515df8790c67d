/* Tries no faults, then single suspects, then all of them, then removes ever smaller chunks. */
#include "sim/serve/reduce.h"

#define CONFIRMATIONS 3u
#define SINGLES_MAX   3u

struct search {
    struct lines best;
    uint64_t runs_left;
    bool is_aborted;
    void *context;
    reduce_rerun *rerun;
};

static bool fails_with(struct search *search, struct lines faults)
{
    const enum rerun_result result = search->rerun(search->context, faults);
    search->is_aborted = result == RERUN_ABORTED;
    search->runs_left = search->is_aborted ? 0 : search->runs_left - 1;
    return result == RERUN_FAILS;
}

static bool improves(struct search *search, struct lines faults)
{
    if (faults.count >= search->best.count || search->runs_left <= CONFIRMATIONS ||
        !fails_with(search, faults)) {
        return false;
    }
    search->best = faults;
    return true;
}

/* From the end, because removing a fault removes a retry and so renumbers the later calls. */
static void remove_chunks(struct search *search, size_t chunk, struct text_pool *pool)
{
    for (size_t end = search->best.count; end > 0;) {
        const size_t start = end > chunk ? end - chunk : 0;
        struct lines rest = {0};
        for (size_t i = 0; i < search->best.count; i++) {
            if (i < start || i >= end) {
                lines_add(&rest, pool, search->best.items[i]);
            }
        }
        if (rest.count > 0) {
            (void)improves(search, rest);
        }
        end = start;
    }
}

struct reduction reduce(const struct served_verdict *failure,
                        uint64_t runs_max,
                        struct text_pool *pool,
                        void *context,
                        reduce_rerun *rerun)
{
    struct search search = {
        .best = failure->faults, .runs_left = runs_max, .context = context, .rerun = rerun};
    const struct lines suspects = failure->suspects;
    (void)improves(&search, (struct lines){0});
    for (size_t i = 0; i < suspects.count && i < SINGLES_MAX; i++) {
        (void)improves(&search, (struct lines){&suspects.items[suspects.count - 1 - i], 1});
    }
    if (suspects.count > 1) {
        (void)improves(&search, suspects);
    }
    for (size_t chunk = search.best.count; chunk > 1;) {
        chunk = (chunk + 1) / 2;
        remove_chunks(&search, chunk, pool);
    }
    struct reduction result = {.faults = search.best};
    while (result.confirmations < CONFIRMATIONS && search.runs_left > 0) {
        result.reproduced += fails_with(&search, search.best);
        result.confirmations += !search.is_aborted;
    }
    return result;
}
