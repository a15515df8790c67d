/* A file of --records that is a program. What it prints are the samples. */
#ifndef SIM_WORKER_LEARNING_SAMPLE_PROGRAM_H
#define SIM_WORKER_LEARNING_SAMPLE_PROGRAM_H

#include "scenarios/read/text_file.h"
#include "sim/worker/instance.h"

/* Whether the file may be executed, and is a script or an ELF program. */
bool sample_program_exists(const char *path);

/* Returns NULL, or the problem. The caller frees the text in either case. */
const char *sample_program_run(struct worker *worker, const char *path, struct text_file *text);

#endif
