/* A call site as plain values, which can pass between the processes of a check. */
#ifndef SIM_HOSTED_ATTEMPTS_SEEN_SITE_H
#define SIM_HOSTED_ATTEMPTS_SEEN_SITE_H

#include "sim/core/link/call_site.h"

#define SITE_LABEL_SIZE       480u
#define SEEN_SITE_CHOICES_MAX 128u

struct site_label {
    struct call_site_key key;
    char text[SITE_LABEL_SIZE]; /* the statement and the lines of code, as far as they are known */
};

/* With a run that leads to it. */
struct seen_site {
    struct site_label label;
    struct failure_call call;
    uint64_t seed;          /* 0: it was a probe */
    uint32_t request_count; /* of the whole run */
    uint32_t choice_count;
    struct tape_entry choices[SEEN_SITE_CHOICES_MAX]; /* before its first request */
};

struct site_label site_label_of(const struct call_site *site);

/* Whether the first is the cheaper way to reach a site again. */
bool seen_site_is_better(const struct seen_site *a, const struct seen_site *b);

#endif
