#include "sim/serve/decoder.h"

#include "models/wire/served.h"
#include "scenarios/read/records/containers.h"
#include "sim/os/process.h"
#include "sinks/base/digest.h"

#define TIMEOUT_S "60"

/* A search tree, which digests keep shallow. */
struct decoded {
    struct decoded *children[2];
    uint64_t digest;
    struct payload payload;
};

static struct payload run(const struct served_decoder *decoder, struct bytes data)
{
    const char *const words[] = {
        "timeout", "-s", "KILL", TIMEOUT_S, "sh", "-c", decoder->command, NULL};
    struct bytes output = {0};
    const int status = process_filter(words, data, decoder->pool, &output);
    if (status != 0) {
        return containers_fail(
            PAYLOAD_UNREADABLE,
            status < 0 ? "a payload for which --decode could not be started"
                       : text_format(decoder->pool,
                                     "a payload for which --decode ended with status %d",
                                     status));
    }
    const struct payload payload = payload_read(decoder->pool, output, &(struct payload_hints){0});
    return payload.kind == PAYLOAD_ROWS
               ? payload
               : containers_fail(PAYLOAD_UNREADABLE,
                                 "a payload for which --decode printed no JSON objects");
}

struct payload served_decoder_read(struct served_decoder *decoder, struct bytes data)
{
    const uint64_t digest = digest_bytes(data);
    struct decoded **place = &decoder->known;
    while (*place != NULL && (*place)->digest != digest) {
        place = &(*place)->children[digest > (*place)->digest];
    }
    if (*place == NULL) {
        const struct payload payload = run(decoder, data);
        *place = POOL_NEW(decoder->pool, struct decoded, .digest = digest, .payload = payload);
    }
    return (*place)->payload;
}
