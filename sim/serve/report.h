/* The verdict over all runs of `serve` or `judge`, on the terminal and in the usual report files. */
#ifndef SIM_SERVE_REPORT_H
#define SIM_SERVE_REPORT_H

#include "sim/serve/reduce.h"
#include "sim/sweep/session.h"

/* Set the first three members and zero the rest. */
struct served_report {
    struct session *session;
    const char *name;
    const char *seeds;
    uint64_t runs;
    uint64_t passed;
    uint64_t failed;
    uint64_t stopped; /* the client, with an error that it was entitled to */
    uint64_t limited;
    uint64_t with_faults;
    uint64_t requests;
    uint64_t digest;
    const char *doubt_or_null; /* the first inconclusive run that had faults to offer */
    struct served_verdict
        example; /* the first failure, else the first give-up, else what judged least */
    struct reduction reduction;    /* of that failure */
    const char *command_or_null;   /* that repeats it */
    const char *history_or_null;   /* that holds it */
    struct served_verdict reduced; /* the last run of the reduction that failed; else zeroed */
    struct served_verdict
        nearest; /* of those that passed, the last with the most faults; likewise */
    struct lines notes;
    struct lines coverage;
};

/* Whether the example is a run that deserves a reduction. */
static inline bool served_report_has_failure(const struct served_report *report)
{
    return report->failed > 0 || report->example.has_given_up;
}

/* Count a run and print its line. True if it has become the example. */
bool served_report_add(struct served_report *report,
                       const char *label,
                       const struct served_verdict *verdict);

/* Print the summary, write the files and return the exit status. */
MUST_USE enum status served_report_finish(const struct served_report *report);

#endif
