#include "scenarios/read/workers/captures/messages.h"

#include "models/values/json_span.h"
#include "models/wire/json_text.h"
#include "scenarios/read/workers/captures/redaction.h"
#include "scenarios/read/workers/descriptions/document.h"
#include "scenarios/read/workers/envelope.h"
#include "scenarios/read/workers/markers.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"

#include <stdlib.h>
#include <string.h>

#define KCAT_START "{\"topic\":"
#define KCAT_MEMBERS                                                                               \
    "topic partition offset tstype ts broker headers key key_error key_schema_id payload "         \
    "payload_error value_schema_id"
#define RECEIVED_MEMBERS "ackId ackStatus message deliveryAttempt"
#define BINARY_ADVICE                                                                              \
    "; give binary messages as JSON, with --message-schema. For Avro, kcat -s value=avro -r URL "  \
    "writes that"

struct message {
    const struct document_node *node;
    const char *topic; /* empty in Pub/Sub */
    bool is_tombstone;
    struct bytes data;
    const char *key_or_null;
    json_t *attributes; /* of strings */
};

struct reading {
    struct document file;
    struct text_pool *pool;
    bool is_kafka;
    struct buffer messages; /* struct message */
    struct redaction redaction;
    size_t tombstones;
    size_t repeats;
};

static bool has(struct bytes text, const char *part)
{
    return words_find(text, bytes_of_text(part), 0) < text.size;
}

/* --- the forms --------------------------------------------------------------------------------- */

/* Whether a mapping has all of the required members, and only allowed ones; nullptr allows all. */
static bool has_shape(const struct document_node *node, const char *required, const char *allowed)
{
    size_t missing = 0;
    for (struct bytes rest = bytes_of_text(required); rest.size > 0; missing++) {
        (void)words_split(&rest, ' ');
    }
    bool is_allowed = node->kind == DOCUMENT_MAPPING;
    for (const struct document_node *at = node->first; at != nullptr; at = at->next) {
        missing -= missing > 0 && words_contain(required, bytes_of_text(at->key));
        is_allowed &= allowed == nullptr || words_contain(allowed, bytes_of_text(at->key));
    }
    return is_allowed && missing == 0;
}

static bool is_of_kcat(const struct document_node *node)
{
    return has_shape(node, "topic partition offset key payload", KCAT_MEMBERS);
}

static bool is_received(const struct document_node *node)
{
    return has_shape(node, "ackId message", RECEIVED_MEMBERS);
}

/* kcat writes what it has decoded from Avro as JSON, and all else as a string. */
static const char *text_of(struct reading *reading, const struct document_node *node_or_null)
{
    return node_or_null == nullptr                 ? nullptr
           : node_or_null->kind <= DOCUMENT_SCALAR ? node_or_null->text
                                                   : document_json(&reading->file, node_or_null);
}

static void add_attribute(struct reading *reading,
                          struct message *message,
                          const char *name,
                          const struct document_node *value)
{
    /* Of a header that Kafka has several times, clients take the last. */
    while (value->kind == DOCUMENT_LIST && value->first != nullptr) {
        for (value = value->first; value->next != nullptr;) {
            value = value->next;
        }
    }
    const struct bytes text = bytes_of_text(text_of(reading, value));
    if (json_object_set_new(
            message->attributes, name, json_stringn((const char *)text.data, text.size)) != 0 ||
        json_object_size(message->attributes) > ENVELOPE_ATTRIBUTES_MAX) {
        document_refuse(&reading->file, value, "expected up to 100 headers or attributes of text");
    }
}

/* A mapping, or kcat's list in which names and values take turns. */
static void read_attributes(struct reading *reading,
                            struct message *message,
                            const struct document_node *all_or_null)
{
    const bool is_list = all_or_null != nullptr && all_or_null->kind == DOCUMENT_LIST;
    if (is_list && all_or_null->count % 2 != 0) {
        document_refuse(&reading->file, all_or_null, "expected a value after each name");
    }
    for (const struct document_node *at = document_first(
             &reading->file, all_or_null, is_list ? DOCUMENT_LIST : DOCUMENT_MAPPING);
         at != nullptr;
         at = is_list ? at->next->next : at->next) {
        add_attribute(reading, message, is_list ? at->text : at->key, is_list ? at->next : at);
    }
}

