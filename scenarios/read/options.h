/* The command line of one command, read and checked. */
#ifndef SCENARIOS_READ_OPTIONS_H
#define SCENARIOS_READ_OPTIONS_H

#include "sim/core/tape/fault.h"
#include "sim/os/seeds.h"

#include <stddef.h>
#include <stdio.h>

enum option_id {
    OPTION_NONE = 0,
#define X(id, ...) OPTION_##id,
#include "scenarios/read/options.def"
#undef X
    OPTION_COUNT,
};

/* A list of options, ended by OPTION_NONE. */
#define OPTIONS(...) ((const enum option_id[]){__VA_ARGS__, OPTION_NONE})

#define OPTION_MESSAGE_SIZE 320
#define VOLUMES_MAX         8u
#define SETS_MAX            128u
#define JOBS_MAX            256u
#define DEVIATIONS_MAX      8u

/* The member for each kind of value in options.def. A switch is only noted in `given`. */
#define OPTION_MEMBER_SWITCH
#define OPTION_MEMBER_FLAG(name)
#define OPTION_MEMBER_TEXT(name)                const char *name;
#define OPTION_MEMBER_NUMBER(name, least, most) uint64_t name;
#define OPTION_MEMBER_DURATION(name)            nanos name;
#define OPTION_MEMBER_WINDOW(name)              nanos name;
#define OPTION_MEMBER_MARGIN(name)              int64_t name; /* in nanoseconds */
#define OPTION_MEMBER_OWN(type, name, allowed)  type name;
#define OPTION_MEMBER_REPEATED(name, most, allowed)                                                \
    const char *name##s[most];                                                                     \
    size_t name##_count;

/* Without its option, a member is zero, except for those that options_parse gives a default. */
struct options {
    const char *program; /* argv[0], for commands that replay */
    const char *const *arguments;
    size_t argument_count;
    size_t trailing_count;    /* of these, how many came after "--" */
    bool given[OPTION_COUNT]; /* those on the command line */
#define X(id, name, placeholder, value, ...) OPTION_MEMBER_##value
#include "scenarios/read/options.def"
#undef X
    nanos hosted_hang_after;                    /* set by hosted_adjust */
    struct spares *spares_or_null;              /* JVMs that checks share */
    const struct worker_flags *worker_or_null;  /* set by worker_flags_take */
    struct change_ledger *ledger_or_null;       /* shared by the checks of a project, for --base */
    struct check_outcome *outcome_or_null;      /* of a check in sinkproof.yaml */
    const struct fetched_jars *fetched_or_null; /* for --flink, --upgrade-flink and --kafka */
    const char *check_names_or_null; /* of all checks in sinkproof.yaml, separated by spaces */
    /* The flags by which a printed command refers to this check, and whether it needs no others. */
    const char *check_selection_or_null;
    bool is_check_selection_whole;
    bool fuzzes;          /* the check is that of `fuzz` */
    uint64_t deadline_ms; /* of the time limit, as wall_milliseconds; 0: none */
};

static inline bool option_is_given(const struct options *options, enum option_id id)
{
    return options->given[id];
}

/* Read the arguments behind the command's name. allowed: OPTIONS(...). argument_min, argument_max:
 * how many words beside options. The words of argv are borrowed and reordered: arguments come
 * first. ERR_OK, or ERR_INVALID with a line in message that names argument, value and what is
 * allowed. */
struct options_rule {
    const char *command;
    const enum option_id *allowed;
    size_t argument_min;
    size_t argument_max;
    const char *arguments; /* "SCENARIO...", for messages */
};
MUST_USE enum err options_parse(const struct options_rule *rule,
                                const char **words,
                                size_t word_count,
                                struct options *options,
                                char message[OPTION_MESSAGE_SIZE]);

enum option_group {
    OPTION_GROUP_NONE = 0,
    OPTION_GROUP_PROGRAM,
    OPTION_GROUP_SETTINGS,
    OPTION_GROUP_ROWS,
    OPTION_GROUP_DESTINATION,
    OPTION_GROUP_PROMISE,
    OPTION_GROUP_UPGRADE,
    OPTION_GROUP_SEARCH,
    OPTION_GROUP_REPORT,
    OPTION_GROUP_COUNT,
};

/* What options.def says of an option. */
struct option_text {
    const char *name;
    const char *placeholder_or_null;
    enum option_group group;
    const char *kinds;
    const char *commands;
    const char *sentence;
};

const struct option_text *option_text(enum option_id id);

/* "--seeds". */
const char *option_name(enum option_id id);

/* The option that a word names, or OPTION_NONE, with what stands behind its '=' if it has one. */
enum option_id option_find(const char *word, const char **value_or_null);

bool option_may_repeat(enum option_id id);

/* kind: "worker", "job", "sql", "flink", "connect", "python" or "c". */
bool option_is_for(enum option_id id, const char *kind);

bool option_is_of_command(enum option_id id, const char *command);

/* List the options that a command takes, ended by OPTION_NONE. */
void options_of_command(const char *command, enum option_id allowed[OPTION_COUNT]);

/* The seeds that --seeds, --for and --seed-from ask for; by default so many from 1. */
struct seed_range options_seeds(const struct options *options, uint64_t count);

/* "seeds", "pct", "mixed", of enum policy_kind; and back: ERR_OK or ERR_NOT_FOUND. */
const char *policy_name(uint8_t kind);
MUST_USE enum err policy_parse(const char *name, uint8_t *kind);

#endif
