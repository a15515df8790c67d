/* The user's sample messages, and the places of their markers. */
#ifndef SIM_WORKER_LEARNING_SAMPLES_H
#define SIM_WORKER_LEARNING_SAMPLES_H

#include "sim/worker/learning/state.h"

/* Read the samples and their envelopes. Returns NULL, or the problem. */
const char *samples_read(struct learning *learning);

/* A sample as the user wrote it, for a message. */
const char *samples_shown(const struct learning *learning, uint32_t sample);

/* Whether the user has given it a place for a marker. */
bool samples_have_place(const struct learning *learning, uint32_t sample);

/* The lists of fields that could carry the markers, the likeliest first; NULL last. */
const char *const *samples_field_lists(const struct learning *learning);

/* Put the samples into the terms, with places in these fields. Returns NULL, or the problem. */
const char *samples_mark(struct learning *learning, const char *fields_or_null);

#endif
