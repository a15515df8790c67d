/* Bugs in published software. They annotate findings, and never change a verdict. */
#ifndef SIM_CHECK_FINDINGS_KNOWN_BUGS_H
#define SIM_CHECK_FINDINGS_KNOWN_BUGS_H

#include "reports/records.h"
#include "scenarios/read/contracts/type.h"
#include "scenarios/read/options.h"
#include "sim/os/text.h"

#include <stdio.h>

/* Texts may have `code` as in Markdown. The members from `jars` on are words separated by spaces. */
struct known_bug {
    const char *software;
    const char *versions;          /* in which it was seen */
    const char *what;              /* goes wrong */
    const char *needs;             /* options and events */
    const char *avoid_or_null;     /* what a user can do about it */
    const char *link_or_null;      /* to its ticket or fix, or else to the code */
    const char *command;           /* finds it with sinkproof */
    const char *confirmed_or_null; /* how, outside sinkproof's models */
    const char *assumes_or_null;   /* what the service must do for it, and nobody has measured */
    const char *program_or_null;   /* in this repository, which shows it without sinkproof */
    /* A finding matches if it meets all of these. Without `jars` none does. */
    const char *jars; /* shell patterns: one matches a file on the class path */
    const char *code; /* the package of the code that did the harm; empty for a bug of the engine */
    const char *models;   /* shell patterns: one matches the model of the destination */
    const char *findings; /* shell patterns: one matches the finding's id */
    /* The rest may be left out. Each of their words must occur; A|B is either. */
    const char *sql;      /* in the subject's SQL */
    const char *settings; /* in the settings that the failure needs */
    const char
        *names; /* in the sink's exception, stack or lines, or among the names of the run's steps */
    const char *events;  /* in the journal; see reports/story/facts/preconditions.h */
    const char *oracles; /* among those that the run broke */
    bool needs_upgrade;
};

extern const struct known_bug known_bugs[];
extern const size_t known_bug_count;

/* What is checked. */
struct known_subject {
    const char *jars; /* names without their folders, separated by spaces */
    const char
        *sql; /* a table's connector in single quotes, and the options that are on; else empty */
    const char *model;
};

struct known_subject known_subject_of(struct text_pool *texts,
                                      const struct options *options,
                                      const struct hosted_type *type_or_null);

bool known_bug_matches(const struct known_bug *bug,
                       const struct known_subject *subject,
                       const struct report_violation *violation);

/* The first bug that a finding matches, or NULL. */
const struct known_bug *known_bug_find(const struct known_subject *subject,
                                       const struct report_violation *violation);

/* Give a finding three lines on the bug, and a reason for accepting it. */
void known_bug_annotate(struct text_pool *texts,
                        const struct known_bug *bug,
                        struct report_violation *violation);

/* All of them, as a table in Markdown. */
void known_bugs_print(FILE *file);

#endif
