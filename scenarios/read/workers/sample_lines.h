/* A file with one sample message in each line. Such lines may have any text format. */
#ifndef SCENARIOS_READ_WORKERS_SAMPLE_LINES_H
#define SCENARIOS_READ_WORKERS_SAMPLE_LINES_H

#include "sim/os/text.h"

/* The place and cause of the first line that is meant to be JSON and is not; NULL if there is none. */
const char *sample_lines_problem(struct text_pool *texts, const char *path, struct bytes content);

#endif
