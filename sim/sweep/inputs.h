/* The fingerprint of everything that a stored result depends on, so that results of different
 * inputs are never joined: "scenario=X records=X sink=X oracles=X policy=X version=X". A plugin
 * counts by its bytes, a built-in sink by its name and the version. */
#ifndef SIM_SWEEP_INPUTS_H
#define SIM_SWEEP_INPUTS_H

#include "sim/sweep/json_input.h"
#include "sim/sweep/session.h"

const char *inputs_of(struct session *session, const struct scenario *scenario);

/* The same and the running binary, for the state of a search that another build cannot continue. */
const char *inputs_with_build(struct session *session, const struct scenario *scenario);

/* The digest of a file's bytes; 0 if it cannot be read. */
uint64_t inputs_file_digest(const char *path_or_null);

/* The name of the first part that differs, such as "sink", or NULL. */
const char *inputs_difference(struct text_pool *texts, const char *a, const char *b);

/* Whether a version, such as 0.4.0, precedes this program's. */
bool inputs_is_earlier_release(struct bytes version);

/* The earlier release whose fingerprint a text has, or empty. No part of it can be compared with today's. */
struct bytes inputs_earlier_release(struct bytes text);

/* Warn that a file was written without a fingerprint, as by 0.1.0. */
void inputs_warn_missing(const char *path);

/* Compare the fingerprint in an object of a result file with *known, which is NULL for the first
 * shard and is then set. A difference is reported and fails the input. */
void inputs_join(struct json_input *input, json_t *object, const char **known);

#endif
