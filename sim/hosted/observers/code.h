/* The methods and lines of a hosted sink's own code, and which of them have run. */
#ifndef SIM_HOSTED_OBSERVERS_CODE_H
#define SIM_HOSTED_OBSERVERS_CODE_H

#include "reports/records.h"
#include "sim/os/text.h"

#include <jansson.h>

struct code_line {
    uint32_t number;
    bool has_run;
    const char *handler; /* "catch IOException" if one begins here, or "" */
    bool lacks_branch;   /* it is known that one of its branches has not run */
};

/* From where a method may be called, in rising order of interest. */
enum code_reach {
    CODE_REACH_NONE = 0,
    CODE_REACH_LIFE_CYCLE, /* opening, restoring and closing */
    CODE_REACH_DATA,       /* writing and committing */
};

struct code_method {
    const char *file;
    const char *owner;
    const char *name;
    uint32_t line;
    enum code_reach reach;
    bool has_run;
    struct code_line *lines;
    size_t line_count;
};

/* Zeroed, nothing is known. */
struct code {
    struct code_method *methods;
    size_t count;
    const char *error_or_null;
    const char *json_or_null; /* the methods as the host listed them */
};

/* From the host's reply `code`, which may be NULL or malformed. */
struct code code_read(struct text_pool *texts, json_t *reply_or_null);

/* Add the methods of `part` to the list `whole`. A line has run if it has in either. */
void code_join(json_t *whole, json_t *part);

/* Fill in what never ran. */
void code_report(struct text_pool *texts, const struct code *code, struct report_scope *scope);

/* The lines that have not run, the most important first. Returns their number. */
size_t code_never_ran(struct text_pool *texts,
                      const struct code *code,
                      const struct report_source **ranges);

/* What the lines of a failing run are compared with. */
struct code_comparison {
    const struct code *passing;
    const struct report_source *blamed_or_null; /* the place that the report names anyway */
    bool skips_handlers;                        /* of exceptions */
};

/* The lines that have run, but not in the passing run, the most suspect first. Each method has one range before
 * any has a second. */
size_t code_ran_only(struct text_pool *texts,
                     const struct code *code,
                     struct code_comparison comparison,
                     const struct report_source **ranges);

/* The method of a call as traces show it, such as "Writer.flush(false)"; NULL if that is unclear. */
const struct report_source *
code_find_call(struct text_pool *texts, const struct code *code, const char *call);

/* The innermost frame of a Java or Python stack trace that is in this code, or NULL. */
const struct report_source *
code_find_frame(struct text_pool *texts, const struct code *code, const char *stack);

/* The innermost frame of a call site, such as "A.java:12 < 40 < B.java:7", that is no mere wrapper; or NULL. */
const struct report_source *
code_find_site(struct text_pool *texts, const struct code *code, const char *frames);

#endif
