/* What ties a sink to the service it writes to: the user's code (resolver, serializer, id extractor)
 * and how the world's effects are recognised. One file per service; this is what they share.
 *
 * Everything here is made once per scenario and read-only afterwards, so that all runs share it: the
 * serializer's results are computed ahead, record by record. */
#ifndef SCENARIOS_READ_SERVICES_WIRING_H
#define SCENARIOS_READ_SERVICES_WIRING_H

#include "scenarios/read/load/record_index.h"
#include "scenarios/read/services/print.h"
#include "scenarios/read/services/rules.h"
#include "scenarios/read/services/service.h"
#include "sim/core/history/source_log.h"
#include "sim/core/ledger/oracle.h"
#include "sim/core/model.h"
#include "sim/core/world.h"
#include "sinks/sink.h"

struct reader;
struct user_table;

/* The model of a service that the sink calls on its way to the one it writes to. */
struct wiring_model {
    const struct model_type *type;
    const struct sink_option_value *options;
};

/* What the field is that later records have more. */
enum wiring_growth {
    WIRING_GROWTH_TEXT = 0,
    WIRING_GROWTH_JSON,
    WIRING_GROWTH_DATETIME,
    WIRING_GROWTH_LIST,
    WIRING_GROWTH_REQUIRED,
};

/* What the wiring is made from. Borrowed for the scenario's life. */
struct wiring_input {
    const struct sink_type *sink;
    const struct sink_option_value *sink_options;
    const struct model_type *model; /* of the service that the sink writes to */
    const struct sink_option_value *model_options;
    struct wiring_model further[SINK_FURTHER_SERVICES_MAX]; /* in the order of the sink's */
    enum profile profile;
    const struct source_log *log;
    const struct user_table *table_or_null; /* of workload.schema */
    bool extractor;                         /* the user gives an id extractor: the record's key */
    bool by_split;                          /* destinations by split, not one for all */
    uint64_t grows_at;            /* position from which on a record has one more field; 0 none */
    uint8_t grows_by;             /* enum wiring_growth */
    uint32_t target_service;      /* index of the model */
    uint32_t dead_letter_service; /* UINT32_MAX none */
};

struct sink_option_table {
    const struct sink_option *options;
    size_t count;
    const struct sink_option_value *values;
};

static inline struct sink_option_table wiring_sink_options(const struct wiring_input *input)
{
    return (struct sink_option_table){
        input->sink->options, input->sink->option_count, input->sink_options};
}

static inline struct sink_option_table wiring_model_options(const struct wiring_input *input)
{
    return (struct sink_option_table){
        input->model->options, input->model->option_count, input->model_options};
}

/* Times that the sink's and the model's options imply; 0 where there is none. */
struct wiring_windows {
    nanos request_timeout;
    nanos residence;         /* worst case of one request with all its retries */
    nanos last_attempt;      /* of that, where retry says nothing: from the last sending on */
    nanos protection_window; /* guaranteed by documents from removal on */
    nanos recovery_window;   /* from staging to the last send */
    nanos clock_allowance;
    nanos release_max;        /* from removal to the latest release of a name or stream */
    uint32_t concurrency_max; /* unanswered requests of one half */
    uint32_t
        resources_made_max; /* that an attempt of a half makes beside its data; 0: not limited so */
    bool expiry_fails;      /* an envelope past its deadline stops the job */
    struct judge_retry retry[2]; /* after a transient failure; after NOT_FOUND */
    uint64_t retry_methods;      /* bit per method id that follows retry; 0: all do */
    struct judge_retry_bound retry_bounds[JUDGE_RETRY_BOUNDS];
    struct judge_resources resources;
    bool rejects_empty;        /* the service takes no empty payload */
    uint64_t record_bytes_max; /* a larger payload may be rejected for its size; 0: none is */
    uint64_t chunk_bytes;      /* of an upload; 0: each record is sent whole */
    uint32_t forbidden;        /* bits 1 << enum configured: what the sink's options forbid it */
    uint64_t declared; /* digest of what the sink may declare of what holds its data; 0: anything */
    uint64_t control_methods; /* bit per method that only reads what the configuration is about */
    const char *secondary_output_or_null; /* that gets every record too */
    nanos send_within; /* after which an idle writer must send a record; 0: no promise */
    /* for `timing` */
    uint32_t batch_records; /* that one of concurrency_max requests carries; 0: one */
    nanos batch_delay;    /* that a record may wait for its batch; TIME_NEVER: until the barrier */
    uint32_t batch_reads; /* calls before each batch is written */
    uint32_t opening_calls;   /* one after another, before an attempt's first commit */
    nanos answer_delay;       /* that the service adds to each request with data */
    nanos key_interval;       /* least time between two commit requests for one record key */
    nanos record_work;        /* that the service may need for each record, besides its requests */
    uint32_t commit_lookups;  /* one after another, of each commit before what it does */
    uint32_t commit_requests; /* of a commit, whatever it holds; 0: one per record */
    bool own_identities; /* a request that commits is of many envelopes, and has its own identity */
    bool writer_waits;   /* a staged sink whose barriers wait for requests of its writer */
    /* where retry says nothing and residence is no more than a bound: of a writer's request, and of a
     * call that it makes before, or its committer. All attempts; and until the last of them is sent. */
    nanos data_budget;
    nanos data_outage;
    nanos call_budget;
    nanos call_outage;
    uint32_t writer_calls; /* one after another, before a writer's first request */
    bool writer_connects;  /* that request opens a connection, which the service serves first */
};

