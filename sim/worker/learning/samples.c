#include "sim/worker/learning/samples.h"

#include "scenarios/read/load/csv_rows.h"
#include "scenarios/read/load/record_file.h"
#include "scenarios/read/load/workload.h"
#include "scenarios/read/text_file.h"
#include "scenarios/read/workers/captures/messages.h"
#include "scenarios/read/workers/descriptions/document_syntax.h"
#include "scenarios/read/workers/envelope.h"
#include "scenarios/read/workers/markers.h"
#include "scenarios/read/workers/sample_lines.h"
#include "sim/os/complain.h"
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/worker/learning/sample_program.h"
#include "sinks/base/digest.h"

#include <fnmatch.h>
#include <string.h>
#include <sys/stat.h>

#define SAMPLE_SIZE_MAX  10000000u /* the largest message of Pub/Sub */
#define SAMPLES_SIZE_MAX 32000000u /* of those that are used */
#define DEFAULT_SAMPLE   "{\"id\":\"row-" MARKER_PLACE "\",\"payload\":\"text\"}"

static bool has_place(struct bytes sample)
{
    return words_find(sample, BYTES_LITERAL(MARKER_PLACE), 0) < sample.size;
}

/* Of a long file, rows at even distances. */
static void keep_samples(struct learning *learning, const struct buffer *rows)
{
    const uint32_t count = BUFFER_COUNT(rows, struct bytes);
    const uint32_t kept = count < WORKER_SAMPLES_MAX ? count : WORKER_SAMPLES_MAX;
    learning->file_rows = count;
    learning->worker->terms.sample_count = kept;
    for (uint32_t i = 0; i < kept; i++) {
        const struct bytes row = *BUFFER_AT(rows, struct bytes, (size_t)i * count / kept);
        learning->given[i] =
            (struct bytes){(const uint8_t *)text_copy(learning->texts, row), row.size};
    }
}

/* If every line has a place for a marker, each is a message, in whatever format. */
static bool split_lines(const char *path, struct bytes rest, struct buffer *rows)
{
    struct stat status;
    bool are_marked = fnmatch("*.json", path, 0) != 0 && !document_is_named_yaml(path) &&
                      stat(path, &status) == 0 && S_ISREG(status.st_mode);
    while (are_marked && rest.size > 0) {
        const struct bytes line = words_trim(words_split(&rest, '\n'));
        if (line.size > 0) {
            are_marked = has_place(line);
            *BUFFER_ADD(rows, struct bytes) = line;
        }
    }
    rows->size = are_marked ? rows->size : 0;
    return rows->size > 0;
}

/* Both words have the same length. */
static char *overwrite(char *text, const char *old, const char *new)
{
    for (char *at = strstr(text, old); at != NULL; at = strstr(at + strlen(old), old)) {
        memcpy(at, new, strlen(old)); /* NOLINT(bugprone-not-null-terminated-result): within text */
    }
    return text;
}

/* A number as long as a marker's place that the text lacks, or else that place. While the file is parsed
 * it stands in for each place, since {n} without quotes is neither JSON nor a scalar of YAML. */
static const char *stand_in_for(struct text_pool *pool, const char *text)
{
    for (uint32_t digits = 10; digits < 100; digits++) {
        const char *number = text_format(pool, "%uE%u", digits / 10, digits % 10);
        if (number[0] != number[2] && strstr(text, number) == NULL) {
            return number;
        }
    }
    return MARKER_PLACE;
}

/* The rows live in `pool`. Returns NULL, or the problem, which lives there too. */
static const char *
parse_rows(struct text_pool *pool, const char *path, struct bytes text, struct buffer *rows)
{
    const struct record_file_options options = {.path = path, .format = RECORD_FORMAT_ROWS};
    struct scenario_store memory = {0};
    struct scenario_fault fault = {{0}};
    struct reader reader = {.name = path, .fault = &fault, .memory = &memory};
    struct record_file file = {0};
    const bool is_csv = csv_rows_fit(path, text) && !document_is_yaml(path, text);
    char *copy = text_copy(pool, text);
    const char *stand_in = is_csv ? MARKER_PLACE : stand_in_for(pool, copy);
    text.data = (const uint8_t *)overwrite(copy, MARKER_PLACE, stand_in);
    const enum err err = record_file_parse(&reader, &options, text, &file);
    for (uint32_t i = 0; err == ERR_OK && i < file.count; i++) {
        char *row = text_copy(pool, file.records[i].value);
        *BUFFER_ADD(rows, struct bytes) = bytes_of_text(overwrite(row, stand_in, MARKER_PLACE));
    }
    scenario_give_all(&memory);
    return err == ERR_OK
               ? NULL
               : overwrite(text_format(pool, "%s", fault.message), stand_in, MARKER_PLACE);
}

