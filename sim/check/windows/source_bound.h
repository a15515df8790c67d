/* The limits of a worker's source as bounds of its windows. They follow from settings, so like a finding of a
 * SQL plan, one that is too short for --survive has no run.
 *
 * - Cloud Tasks. Limit: `retryConfig`, if each attempt fails at once. Default: 100 attempts.
 *   Finding: `loss/source/attempts`.
 * - . Limit: the lifetime of a task. Default: 31 days. Finding: `loss/source/task-lifetime`.
 * - Pub/Sub, Eventarc. Limit: the retention of the subscription or its topic. Default: 7 days; 1
 *   day for a function. Finding: `loss/source/retention`.
 * - . Limit: `deadLetterPolicy`; for a pull, only in an outage in which the worker got a message
 *   again. Default: none. Finding: `stall/source/dead-letter-policy`.
 * - . Limit: `expirationPolicy`; for a push, also with idle input. Default: 31 days; none for a
 *   function. Finding: `loss/source/expiration`.
 * - . Limit: `--no-retry`. Finding: `loss/source/no-retry`.
 * - Kafka. Limit: `retention.ms`. Default: 7 days. Finding: `loss/source/retention`.
 * - . Limit: `offsets.retention.minutes`, in downtime, if the worker declares exactly-once or asks
 *   for the end of its topic. Default: 7 days. Finding: `loss/source/offsets-retention`. */
#ifndef SIM_CHECK_WINDOWS_SOURCE_BOUND_H
#define SIM_CHECK_WINDOWS_SOURCE_BOUND_H

#include "sim/check/windows/windows.h"

/* Call when the window has been measured. */
void source_bound_apply(const struct window_job *job, struct window *window);

/* Whether the source ends the window sooner than --survive allows. */
bool source_bound_fails(const struct window *window);

/* "set by ...; to move it, raise ...". */
const char *source_bound_cause(struct text_pool *texts, const struct source_limit *limit);

/* Add a finding for each such limit, and correct the verdict. */
void source_bound_report(const struct windows *windows_or_null, struct report_run *run);

#endif
