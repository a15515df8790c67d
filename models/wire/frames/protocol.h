/* The protocols of real servers: where a request ends, where its response ends, and what both mean.
 *
 * A framer is called again with the same bytes and more, and goes on where it stopped. Its cuts
 * depend only on the bytes, not on how they arrive. Nothing here touches a socket. */
#ifndef MODELS_WIRE_FRAMES_PROTOCOL_H
#define MODELS_WIRE_FRAMES_PROTOCOL_H

#include "models/failures/sql_calls.h"
#include "models/failures/sql_shape.h"
#include "sim/os/buffer.h"
#include "sim/os/text.h"
#include "sinks/port/port.h"

struct failure; /* sim/core/link/failure.h */

#define FRAME_REQUEST_MAX   ((size_t)32 << 20)
#define FRAME_RESPONSE_MAX  ((size_t)1 << 30) /* a whole destination is read with one */
#define DIALOGUE_STATEMENTS 512u

enum frame {
    FRAME_PARTIAL = 0,
    FRAME_WHOLE,     /* it ends at framer.at, which is 0 for a request that gets no response */
    FRAME_INVALID,   /* the connection cannot go on */
    FRAME_LOCAL,     /* a request: drop framer.at bytes, and respond with framer.reply */
    FRAME_CONTINUES, /* a partial request whose client waits for framer.reply */
    FRAME_GOODBYE,   /* a request that only announces the end of the connection */
};

/* Zeroed, it is at the start of a connection. */
struct framer {
    size_t at;          /* read: the bytes that have been scanned */
    struct bytes reply; /* read */
    uint64_t count;     /* read: of the whole frames before this one */
    /* private */
    uint64_t left;
    uint8_t phase;
    bool is_simple; /* PostgreSQL: the last statement came as a Query */
};

/* Call after FRAME_WHOLE or FRAME_LOCAL, once framer.at bytes have been dropped. */
void framer_next(struct framer *framer, enum frame last);

/* By the first words of a statement. Stored tapes count the draws at the relay's own sites by it. */
enum request_kind {
    REQUEST_OTHER = 0,
    REQUEST_WRITE,
    REQUEST_COMMIT, /* also a prepare */
    REQUEST_ROLLBACK,
};

/* What is known of the request that the server works on, and of its response. */
struct exchange {
    const char *call;              /* its name among the sink's calls */
    uint32_t place;                /* enum failure_place of the errors that it can meet; 0: none */
    const char *transient_or_null; /* the failure that server.write injects */
    enum request_kind kind;
    bool is_two_phase;      /* it may prepare a transaction, or end a prepared one */
    bool may_publish;       /* readers may see other rows after it */
    bool is_unacknowledged; /* the client wants no response */
    bool is_asynchronous;   /* its commit may be lost in a crash, as the client has asked */
    bool has_open_order;    /* all its rows come from queries without ORDER BY */
    enum port_code error;   /* of the first statement that failed */
    char result[120];       /* for traces */
    struct sql_shape seen;  /* of the first write whose text the request has */
    uint32_t statement;     /* the number of the first write that it runs; see call_site.h */
    enum sql_call sql_call; /* private */
    uint8_t command;        /* private */
};

enum isolation {
    ISOLATION_READ_COMMITTED = 0,
    ISOLATION_REPEATABLE_READ,
    ISOLATION_SERIALIZABLE,
};

struct sql_settings {
    nanos lock_timeout; /* 0: the server's default, like the next */
    nanos statement_timeout;
    enum isolation isolation;
};

struct prepared_statement {
    uint8_t class;
    uint8_t call; /* enum sql_call */
    bool sets_local;
    bool has_open_order;
    uint16_t parameter_count;
    uint32_t shape; /* its number */
};

/* One connection as the server sees it. Zeroed, it is new. */
struct dialogue {
    struct framer framer;
    struct exchange exchange;
    uint64_t session;     /* the server's number for it; 0 before that is known */
    uint64_t run;         /* may be set: a number that no earlier run on this server had */
    bool is_asynchronous; /* synchronous_commit is off; the relay sets it before a request */
    bool is_ready; /* PostgreSQL awaits a new statement, and no error has aborted its transaction */
    struct sql_settings settings; /* in force */
    struct {
        uint8_t session[16];
        int64_t number;
        bool is_begun;
    } transaction; /* of MongoDB: the last that this connection has worked for */
    /* private */
    struct sql_settings login_settings;
    struct sql_settings session_settings;
    struct sql_settings local_settings; /* as SET LOCAL last left them */
    bool is_in_xa;
    bool is_rollback_only;
    bool has_long_data;
    uint32_t capabilities;
    bool is_logged_in;
    bool is_in_transaction;
    bool is_copying;
    bool is_skipping;
    struct prepared_statement statements[DIALOGUE_STATEMENTS]; /* by a hash of its name */
};

/* What becomes of a request that is not simply passed on. Each part may be empty. */
struct injection {
    struct bytes prelude;  /* for the server first; its response is dropped */
    struct bytes request;  /* for the server, in place of the client's */
    struct bytes response; /* for the client, if the server gets no request */
};

enum item_fate {
    ITEM_SENT = 0,
    ITEM_FAILED,
    ITEM_REJECTED, /* for good */
};

/* One write of a bulk request. */
struct item {
    struct bytes destination;
    struct bytes row;  /* a JSON object; empty if the write has none */
    uint64_t identity; /* items with the same one fail together; 0: none */
    enum item_fate fate;
    struct bytes source; /* private */
};

