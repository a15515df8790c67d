#include "sim/sweep/exploration/anchors.h"

#include "sim/os/buffer.h"

#include <stdlib.h>

/* What both policies know of the run in progress. */
struct follower {
    const struct reproducer *reproducer;
    uint32_t position; /* of the next journal entry */
    uint32_t starts;
    uint32_t checkpoints;
    uint32_t after;
};

static struct anchor_place
place_of(struct follower *follower, const struct choice_site *site, lane who)
{
    const struct world *world = reproducer_world(follower->reproducer);
    for (; world != NULL && follower->position < world->journal->count; follower->position++) {
        const struct journal_entry *entry = journal_at(world->journal, follower->position);
        if (entry->kind == HOST_JOB_STARTED || entry->kind == HOST_REGION_STARTED) {
            follower->starts++;
            follower->checkpoints = 0;
        }
        follower->checkpoints += entry->kind == HOST_CHECKPOINT_COMPLETED ? 1 : 0;
        follower->after =
            (uint32_t)entry->kind << 8 | (entry->kind == WIRE_ISSUED ? entry->code : 0u);
    }
    const uint8_t kind = site->outcomes[1].kind;
    if (kind == FAULT_READING) {
        return (struct anchor_place){.key = site->key, .lane = who}; /* a run draws it once */
    }
    return (struct anchor_place){site->key,
                                 who,
                                 follower->starts,
                                 follower->checkpoints,
                                 kind == FAULT_CRASH ? follower->after : 0};
}

static bool is_same_place(const struct anchor_place *a, const struct anchor_place *b)
{
    return a->key == b->key && a->lane == b->lane && a->starts == b->starts &&
           a->checkpoints == b->checkpoints && a->after == b->after;
}

static const struct causes *
run_policy(struct reproducer *reproducer, uint64_t identity, void *context, choice_policy *policy)
{
    const struct run_request request = {
        .choice = {.mode = CHOICE_POLICY,
                   .identity = identity,
                   .policy = policy,
                   .policy_context = context},
        .keep_trace = true,
    };
    (void)reproducer_run_for_causes(reproducer, &request);
    return reproducer_causes(reproducer, &request);
}

struct recorder {
    struct follower follower;
    const struct tape *tape;
    struct anchors anchors;
    struct buffer places; /* of all draws */
};

static uint32_t
record(void *context, const struct choice_site *site, lane who, uint32_t ordinal, uint32_t mask)
{
    struct recorder *recorder = context;
    const struct anchor_place place = place_of(&recorder->follower, site, who);
    const struct tape_entry *entry = tape_find(
        recorder->tape, &(struct tape_entry){.key = site->key, .lane = who, .ordinal = ordinal});
    *BUFFER_ADD(&recorder->places, struct anchor_place) = place;
    if (entry == NULL || (mask >> entry->value & 1) == 0) {
        return 0;
    }
    struct anchor *anchor = &recorder->anchors.items[recorder->anchors.count++];
    *anchor = (struct anchor){
        .place = place,
        .value = entry->value,
        .kind = site->outcomes[entry->value].kind,
        .position = recorder->follower.position,
        .request = entry->span_kind == SPAN_REQUEST ? entry->span : 0,
    };
    for (uint32_t i = 0; i + 1 < BUFFER_COUNT(&recorder->places, struct anchor_place); i++) {
        anchor->earlier +=
            is_same_place(BUFFER_AT(&recorder->places, struct anchor_place, i), &place) ? 1 : 0;
    }
    return entry->value;
}

struct anchors
anchors_of_tape(struct text_pool *texts, struct reproducer *reproducer, const struct tape *tape)
{
    struct recorder recorder = {
        .follower.reproducer = reproducer,
        .tape = tape,
        .anchors = {text_memory(texts, (size_t)tape->count + 1, sizeof(struct anchor)),
                    0,
                    tape->identity},
    };
    (void)run_policy(reproducer, tape->identity, &recorder, record);
    buffer_fini(&recorder.places);
    return recorder.anchors;
}

struct player {
    struct follower follower;
    const struct anchors *anchors;
    uint32_t *draws; /* by anchor: at its place, so far */
};

static uint32_t
play(void *context, const struct choice_site *site, lane who, uint32_t ordinal, uint32_t mask)
{
    (void)ordinal;
    struct player *player = context;
    const struct anchor_place place = place_of(&player->follower, site, who);
    uint32_t value = 0;
    for (uint32_t i = 0; i < player->anchors->count; i++) {
        const struct anchor *anchor = &player->anchors->items[i];
        if (is_same_place(&anchor->place, &place) && player->draws[i]++ == anchor->earlier) {
            value = anchor->value;
        }
    }
    return (mask >> value & 1) != 0 ? value : 0;
}

const struct causes *anchors_run(struct reproducer *reproducer, const struct anchors *anchors)
{
    struct player player = {
        .follower.reproducer = reproducer,
        .anchors = anchors,
        .draws = memory_take(((size_t)anchors->count + 1) * sizeof(uint32_t)),
    };
    const struct causes *causes = run_policy(reproducer, anchors->identity, &player, play);
    free(player.draws);
    return causes;
}
