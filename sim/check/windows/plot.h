/* Outcome against delay, drawn by gnuplot: a band for each kind of delay, with a mark for each probe. */
#ifndef SIM_CHECK_WINDOWS_PLOT_H
#define SIM_CHECK_WINDOWS_PLOT_H

#include "sim/check/windows/windows.h"

/* Write the plot to the folder of --plots. */
MUST_USE enum status window_plot_write(const struct windows *windows);

/* The plot as an element of a page; NULL without gnuplot. */
const char *window_plot_svg(const struct windows *windows);

#endif