struct item_list {
    struct item *items;
    uint32_t count;
    const struct failure *failure_or_null; /* of those with ITEM_FAILED */
};

struct protocol {
    const char *name;
    bool server_greets; /* then the first request is empty */
    bool is_stateless;  /* a connection that the server has closed can be replaced */

    enum frame (*frame_request)(struct framer *framer, struct bytes input);
    /* Fill dialogue.exchange for a whole request. */
    void (*classify)(struct dialogue *dialogue, struct bytes request);
    /* Prepare for the response to what is sent, which an injection may have changed. */
    void (*expect)(struct dialogue *dialogue, struct bytes request);
    enum frame (*frame_response)(struct dialogue *dialogue, struct bytes input);
    /* The client's response to a request that fails. `response` is the server's, or empty. */
    struct bytes (*fail)(struct text_pool *pool,
                         struct dialogue *dialogue,
                         struct bytes request,
                         const struct failure *failure,
                         struct bytes response);

    /* The following may be NULL. */
    void (*describe)(struct bytes request, uint64_t sequence, struct byte_writer *writer);
    /* The request as the server must get it, such as a login to sinkproof's database. Without a
     * user and a database, the login stays the client's. */
    struct bytes (*redirect)(struct text_pool *pool,
                             const struct dialogue *dialogue,
                             struct bytes request,
                             const char *user,
                             const char *database);
    /* Remove from a whole response the offers that would let a client escape the framers. */
    void (*screen)(const struct dialogue *dialogue, uint8_t *response, size_t size);
    /* A whole response as the client of another product expects it. */
    struct bytes (*translate)(struct text_pool *pool, struct bytes request, struct bytes response);
    /* What leaves the session as a failure without effect would. NULL: the server gets nothing. */
    struct injection (*stand_in)(struct text_pool *pool,
                                 const struct dialogue *dialogue,
                                 struct bytes request,
                                 const struct failure *failure);
    /* True if an earlier failure, of which the server knows nothing, decides about this request. */
    bool (*follow_up)(struct text_pool *pool,
                      struct dialogue *dialogue,
                      struct bytes request,
                      struct injection *injection);
    /* The response to a statement whose wait was cancelled, as if it had timed out. */
    struct bytes (*time_out)(struct text_pool *pool, struct bytes response, bool is_lock_timeout);

    /* With the rows of each result in reverse. Empty if none has several rows. */
    struct bytes (*reversed)(struct text_pool *pool, struct bytes response);

    /* All three or none. A request that is no bulk write has no items. */
    struct item_list (*items_of)(struct text_pool *pool, struct bytes request);
    /* Empty if no item is left. */
    struct bytes (*without_items)(struct text_pool *pool,
                                  struct bytes request,
                                  struct item_list list);
    /* The server's response, which is empty if it got no request, with the errors of the items. */
    struct bytes (*with_item_errors)(struct text_pool *pool,
                                     struct bytes request,
                                     struct item_list list,
                                     struct bytes response);
};

extern const struct protocol protocol_elasticsearch;
extern const struct protocol protocol_http;
extern const struct protocol protocol_mongodb;
extern const struct protocol protocol_mysql;
extern const struct protocol protocol_opensearch;
extern const struct protocol protocol_postgres;
extern const struct protocol protocol_resp;

/* Whether a response has a row with only this text. Messages that came unasked are added to the buffer. */
bool postgres_response_says(struct bytes response, const char *text, struct buffer *unasked);

/* A parameter of a login; empty if it has none of that name. And the login with one more. */
struct bytes postgres_login_parameter(struct bytes login, const char *name);
struct bytes postgres_login_with(struct text_pool *pool,
                                 struct bytes login,
                                 const char *name,
                                 const char *value);

/* NULL if there is none of that name. */
const struct protocol *protocol_named(struct bytes name);

/* --- for the protocols --------------------------------------------------------------------------- */

static inline struct bytes frame_from(struct bytes all, size_t offset)
{
    return offset >= all.size ? ((struct bytes){0})
                              : ((struct bytes){all.data + offset, all.size - offset});
}

/* The offset of the first occurrence, whatever its case; text.size if there is none. */
size_t frame_find(struct bytes text, const char *word);

static inline bool frame_has(struct bytes text, const char *word)
{
    return frame_find(text, word) < text.size;
}

/* With each occurrence replaced, whatever its case. */
struct bytes
frame_replace(struct text_pool *pool, struct bytes text, const char *old, const char *new);

/* Take words off a text, whatever their case, if it begins with them. */
bool frame_skip_words(struct bytes *text, const char *words);

/* Move a buffer into the pool. */
struct bytes frame_keep(struct text_pool *pool, struct buffer *buffer);

/* Move a buffer of items into the pool. */
struct item_list frame_keep_items(struct text_pool *pool, struct buffer *items);

/* Parse up to 15 digits of a base, and nothing else. */
bool frame_number(struct bytes digits, unsigned base, uint64_t *number);

/* Keep the first error of an exchange. */
void exchange_fail(struct exchange *exchange,
                   enum port_code code,
                   const char *name,
                   struct bytes why);

/* What a SQL statement does, from its first words, as a byte that is never 0. */
uint8_t sql_class_of(struct bytes statement);
void sql_class_apply(uint8_t class, struct exchange *exchange);

/* Count a statement of this kind among those of a request. */
void exchange_add_call(struct exchange *exchange, enum sql_call call);

/* Returns the number of the statement's shape. */
uint32_t exchange_see_statement(struct exchange *exchange, struct bytes text, char name_quote);

#endif
