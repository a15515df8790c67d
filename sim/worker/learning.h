/* The trial run of a worker. Without faults, it shows the worker's source, where its rows go, and which
 * samples it filters out. It does not show what is right: a row that is missing there, while another made
 * from the same sample is stored, is lost. */
#ifndef SIM_WORKER_LEARNING_H
#define SIM_WORKER_LEARNING_H

#include "sim/os/status.h"
#include "sim/worker/flags.h"
#include "sim/worker/instance.h"

/* Fill in the worker's terms and type, and print them on standard error. STATUS_USAGE, after an
 * explanation, if its rows cannot be followed. */
MUST_USE enum status worker_learn(struct worker *worker, const struct worker_flags *flags);

#endif
