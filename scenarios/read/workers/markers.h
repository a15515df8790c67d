/* A marker is a number of ten digits that only one row of a run has. A worker may rename, add and drop
 * fields, so a row is recognised by its marker, wherever that is in what was stored. */
#ifndef SCENARIOS_READ_WORKERS_MARKERS_H
#define SCENARIOS_READ_WORKERS_MARKERS_H

#include "sim/os/text.h"

#define MARKER_PLACE    "{n}" /* in a sample */
#define MARKER_ROWS_MAX 29999u

/* The sample with the marker of a row, from 1, in each place. */
struct bytes markers_fill(struct text_pool *pool, struct bytes sample, uint32_t row);

/* A number as long as a marker, which takes its place in a field that this row shares with the next. */
struct bytes markers_stand_in(struct text_pool *pool, uint32_t row);

/* Whether a text has the stand-in of this row, or of the one before it. */
bool markers_has_stand_in(struct bytes text, uint32_t row);

/* The row of the first marker in *rest, which then begins after it; 0 if there is none. */
uint32_t markers_next(struct bytes *rest);

/* A JSON object with a place in each of these fields, which are separated by commas. "a.b" is a nested
 * one. A whole number is replaced, a UUID keeps its form, and other text is extended. Empty if a field is
 * missing, or has another type. */
struct bytes markers_add_places(struct text_pool *pool, struct bytes sample, const char *fields);

/* The same for a value on its own, such as a key or a part of a URL. */
const char *markers_add_place(struct text_pool *pool, const char *value);

bool markers_is_named_like_id(const char *path);

/* The lists of fields that could carry the markers of these samples, the likeliest first; NULL last. */
const char *const *
markers_suggest_fields(struct text_pool *pool, const struct bytes *samples, uint32_t count);

#endif