static const char *size_problem(const struct learning *learning, const char *path)
{
    size_t total = 0;
    size_t largest = 0;
    for (uint32_t i = 0; i < learning->worker->terms.sample_count; i++) {
        total += learning->given[i].size;
        largest = learning->given[i].size > largest ? learning->given[i].size : largest;
    }
    return largest <= SAMPLE_SIZE_MAX && total <= SAMPLES_SIZE_MAX
               ? NULL
               : text_format(learning->texts,
                             "%s: the largest sample has %zu bytes, and all have %zu; allowed: up "
                             "to 10 MB each, and 32 MB in all",
                             path,
                             largest,
                             total);
}

/* The rows and the problem live as long as `scratch` and the text. */
static const char *split_rows(struct learning *learning,
                              struct text_pool *scratch,
                              struct bytes text,
                              struct buffer *rows)
{
    const char *path = learning->flags->records;
    const struct capture capture = captured_messages_read(scratch, path, text, rows);
    if (capture.is_capture) {
        learning->captured_or_null = text_format(learning->texts, "%s", capture.summary);
        return capture.problem_or_null;
    }
    const char *problem =
        sample_times_mark(learning->texts, &learning->worker->terms.input.times, &text);
    if (problem != NULL) {
        size_t line = 1;
        for (size_t at = 0; at < text.size; at++) {
            line += text.data[at] == '\n';
        }
        return text_format(scratch, "%s:%zu: %s", path, line, problem);
    }
    if (!split_lines(path, text, rows)) {
        return parse_rows(scratch, path, text, rows);
    }
    problem = sample_lines_problem(scratch, path, text);
    if (problem != NULL) { /* they may be JSON with comments or trailing commas */
        rows->size = 0;
        problem = parse_rows(scratch, path, text, rows) == NULL ? NULL : problem;
    }
    return problem;
}

static const char *advice_for_binary(struct text_pool *pool, const char *path)
{
    struct stat status;
    struct bytes raw = {0};
    return stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
                   file_read(pool, path, &raw) == ERR_OK
               ? captured_messages_advice(raw)
               : "";
}

static const char *read_samples(struct learning *learning)
{
    const char *path = learning->flags->records;
    struct text_pool scratch = {0};
    struct text_file text = {0};
    struct buffer rows = {0};
    const char *problem = NULL;
    if (path == NULL) {
        *BUFFER_ADD(&rows, struct bytes) = BYTES_LITERAL(DEFAULT_SAMPLE);
    } else if (sample_program_exists(path)) {
        problem = sample_program_run(learning->worker, path, &text);
        problem = problem != NULL ? text_format(&scratch, "%s: %s", path, problem)
                                  : split_rows(learning, &scratch, text_file_bytes(&text), &rows);
    } else if (text_file_read(path, WORKLOAD_BYTES_MAX, &text) != ERR_OK) {
        problem = text_format(
            &scratch, "%s: %s%s", path, text.problem, advice_for_binary(&scratch, path));
    } else {
        problem = split_rows(learning, &scratch, text_file_bytes(&text), &rows);
    }
    keep_samples(learning, &rows);
    problem = problem == NULL ? size_problem(learning, path)
                              : text_format(learning->texts, "%s", problem);
    buffer_fini(&rows);
    text_file_fini(&text);
    text_pool_fini(&scratch);
    return problem;
}

static const char *problem_of_source(const struct feed_envelope *all, uint32_t sample)
{
    if ((all[sample].topic.size == 0) != (all[0].topic.size == 0)) {
        return "only some samples name their source; give each a \"@topic\" or \"@subscription\"";
    }
    return all[sample].is_for_subscription == all[0].is_for_subscription
               ? NULL
               : "the samples are for both Kafka and Pub/Sub; allowed: sources of one kind";
}

const char *samples_shown(const struct learning *learning, uint32_t sample)
{
    return words_printable(learning->texts,
                           sample_times_show(learning->texts,
                                             &learning->worker->terms.input.times,
                                             learning->given[sample]));
}

bool samples_have_place(const struct learning *learning, uint32_t sample)
{
    return has_place(learning->samples[sample]);
}

