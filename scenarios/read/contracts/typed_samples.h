/* Rows with fields of further types, which a sink may refuse. Each has its own table, so only a scenario that
 * selects one gets it: workload.sample numbers them after the usual samples. */
#ifndef SCENARIOS_READ_CONTRACTS_TYPED_SAMPLES_H
#define SCENARIOS_READ_CONTRACTS_TYPED_SAMPLES_H

#include "scenarios/read/contracts/type.h"
#include "scenarios/read/load/scenario_build.h"

/* They come in groups, whose first has the values of all the others, which have one each. */
struct typed_sample {
    const char *name;  /* of its type */
    const char *value; /* empty in the first group, which has a usual value of each type */
    bool is_group;
    struct bytes row;
    const char *schema;                /* empty: that of the contract */
    const struct hosted_field *fields; /* to compare */
    uint32_t field_count;
};

/* Read them from a host's first line. Returns NULL, or what is wrong. */
const char *typed_samples_read(struct text_pool *pool, json_t *hello, struct hosted_type *type);

/* Replace the type by one with the row, table and fields of the typed sample that the scenario selects, if it
 * does. It fails only for want of memory. */
MUST_USE enum err typed_samples_select(struct build *build, const struct hosted_type **type);

#endif
