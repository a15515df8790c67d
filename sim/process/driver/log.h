/* A file that takes the standard output and standard error of a process. */
#ifndef SIM_PROCESS_DRIVER_LOG_H
#define SIM_PROCESS_DRIVER_LOG_H

#include "sim/os/text.h"

/* A descriptor, or -1. */
int process_log_open(void);

/* Its last lines, each with a newline, without secrets. */
const char *process_log_read(int log, struct text_pool *pool, uint32_t line_count);

#endif
