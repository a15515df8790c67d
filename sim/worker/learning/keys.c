#include "sim/worker/learning/keys.h"

#include "models/values/json_span.h"
#include "scenarios/read/workers/envelope.h"
#include "scenarios/read/workers/markers.h"
#include "sim/os/words.h"

#include <ctype.h>
#include <strings.h>

#define FIXED_WIDTH_MIN 8u /* a key of this size may be a date, a UUID or a hash */

static bool is_boundary(struct bytes text, size_t at)
{
    return at >= text.size || (!isalnum(text.data[at]) && strchr("._-", text.data[at]) == NULL);
}

/* The text with another key wherever the key is a whole word. */
static struct bytes
with_key(struct text_pool *pool, struct bytes text, struct bytes key, const char *other)
{
    struct buffer made = {0};
    size_t done = 0;
    for (size_t at = words_find(text, key, 0); at < text.size;
         at = words_find(text, key, at + key.size)) {
        if ((at == 0 || is_boundary(text, at - 1)) && is_boundary(text, at + key.size)) {
            buffer_append(&made, (struct bytes){text.data + done, at - done});
            buffer_append(&made, bytes_of_text(other));
            done = at + key.size;
        }
    }
    buffer_append(&made, (struct bytes){text.data + done, text.size - done});
    const struct bytes copy = {(const uint8_t *)text_copy(pool, buffer_bytes(&made)), made.size};
    buffer_fini(&made);
    return copy;
}

static void add_key(struct learning *learning, uint32_t count, const char *other)
{
    struct worker_terms *terms = &learning->worker->terms;
    if (terms->sample_count + count > WORKER_SAMPLES_MAX) {
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t added = terms->sample_count + i;
        learning->given[added] =
            with_key(learning->texts, learning->given[i], terms->envelopes[0].key, other);
        learning->samples[added] = learning->given[added];
        if (worker_envelope_open(
                learning->texts, &learning->samples[added], &terms->envelopes[added]) != NULL ||
            !words_equal(terms->envelopes[added].key, other)) {
            return;
        }
    }
    terms->sample_count += count;
    learning->added_keys_or_null =
        learning->added_keys_or_null == NULL
            ? other
            : text_format(learning->texts, "%s and %s", learning->added_keys_or_null, other);
}

void sample_keys_multiply(struct learning *learning)
{
    const struct worker_terms *terms = &learning->worker->terms;
    const uint32_t count = terms->sample_count;
    const struct bytes key = terms->envelopes[0].key;
    bool can = worker_input_shares_key(&terms->envelopes[0]);
    for (uint32_t i = 0; can && i < count; i++) {
        const struct bytes data = learning->samples[i];
        /* Without a place, the field of the key might be chosen to carry the markers. */
        can = bytes_equal(terms->envelopes[i].key, key) &&
              words_find(data, BYTES_LITERAL(MARKER_PLACE), 0) < data.size &&
              !bytes_equal(with_key(learning->texts, data, key, ""), data);
    }
    /* A key without a digit is often one of a few that the worker knows, such as a currency. */
    size_t end = can ? key.size : 0;
    while (end > 0 && !isdigit(key.data[end - 1])) {
        end--;
    }
    if (end == 0) {
        return;
    }
    char *next = text_copy(learning->texts, key);
    next[end - 1] = (char)(next[end - 1] == '9' ? '8' : next[end - 1] + 1);
    add_key(learning, count, next);
    if (end == key.size && key.size < FIXED_WIDTH_MIN) {
        add_key(
            learning, count, text_format(learning->texts, "%s1", text_copy(learning->texts, key)));
    }
}

static void add_field(struct worker_input *input, const char *name)
{
    if (input->key_field_count < WORKER_KEY_FIELDS_MAX) {
        input->key_fields[input->key_field_count++] = name;
    }
}

/* The ids into which the user has put a place. One that is just called "id" needs no other. */
static void add_marked_ids(const struct learning *learning, struct worker_input *input)
{
    struct bytes rest = span_parse(markers_fill(learning->texts, learning->samples[0], 1));
    const bool is_object = span_is(rest, '{');
    struct bytes name = {0};
    struct bytes value = {0};
    while (is_object && span_next_member(&rest, &name, &value)) {
        const char *field = text_copy(learning->texts, span_raw(name));
        if (markers_next(&value) == 0 || !markers_is_named_like_id(field)) {
            continue;
        }
        if (strcasecmp(field, "id") == 0) {
            input->key_field_count = 0;
            return;
        }
        add_field(input, field);
    }
}

void sample_keys_find_fields(const struct learning *learning)
{
    struct worker_input *input = &learning->worker->terms.input;
    if (learning->flags->key == NULL) {
        add_marked_ids(learning, input);
    } else {
        for (struct bytes rest = bytes_of_text(learning->flags->key); rest.size > 0;) {
            add_field(input, text_copy(learning->texts, words_split(&rest, ',')));
        }
    }
    input->key_field_count = input->key_field_count > 1 ? input->key_field_count : 0;
}
