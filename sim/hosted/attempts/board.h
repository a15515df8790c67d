/* What the runs of a hosted sink have to tell the user besides their results. It lies in memory that
 * all worker processes share. */
#ifndef SIM_HOSTED_ATTEMPTS_BOARD_H
#define SIM_HOSTED_ATTEMPTS_BOARD_H

#include "sim/hosted/attempts/seen_site.h"
#include "sim/os/text.h"

#include <stdatomic.h>

#define BOARD_NOTES_MAX  24u
#define BOARD_NOTE_SIZE  240u
#define BOARD_COUNTS_MAX 32u
#define BOARD_ASKED_MAX  256u
#define BOARD_EVENTS_MAX 4096u
#define BOARD_TRACE_SIZE 16384u

/* How a run went, to compare a repetition with. */
struct board_sample {
    uint64_t seed;
    uint64_t digest;
    bool has_violation;
    uint32_t event_count;
    struct {
        uint32_t digest;   /* of all before the event */
        uint32_t position; /* of the journal's next entry */
    } events[BOARD_EVENTS_MAX];
};

/* How often something happened, by subject. The last entry takes what does not fit. */
struct board_counts {
    struct board_count {
        char subject[BOARD_NOTE_SIZE];
        char detail[BOARD_NOTE_SIZE]; /* the first in alphabetical order */
        uint64_t count;
    } items[BOARD_COUNTS_MAX];
    uint32_t count;
};

enum board_answer {
    BOARD_UNKNOWN = 0,
    BOARD_YES,
    BOARD_NO,
};

struct board {
    _Atomic enum board_answer optional_field; /* whether the sink stores it */
    bool is_silent;                           /* board_fail never asks for a message */
    atomic_flag lock;
    /* set while no worker runs */
    bool is_open;          /* runs leave notes, samples and violations */
    bool awaits_review;    /* from board_open to review_finish */
    uint64_t sample_every; /* about one run in this many is sampled */
    /* read once the workers have ended */
    struct {
        char text[BOARD_NOTE_SIZE];
        uint64_t runs;
    } notes[BOARD_NOTES_MAX];
    uint32_t note_count;
    struct board_counts restarts;    /* that the sink caused, by call and type of exception */
    struct board_counts breaches;    /* runs, by the name of a condition that the sink broke */
    struct board_counts upgrades;    /* runs, by the subjects in sides.h */
    uint64_t asked[BOARD_ASKED_MAX]; /* see board_add_asked */
    atomic_uint asked_count;
    struct board_counts growing; /* notes on collections, with the trial that each needs */
    struct seen_site sites[CALL_SITES_MAX];
    uint32_t site_count;
    uint64_t violation_seed; /* the lowest, and the end of its journal */
    char violation_trace[BOARD_TRACE_SIZE];
    /* Why the child cannot go on. While it is set, no run is made. */
    char failure[BOARD_NOTE_SIZE];
    bool has_sweep_failed; /* see board_close */
    atomic_uint costly_runs;
    bool cannot_judge;        /* that failure is a payload that cannot be read */
    atomic_bool has_question; /* a run got no verdict, and a declaration would give it one */
    bool has_linkage_error;
    atomic_bool has_shared_jvm; /* a JVM that has served another check has made runs of this one */
    atomic_bool has_built_job;  /* in some run, the test's own methods threw nothing */
    atomic_bool has_read_row;   /* this and the next are for row_sharing.h */
    atomic_bool has_shared_row;
    uint32_t repeated; /* of the samples, by review_finish */
    uint32_t agreed;
    uint32_t sample_capacity;
    uint32_t sample_count;
    struct board_sample samples[];
};

/* NULL if there is no memory. */
struct board *board_create(uint32_t sample_capacity);
void board_destroy(struct board *board);

/* Forget the last sweep, and have the runs of the next leave their notes, samples and violations. */
void board_open(struct board *board, uint64_t sample_every);

/* Later runs are no part of the sweep. No other worker may be running. If the sweep found a violation,
 * a failure that ended it is cleared, so that a new child can show that violation again. */
void board_close(struct board *board);

/* Count one more run for a note. */
void board_note(struct board *board, const char *text);

/* Take a note back, while no worker runs. */
void board_remove_note(struct board *board, const char *text);

/* Add one to a subject of the board's restarts or breaches, if the board is open. */
void board_count(struct board *board,
                 struct board_counts *counts,
                 const char *subject,
                 const char *detail);

/* The verdict has this question with each of these triggers, so later runs need make no twin for it. Only the process
 * that counts the runs may add one, because a run that has asked may yet be discarded. */
void board_add_asked(struct board *board, const char *id, const char *triggers);
bool board_has_asked(const struct board *board, const char *id, const char *trigger);

/* Keeps the best run for each site. */
void board_add_site(struct board *board, const struct seen_site *site);

/* Keeps those with the lowest seeds. */
void board_add_sample(struct board *board, const struct board_sample *sample);
bool board_wants_violation(const struct board *board, uint64_t seed);
void board_add_violation(struct board *board, uint64_t seed, const char *trace);

/* True for the first failure. */
bool board_fail(struct board *board, const char *why);

#endif
