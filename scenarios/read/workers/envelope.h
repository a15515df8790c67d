/* A sample may wrap its message to give it more than data: an object with "@data", and any of
 * "@attributes", "@key", and "@topic" or "@subscription". */
#ifndef SCENARIOS_READ_WORKERS_ENVELOPE_H
#define SCENARIOS_READ_WORKERS_ENVELOPE_H

#include "sim/core/engine/feed.h"
#include "sim/os/text.h"

#define ENVELOPE_ATTRIBUTES_MAX 100u /* as in Pub/Sub */

/* Replace a wrapped sample by its data. Any other sample stays as it is, and has its marker as its key.
 * Returns NULL, or what is wrong. */
const char *
worker_envelope_open(struct text_pool *pool, struct bytes *sample, struct feed_envelope *envelope);

/* A message with empty data and some attributes keeps its wrapper as its sample, so that the attributes are
 * marked, varied and compared as its fields. It is sent without data. */
bool worker_envelope_has_only_attributes(struct bytes sample);

/* The envelope with the attributes that such a sample has now. For any other sample it is unchanged. */
struct feed_envelope
worker_envelope_for(struct text_pool *pool, struct feed_envelope envelope, struct bytes sample);

/* The envelope with the marker of a row in each place of its key and its values. */
struct feed_envelope
worker_envelope_fill(struct text_pool *pool, struct feed_envelope envelope, uint32_t row);

#endif
