/* The lines below "The trial run showed", on standard error. */
#ifndef SIM_WORKER_LEARNING_LINES_H
#define SIM_WORKER_LEARNING_LINES_H

#include "sim/os/questions.h"
#include "sim/worker/learning/state.h"

/* Where the messages come from and go to, or what a user must know before the runs begin. */
void lines_say(const char *label, const char *text);

/* How the runs are made and judged. Only a long report prints it. */
void lines_detail(const struct learning *learning, const char *label, const char *text);

/* A detail that no run can reach. The report lists it as not tested. */
void lines_limit(const struct learning *learning, const char *label, const char *text);

/* The same for a line that has been printed. */
void lines_keep_limit(const struct learning *learning, const char *label, const char *text);

/* A question that the trial run raises. */
void lines_ask(const struct learning *learning, struct report_question question);

#endif
