/* Any bytes are no capture, are refused in one line, or give samples and responses that the next readers take. */
#include "scenarios/read/workers/captures/har.h"
#include "scenarios/read/workers/captures/messages.h"
#include "scenarios/read/workers/captures/redaction.h"
#include "scenarios/read/workers/descriptions/setup_file.h"
#include "scenarios/read/workers/envelope.h"
#include "sim/tests/fuzz/target.h"
#include "sinks/base/check.h"

#include <string.h>

static void read_messages(struct text_pool *pool, struct bytes text)
{
    struct buffer rows = {0};
    const struct capture capture = captured_messages_read(pool, "capture", text, &rows);
    CHECK(capture.problem_or_null == nullptr || strchr(capture.problem_or_null, '\n') == nullptr);
    CHECK(capture.is_capture || rows.size == 0);
    for (uint32_t i = 0; i < BUFFER_COUNT(&rows, struct bytes) && !capture.problem_or_null; i++) {
        struct bytes sample = *BUFFER_AT(&rows, struct bytes, i);
        struct feed_envelope envelope;
        CHECK(worker_envelope_open(pool, &sample, &envelope) == nullptr);
        (void)captured_messages_follow(pool, envelope, sample, "id");
    }
    buffer_fini(&rows);
}

static void read_har(struct text_pool *pool, struct bytes text)
{
    struct document file = {.texts = pool, .path = "capture.har"};
    const struct document_node *all = document_parse(&file, text);
    if (file.problem_or_null == nullptr && har_is_root(all->first)) {
        const struct setup_file setup = setup_file_read(&file, all, "p");
        CHECK(file.problem_or_null != nullptr || setup.first != nullptr);
        CHECK(file.problem_or_null == nullptr || strchr(file.problem_or_null, '\n') == nullptr);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool pool = {0};
    const struct bytes raw = {data, size};
    struct redaction redaction = {0};
    CHECK(redaction_of(&redaction, &pool, raw).size == size);
    redaction_fini(&redaction);
    /* A reader gets a file only after it has been decoded. */
    if (bytes_is_utf8(raw) && (size == 0 || memchr(data, 0, size) == nullptr)) {
        const struct bytes text = bytes_of_text(text_copy(&pool, raw));
        read_messages(&pool, text);
        read_har(&pool, text);
    }
    text_pool_fini(&pool);
    return 0;
}
