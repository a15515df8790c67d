/* Compares a source file line by line, for the languages whose hosts compare nothing: JavaScript and Go. */
#ifndef SIM_CHECK_BASE_LINES_H
#define SIM_CHECK_BASE_LINES_H

#include "sim/check/base/build.h"

#include <jansson.h>

/* Whether it is a worker's own source in one of these. */
bool lines_are_compared(const char *file);

/* The whole file as one changed method of change.h, which the caller owns; NULL if `diff` fails. */
json_t *lines_compare(struct text_pool *texts, const char *file, struct base_pair paths);

#endif
