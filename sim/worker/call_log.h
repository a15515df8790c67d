/* The calls that a worker's own code has made in one run. Its Python or Java side appends a line for each to
 * a file. The fields, separated by tabs, are:
 *
 *   what      the path of a gRPC or HTTP request that the call sends itself, or the word of another role
 *   numbers   the long numbers in its data, among which are the markers of its rows
 *   frames    any number of "FILE:LINE (FUNCTION)", the innermost first
 *
 * If the process has printed since its last call, the line "printed", a tab and the size of its output goes first. */
#ifndef SIM_WORKER_CALL_LOG_H
#define SIM_WORKER_CALL_LOG_H

#include "models/wire/input.h"
#include "sim/core/engine/feed.h"
#include "sim/os/buffer.h"
#include "sim/os/text.h"

#define CALL_LOG_VARIABLE "SINKPROOF_CALLS"

enum call_role {
    CALL_ROLE_REQUEST = 0,
    CALL_ROLE_READ,    /* subscribes, or makes a consumer */
    CALL_ROLE_WRITE,   /* hands rows to a client; its word is "execute" if it waits for them */
    CALL_ROLE_QUERY,   /* sends a statement or command that only reads */
    CALL_ROLE_RELEASE, /* acknowledges, commits offsets, or responds to a push */
    CALL_ROLE_HANDLER, /* no call: the function whose return responds to a push */
    CALL_ROLE_CLIENT,  /* no call: a function of the worker's own client for HTTP */
    CALL_ROLE_LIBRARY, /* a function with a known hazard, whose name stands for the numbers */
};

struct logged_call {
    enum call_role role;
    const char *what;
    const char *numbers;
    const char *frames;
    struct feed_reader process;
    uint32_t position;    /* of the journal's next entry */
    uint64_t printed;     /* the size of its process's output, if that has grown; or 0 */
    bool is_queued;       /* a write that its client sends later */
                          /* Of a request. */
    uint64_t input_call;  /* 0 until it has arrived */
    uint64_t link_number; /* of its call or stream */
    uint32_t sent;        /* the position from which it was given to the link; 0: it was not */
    bool is_write;
    bool is_release;
};

/* Zeroed, it is empty. */
struct call_log {
    struct text_pool texts;
    struct buffer calls;   /* struct logged_call */
    char last_write[1024]; /* its frames; this outlasts the run */
};

/* The part of an attempt. */
struct call_log_reader {
    struct call_log *log;
    const char *path_or_null;
    struct feed_reader process;
    size_t offset;
    uint64_t input_call; /* that is being handled */
    size_t output_taken; /* of the process's output; see program_actions.h */
};

/* Forget the calls of the last run. */
void call_log_clear(struct call_log *log);

/* Before an attempt starts: empty its file. */
struct call_log_reader
call_log_open(struct call_log *log, const char *path_or_null, struct feed_reader process);

/* Add the whole lines of a text. Returns their size. */
size_t call_log_add(struct call_log *log,
                    struct bytes text,
                    struct feed_reader process,
                    uint32_t position);

/* After the process has run: what follows the lines that its file had so far. */
struct bytes call_log_news(const struct call_log_reader *reader, struct text_pool *texts);

/* Add the whole lines of that, and tell the run's transcript of them. */
void call_log_read(struct call_log_reader *reader, const struct world *world, struct bytes news);

/* Follow a request from its input, through the envelope that is made of that, to the link. The second
 * returns its frames, or "". The last returns its name as a sender (reports/story/journal/trace_text.h), or NULL. */
void call_log_take_input(struct call_log_reader *reader, const struct input *input);
const char *call_log_take_envelope(struct call_log_reader *reader,
                                   const struct port_envelope *envelope,
                                   bool is_write);
const char *call_log_send(struct call_log_reader *reader,
                          const struct port_envelope *envelope,
                          uint32_t position);

#endif
