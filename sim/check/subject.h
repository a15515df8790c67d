/* What `check` takes as its argument: a built-in sink, a plugin, a class, a Python file, a connector's
 * settings, or one table of a SQL job. `timing` and `explore` take the same beside scenarios. */
#ifndef SIM_CHECK_SUBJECT_H
#define SIM_CHECK_SUBJECT_H

#include "sim/check/generator/generator.h"

struct check_subject {
    struct options options; /* with the sink, and a default for --out */
    struct session session;
    struct generator generator;
};

/* Whether the first argument is one, rather than a scenario. */
bool check_subject_is_named(const struct options *options);

/* For a scenario: false, after a line on standard error, if a flag is given that needs a subject. */
bool check_subject_flags_are_absent(const char *command, const struct options *options);

/* STATUS_OK, or another status with a line on standard error. Close it in any case. */
MUST_USE enum status check_subject_open(struct check_subject *subject,
                                        const char *command,
                                        const struct options *options);
void check_subject_close(struct check_subject *subject);

#endif
