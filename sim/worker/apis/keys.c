#include "sim/worker/apis/keys.h"

#include "models/values/json_span.h"
#include "models/wire/frames/http.h"
#include "scenarios/read/workers/markers.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"

#include <ctype.h>

#define FIELD_SIZE_MAX 64u /* a longer text is content */
#define SIGHTINGS_MAX  4096u

/* One header or field of one call. Values may be credentials, so only their digests are kept. */
struct sighting {
    const char *table;
    const char *name;
    uint32_t message; /* 0: the call names none, or several */
    uint64_t value;
    uint64_t row;
    bool is_named;
};

void api_keys_begin_run(struct api_keys *keys, bool is_trial, bool has_other_random)
{
    keys->watched = is_trial && !keys->has_both ? 1u + has_other_random : 0;
    if (keys->watched != 0) {
        keys->runs[keys->watched - 1].size = 0;
        keys->has_both = has_other_random;
    }
}

static uint32_t only_message(struct bytes row)
{
    const uint32_t first = markers_next(&row);
    for (uint32_t other = markers_next(&row); other != 0; other = markers_next(&row)) {
        if (other != first) {
            return 0;
        }
    }
    return first;
}

/* A short token that the message does not have. */
static bool is_made_by_worker(const struct api_keys *keys, uint32_t message, struct bytes value)
{
    bool is = message != 0 && value.size <= FIELD_SIZE_MAX;
    for (size_t at = 0; is && at < value.size; at++) {
        is = isalnum(value.data[at]) || strchr("-_.:", value.data[at]) != NULL;
    }
    struct text_pool scratch = {0};
    for (uint32_t i = 0; is && i < *keys->sample_count; i++) {
        const struct bytes sent = markers_fill(&scratch, keys->samples[i], message);
        is = words_find(sent, value, 0) == sent.size;
    }
    text_pool_fini(&scratch);
    return is;
}

static void add(struct api_keys *keys, struct sighting seen, struct bytes name, struct bytes value)
{
    seen.name = words_printable(&keys->texts, name);
    seen.value = digest_bytes(value);
    *BUFFER_ADD(&keys->runs[keys->watched - 1], struct sighting) = seen;
}

void api_keys_see(struct api_keys *keys, const struct api_keyed_call *call, struct bytes named)
{
    if (keys->watched == 0 ||
        BUFFER_COUNT(&keys->runs[keys->watched - 1], struct sighting) > SIGHTINGS_MAX) {
        return;
    }
    const struct sighting seen = {.table = text_copy(&keys->texts, bytes_of_text(call->table)),
                                  .message = only_message(call->row),
                                  .row = digest_bytes(call->row),
                                  .is_named = named.size > 0};
    struct bytes name = {0};
    struct bytes value = {0};
    for (struct bytes lines = call->headers; http1_next_header(&lines, &name, &value);) {
        if (!seen.is_named || bytes_equal(name, named)) {
            add(keys, seen, name, value);
        }
    }
    for (struct bytes rest = call->body; span_next_member(&rest, &name, &value);) {
        const bool counts =
            seen.is_named
                ? bytes_equal(span_raw(name), named)
                : span_is(value, '"') && is_made_by_worker(keys, seen.message, span_raw(value));
        if (counts) {
            add(keys, seen, span_raw(name), value);
        }
    }
}

static size_t count_of(const struct api_keys *keys, uint32_t run)
{
    return BUFFER_COUNT(&keys->runs[run], struct sighting);
}

static const struct sighting *at(const struct api_keys *keys, uint32_t run, uint32_t index)
{
    return BUFFER_AT(&keys->runs[run], struct sighting, index);
}

static bool is_alike(const struct sighting *one, const struct sighting *other)
{
    return strcmp(one->name, other->name) == 0 && strcmp(one->table, other->table) == 0;
}

struct evidence {
    uint32_t same;  /* calls of the first run whose value the second has for their message */
    uint32_t other; /* those for whose message it has only other values */
    bool is_shared; /* by calls with different rows */
};

static void
weigh_call(const struct api_keys *keys, const struct sighting *call, struct evidence *sum)
{
    bool has_message = false;
    bool has_value = false;
    for (uint32_t i = 0; i < count_of(keys, 1); i++) {
        const struct sighting *again = at(keys, 1, i);
        if (call->message != 0 && again->message == call->message && is_alike(again, call)) {
            has_message = true;
            has_value |= again->value == call->value;
        }
    }
    sum->same += has_value;
    sum->other += has_message && !has_value;
    for (uint32_t i = 0; i < count_of(keys, 0); i++) {
        const struct sighting *other = at(keys, 0, i);
        sum->is_shared |=
            other->value == call->value && other->row != call->row && is_alike(other, call);
    }
}

static struct evidence evidence_of(const struct api_keys *keys, const struct sighting *candidate)
{
    struct evidence sum = {0};
    for (uint32_t i = 0; i < count_of(keys, 0); i++) {
        if (is_alike(at(keys, 0, i), candidate)) {
            weigh_call(keys, at(keys, 0, i), &sum);
        }
    }
    return sum;
}

static bool is_first(const struct api_keys *keys, uint32_t index)
{
    uint32_t first = 0;
    while (!is_alike(at(keys, 0, first), at(keys, 0, index))) {
        first++;
    }
    return first == index;
}

/* Each line has a table, a name, and whether the key is stable. */
const char *api_keys_conclude(struct api_keys *keys)
{
    keys->found_or_null = "";
    for (uint32_t i = 0; i < count_of(keys, 0); i++) {
        const struct sighting *candidate = at(keys, 0, i);
        const struct bytes table = bytes_of_text(candidate->table);
        if (!is_first(keys, i) || api_keys_of(keys, &keys->texts, table).name_or_null != NULL) {
            continue;
        }
        const struct evidence seen = evidence_of(keys, candidate);
        if (candidate->is_named || (seen.same > 1 && seen.other == 0 && !seen.is_shared)) {
            keys->found_or_null = text_format(&keys->texts,
                                              "%s%s\t%s\t%s\n",
                                              keys->found_or_null,
                                              candidate->table,
                                              candidate->name,
                                              seen.other == 0 ? "stable" : "random");
        }
    }
    return keys->found_or_null;
}

void api_keys_adopt(struct api_keys *keys, const char *conclusion)
{
    keys->found_or_null = text_copy(&keys->texts, bytes_of_text(conclusion));
}

struct api_key api_keys_of(const struct api_keys *keys, struct text_pool *texts, struct bytes table)
{
    struct bytes rest = bytes_of_text(keys->found_or_null == NULL ? "" : keys->found_or_null);
    while (rest.size > 0) {
        struct bytes line = words_split(&rest, '\n');
        if (bytes_equal(words_split(&line, '\t'), table)) {
            const char *name = text_copy(texts, words_split(&line, '\t'));
            return (struct api_key){name, words_equal(line, "stable")};
        }
    }
    return (struct api_key){0};
}

void api_keys_fini(struct api_keys *keys)
{
    buffer_fini(&keys->runs[0]);
    buffer_fini(&keys->runs[1]);
    text_pool_fini(&keys->texts);
}
