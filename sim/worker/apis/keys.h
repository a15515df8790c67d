/* Finds the header, gRPC metadata or field by which an API could recognise a repeated call.
 *
 * Two trial runs get the same messages, with other clocks and random numbers. A value can be an idempotency key if each
 * message has the same one in both runs, and no other call has it. So `PayPal-Request-Id: order-7` is one, and a random
 * `X-Request-Id` is not. A field counts only if the worker has made its value, because any body has its message's id.
 *
 * No run can show whether the real API respects such a key. The server here does, and asks when that matters. */
#ifndef SIM_WORKER_APIS_KEYS_H
#define SIM_WORKER_APIS_KEYS_H

#include "sim/os/buffer.h"
#include "sim/os/text.h"

/* Zeroed, it has seen nothing. */
struct api_keys {
    /* set before the first run */
    const struct bytes *samples;
    const uint32_t *sample_count;
    /* private */
    struct buffer runs[2];
    uint32_t watched; /* 1 + the index of the present run; 0: it is not watched */
    bool has_both;
    const char *found_or_null;
    struct text_pool texts;
};

/* A call that adds a row. */
struct api_keyed_call {
    const char *table;
    struct bytes headers; /* lines for http1_next_header */
    struct bytes body;    /* a JSON object */
    struct bytes row;
};

struct api_key {
    const char *name_or_null; /* NULL if the runs have shown nothing */
    bool is_stable;           /* a second delivery of a message has the same value */
};

/* `is_trial` is false for a run with faults, other messages or another setup. */
void api_keys_begin_run(struct api_keys *keys, bool is_trial, bool has_other_random);

/* `named` is the name that says that it is a key, or is empty. */
void api_keys_see(struct api_keys *keys, const struct api_keyed_call *call, struct bytes named);

/* What the runs have shown, as a text that a history can keep. It is empty if no call has a key. */
const char *api_keys_conclude(struct api_keys *keys);

/* The text is copied. */
void api_keys_adopt(struct api_keys *keys, const char *conclusion);

struct api_key
api_keys_of(const struct api_keys *keys, struct text_pool *texts, struct bytes table);

void api_keys_fini(struct api_keys *keys);

#endif
