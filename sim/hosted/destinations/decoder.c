#include "sim/hosted/destinations/decoder.h"

#include "sim/hosted/destinations/companion.h"
#include "sinks/base/base64.h"

#include <stdlib.h>

struct decoder {
    struct companion companion;
    struct text_pool result;
};

static struct payload decode(void *context, struct bytes data)
{
    struct decoder *decoder = context;
    struct text_pool *pool = &decoder->result;
    text_pool_fini(pool);
    const struct bytes line = base64_encode(data, text_memory(pool, base64_size(data.size), 1));
    struct payload payload = companion_ask(&decoder->companion, pool, line);
    if (payload.kind == PAYLOAD_UNREADABLE) {
        payload.problem = text_format(pool, "a payload for which decode %s", payload.problem);
    }
    return payload;
}

void decoder_attach(struct record_terms *terms, const struct launch *launch, nanos hang_after)
{
    if (terms->declares_decoder) {
        struct decoder *decoder = memory_take(sizeof(*decoder));
        companion_init(&decoder->companion, launch, launch->engine->entries.decoder, hang_after);
        terms->decode_or_null = decode;
        terms->decode_context = decoder;
    }
}

void decoder_detach(struct record_terms *terms)
{
    struct decoder *decoder = terms->decode_context;
    if (decoder != NULL) {
        companion_fini(&decoder->companion);
        text_pool_fini(&decoder->result);
        free(decoder);
        terms->decode_context = NULL;
    }
}
