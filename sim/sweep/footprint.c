#include "sim/sweep/footprint.h"

#include "sim/core/link/call_site.h"
#include "sim/sweep/line_coverage.h"
#include "sinks/base/digest.h"

/* Lanes beyond this share their history, which only blurs the steps of very wide jobs. */
constexpr uint32_t lane_slots = 256;
constexpr uint32_t moment_count = 64;

/* Keeps features of different kinds apart. */
enum feature_kind : uint8_t {
    FEATURE_BRANCH = 0,
    FEATURE_SITE,
    FEATURE_ENTRY,
    FEATURE_MARK,
    FEATURE_MOMENT,        /* at which a kind of fault fired */
    FEATURE_FAULT_AT_SITE, /* a kind of fault hit a request of a call site */
    FEATURE_STEP,          /* two consecutive entries of one lane */
    FEATURE_REACTION,      /* an entry follows a kind of fault, with no progress in between */
    FEATURE_LATER_FAULT,   /* a fault follows another anywhere in the run */
    FEATURE_SIZE,          /* the magnitude of the number of entries of a kind */
};

struct feature {
    enum feature_kind kind;
    uint64_t subject;
    uint64_t detail;
};

static void add(struct footprint *footprint, struct feature feature)
{
    const enum footprint_part part = feature.kind == FEATURE_BRANCH  ? FOOTPRINT_BRANCHES
                                     : feature.kind <= FEATURE_ENTRY ? FOOTPRINT_EVENTS
                                                                     : FOOTPRINT_ORDERINGS;
    const uint64_t digest = digest_fold(digest_mix(feature.kind), feature.subject);
    const uint64_t bit = digest_fold(digest, feature.detail) % footprint_part_bits;
    footprint->words[part][bit / footprint_word_bits] |= UINT64_C(1) << bit % footprint_word_bits;
}

static void add_branch(void *context, uint64_t branch)
{
    add(context, (struct feature){FEATURE_BRANCH, .subject = branch});
}

static void add_marks(struct footprint *footprint, const struct marks *marks)
{
    for (uint32_t id = 0; id < MARK_MAX; id++) {
        if (marks_has(marks, id)) {
            add(footprint, (struct feature){FEATURE_MARK, .subject = id});
        }
    }
    for (uint32_t kind = 0; kind < FAULT_KIND_COUNT; kind++) {
        for (uint32_t moment = 0; moment < moment_count; moment++) {
            if ((marks->moments[kind] >> moment & 1) != 0) {
                add(footprint, (struct feature){FEATURE_MOMENT, kind, moment});
            }
        }
    }
}

/* One feature for each kind of fault in a set of bits. */
static void add_after(struct footprint *footprint, uint32_t faults, struct feature feature)
{
    for (feature.detail = 0; faults >> feature.detail != 0; feature.detail++) {
        if ((faults >> feature.detail & 1) != 0) {
            add(footprint, feature);
        }
    }
}

static bool is_progress(const struct journal_entry *entry)
{
    return entry->kind == HOST_CHECKPOINT_COMPLETED || entry->kind == HOST_OFFSET_COMMIT ||
           entry->kind == HOST_ACKNOWLEDGED;
}

static void add_journal(struct footprint *footprint, const struct world *world)
{
    uint32_t previous[lane_slots] = {0};
    uint32_t recent_faults = 0;
    uint32_t all_faults = 0;
    for (uint32_t at = journal_first(world->journal); at < world->journal->count; at++) {
        const struct journal_entry *entry = journal_at(world->journal, at);
        const uint32_t symbol = (uint32_t)entry->kind << 16 | (uint32_t)entry->code << 8 |
                                (uint32_t)lane_kind_of(entry->lane);
        uint32_t *before = &previous[digest_mix(entry->lane) % lane_slots];
        add(footprint, (struct feature){FEATURE_ENTRY, .subject = symbol});
        add(footprint, (struct feature){FEATURE_STEP, *before, symbol});
        add_after(footprint, recent_faults, (struct feature){FEATURE_REACTION, .subject = symbol});
        *before = symbol;
        recent_faults = is_progress(entry) ? 0 : recent_faults;
        if (entry->kind != HOST_INJECTED || entry->code >= FAULT_KIND_COUNT ||
            !fault_kind_is_fault((enum fault_kind)entry->code)) {
            continue;
        }
        add_after(footprint, all_faults, (struct feature){FEATURE_LATER_FAULT, .subject = symbol});
        recent_faults |= UINT32_C(1) << entry->code;
        all_faults |= recent_faults;
        const struct call_site *site = call_site_of(world, entry->request);
        if (site != NULL) {
            add(footprint, (struct feature){FEATURE_FAULT_AT_SITE, site->key.code, entry->code});
        }
    }
}

void footprint_read(struct footprint *footprint,
                    const struct reproducer *reproducer,
                    struct hosted *hosted_or_null)
{
    const struct world *world = reproducer_world(reproducer);
    if (hosted_or_null != NULL) {
        line_coverage_take_branches(hosted_or_null, footprint, add_branch);
    }
    if (world == NULL) {
        return;
    }
    add_marks(footprint, &reproducer_result(reproducer)->marks);
    add_journal(footprint, world);
    for (const struct call_site *site = call_site_first(world); site != NULL;
         site = site->next_or_null) {
        add(footprint, (struct feature){FEATURE_SITE, .subject = site->key.code});
    }
    for (uint32_t kind = 0; kind < JOURNAL_KIND_COUNT; kind++) {
        const uint64_t magnitude = highest_bit(world->kind_counts[kind] * UINT64_C(2) + 1);
        add(footprint, (struct feature){FEATURE_SIZE, kind, magnitude});
    }
}

uint32_t
footprint_join(struct footprint *whole, const struct footprint *other, enum footprint_part part)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < footprint_part_words; i++) {
        for (uint64_t news = other->words[part][i] & ~whole->words[part][i]; news != 0;
             news &= news - 1) {
            count++;
        }
        whole->words[part][i] |= other->words[part][i];
    }
    return count;
}
