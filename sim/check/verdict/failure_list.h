/* The catalogue of failures as text: all of it, and what a check leaves out. */
#ifndef SIM_CHECK_VERDICT_FAILURE_LIST_H
#define SIM_CHECK_VERDICT_FAILURE_LIST_H

#include "sim/os/text.h"

#include <stdio.h>

struct hosted_type;

void failure_list_print(FILE *file);

/* A line for each documented failure that is never injected at the sink's destination. */
const char *failure_list_untested(struct text_pool *pool, const struct hosted_type *type);

/* A line for those that the sink's failure policy rules out, or "". */
const char *failure_list_spared(struct text_pool *pool, const struct hosted_type *type);

/* A bit for the status code of each failure that the catalogue injects for a sink. */
uint32_t failure_list_codes(const struct hosted_type *type);

#endif
