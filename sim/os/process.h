/* Run another program and wait for it. */
#ifndef SIM_OS_PROCESS_H
#define SIM_OS_PROCESS_H

#include "sim/os/text.h"

#include <sys/types.h>

/* Run words[0] with the arguments that follow, NULL-terminated, its standard output and errors
 * written to a file. Its exit status; 128 + n when signal n ended it; -1 when it could not be
 * started. */
int process_run(const char *const *words, const char *log);

/* The same in two steps, with a descriptor as its standard input. The id is negative if there is no process. */
pid_t process_spawn(const char *const *words, int input, const char *log);
int process_wait(pid_t pid);

/* Like process_run, with what it writes to standard output kept in the pool; standard errors are shared.
 * More than 64 MiB are cut off. */
int process_read(const char *const *words, struct text_pool *texts, struct bytes *output);

/* The same, with these bytes as its standard input. */
int process_filter(const char *const *words,
                   struct bytes input,
                   struct text_pool *texts,
                   struct bytes *output);

#endif
