/* The commands, one file each in sim/cli/; main.c lists them. */
#ifndef SIM_SWEEP_COMMAND_H
#define SIM_SWEEP_COMMAND_H

#include "scenarios/read/options.h"
#include "sim/os/status.h"
#include "sim/os/version.h"

typedef enum status command_function(const struct options *options);

struct command {
    const char *name;
    const char *arguments; /* "SCENARIO..." */
    const char *sentence;  /* NULL: not for people, and not in the help */
    size_t argument_min;
    size_t argument_max;
    command_function *run;
};

command_function command_accept;
command_function command_bench;
command_function command_check;
command_function command_debug;
command_function command_diff;
command_function command_digests;
command_function command_explore;
command_function command_explain;
command_function command_fuzz;
command_function command_gate;
command_function command_init;
command_function command_judge;
command_function command_list;
command_function command_marks;
command_function command_matrix;
command_function command_merge;
command_function command_mutants;
command_function command_new_sink;
command_function command_rejudge;
command_function command_replay;
command_function command_run;
command_function command_serve;
command_function command_schema;
command_function command_show;
command_function command_shrink;
command_function command_timing;

#endif
