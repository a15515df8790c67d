/* The requests of a served run as lines: call, faults, status and the records that were stored. */
#ifndef SIM_SERVE_TIMELINE_H
#define SIM_SERVE_TIMELINE_H

#include "sim/serve/verdict.h"

#include <stdio.h>

/* Add to the story and the suspects of a verdict: the requests that carried the record, and, if it
 * was never stored, those that failed. */
void timeline_of_record(const struct backend *backend,
                        record_id record,
                        struct text_pool *pool,
                        struct served_verdict *verdict);

/* The same for one request. */
void timeline_of_request(const struct backend *backend,
                         uint32_t request,
                         struct text_pool *pool,
                         struct served_verdict *verdict);

/* The same for a client that failed: its last requests. */
void timeline_of_end(const struct backend *backend,
                     struct text_pool *pool,
                     struct served_verdict *verdict);

/* The sequence diagram of the requests that have been added to the story. */
struct report_timeline *timeline_draw(const struct backend *backend,
                                      const struct served_verdict *verdict,
                                      struct text_pool *pool);

/* Every request and checkpoint. */
void timeline_print(const struct backend *backend, FILE *file);

#endif
