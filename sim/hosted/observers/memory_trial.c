#include "sim/hosted/observers/memory_trial.h"

#include "sim/core/engine/job.h"
#include "sim/hosted/observers/leaks.h"
#include "sim/os/words.h"

#include <stdio.h>

/* The counts come after this many parts of the input. In the largest trial, a cache with the default
 * bound is full before the last two. */
#define PARTS 24u
static const uint32_t count_after[] = {3, 7, 14, 21, 23};

bool memory_trial_prepare(struct memory_trial *trial, const struct hosted_operator *op)
{
    if (op->run.env_or_null != NULL) {
        trial->kind = (enum memory_trial_kind)host_job(op->run.env_or_null)->memory_trial;
        trial->entries_max = host_job(op->run.env_or_null)->entries_max;
    }
    const struct world *world = op->hosted->run.world;
    const uint32_t rows = world->kind_counts[HOST_ACCEPTED];
    if (trial->kind != MEMORY_TRIAL_NONE && op->hosted->shared.has_memory &&
        trial->asked == trial->heard && trial->asked < ARRAY_COUNT(count_after) &&
        rows > trial->rows &&
        rows >= host_record_count(world) / PARTS * count_after[trial->asked]) {
        trial->asked++;
        trial->rows = rows;
        hosted_say(op->hosted, json_pack("{s:s}", "op", "memory"));
    }
    return trial->kind != MEMORY_TRIAL_NONE;
}

/* Since the last count, it must have gained at least half as many entries for each row as overall. */
static bool has_grown(const struct memory_trial *trial, const char *name, int64_t size)
{
    json_t *before = json_object_get(trial->sizes_or_null, name);
    const int64_t gain = size - json_integer_value(before);
    const uint32_t first = trial->kind == MEMORY_TRIAL_DESTINATIONS ? 1 : 0;
    return (before != NULL || trial->heard <= first) && gain > 0 &&
           2 * gain * trial->rows >= size * (trial->rows - trial->result.rows);
}

/* Until the first count, all rows have one destination. */
static bool follows_rows(const struct memory_trial *trial, int64_t size)
{
    return trial->kind == MEMORY_TRIAL_DESTINATIONS && trial->heard == 0 && 2 * size >= trial->rows;
}

static void report(const struct memory_trial *trial, struct hosted *hosted)
{
    static const enum journal_kind units[] = {[MEMORY_TRIAL_STEADY] = HOST_RECORD,
                                              [MEMORY_TRIAL_OUTAGE] = HOST_ACCEPTED,
                                              [MEMORY_TRIAL_BACKLOG] = HOST_BARRIER,
                                              [MEMORY_TRIAL_DESTINATIONS] = WORLD_CREATED};
    hosted->leaks->is_found = true;
    WORLD_DETAIL(hosted->run.world, .text = bytes_of_text(trial->result.name));
    world_note(hosted->run.world,
               (struct journal_entry){.kind = HOST_CONTRACT,
                                      .code = CONTRACT_LEAK,
                                      .lane = lane_make(LANE_RUN, 0),
                                      .value = (uint64_t)trial->result.size,
                                      .a = trial->result.extent,
                                      .b = units[trial->kind]});
}

/* A collection comes before those inside it, and is the one to name if it is too large itself. */
void memory_trial_hear(struct memory_trial *trial, struct hosted *hosted, json_t *collections)
{
    const uint32_t requests = hosted->run.world->kind_counts[WIRE_ISSUED];
    trial->first_requests = trial->heard == 0 ? requests : trial->first_requests;
    const bool has_sent = trial->kind == MEMORY_TRIAL_BACKLOG && requests > trial->first_requests;
    const struct world *world = hosted->run.world;
    const bool is_by_destination = trial->kind == MEMORY_TRIAL_DESTINATIONS;
    if (is_by_destination && world->kind_counts[HOST_HALF_FAILED] > 0) {
        return; /* rows that are read again bring no new destination */
    }
    struct memory_trial_result best = {
        .rows = trial->rows,
        .extent = is_by_destination ? open_route_reached(trial->rows, host_record_count(world))
                                    : trial->rows};
    json_t *sizes = json_object();
    for (size_t i = 0; i < json_array_size(collections); i++) {
        json_t *item = json_array_get(collections, i);
        const char *name =
            words_printable(&hosted->scratch, json_string_bytes(json_object_get(item, "name")));
        const int64_t size = json_integer_value(json_object_get(item, "size"));
        if (follows_rows(trial, size) ||
            json_is_null(json_object_get(trial->sizes_or_null, name))) {
            (void)json_object_set_new(sizes, name, json_null());
            continue;
        }
        const bool grows = !has_sent && has_grown(trial, name, size);
        if (grows) {
            (void)json_object_set_new(sizes, name, json_integer(size));
        }
        const bool is_inside = best.size > 0 && strncmp(name, best.name, strlen(best.name)) == 0;
        const bool is_larger = size > best.size && best.size <= trial->entries_max &&
                               !(is_inside && best.size * PARTS > size && !grows);
        if (grows != best.is_growing ? grows : is_larger) {
            best.is_growing = grows;
            best.size = size;
            (void)snprintf(best.name, sizeof best.name, "%s", name);
        }
    }
    json_decref(trial->sizes_or_null);
    trial->sizes_or_null = sizes;
    best.is_complete = ++trial->heard == ARRAY_COUNT(count_after);
    best.is_leak = best.is_complete && best.is_growing && best.size > trial->entries_max &&
                   best.extent > trial->entries_max;
    trial->result = best;
    if (best.is_leak) {
        report(trial, hosted);
    }
}
