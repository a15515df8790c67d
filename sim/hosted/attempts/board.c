#include "sim/hosted/attempts/board.h"

#include "sim/os/words.h"
#include "sim/os/workers.h"
#include "sinks/base/digest.h"

#include <sched.h>
#include <stdio.h>
#include <string.h>

/* A worker that is killed may leave the lock taken. What it guards is only advice, so go on then. */
#define LOCK_TRIES_MAX 100000u

static void lock(struct board *board)
{
    for (uint32_t i = 0; i < LOCK_TRIES_MAX && atomic_flag_test_and_set(&board->lock); i++) {
        (void)sched_yield();
    }
}

static void unlock(struct board *board)
{
    atomic_flag_clear(&board->lock);
}

/* A text that does not fit ends in "...". */
static void keep(char *place, size_t capacity, const char *text)
{
    if ((size_t)snprintf(place, capacity, "%s", text) >= capacity) {
        memcpy(place + capacity - sizeof("..."), "...", sizeof("..."));
    }
}

static size_t board_size(uint32_t sample_capacity)
{
    return sizeof(struct board) + sample_capacity * sizeof(struct board_sample);
}

struct board *board_create(uint32_t sample_capacity)
{
    struct board *board = workers_memory(board_size(sample_capacity));
    if (board != NULL) {
        board->sample_capacity = sample_capacity;
    }
    return board;
}

void board_destroy(struct board *board)
{
    workers_memory_free(board, board_size(board->sample_capacity));
}

void board_open(struct board *board, uint64_t sample_every)
{
    memset(board->notes, 0, sizeof(board->notes));
    board->note_count = 0;
    board->restarts.count = 0;
    board->breaches.count = 0;
    board->upgrades.count = 0;
    board->growing.count = 0;
    board->site_count = 0;
    board->asked_count = 0;
    board->sample_count = 0;
    board->violation_trace[0] = '\0';
    board->sample_every = sample_every;
    board->is_open = true;
    board->awaits_review = true;
}

void board_close(struct board *board)
{
    if (board->is_open && board->violation_trace[0] != '\0' && !board->cannot_judge) {
        board->has_sweep_failed = board->failure[0] != '\0';
        board->failure[0] = '\0';
        atomic_store(&board->costly_runs, 0);
    }
    board->is_open = false;
    atomic_flag_clear(&board->lock); /* a worker may have been killed while it held the lock */
}

void board_note(struct board *board, const char *text)
{
    char kept[BOARD_NOTE_SIZE];
    keep(kept, sizeof(kept), text);
    lock(board);
    uint32_t index = 0;
    while (index < board->note_count && strcmp(board->notes[index].text, kept) != 0) {
        index++;
    }
    if (index >= BOARD_NOTES_MAX - 1) {
        index = BOARD_NOTES_MAX - 1;
        keep(kept, sizeof(kept), "further notes");
    }
    memcpy(board->notes[index].text, kept, sizeof(kept));
    board->notes[index].runs++;
    board->note_count += index == board->note_count;
    unlock(board);
}

void board_remove_note(struct board *board, const char *text)
{
    for (uint32_t i = 0; i < board->note_count; i++) {
        if (strcmp(board->notes[i].text, text) == 0) {
            board->notes[i] = board->notes[--board->note_count];
            board->notes[board->note_count].runs = 0;
        }
    }
}

/* Sorted by subject, so that the order of the workers does not show. */
void board_count(struct board *board,
                 struct board_counts *counts,
                 const char *subject,
                 const char *detail)
{
    if (!board->is_open) {
        return;
    }
    struct board_count new = {0};
    keep(new.subject, sizeof(new.subject), subject);
    keep(new.detail, sizeof(new.detail), detail);
    lock(board);
    struct board_count *item = counts->items;
    const struct board_count *end = item + counts->count;
    while (item < end && strcmp(item->subject, new.subject) < 0) {
        item++;
    }
    if (item < end && strcmp(item->subject, new.subject) == 0) {
        keep(new.detail,
             sizeof(new.detail),
             strcmp(item->detail, detail) < 0 ? item->detail : detail);
        new.count = item->count;
    } else if (counts->count < BOARD_COUNTS_MAX) {
        memmove(item + 1, item, (size_t)(end - item) * sizeof(*item));
        counts->count++;
    } else {
        item = &counts->items[BOARD_COUNTS_MAX - 1];
        new = (struct board_count){.subject = "~ others", .count = item->count};
    }
    new.count++;
    *item = new;
    unlock(board);
}

static uint64_t key_of_question(const char *id, struct bytes trigger)
{
    return digest_fold(digest_bytes(bytes_of_text(id)), digest_bytes(trigger));
}

static bool has_key(const struct board *board, uint64_t key)
{
    bool has = false;
    for (uint32_t i = board->asked_count; i > 0 && !has; i--) {
        has = board->asked[i - 1] == key;
    }
    return has;
}

void board_add_asked(struct board *board, const char *id, const char *triggers)
{
    struct bytes rest = bytes_of_text(triggers);
    do {
        const uint64_t key = key_of_question(id, words_split(&rest, ','));
        if (board->asked_count < BOARD_ASKED_MAX && !has_key(board, key)) {
            board->asked[board->asked_count] = key;
            board->asked_count++;
        }
    } while (rest.size > 0);
}

bool board_has_asked(const struct board *board, const char *id, const char *trigger)
{
    return has_key(board, key_of_question(id, bytes_of_text(trigger)));
}

void board_add_sample(struct board *board, const struct board_sample *sample)
{
    lock(board);
    struct board_sample *highest = board->samples;
    for (uint32_t i = 1; i < board->sample_count; i++) {
        highest = board->samples[i].seed > highest->seed ? &board->samples[i] : highest;
    }
    if (board->sample_count < board->sample_capacity) {
        board->samples[board->sample_count] = *sample;
        board->sample_count++;
    } else if (board->sample_count > 0 && sample->seed < highest->seed) {
        *highest = *sample;
    }
    unlock(board);
}

bool board_wants_violation(const struct board *board, uint64_t seed)
{
    return board->violation_trace[0] == '\0' || seed < board->violation_seed;
}

void board_add_violation(struct board *board, uint64_t seed, const char *trace)
{
    lock(board);
    if (board_wants_violation(board, seed)) {
        board->violation_seed = seed;
        keep(board->violation_trace, sizeof(board->violation_trace), trace);
    }
    unlock(board);
}

bool board_fail(struct board *board, const char *why)
{
    lock(board);
    const bool is_first = board->failure[0] == '\0';
    if (is_first) {
        keep(board->failure, sizeof(board->failure), why);
    }
    unlock(board);
    return is_first && !board->is_silent;
}

void board_add_site(struct board *board, const struct seen_site *site)
{
    lock(board);
    uint32_t i = 0;
    while (i < board->site_count && board->sites[i].label.key.code != site->label.key.code) {
        i++;
    }
    if (i < board->site_count ? seen_site_is_better(site, &board->sites[i]) : i < CALL_SITES_MAX) {
        board->sites[i] = *site;
        board->site_count += i == board->site_count ? 1 : 0;
    }
    unlock(board);
}