static void read_kcat(struct reading *reading, struct message *message)
{
    struct document *file = &reading->file;
    const struct document_node *node = message->node;
    const struct document_node *error = document_get(file, node, "payload_error");
    error = error != nullptr ? error : document_get(file, node, "key_error");
    if (error != nullptr) {
        document_refuse(file, error, "kcat could not decode this message; remove its line");
    }
    const char *data = text_of(reading, document_get(file, node, "payload"));
    document_line(file, document_get(file, node, "topic"), &message->topic);
    message->is_tombstone = data == nullptr;
    message->data = bytes_of_text(data == nullptr ? "" : data);
    message->key_or_null = text_of(reading, document_get(file, node, "key"));
    read_attributes(reading, message, document_get(file, node, "headers"));
}

static void read_received(struct reading *reading, struct message *message)
{
    struct document *file = &reading->file;
    const struct document_node *inner = document_get(file, message->node, "message");
    const struct document_node *data = document_get(file, inner, "data");
    const struct bytes encoded = bytes_of_text(data == nullptr ? "" : data->text);
    if ((data != nullptr && data->kind != DOCUMENT_SCALAR) ||
        !base64_decode(encoded, text_memory(reading->pool, encoded.size + 1, 1), &message->data)) {
        document_refuse(file, data, "expected Base64, as gcloud writes it with --format=json");
    } else if (!bytes_is_utf8(message->data) ||
               memchr(message->data.data, 0, message->data.size) != nullptr) {
        document_refuse(
            file, data, "the message is not text; give its samples as JSON, with --message-schema");
    }
    message->key_or_null = text_of(reading, document_get(file, inner, "orderingKey"));
    read_attributes(reading, message, document_get(file, inner, "attributes"));
}

/* The first of the messages that a document holds: it is one, or a list, or the response of `pull`. */
static const struct document_node *first_message(const struct document_node *root, bool *is_list)
{
    const struct document_node *list =
        has_shape(root, "receivedMessages", "receivedMessages") ? root->first : root;
    *is_list = list->kind == DOCUMENT_LIST;
    return *is_list ? list->first : root;
}

static void read_messages(struct reading *reading, const struct document_node *all)
{
    for (const struct document_node *root = all->first; root != nullptr; root = root->next) {
        bool is_list = false;
        for (const struct document_node *node = first_message(root, &is_list);
             node != nullptr && reading->file.problem_or_null == nullptr;
             node = is_list ? node->next : nullptr) {
            struct message *message = BUFFER_ADD(&reading->messages, struct message);
            *message = (struct message){node, "", .attributes = json_object()};
            if (reading->is_kafka ? is_of_kcat(node) : is_received(node)) {
                (reading->is_kafka ? read_kcat : read_received)(reading, message);
            } else {
                document_refuse(&reading->file,
                                node,
                                reading->is_kafka
                                    ? "expected a message as kcat -J writes it, with a key and a "
                                      "payload and no added member"
                                    : "expected a message with its \"ackId\", and no added member");
            }
        }
    }
}

/* --- samples ----------------------------------------------------------------------------------- */

static struct message *message_at(const struct reading *reading, size_t index)
{
    return BUFFER_AT(&reading->messages, struct message, index);
}

static size_t message_count(const struct reading *reading)
{
    return BUFFER_COUNT(&reading->messages, struct message);
}

static void learn_secrets(struct reading *reading, const struct message *message)
{
    redaction_learn(&reading->redaction, message->data);
    const char *name = nullptr;
    json_t *value = nullptr;
    json_object_foreach(message->attributes, name, value)
    {
        redaction_learn_header(&reading->redaction, bytes_of_text(name), json_string_bytes(value));
    }
}

