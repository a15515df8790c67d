#include "sim/sweep/exploration/focus.h"

#include "reports/story/cause/diagnosis.h"
#include "sim/sweep/exploration/anchors.h"

#define CHOICES_MAX 4096u /* each draw searches them all */

/* The faults that a try keeps, from the fewest on. None keeps an order, a latency or what follows the harm. */
enum breadth {
    /* Those of the chain's requests, and of the job from the chain's first attempt on. */
    BREADTH_CHAIN = 0,
    BREADTH_CHAIN_EARLY, /* the same, with the faults of requests moved to the first requests */
    BREADTH_JOB,         /* also those of the job before that */
    BREADTH_ALL,
    BREADTH_COUNT,
};

/* Where the chain lies in its run. */
struct extent {
    uint32_t first_start; /* the number of the start that it follows */
    uint32_t last;        /* position */
    bool *has_request;    /* by anchor */
};

static struct extent extent_of(const struct traced_run *run,
                               const struct finding *finding,
                               const struct anchors *anchors)
{
    /* The whole chain of a row also has faults of other rows, and attempts that a restart has undone. */
    const struct diagnosis narrow = diagnose_step(run, finding);
    const bool is_of_row = narrow.chain.record != 0 && finding->other == 0;
    const struct diagnosis diagnosis = is_of_row ? narrow : diagnose(run, finding);
    const uint32_t first =
        diagnosis.class == FINDING_LOSS && diagnosis.handed != NO_POSITION ? diagnosis.handed : 0;
    struct extent extent = {
        .last = diagnosis.step == STEP_FAILURE ? diagnosis.position : finding->position,
        .has_request = text_memory(run->texts, (size_t)anchors->count + 1, sizeof(bool)),
    };
    bool has_begun = false;
    for (uint32_t at = 0; at < run->world->journal->count; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        has_begun |= at >= first && diagnosis.chain.has[at];
        extent.first_start +=
            !has_begun && (entry->kind == HOST_JOB_STARTED || entry->kind == HOST_REGION_STARTED)
                ? 1
                : 0;
        for (uint32_t i = 0; diagnosis.chain.has[at] && i < anchors->count; i++) {
            extent.has_request[i] |= anchors->items[i].request == entry->request;
        }
    }
    return extent;
}

static struct anchors select_faults(struct text_pool *texts,
                                    const struct anchors *all,
                                    const struct extent *extent,
                                    enum breadth breadth)
{
    const uint32_t skipped =
        breadth <= BREADTH_CHAIN_EARLY && extent->first_start > 1 ? extent->first_start - 1 : 0;
    struct anchors kept = {
        text_memory(texts, (size_t)all->count + 1, sizeof *kept.items), 0, all->identity};
    uint32_t moved = 0;
    for (uint32_t i = 0; i < all->count; i++) {
        struct anchor anchor = all->items[i];
        const bool is_of_run = anchor.place.starts == 0;
        /* An outage that began at another request may go on to hit the chain. */
        const bool is_related =
            anchor.place.starts > skipped && (anchor.request == 0 || anchor.kind == FAULT_OUTAGE ||
                                              extent->has_request[i] || breadth == BREADTH_ALL);
        if (anchor.kind != FAULT_ORDER && anchor.kind != FAULT_LATENCY &&
            anchor.position <= extent->last && (is_of_run || is_related)) {
            anchor.place.starts -= is_of_run ? 0 : skipped;
            if (breadth == BREADTH_CHAIN_EARLY && anchor.request != 0 && !is_of_run) {
                anchor.place.checkpoints = 0;
                anchor.earlier = moved++;
            }
            kept.items[kept.count++] = anchor;
        }
    }
    return kept;
}

static bool are_equal(const struct anchors *a, const struct anchors *b)
{
    bool is_equal = a->items != NULL && a->count == b->count;
    for (uint32_t i = 0; is_equal && i < a->count; i++) {
        is_equal = a->items[i].earlier == b->items[i].earlier &&
                   a->items[i].place.checkpoints == b->items[i].place.checkpoints &&
                   a->items[i].place.starts == b->items[i].place.starts;
    }
    return is_equal;
}

bool focus_tape(struct text_pool *texts,
                struct reproducer *reproducer,
                const struct culprit *culprit,
                struct tape *tape)
{
    if (tape->count > CHOICES_MAX) {
        return false;
    }
    reproducer_keep_details(reproducer);
    const struct anchors all = anchors_of_tape(texts, reproducer, tape);
    const struct finding *finding = reproducer_find(reproducer, culprit);
    if (finding == NULL) {
        return false;
    }
    const struct traced_run run = reproducer_traced(reproducer, texts);
    const struct extent extent = extent_of(&run, finding, &all);
    struct anchors tried = {0};
    for (unsigned breadth = 0; breadth < BREADTH_COUNT; breadth++) {
        const struct anchors kept = select_faults(texts, &all, &extent, breadth);
        if (are_equal(&tried, &kept) || kept.count == all.count) {
            continue;
        }
        tried = kept;
        (void)anchors_run(reproducer, &kept);
        if (reproducer_find(reproducer, culprit) != NULL) {
            const struct tape recorded = reproducer_recorded(reproducer);
            *tape =
                (struct tape){text_memory(texts, (size_t)recorded.count + 1, sizeof *tape->entries),
                              recorded.count,
                              recorded.count,
                              recorded.identity};
            for (uint32_t i = 0; i < recorded.count; i++) {
                tape->entries[i] = recorded.entries[i];
            }
            return true;
        }
    }
    return false;
}
