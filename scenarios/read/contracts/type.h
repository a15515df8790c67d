/* What a Java or Python sink says about itself (sim/guest/PROTOCOL.md), as a sink type. */
#ifndef SCENARIOS_READ_CONTRACTS_TYPE_H
#define SCENARIOS_READ_CONTRACTS_TYPE_H

#include "scenarios/read/contracts/abilities.h"
#include "scenarios/read/contracts/declarations.h"
#include "scenarios/read/contracts/sql_table.h"
#include "scenarios/read/records/terms.h"
#include "sim/core/engine/host.h"

/* A field of a row, and the name under which the sink stores it. */
struct hosted_field {
    const char *name;
    const char *stored_name;
};

/* The modes of Flink that a sink can refuse when its job is planned. */
enum hosted_mode {
    HOSTED_MODE_BATCH = 0,
    HOSTED_MODE_STREAMING,
    HOSTED_MODE_OBJECT_REUSE,
    HOSTED_MODE_UNCHAINED,
    HOSTED_MODE_AT_LEAST_ONCE, /* this and the rest are of checkpoints */
    HOSTED_MODE_UNALIGNED,
    HOSTED_MODE_CONCURRENT,
    HOSTED_MODE_COUNT,
};

struct build;

struct hosted_type {
    struct sink_type sink; /* first; its halves are the driver's to set */
    struct job_host host;  /* the driver's to set */
    const struct hosted_service *service;
    const struct served_service *served;
    const char *destination;
    struct hosted_field key; /* the first field of terms.key */
    struct record_terms terms;
    const struct hosted_field *fields_or_null; /* to compare; NULL: all */
    uint32_t field_count;
    const char *schema; /* empty if it declares none */
    const char
        *model_rule;     /* what its destination must be like, as the `set` of a rule, or empty */
    const char *padding; /* empty if it has no such field */
    const struct bytes *rows; /* samples without white space; at least one */
    uint32_t row_count;
    bool has_own_rows;
    const struct hosted_abilities *can;
    struct {
        bool has_committer; /* that of a Sink V2 */
        bool needs_streaming;
        bool is_stateless;                               /* as far as its plan shows */
        const char *refusals_or_null[HOSTED_MODE_COUNT]; /* what it throws in each */
        uint32_t count_max; /* tasks.max of a connector; 0: any number */
    } tasks;
    bool is_on_flink;                  /* it knows object reuse, and records without a timestamp */
    bool is_upgrade;                   /* it stands for both sides of one (joined_type.h) */
    bool never_deletes;                /* its changelog has only inserts and updates */
    const char *limits;                /* for the report, each with a newline */
    struct report_question *questions; /* likewise; see sim/os/questions.h */
    const struct sql_table *sql_or_null;
    /* Makes a run recognise its records in what is stored. ERR_OK, or the reader's error. */
    enum err (*attach_judge)(struct build *build,
                             const struct hosted_type *type,
                             struct hosted_field key);
    const struct worker_terms *worker_or_null;
    struct hosted_declarations declared;
};

/* Read a host's first line. All that the type points to lives in the pool. Returns NULL, or what is
 * wrong with the description. */
const char *hosted_type_read(struct text_pool *pool, json_t *hello, struct hosted_type *type);

/* NULL for a sink in C. */
const struct hosted_type *hosted_type_of(const struct sink_type *sink);

/* Whether a name has the destination_form of a service. */
bool hosted_has_form(const char *text, const char *pattern);

/* A destination as the user wrote it, without the slash that may end a folder. */
const char *
hosted_destination(struct text_pool *pool, const struct hosted_type *type, const char *text);

/* "FIELD" or "FIELD=STORED_NAME". */
struct hosted_field hosted_field_parse(struct text_pool *pool, const char *text);

#endif