/* Versions of what a serializer writes. */
enum wiring_version {
    WIRING_VERSION_NONE = 0,
    WIRING_VERSION_FIRST,
    WIRING_VERSION_GROWN, /* with one more field */
    WIRING_VERSION_END,
};

/* One service. */
struct wiring {
    const struct port_service *service;
    const struct wiring_print *print; /* for traces and reports; NULL: from the field tables */
    const struct wiring_rule *shared_rules; /* of several services, before `rules`; may be NULL */
    const struct wiring_rule *rules;        /* for `check`; NULL: the general rules alone */
    /* Write the request payload for a record, in canonical bytes. */
    void (*serialize)(const struct wiring_input *input,
                      const struct source_record *record,
                      struct byte_writer *writer);
    /* Where the service may keep more than it was sent: write the n-th of the forms, from 0, in which it rightly
     * keeps a record. False: there is no such form in this scenario. NULL: it keeps the payload. */
    bool (*keep)(const struct wiring_input *input,
                 const struct source_record *record,
                 uint32_t form,
                 struct byte_writer *writer);
    uint32_t form_count;
    /* Whether the user's table goes with the scenario: ERR_OK, ERR_INVALID. NULL: the service takes none. */
    enum err (*check_table)(struct reader *reader, const struct wiring_input *input);
    /* What to tell the user about options that are accepted but unsafe, or NULL. May be NULL. */
    const char *(*warning)(const struct wiring_input *input);
    bool effects_name_destinations; /* an effect's resource is its destination, or lies below it */
    /* The names of the destinations, separated by spaces; the first is the fixed one. */
    struct bytes (*destinations)(const struct wiring_input *input);
    void (*windows)(const struct wiring_input *input, struct wiring_windows *windows);
    /* Write what payloads of a version are written as, in canonical bytes; NULL where the service needs none. */
    void (*describe)(const struct wiring_input *input,
                     enum wiring_version version,
                     struct byte_writer *writer);
};

/* The parts of a service to which no sink in C writes. A payload is its record's value. */
void wiring_serialize_plain(const struct wiring_input *input,
                            const struct source_record *source,
                            struct byte_writer *writer);
struct bytes wiring_destinations_plain(const struct wiring_input *input);
void wiring_windows_plain(const struct wiring_input *input, struct wiring_windows *windows);

/* Which version a record's payload is of. */
enum wiring_version wiring_version_of(const struct wiring_input *input,
                                      const struct sink_record *record);

/* The wiring of a service, or NULL. */
const struct wiring *wiring_of(const struct port_service *service);

/* The user's code and the recogniser, made for one scenario. */
struct wiring_context {
    struct wiring_input input;
    struct bytes *payloads;                        /* by record - 1 */
    struct bytes descriptions[WIRING_VERSION_END]; /* of the service's that need one */
    struct record_index index;
    struct bytes *destinations;
    uint32_t destination_count;
    struct sink_user user;       /* read: the callbacks */
    struct sink_user user_again; /* read: those of every attempt but the first */
};

/* Make it in the reader's memory. ERR_OK, ERR_LIMIT. */
MUST_USE enum err wiring_create(struct reader *reader,
                                const struct wiring *wiring,
                                const struct wiring_input *input,
                                struct wiring_context **context);

/* A world_identify over a struct wiring_context. O(1). */
record_id wiring_identify(void *context, struct bytes value, uint64_t digest);

/* The value of an option by key, or fallback when the table has none. */
uint64_t wiring_option(const struct sink_option_table *table, const char *key, uint64_t fallback);
struct bytes wiring_option_text(const struct sink_option_table *table, const char *key);

/* For send_within: an option that is a batch delay, where 0 means at once. */
nanos wiring_linger(const struct sink_option_table *table, const char *key);
/* The options PREFIX_initial_backoff, PREFIX_max_backoff and PREFIX_max_attempts; 0 if absent. */
struct judge_retry wiring_retry(const struct sink_option_table *table, const char *prefix);
/* How long all attempts take, each this long, with the longest backoffs between them. */
nanos wiring_retry_time(const struct judge_retry *retry, nanos attempt);
/* Whether a key may be missing from a table: from a plugin's, or from that of a built-in sink if
 * another sink of its service has it. Any other miss is a misspelt or renamed key, whose fallback
 * would silently weaken an oracle, and fails the two functions above in test builds. */
bool wiring_may_lack(const struct sink_option_table *table, const char *key);

/* The number of words in a text, separated by spaces. */
uint32_t wiring_word_count(struct bytes text);

/* The most requests that whole chunks of the records take; 0 if chunk_bytes is 0. */
uint64_t wiring_chunk_requests(const struct wiring_context *context, uint64_t chunk_bytes);

#endif