static void redact(struct reading *reading, struct message *message)
{
    struct redaction *redaction = &reading->redaction;
    message->data = redaction_of(redaction, reading->pool, message->data);
    if (message->key_or_null != nullptr) {
        const struct bytes key = bytes_of_text(message->key_or_null);
        message->key_or_null = (const char *)redaction_of(redaction, reading->pool, key).data;
    }
    const char *name = nullptr;
    json_t *value = nullptr;
    json_object_foreach(message->attributes, name, value)
    {
        const struct bytes text = redaction_of_header(
            redaction, reading->pool, bytes_of_text(name), json_string_bytes(value));
        (void)json_string_setn_nocheck(value, (const char *)text.data, text.size);
    }
}

/* In JSON, what looks like a place for a marker or a time is inside a string, where an escape hides it. */
static struct bytes without_places(struct text_pool *pool, struct bytes json)
{
    struct buffer text = {0};
    while (json.size > 0) {
        buffer_append(&text, (struct bytes){json.data, words_find(json, BYTES_LITERAL("{"), 0)});
        const bool has_brace = has(json, "{");
        (void)words_split(&json, '{');
        struct bytes rest = json;
        const bool is_place = words_skip(&rest, "n}") || words_skip(&rest, "time");
        buffer_append(&text, bytes_of_text(!has_brace ? "" : is_place ? "\\u007b" : "{"));
    }
    const struct bytes copy = bytes_of_text(text_copy(pool, buffer_bytes(&text)));
    buffer_fini(&text);
    return copy;
}

/* Whether no two messages have the same key, or with a name the same value of that attribute. */
static bool is_unique(const struct reading *reading, const char *name_or_null)
{
    json_t *seen = json_object();
    for (size_t i = 0; i < message_count(reading); i++) {
        const struct message *message = message_at(reading, i);
        const char *value =
            name_or_null == nullptr
                ? message->key_or_null
                : json_string_value(json_object_get(message->attributes, name_or_null));
        if (value != nullptr) {
            (void)json_object_set_new_nocheck(seen, value, json_true());
        }
    }
    const bool is = json_object_size(seen) == message_count(reading);
    json_decref(seen);
    return is;
}

/* Many messages are made of one sample. A worker may deduplicate by an id beside the data, so each of them needs
 * its own. An id that the data has too follows its field; see captured_messages_follow. */
static void mark_ids_beside_data(struct reading *reading)
{
    const bool has_own_keys = reading->is_kafka && is_unique(reading, nullptr);
    for (size_t i = 0; i < message_count(reading) && has_own_keys; i++) {
        struct message *message = message_at(reading, i);
        if (!has(message->data, message->key_or_null) && !strstr(message->key_or_null, "{n}")) {
            message->key_or_null = markers_add_place(reading->pool, message->key_or_null);
        }
    }
    const char *name = nullptr;
    json_t *first = nullptr;
    json_object_foreach(message_at(reading, 0)->attributes, name, first)
    {
        const bool is_id = markers_is_named_like_id(name) && is_unique(reading, name);
        for (size_t i = 0; i < message_count(reading) && is_id; i++) {
            const struct message *message = message_at(reading, i);
            json_t *value = json_object_get(message->attributes, name);
            const char *text = json_string_value(value);
            if (message->data.size > 0 && !has(message->data, text) && !strstr(text, "{n}")) {
                (void)json_string_set_nocheck(value, markers_add_place(reading->pool, text));
            }
        }
    }
}

/* sinkproof makes tombstones and redeliveries itself, and a repeated message would hide which field is unique. */
static void leave_out_others(struct reading *reading)
{
    json_t *seen = json_object();
    size_t kept = 0;
    for (size_t i = 0; i < message_count(reading); i++) {
        const struct message message = *message_at(reading, i);
        char *attributes = json_dumps(message.attributes, JSON_COMPACT | JSON_SORT_KEYS);
        const char *content = text_format(reading->pool,
                                          "%s %s",
                                          message.topic,
                                          message.data.size > 0 || attributes == nullptr
                                              ? (const char *)message.data.data
                                              : attributes);
        free(attributes);
        const bool is_repeat = !message.is_tombstone && json_object_get(seen, content) != nullptr;
        reading->tombstones += message.is_tombstone;
        reading->repeats += is_repeat;
        if (message.is_tombstone || is_repeat) {
            json_decref(message.attributes);
        } else {
            (void)json_object_set_new_nocheck(seen, content, json_true());
            *message_at(reading, kept++) = message;
        }
    }
    reading->messages.size = kept * sizeof(struct message);
    json_decref(seen);
}

