/* --decode. The command is no part of the settings, so neither a history nor a request can name one. */
#ifndef SIM_SERVE_DECODER_H
#define SIM_SERVE_DECODER_H

#include "scenarios/read/records/payload.h"

struct served_decoder {
    const char *command; /* set before use, as is the pool; all else is zero */
    struct text_pool *pool;
    struct decoded *known; /* private */
};

/* Runs the command once for each different payload. The result lasts as long as the pool. */
struct payload served_decoder_read(struct served_decoder *decoder, struct bytes data);

#endif
