/* Plots in a folder: of each the table, the script, and what gnuplot draws of it. */
#ifndef SIM_SWEEP_PLOTTING_H
#define SIM_SWEEP_PLOTTING_H

#include "reports/plot.h"
#include "sim/sweep/session.h"

struct plotting {
    struct session *session;
    const char *folder; /* of --plots */
    bool is_optional;   /* a missing gnuplot is not worth a line */
    bool lacks_gnuplot; /* read: it was told */
    uint32_t written;   /* read: plots */
    enum status status; /* read: the worst so far */
};

/* Make the folder. STATUS_OK, or STATUS_USAGE with a line on standard error. */
MUST_USE enum status plotting_open(struct plotting *plotting, struct session *session);

/* Write and draw a plot. One whose series hold no point is told and not written. */
void plotting_add(struct plotting *plotting, const struct report_plot *plot);

/* The same for a plot of another shape: NAME.tsv, and NAME.gp which draws it. */
typedef bool plotting_writer(const void *context, FILE *file);
void plotting_write(struct plotting *plotting,
                    const char *name,
                    const void *context,
                    plotting_writer *table,
                    plotting_writer *script);

/* A file's name from what it is of: "latency-interval-cloudtasks-exactly-once". */
const char *plotting_name(struct plotting *plotting, const char *kind, const char *scenario);

/* Say what was left where. */
void plotting_close(const struct plotting *plotting);

#endif
