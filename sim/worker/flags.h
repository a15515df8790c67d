/* The part of a command line that describes a worker. */
#ifndef SIM_WORKER_FLAGS_H
#define SIM_WORKER_FLAGS_H

#include "scenarios/read/options.h"
#include "sim/os/text.h"
#include "sim/worker/flink_job/command.h"

#define SAVED_SERVER "server: " /* begins the note of a saved failure that names its real servers */

#define WORKER_MEMBER_TEXT(name) const char *name;
#define WORKER_MEMBER_FLAG(name) bool name;

/* Each text is NULL if it was not given. */
struct worker_flags {
    const char *const *words;                    /* the command; NULL last */
    const struct flink_job_command *job_or_null; /* that has made the command */
#define X(...)
#define W(id, name, placeholder, value, ...) WORKER_MEMBER_##value
#include "scenarios/read/options.def"
#undef X
    const char *migrations;     /* in place of `schema`, if that is a folder */
    const char *const *volumes; /* NULL last */
    bool repeats_run_on_models; /* the command's saved failure used no real server */
    const char *const
        *archived_words_or_null; /* the command, if `words` names the history of an archive */
    bool repeats_run;            /* the command replays, shrinks or explains a saved failure */
    bool is_debugged;            /* by `debug`, or `replay --debug-port` */
    bool shows_details;          /* --verbose, or a long report */
    const char *out;             /* the folder for saved files */
    struct bytes history; /* the content of the file that stands in for the command; or empty */
};

/* If the options name a whole Flink job, or the words after "--" are a command, move them and the flags above to options->worker_or_null, and name
 * the worker in their place. `is_subject` says that the command takes its sink as an argument, not with
 * --sink. Returns NULL, or what is wrong. */
const char *worker_flags_take(struct text_pool *pool, struct options *options, bool is_subject);

/* The flags and the command, to end another command line with. */
const char *worker_flags_selection(struct text_pool *pool, const struct worker_flags *flags);

#endif
