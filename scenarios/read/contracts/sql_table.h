/* What the host says about a table of Flink SQL, beyond its contract. */
#ifndef SCENARIOS_READ_CONTRACTS_SQL_TABLE_H
#define SCENARIOS_READ_CONTRACTS_SQL_TABLE_H

#include "sim/os/questions.h"
#include "sim/os/text.h"

#include <jansson.h>

#include <stdbool.h>

struct sql_texts {
    const char *const *items;
    size_t count;
};

/* A SET statement, or a line of a distribution's configuration. */
struct sql_setting {
    const char *key;
    const char *value;
    const char *place; /* empty for a distribution's */
};

struct sql_place {
    const char *file; /* empty if the job is one file */
    uint32_t line;
};

/* Something that breaks the job or its data, and that its plan shows. */
struct sql_finding {
    const char *rule; /* of sim/check/plan/rules.def */
    struct sql_place place;
    const char *message;
    const char *remedy;
    const char *pin_if_accepted; /* as for --set; may be empty */
};

enum sql_state {
    SQL_STATE_NO = 0,
    SQL_STATE_MAYBE,
    SQL_STATE_YES,
};

struct sql_operator {
    const char *id; /* as in a savepoint */
    const char *name;
    int64_t work; /* a hash of its description */
    enum sql_state state;
    bool is_keyed;
};

/* A whole Flink job that writes to the table. Any text may be empty. */
struct sql_job {
    struct sql_place place;
    int64_t statements;  /* a hash of them, and of the definitions that they use */
    const char *problem; /* why it could not be planned */
    const char *guessed; /* the tables whose real connectors may give it other operators */
    const char *max_parallelism;
    const char *plan; /* the path of its compiled plan */
    bool reuses_plan; /* Flink runs that file if it exists, and it is not at hand */
    const struct sql_operator *operators;
    size_t operator_count;
};

struct sql_table {
    const char *connector;
    const char *option_names; /* and "type:ROOT" for each column; separated by spaces */
    const char *words;        /* of its columns and of its options' values; separated by spaces */
    bool is_published;        /* sinkproof knows the connector, so its code is not the user's */
    const char *covers;       /* which part of the job runs, in words */
    struct sql_texts limits;
    struct report_question *questions;
    struct sql_texts pins; /* as for --set; they follow from the query and the connector */
    bool reads_source;     /* the query reads a table whose rows are not generated */
    const char *without_checkpoints; /* what then becomes of rows; empty for a batch job */
    const struct sql_setting *settings;
    size_t setting_count;
    bool is_transactional;   /* false if its options certainly ask for no transactions */
    bool may_have_long_keys; /* the column that tells rows apart is no key of the destination */
    const struct sql_finding *findings;
    size_t finding_count;
    const struct sql_job *jobs; /* only in an upgrade */
    size_t job_count;
    const char *doubt_or_null; /* what a pass would lack */
};

/* Read a host's first line. NULL for any other sink. */
const struct sql_table *sql_table_read(struct text_pool *pool, json_t *hello);

#endif
