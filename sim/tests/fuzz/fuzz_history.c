/* Any file may be given to `judge`. No mutation finds a checksum, so an input that starts with '{' is
 * framed first: its first line as the settings, the rest as the expected records. fuzz_serve covers
 * the frames that follow. */
#include "sim/os/words.h"
#include "sim/serve/history.h"
#include "sim/serve/verdict.h"
#include "sim/tests/fuzz/target.h"

#include <stdlib.h>

static void judge(FILE *file)
{
    struct history_reader reader = {.file = file};
    json_t *settings = NULL;
    struct bytes expected = {0};
    struct backend *backend = NULL;
    if (history_read_start(&reader, &settings, &expected) == ERR_OK) {
        backend = backend_create(settings, "fuzz", expected.size > 0 ? "expected" : NULL, expected);
    }
    if (backend != NULL) {
        struct text_pool texts = {0};
        if (history_replay(&reader, backend) == ERR_OK) {
            const struct served_verdict verdict =
                verdict_judge(backend, backend->unfinished_or_null, &texts);
            CHECK(verdict.verdict != REPORT_NO_VIOLATION || backend->has_seen_write);
        }
        text_pool_fini(&texts);
        backend_destroy(backend);
    }
    json_decref(settings);
    buffer_fini(&reader.data);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) {
        return 0;
    }
    char *content = NULL;
    size_t content_size = 0;
    FILE *file = open_memstream(&content, &content_size);
    CHECK(file != NULL);
    struct bytes rest = {data, size};
    const struct bytes line = words_split(&rest, '\n');
    json_t *settings = json_loadb((const char *)line.data, line.size, 0, NULL);
    if (json_is_object(settings)) {
        history_write_start(file, settings, rest);
    } else {
        (void)fwrite(data, 1, size, file);
    }
    json_decref(settings);
    (void)fclose(file);
    file = fmemopen(content, content_size, "rb");
    CHECK(file != NULL);
    judge(file);
    (void)fclose(file);
    free(content);
    return 0;
}
