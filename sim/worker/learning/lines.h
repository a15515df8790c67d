/* The lines below "The trial run showed", on standard error. */
#ifndef SIM_WORKER_LEARNING_LINES_H
#define SIM_WORKER_LEARNING_LINES_H

#include "sim/worker/learning/state.h"

void lines_say(const char *label, const char *text);

/* A caution limits the verdict, so the report has it too. */
void lines_caution(const struct learning *learning, const char *label, const char *text);

/* The same for a line that has been printed. */
void lines_keep_caution(const struct learning *learning, const char *label, const char *text);

#endif
