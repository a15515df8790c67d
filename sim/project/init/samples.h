/* Sample messages for a worker or job, from the project's fixtures or schemas. */
#ifndef SIM_PROJECT_INIT_SAMPLES_H
#define SIM_PROJECT_INIT_SAMPLES_H

#include "sim/project/init/program.h"

enum samples_kind {
    SAMPLES_NONE = 0, /* the lines are a placeholder */
    SAMPLES_READY,    /* the file has {n}, and can be used as it is */
    SAMPLES_FIXTURE,
    SAMPLES_AVRO,
    SAMPLES_AVRO_AS_JSON, /* the code shows no sign of decoding Avro */
    SAMPLES_PROTOBUF,
    SAMPLES_SCHEMA, /* a JSON Schema, or that of a BigQuery table */
};

struct samples {
    enum samples_kind kind;
    const char *origin; /* the file that they come from */
    const char *lines;  /* JSON Lines with {n} */
};

/* Files of the program's module come first, and among fixtures or schemas the one with the most fields that its
 * code names. */
struct samples samples_find(struct project *project, const struct project_program *program);

#endif