static struct bytes
sample_of(struct reading *reading, const struct message *message, bool names_topic)
{
    json_t *sample =
        json_pack("{s:s%}", "@data", (const char *)message->data.data, message->data.size);
    if (json_object_size(message->attributes) > 0) {
        (void)json_object_set(sample, "@attributes", message->attributes);
    }
    if (message->key_or_null != nullptr || reading->is_kafka) {
        (void)json_object_set_new(sample, "@key", json_pack("s?", message->key_or_null));
    }
    if (names_topic) {
        (void)json_object_set_new(sample, "@topic", json_string(message->topic));
    }
    char *text = json_dumps(sample, JSON_COMPACT);
    if (text == nullptr) {
        document_refuse(&reading->file, message->node, "the message is not text");
    }
    const char *copy = text_format(reading->pool, "%s", text == nullptr ? "" : text);
    free(text);
    json_decref(sample);
    return bytes_of_text(copy);
}

/* A worker's topic often has another name than the one in production, so a single one is not named. If the user
 * has put a place into each message, those are meant as places. */
static void add_samples(struct reading *reading, struct buffer *rows)
{
    bool has_several_topics = false;
    bool are_marked = true;
    for (size_t i = 0; i < message_count(reading); i++) {
        has_several_topics |=
            strcmp(message_at(reading, i)->topic, message_at(reading, 0)->topic) != 0;
        are_marked &= has(message_at(reading, i)->data, MARKER_PLACE);
    }
    mark_ids_beside_data(reading);
    for (size_t i = 0; i < message_count(reading); i++) {
        struct message *message = message_at(reading, i);
        const bool has_only_attributes =
            message->data.size == 0 && json_object_size(message->attributes) > 0;
        if (!are_marked && !has_only_attributes && !span_is(span_parse(message->data), '{')) {
            document_refuse(&reading->file,
                            message->node,
                            "this message is no JSON object, so no field can identify it; remove "
                            "it, or put " MARKER_PLACE " into the text of each message");
        }
        message->data = are_marked ? message->data : without_places(reading->pool, message->data);
        *BUFFER_ADD(rows, struct bytes) = sample_of(reading, message, has_several_topics);
    }
}

static const char *with_count(
    struct text_pool *pool, const char *text, size_t count, const char *one, const char *more)
{
    return count == 0 ? text
                      : text_format(pool, "%s; %zu %s", text, count, count == 1 ? one : more);
}

static const char *summary_of(const struct reading *reading)
{
    struct text_pool *pool = reading->pool;
    const char *text = text_format(pool,
                                   "%zu captured message%s of %s",
                                   message_count(reading),
                                   message_count(reading) == 1 ? "" : "s",
                                   reading->is_kafka ? "Kafka" : "Pub/Sub");
    text = with_count(pool, text, reading->repeats, "repeat is left out", "repeats are left out");
    text = with_count(
        pool, text, reading->tombstones, "tombstone is left out", "tombstones are left out");
    return with_count(pool,
                      text,
                      redaction_count(&reading->redaction),
                      "credential is replaced",
                      "credentials are replaced");
}

static void convert(struct reading *reading, struct buffer *rows)
{
    for (size_t i = 0; i < message_count(reading); i++) {
        learn_secrets(reading, message_at(reading, i));
    }
    for (size_t i = 0; i < message_count(reading); i++) {
        redact(reading, message_at(reading, i));
    }
    leave_out_others(reading);
    if (message_count(reading) == 0) {
        document_refuse(&reading->file, nullptr, "the capture has only tombstones");
    } else {
        add_samples(reading, rows);
    }
}

/* --- the file ---------------------------------------------------------------------------------- */

/* kcat's remarks begin with "%", and are in the file if its standard error went there too. */
static struct bytes without_remarks(struct text_pool *pool, struct bytes text)
{
    uint8_t *copy = (uint8_t *)text_copy(pool, text);
    for (struct bytes rest = text; rest.size > 0;) {
        const struct bytes line = words_split(&rest, '\n');
        if (line.size > 0 && line.data[0] == '%') {
            memset(copy + (line.data - text.data), ' ', line.size);
        }
    }
    return (struct bytes){copy, text.size};
}

