#include "scenarios/read/workers/sample_lines.h"

#include "scenarios/read/workers/markers.h"
#include "sim/os/words.h"

#include <jansson.h>

#include <fnmatch.h>
#include <string.h>

/* Digits of the same width take the place of each marker, so that columns stay true. */
static bool is_json(struct bytes line, json_error_t *error)
{
    struct text_pool scratch = {0};
    char *text = text_copy(&scratch, line);
    for (char *at = strstr(text, MARKER_PLACE); at != NULL; at = strstr(at, MARKER_PLACE)) {
        memset(at, '1', strlen(MARKER_PLACE));
    }
    json_t *json = json_loadb(
        text, line.size, JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL, error);
    const bool is_valid = json != NULL || json_error_code(error) == json_error_numeric_overflow;
    json_decref(json);
    text_pool_fini(&scratch);
    return is_valid;
}

static bool opens_object(struct bytes line)
{
    line = words_trim(line);
    return !words_skip(&line, MARKER_PLACE) && words_skip(&line, "{");
}

/* Any two of three signs say that a line is meant to be JSON: the file's name, a JSON object in another
 * line, and a brace at its own start. */
const char *sample_lines_problem(struct text_pool *texts, const char *path, struct bytes content)
{
    json_error_t error;
    const bool has_ending = fnmatch("*.jsonl", path, 0) == 0 || fnmatch("*.ndjson", path, 0) == 0;
    bool has_object = false;
    for (struct bytes rest = content; rest.size > 0 && !has_object;) {
        const struct bytes line = words_split(&rest, '\n');
        has_object = opens_object(line) && is_json(line, &error);
    }
    for (size_t number = 1; content.size > 0; number++) {
        const struct bytes line = words_split(&content, '\n');
        const bool is_meant =
            opens_object(line) ? has_ending || has_object : has_ending && has_object;
        if (is_meant && words_trim(line).size > 0 && !is_json(line, &error)) {
            return text_format(texts,
                               "%s:%zu:%d: this line is not valid JSON: %s; to send such text on "
                               "purpose, write {\"@data\": \"TEXT\"}",
                               path,
                               number,
                               error.column,
                               words_printable(texts, bytes_of_text(error.text)));
        }
    }
    return NULL;
}
