/* The runs without faults that the comparison of a run may ask for. */
#ifndef SIM_JUDGE_FINAL_TWINS_H
#define SIM_JUDGE_FINAL_TWINS_H

#include "sim/judge/final/state.h"

/* A bug may need a large batch or a bad message, and no fault. The run's own twin has that bug too, so only a
 * slow twin can excuse a value that follows its message. */
enum twin_kind {
    TWIN_NONE = 0,
    TWIN_OWN,  /* the run's scenario: its messages, keys, partitions, pace and starting clock */
    TWIN_LONG, /* so many good messages in small batches, by the clock of the trial run */
    TWIN_SLOW, /* the same, and the last one comes when the run's clock showed a given time */
};

struct twin_order {
    enum twin_kind kind;
    uint32_t message_count;
    nanos time; /* since the start of the run */
};

struct twins {
    void *context;
    /* NULL if it has not been made yet. The comparison then stops, and is repeated once it has. */
    const struct final_state *(*find_or_null)(void *context, struct twin_order order);
    /* Whether a twin could still change what is reported about the question with this id. */
    bool (*is_open)(void *context, const char *id);
};

#endif
