/* What a hosted sink's contract says about its input and its failures, beyond plain inserts.
 *
 * --- Without a declaration ---
 *
 * Rejected rows. In about one run in eight, the service refuses particular rows for good, with its
 * error for invalid data. The sink may drop such a row, throw, or keep retrying, but must not lose
 * the request's other rows. `--set workload.poison.service=0/1` switches this off. Load jobs reject
 * nothing, and Spanner does not report such a row as a broken constraint. A row of `--records` that
 * does not fit its BigQuery table is a bad row, unless the contract changes fields or has a
 * changelog.
 *
 * Default rows have the key and the field `payload`. If the sink stores further fields, some rows
 * also get the field `note`. That reveals a sink which carries a value over from one row to the
 * next.
 *
 * Rows from a schema of BigQuery, Spanner or PostgreSQL replace the default rows, unless the schema
 * has a column `payload`, or the contract has `rows` or `fields`. These rows have the least value,
 * the greatest value and an awkward value of each type. Computed columns get no value, nor do
 * PostgreSQL's arrays, `bytea` and `char`. Give your own `rows` for a table with a `CHECK`, unique
 * index, foreign key or parent. Your first row is also sent with empty, null and long values where
 * the schema and your `record` method allow them.
 *
 * Other resources must be created by the sink, and are not judged. A row that is stored only there
 * is lost.
 *
 * --- Commits and barriers ---
 *
 * Three oracles learn the purpose of a request from what it did to the records. So they can report
 * a mistake in a run that it has not harmed.
 *
 * - `staged-silence`. It is a finding if: the request that commits a record was sent before that
 *   record's checkpoint completed, even if it arrives later. It is lawful to: write early to a
 *   transaction, a buffered stream or a hidden file.
 * - `identity-stable`. It is a finding if: a record is committed again under a new id. It is lawful
 *   to: take a new id after a refusal, or send other bytes under the same id.
 * - `quiescent-at-barrier`. It is a finding if: a checkpoint completes before the response to the
 *   write of one of its records. It is lawful to: have other requests in flight, or keep the record
 *   in state.
 *
 * The first two judge exactly-once sinks with a committer, and only requests that have an id, such
 * as a task's name, a row's marker, a job's id or a Kafka transaction. The third takes any writer
 * state to hold the record. None of them judges a real server or a destination with your own
 * reader, where the request behind a row is not known.
 *
 * With `--set immutable_requests=true`, each committable must be committed by one request whose id
 * and bytes never change, even after a request that had no effect.
 *
 * --- Order ---
 *
 * Order is judged by each row's first write in each attempt, so a replay after a restore does not
 * break it. If a later attempt fills a gap, it must write the rows after the gap again. If a zombie
 * runs beside an attempt, only the very first write of each row counts, because a later copy may
 * come from either of them. A row whose field is null has no order. Outside topics, the order is
 * the one in which rows become readable; for a row that records share, give `orderBy` the same
 * field. In a topic, ordered rows must share a partition or ordering key. To require the field's
 * own value as that key, add `customer=ordering_key` to `fields`.
 *
 * --- Routes ---
 *
 * `routes` maps up to 32 values to destinations with the contract's schema. Other values belong to
 * the contract's destination. Spanner's tables must be in one database, and a declared schema must
 * create them all.
 *
 * If new destinations keep coming, as with a table for each day, put `{n}` in one route:
 * `routeBy("day", Map.of("day{n}", TABLE + "_day{n}"))`. `check` replaces it with 1, 2 and 3 in
 * most runs, which count as three routes. It also tests that the sink lets go of old destinations.
 *
 * --- Creating and changing tables ---
 *
 * Subtasks race to create a missing destination, which then needs time to settle. BigQuery may
 * limit their rate, keep the dataset in another location, and learn of a new column late. On
 * PostgreSQL and MySQL, a run starts with the table only if the contract has its schema.
 *
 * `--without same-schema` starts with a further BigQuery column, or without a Bigtable family.
 * Other settings of a table are model options, as in `--set model.max_staleness=5m`. Policy tags
 * and collations are not modelled. */
#ifndef SCENARIOS_READ_CONTRACTS_DECLARATIONS_H
#define SCENARIOS_READ_CONTRACTS_DECLARATIONS_H