static const char *unwrap_samples(struct learning *learning)
{
    struct worker_terms *terms = &learning->worker->terms;
    for (uint32_t i = 0; i < terms->sample_count; i++) {
        learning->samples[i] = learning->given[i];
        const char *problem =
            worker_envelope_open(learning->texts, &learning->samples[i], &terms->envelopes[i]);
        const uint64_t digest = digest_bytes(learning->given[i]);
        if (worker_history_number(&learning->worker->history, SIGHT_COMMAND, digest) != digest) {
            return WORKER_HISTORY_MISFIT;
        }
        problem = problem != NULL ? problem : problem_of_source(terms->envelopes, i);
        if (problem != NULL) {
            return text_format(learning->texts,
                               "%s: the sample %s: %s",
                               learning->flags->records,
                               samples_shown(learning, i),
                               problem);
        }
    }
    return NULL;
}

const char *samples_read(struct learning *learning)
{
    const char *problem = read_samples(learning);
    const char *responses = learning->worker->surroundings.setup.captured_or_null;
    if (problem == NULL && learning->captured_or_null != NULL) {
        complain("%s: %s", learning->flags->records, learning->captured_or_null);
    }
    if (problem == NULL && responses != NULL) {
        complain("%s: %s", learning->flags->setup, responses);
    }
    if (problem == NULL && learning->flags->message_schema != NULL) {
        problem = message_schema_load(learning->texts,
                                      learning->flags->message_schema,
                                      &learning->worker->terms.input.schema);
    }
    return problem != NULL ? problem : unwrap_samples(learning);
}

/* A capture may have several events of one entity. Its id then repeats, and is still likelier than a field that
 * happens to differ. */
static const char *const *with_repeated_ids(const struct learning *learning,
                                            const char *const *lists)
{
    const char *ids = markers_suggest_fields(learning->texts, learning->samples, 1)[0];
    bool fit = ids != NULL && markers_is_named_like_id(ids) &&
               (lists[0] == NULL || !markers_is_named_like_id(lists[0]));
    for (uint32_t i = 0; fit && i < learning->worker->terms.sample_count; i++) {
        fit = markers_add_places(learning->texts, learning->samples[i], ids).size > 0;
    }
    size_t count = 0;
    while (lists[count] != NULL) {
        count++;
    }
    const char **all = text_memory(learning->texts, count + 2, sizeof(*all));
    all[0] = ids;
    memcpy(all + 1, lists, count * sizeof(*all));
    return fit ? all : lists;
}

const char *const *samples_field_lists(const struct learning *learning)
{
    const char **given = text_memory(learning->texts, 2, sizeof(*given));
    given[0] = learning->flags->key == NULL ? "" : learning->flags->key;
    if (given[0][0] != '\0' || has_place(learning->samples[0])) {
        return given;
    }
    const char *const *lists = markers_suggest_fields(
        learning->texts, learning->samples, learning->worker->terms.sample_count);
    return learning->captured_or_null != NULL ? with_repeated_ids(learning, lists) : lists;
}

static void follow_fields(struct learning *learning, uint32_t sample)
{
    struct feed_envelope *envelope = &learning->worker->terms.envelopes[sample];
    struct bytes data = learning->given[sample];
    const char *problem = worker_envelope_open(learning->texts, &data, envelope);
    CHECK(problem == NULL); /* it has been opened before */
    *envelope = captured_messages_follow(learning->texts, *envelope, data, learning->fields);
}

const char *samples_mark(struct learning *learning, const char *fields_or_null)
{
    struct worker_terms *terms = &learning->worker->terms;
    learning->fields = fields_or_null == NULL ? "" : fields_or_null;
    for (uint32_t i = 0; i < terms->sample_count; i++) {
        terms->samples[i] =
            markers_add_places(learning->texts, learning->samples[i], learning->fields);
        if (learning->captured_or_null != NULL) {
            follow_fields(learning, i);
        }
        if (!has_place(terms->samples[i])) {
            return text_format(
                learning->texts,
                "the row %s cannot be made unique; allowed: " MARKER_PLACE
                " in a text of every row, or --key with a field that holds a text or "
                "a whole number in every row",
                words_printable(learning->texts, learning->samples[i]));
        }
        struct bytes message = markers_fill(learning->texts, terms->samples[i], 1);
        const char *problem =
            message_schema_encode(learning->texts, &terms->input.schema, &message);
        if (problem != NULL) {
            return text_format(learning->texts,
                               "the sample %s does not fit %s: %s",
                               words_printable(learning->texts, terms->samples[i]),
                               learning->flags->message_schema,
                               problem);
        }
    }
    return NULL;
}
