/* Reads the events of Debezium, Canal and Maxwell as inserts, updates and deletes of rows. */
#ifndef SCENARIOS_READ_LOAD_CHANGE_EVENTS_H
#define SCENARIOS_READ_LOAD_CHANGE_EVENTS_H

#include "scenarios/read/load/json_rows.h"
#include "sim/os/buffer.h"

bool change_events_fit(struct bytes first_row);

/* Replace the events by the rows that they change, and add an enum sink_change for each row to
 * changes, as one byte. An update that changes the key becomes a delete and an insert. *key may start
 * with the envelope's path, as in "after.id", which is removed. ERR_OK, ERR_INVALID, ERR_LIMIT. */
MUST_USE enum err change_events_unwrap(struct reader *reader,
                                       const char **key,
                                       struct json_rows *rows,
                                       struct buffer *changes);

/* The text that a row follows in an event for this change. A closing brace ends the event. */
const char *change_events_opening(enum sink_change change);

#endif