#include "scenarios/read/contracts/lowered_limits.h"
#include "scenarios/read/contracts/open_route.h"
#include "scenarios/read/contracts/service.h"
#include "scenarios/read/records/keys.h"

#define HOSTED_ROUTES_MAX 32u

/* In place of an ordering field: all rows of a split keep their order. */
#define HOSTED_ORDER_OF_ALL "*"

enum hosted_changelog {
    CHANGELOG_NONE = 0,
    CHANGELOG_UPSERTS,
    CHANGELOG_RETRACTIONS,
};

enum hosted_policy {
    POLICY_UNDECLARED = 0, /* a rejected row may be dropped or stop the job */
    POLICY_FAIL,
    POLICY_DROP,
    POLICY_DEAD_LETTER,
};

/* Each is false for an unknown name. The empty one declares nothing. */
MUST_USE bool hosted_changelog_named(const char *name, enum hosted_changelog *changelog);
MUST_USE bool hosted_policy_named(const char *name, enum hosted_policy *policy);

struct hosted_samples {
    const struct bytes *rows;
    uint32_t count;
};

struct hosted_route {
    struct bytes value;   /* of the routing field, as JSON */
    uint16_t destination; /* index */
};

/* See shared_rows.h. */
struct hosted_sharing {
    const char *field; /* empty if each record has its own row */
    struct field_names totals;
    bool has_negative_amounts; /* in the samples of the first total */
    bool has_wide_amounts;     /* beyond 32 bits */
};

/* What a SQL table is given if its writes turn out to add; see write_kind.h. */
struct hosted_operands {
    const struct bytes *rows;                /* in place of the samples */
    const struct bytes *shared_rows_or_null; /* the same, if records can share a row */
    struct hosted_sharing shared;
};

/* A text is empty if the contract does not declare it. */
struct hosted_declarations {
    enum hosted_changelog changelog;
    const char *version;  /* the field that check counts up in a changelog */
    const char *order_by; /* the field within whose values the rows keep their order */
    struct hosted_sharing shared;
    struct hosted_operands operands;
    enum hosted_policy policy;
    bool fails_on_rejected_rows; /* the policy is only about bad rows */
    struct hosted_samples bad;
    struct hosted_samples skipped;
    const char *letter_topic;
    const struct model_type *letter_model_or_null;
    const char *route_by;
    struct hosted_route routes[HOSTED_ROUTES_MAX + 1];
    uint32_t route_count;
    struct open_route open_route;
    const char *destinations[HOSTED_ROUTES_MAX + 2]; /* the contract's own first; NULL last */
    uint32_t destination_count;
    /* Split i belongs to topic i modulo topic_count, which is 0 for a sink without topics. */
    uint16_t topic_destinations[HOSTED_ROUTES_MAX];
    uint32_t topic_count;
    bool follows_key_flag; /* the host has made the contract's key from --key */
    bool commits_staged;   /* it commits the offsets of rows that it loads later */
    bool restarts_tasks;   /* something outside Connect restarts a task that has failed */
    const struct typed_sample *typed_samples;
    uint32_t typed_sample_count;
    const struct setting_change *remedies; /* worth a try after a finding */
    uint32_t remedy_count;
    struct lowered_limits limits;
    bool has_settings; /* its user runs it from a file, and may be unable to change its code */
    uint32_t processing_windows_ms; /* how long such windows of the job can keep a row; 0: none */
    bool has_event_time_window;
    bool creates_destination;
    uint16_t second_destination; /* its index among the destinations; 0: not declared */
    struct bytes new_fields;     /* a JSON object, like the next */
    struct bytes widened_fields;
    struct field_names dropped_fields;
    uint32_t retried_codes;      /* bit per enum port_code that those attempts also cover */
    uint32_t attempts;           /* of a request with transient errors; 0: not declared */
    uint32_t gives_up_after_ms;  /* 0: not declared */
    uint32_t output_delay_ms;    /* 0: not declared */
    uint32_t recovery_window_ms; /* 0: not declared */
};

struct hosted_type;

/* Read them from a host's first line, into a type that has everything else. The default sample gets the
 * declared fields. Returns NULL, or what is wrong. */
const char *
hosted_declarations_read(struct text_pool *pool, json_t *hello, struct hosted_type *type);

#endif
