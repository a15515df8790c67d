/* A client's lines get the same replies, and send the same mail, wherever its bytes are cut. */
#include "models/wire/net/smtp.h"
#include "models/wire/served.h"
#include "sim/tests/fuzz/target.h"
#include "sinks/base/digest.h"

static void respond(void *context,
                    struct responder_request request,
                    struct text_pool *texts,
                    struct http_response *response)
{
    (void)texts;
    uint64_t *digest = context;
    *digest = digest_fold(*digest, digest_bytes(request.body));
    response->status = 200;
}

static uint64_t dialogue(struct bytes input, size_t step)
{
    uint64_t digest = 0;
    struct edge edge = {.responder_or_null = respond, .context = &digest};
    struct smtp *smtp = smtp_create(&edge, false);
    struct buffer replies = {0};
    for (size_t at = 0; at < input.size; at += step) {
        const size_t left = input.size - at;
        CHECK(smtp_receive(smtp, (struct bytes){input.data + at, left < step ? left : step}));
    }
    (void)smtp_send(smtp, &replies);
    smtp_destroy(smtp);
    CHECK(edge.buffered == 0);
    digest = digest_fold(digest, digest_bytes(buffer_bytes(&replies)));
    buffer_fini(&replies);
    return digest;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct bytes input = {data, size};
    CHECK(dialogue(input, size) == dialogue(input, 1 + size % 7));
    return 0;
}
