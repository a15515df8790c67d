/* How traces and failure reports show a service's calls and effects. All of it is optional: without
 * it, messages are printed from their field tables, and a field that holds a source record is shown
 * as that record's number. */
#ifndef SCENARIOS_READ_SERVICES_PRINT_H
#define SCENARIOS_READ_SERVICES_PRINT_H

#include "sim/core/history/journal.h"
#include "sinks/port/port.h"

/* A shorter name for a field, in any message of the service. */
struct print_label {
    const char *field;
    const char *label_or_null; /* NULL hides the field and everything in it */
};

/* What a message means for rows, where neither its status nor the journal says so. */
enum print_meaning {
    PRINT_PLAIN = 0,
    PRINT_DELETES,    /* a request: it deletes what it names */
    PRINT_FAILS,      /* a response: it has an error inside */
    PRINT_WAITS,      /* a response: the statement waits for a lock */
    PRINT_COMMITS,    /* a response: the session's transaction was committed or prepared; a request:
                         it asks for that */
    PRINT_ROLLS_BACK, /* a response: it was rolled back */
    PRINT_UPLOADS,    /* a request: it writes the content of what it names */
    PRINT_FINISHES_FILE, /* a response: the upload is complete, and replaces any file of its name */
    PRINT_AUTOCOMMITS,   /* a response: its statement ran outside a transaction */
    PRINT_READS,         /* a request: it is a look-up, although its method also serves writes */
};

/* What is kept of a request or response. */
struct printed_message {
    const struct port_method *method;
    const char *text;         /* "stream=s1 offset=4 rows=[5,6]" */
    const char *names;        /* its text fields in full, each followed by a newline */
    const record_id *records; /* those that it carries, in order */
    uint32_t record_count;
    uint64_t offset; /* the field labelled "offset", or 0 */
    bool has_offset;
    enum print_meaning meaning;
    uint64_t job;       /* a digest of the id of the job that it starts or reports on, or 0 */
    int64_t generation; /* of the file that it finishes, or 0 */
};

/* A record that the service accepted and that never became visible. */
struct print_loss {
    const struct printed_message *write; /* the last request that carried it */
    uint32_t index;                      /* of the record in that request */
    const char *target;                  /* short form of the first name in that request */
    const char *covered;                 /* " and covered by checkpoint 2", or "" */
    /* The last successful request that names the same target and carries no records. */
    const struct printed_message *commit_or_null;
};

struct wiring_print {
    const struct print_label *labels; /* ended by one without a field; may be NULL */
    const char *records;              /* what the service calls them: "rows"; NULL: "records" */
    /* Message fields whose whole encoding may stand for a record; NULL-terminated, or NULL. */
    const char *const *record_fields;
    /* Say what a world entry means, given the short name of its resource. Writing nothing, like
     * NULL, leaves the default. */
    void (*effect)(const struct journal_entry *entry,
                   const char *resource,
                   struct byte_writer *writer);
    /* Describe a whole request or response in place of its fields; likewise optional. */
    void (*summary)(const struct port_message *message,
                    const void *value,
                    struct byte_writer *writer);
    /* Continue the sentence "record 5 " in the terms of the protocol; likewise optional. */
    void (*loss)(const struct print_loss *loss, struct byte_writer *writer);
    enum print_meaning (*meaning)(const struct port_message *message, const void *value);
    /* The id of a job that goes on after its request, such as a load; else empty. */
    struct bytes (*job)(const struct port_message *message, const void *value);
    /* For a response with PRINT_FINISHES_FILE: the file's generation, which each upload raises. */
    int64_t (*generation)(const void *value);
    bool has_transactions; /* what it creates without a value is an open or prepared transaction */
    bool has_sessions;     /* rows wait in the transaction of their connection */
};

/* Also for Spanner, whose outbox relay publishes. */
void print_pubsub_effect(const struct journal_entry *entry,
                         const char *topic,
                         struct byte_writer *writer);

extern const struct wiring_print print_bigquery;
extern const struct wiring_print print_cloudtasks;
extern const struct wiring_print print_spanner;

#endif
