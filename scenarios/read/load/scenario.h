/* A scenario: what a JSON file says, made into a run_config with everything that it borrows. */
#ifndef SCENARIOS_READ_LOAD_SCENARIO_H
#define SCENARIOS_READ_LOAD_SCENARIO_H

#include "sim/core/run.h"

#include <stdbool.h>

#define SCENARIO_MESSAGE_SIZE 1536
#define SCENARIO_MUST_MAX     32u

/* Where and why a scenario could not be read: one line with file, JSON path, value and what is
 * allowed. */
struct scenario_fault {
    char message[SCENARIO_MESSAGE_SIZE];
};

enum scenario_expectation {
    EXPECT_HOLDS = 0, /* no violation by any of its oracles */
    EXPECT_FAILS,     /* a violation is to be found */
    EXPECT_REFUSED,   /* the sink refuses configuration or job */
};

struct bigquery_table_schema;
struct record_file;

/* What the sink, models and engine are put together from; see wiring/. A plugin's type may stand in
 * for the named one. */
struct scenario_options {
    const char *name;                     /* for messages and tapes */
    const struct sink_type *sink_or_null; /* --sink: use this type instead of the file's */
    enum profile profile;                 /* --profile */
    bool profile_given;
    const char *folder_or_null; /* where relative paths in the file start */
    struct bytes overlay; /* scenario_load only: JSON applied last, like a variant; may be empty */
    /* The content of workload.file if it was read before; it must outlive the scenario. */
    const struct record_file *records_or_null;
    const struct bigquery_table_schema *schema_or_null; /* likewise of workload.schema */
};

/* How the runs of seeds draw order; seeds unless a command sets it (sim/sweep/policy.h). */
enum policy_kind {
    POLICY_SEEDS = 0,
    POLICY_PCT,   /* priorities (sim/core/search/pct.h) */
    POLICY_MIXED, /* odd seeds by their own, even ones by priorities */
};

struct scenario_policy {
    uint8_t kind;   /* enum policy_kind */
    uint32_t depth; /* of pct */
    uint32_t steps; /* that its change points are spread over */
};

struct wiring_windows;

struct scenario {
    char name[128];
    char title[160];
    struct bytes json;   /* its settings, inherited ones included, as scenario_create takes them */
    const char *folder;  /* where their relative paths start; NULL if none was given */
    uint8_t expectation; /* enum scenario_expectation */
    char claim[32];      /* id, or empty */
    char expected_oracle[48]; /* of a fails expectation: the oracle that must find it, or empty */
    struct run_config config;
    struct scenario_policy policy;
    const struct wiring_windows *windows; /* times that the options imply (services/wiring.h) */
    const struct bigquery_table_schema *schema_or_null; /* of workload.schema */
    const char *warning_or_null;                        /* about its options */
    uint64_t default_seeds;                             /* how many `run` takes without --seeds */
    uint16_t must_reach[SCENARIO_MUST_MAX]; /* places of marks (scenarios/read/load/marks.h) */
    uint32_t must_count;
    /* regressions: a tape to replay, with the digest it must give (0: none) */
    struct tape tape;
    bool has_tape;
    bool strict_tape;
    uint64_t digest;
    struct scenario_store *memory; /* private: owns what config borrows */
};

/* Read a scenario from bytes (JSON, "schema": 1). Strict: unknown or duplicate keys, wrong units and
 * numbers out of range are errors. The result is owned by the caller: scenario_destroy.
 * ERR_OK, ERR_INVALID, ERR_TRUNCATED, ERR_VERSION, ERR_LIMIT, ERR_NOT_FOUND; *fault says why. */
MUST_USE enum err scenario_create(struct bytes json,
                                  const struct scenario_options *options,
                                  struct scenario **scenario,
                                  struct scenario_fault *fault);

/* Read one by path or by name under the installed or source scenarios folder. Unlike
 * scenario_create, this resolves "extends" and "variants". */
MUST_USE enum err scenario_load(const char *path_or_name,
                                const struct scenario_options *options,
                                struct scenario **scenario,
                                struct scenario_fault *fault);

/* The length of a path without its ending ".json". */
size_t scenario_stem_size(const char *path);

/* Find the file that defines a path or name; false when there is none. capacity is at least 1024. */
bool scenario_find(const char *path_or_name, char *path, size_t capacity);

void scenario_destroy(struct scenario *scenario);

#endif
