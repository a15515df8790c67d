/* The first exception of a run, which the trial run of `check` shows. A linkage error in any run ends the
 * check, because it says nothing about the sink. */
#ifndef SIM_HOSTED_OBSERVERS_FIRST_ERROR_H
#define SIM_HOSTED_OBSERVERS_FIRST_ERROR_H

#include <jansson.h>

#include <stdbool.h>

#define FIRST_ERROR_TEXT_SIZE 2048u

struct hosted;
struct sink_type;

/* Plain values. The texts are empty if nothing was thrown, and end in "..." if they were cut. */
struct first_error {
    char exception[FIRST_ERROR_TEXT_SIZE]; /* "put threw ..." */
    char advice[FIRST_ERROR_TEXT_SIZE];    /* about the class path, if the host has any */
    char stack[4 * FIRST_ERROR_TEXT_SIZE];
    bool is_accidental; /* such as a failed cast, which nobody throws on purpose */
};

/* Look at any reply of the host. */
void first_error_hear(struct hosted *hosted, json_t *reply);

/* That of the last run of a hosted sink in this process. */
const struct first_error *first_error_of(const struct sink_type *sink);

#endif