const char *captured_messages_advice(struct bytes raw)
{
    return words_skip(&raw, KCAT_START) ? BINARY_ADVICE : "";
}

/* gcloud's default is a table, whose cells do not show where a message's lines end. */
static bool is_table_of_gcloud(struct bytes text)
{
    (void)words_split(&text, '\n');
    const struct bytes heading = words_split(&text, '\n');
    return has(heading, " DATA ") && has(heading, " MESSAGE_ID ");
}

/* For a file that cannot be parsed, such as one that was cut off. */
static bool begins_like_capture(struct bytes text)
{
    text = words_trim(text);
    const struct bytes start = {text.data, text.size < 64 ? text.size : 64};
    return has(start, "\"ackId\"") || (words_skip(&text, KCAT_START) && has(text, "\"offset\":"));
}

struct capture captured_messages_read(struct text_pool *pool,
                                      const char *path,
                                      struct bytes text,
                                      struct buffer *rows)
{
    if (is_table_of_gcloud(text)) {
        return (struct capture){
            true,
            text_format(pool, "%s:2: this is gcloud's table; pull with --format=json", path),
            ""};
    }
    if (!has(text, "ackId") && !(has(text, "payload") && has(text, "offset"))) {
        return (struct capture){.summary = ""};
    }
    struct reading reading = {.file = {.texts = pool, .path = path}, .pool = pool};
    text = without_remarks(pool, text);
    const struct document_node *all = document_parse(&reading.file, text);
    if (reading.file.problem_or_null != nullptr) {
        const char *advice = has(text, "\\u0000") ? captured_messages_advice(words_trim(text)) : "";
        return (struct capture){
            begins_like_capture(text),
            begins_like_capture(text)
                ? text_format(pool, "%s%s", reading.file.problem_or_null, advice)
                : nullptr,
            ""};
    }
    const struct document_node *first =
        all->first == nullptr ? nullptr : first_message(all->first, &(bool){false});
    /* An edited capture must be refused. As plain samples, it would keep its credentials. */
    reading.is_kafka =
        first != nullptr &&
        (is_of_kcat(first) || has_shape(first, "topic partition offset broker", nullptr));
    if (first == nullptr || !(reading.is_kafka || has_shape(first, "ackId message", nullptr))) {
        return (struct capture){.summary = ""};
    }
    read_messages(&reading, all);
    if (reading.file.problem_or_null == nullptr) {
        convert(&reading, rows);
    }
    const struct capture capture = {true, reading.file.problem_or_null, summary_of(&reading)};
    for (size_t i = 0; i < message_count(&reading); i++) {
        json_decref(message_at(&reading, i)->attributes);
    }
    buffer_fini(&reading.messages);
    redaction_fini(&reading.redaction);
    return capture;
}

static struct bytes
following(struct text_pool *pool, struct bytes text, struct bytes data, const char *fields)
{
    for (struct bytes rest = bytes_of_text(fields); rest.size > 0 && text.size > 0;) {
        const struct bytes value = json_row_field(data, text_copy(pool, words_split(&rest, ',')));
        if (bytes_equal(text, span_is(value, '"') ? span_raw(value) : value)) {
            return bytes_of_text(markers_add_place(pool, text_copy(pool, text)));
        }
    }
    return text;
}

struct feed_envelope captured_messages_follow(struct text_pool *pool,
                                              struct feed_envelope envelope,
                                              struct bytes data,
                                              const char *fields)
{
    struct feed_attribute *all =
        text_memory(pool, (size_t)envelope.attribute_count + 1, sizeof(*all));
    for (uint32_t i = 0; i < envelope.attribute_count; i++) {
        all[i].name = envelope.attributes[i].name;
        all[i].value = following(pool, envelope.attributes[i].value, data, fields);
    }
    envelope.attributes = all;
    envelope.key = following(pool, envelope.key, data, fields);
    return envelope;
}
