/* The envelopes are those of Flink's debezium-json, canal-json and maxwell-json formats. */
#include "scenarios/read/load/change_events.h"

#include "models/values/json_span.h"
#include "models/wire/json_text.h"
#include "sim/os/text.h"

#include <inttypes.h>
#include <stdlib.h>

enum operation {
    OPERATION_UNKNOWN = 0,
    OPERATION_INSERT,
    OPERATION_UPDATE,
    OPERATION_DELETE,
    OPERATION_NO_ROW, /* a schema change, a message, or the start or end of a snapshot */
};

struct event {
    enum operation operation;
    struct bytes name; /* of the operation */
    struct bytes rows; /* an object, or Canal's array of them */
    struct bytes old;  /* likewise, before an update; it may have only the changed fields */
    struct bytes table;
};

struct changelog {
    struct reader *reader;
    const char **key;
    struct json_rows rows;
    struct buffer *changes;
    struct bytes table;
    uint32_t line;
};

static enum operation operation_of(struct bytes name)
{
    static const struct {
        const char *name;
        enum operation operation;
    } known[] = {
        {"c", OPERATION_INSERT},
        {"r", OPERATION_INSERT},
        {"u", OPERATION_UPDATE},
        {"d", OPERATION_DELETE},
        {"m", OPERATION_NO_ROW},
        {"INSERT", OPERATION_INSERT},
        {"UPDATE", OPERATION_UPDATE},
        {"DELETE", OPERATION_DELETE},
        {"CREATE", OPERATION_NO_ROW},
        {"ALTER", OPERATION_NO_ROW},
        {"QUERY", OPERATION_NO_ROW},
        {"CINDEX", OPERATION_NO_ROW},
        {"DINDEX", OPERATION_NO_ROW},
        {"insert", OPERATION_INSERT},
        {"update", OPERATION_UPDATE},
        {"delete", OPERATION_DELETE},
        {"bootstrap-insert", OPERATION_INSERT},
        {"bootstrap-start", OPERATION_NO_ROW},
        {"bootstrap-complete", OPERATION_NO_ROW},
        {"database-create", OPERATION_NO_ROW},
        {"table-create", OPERATION_NO_ROW},
        {"table-alter", OPERATION_NO_ROW},
    };
    for (size_t i = 0; i < ARRAY_COUNT(known); i++) {
        if (bytes_equal(name, bytes_of_text(known[i].name))) {
            return known[i].operation;
        }
    }
    return OPERATION_UNKNOWN;
}

static bool has(struct bytes object, const char *key)
{
    return span_member(object, key).size > 0;
}

/* Kafka Connect's JSON converter puts an event beside its schema. */
static struct bytes payload_of(struct bytes row)
{
    return has(row, "schema") && has(row, "payload") ? span_member(row, "payload") : row;
}

static struct event event_of(struct bytes row)
{
    struct event event = {0};
    if (has(row, "op")) {
        event.name = span_raw(span_member(row, "op"));
        event.operation = operation_of(event.name);
        event.rows = span_member(row, event.operation == OPERATION_DELETE ? "before" : "after");
        event.old = span_member(row, "before");
        event.table = span_raw(span_member(span_member(row, "source"), "table"));
    } else {
        event.name = span_raw(span_member(row, "type"));
        event.operation = operation_of(event.name);
        event.rows = span_member(row, "data");
        event.old = span_member(row, "old");
        event.table = span_raw(span_member(row, "table"));
    }
    return event;
}

bool change_events_fit(struct bytes first_row)
{
    const struct bytes row = payload_of(span_parse(first_row));
    const struct event event = event_of(row);
    if (event.operation == OPERATION_UNKNOWN) {
        return false;
    }
    if (has(row, "op")) {
        return span_is(span_member(row, "before"), '{') || span_is(span_member(row, "after"), '{');
    }
    /* Many plain rows have a type and data. Flink's own Canal events have nothing else. */
    return (has(row, "database") && has(row, "table") && (has(row, "data") || has(row, "sql"))) ||
           (span_is(event.rows, '[') && event.name.data[0] <= 'Z');
}

static enum err add(struct changelog *log, struct bytes row, enum sink_change change)
{
    *BUFFER_ADD(log->changes, uint8_t) = (uint8_t)change;
    return json_rows_add(log->reader, &log->rows, (struct json_row){row, log->line});
}

static void find_key(struct changelog *log, struct bytes row)
{
    static const char *const envelopes[] = {"payload.", "after.", "before.", "data."};
    for (size_t i = 0; i < ARRAY_COUNT(envelopes); i++) {
        if (strncmp(*log->key, envelopes[i], strlen(envelopes[i])) == 0 &&
            json_row_field(row, *log->key).size == 0) {
            *log->key += strlen(envelopes[i]);
        }
    }
}

/* The row before an update: its old fields, and the others as they are now. */
static enum err delete_old(struct changelog *log, struct bytes row, struct bytes old)
{
    uint8_t *text = scenario_take(log->reader->memory, old.size + row.size);
    if (text == NULL) {
        return reader_out_of_memory(log->reader);
    }
    struct byte_writer writer;
    struct text_pool names = {0};
    struct bytes name;
    struct bytes value;
    byte_writer_init(&writer, text, old.size + row.size);
    byte_writer_bytes(&writer, (struct bytes){old.data, old.size - 1});
    while (span_next_member(&row, &name, &value)) {
        if (!has(old, text_copy(&names, span_raw(name)))) {
            byte_writer_u8(&writer, ',');
            byte_writer_bytes(&writer, name);
            byte_writer_u8(&writer, ':');
            byte_writer_bytes(&writer, value);
        }
    }
    byte_writer_u8(&writer, '}');
    text_pool_fini(&names);
    return add(log, byte_writer_view(&writer), SINK_DELETE);
}

static enum err
add_change(struct changelog *log, enum operation operation, struct bytes row, struct bytes old)
{
    if (!span_is(row, '{')) {
        return reader_say(log->reader,
                          ERR_INVALID,
                          "",
                          "line %" PRIu32 ": the event has no row; allowed: an object in \"after\" "
                          "or \"data\", or for a delete in \"before\"",
                          log->line);
    }
    if (log->rows.count == 0) {
        find_key(log, row);
    }
    if (operation != OPERATION_UPDATE) {
        return add(log, row, operation == OPERATION_INSERT ? SINK_INSERT : SINK_DELETE);
    }
    const struct bytes old_key =
        span_is(old, '{') ? json_row_field(old, *log->key) : (struct bytes){0};
    if (old_key.size == 0 || bytes_equal(old_key, json_row_field(row, *log->key))) {
        return add(log, row, SINK_UPDATE_AFTER);
    }
    const enum err err = delete_old(log, row, old);
    return err == ERR_OK ? add(log, row, SINK_INSERT) : err;
}

static enum err refuse(struct changelog *log, const char *what, struct bytes seen, const char *fix)
{
    return reader_say(log->reader,
                      ERR_INVALID,
                      "",
                      "line %" PRIu32 ": %s \"%.*s\"; allowed: %s",
                      log->line,
                      what,
                      seen.size > 60 ? 60 : (int)seen.size,
                      seen.size > 0 ? (const char *)seen.data : "",
                      fix);
}

static enum err add_event(struct changelog *log, struct bytes text)
{
    const struct bytes payload = payload_of(span_parse(text));
    struct event event = event_of(payload);
    if (span_is(payload, 'n') || event.operation == OPERATION_NO_ROW) {
        return ERR_OK; /* null is the tombstone that follows a delete */
    }
    if (event.operation == OPERATION_UNKNOWN) {
        return refuse(log,
                      "an event with the operation",
                      event.name,
                      "inserts, updates and deletes of Debezium, Canal or Maxwell");
    }
    log->table = log->table.size == 0 ? event.table : log->table;
    if (event.table.size > 0 && !bytes_equal(event.table, log->table)) {
        return refuse(log, "a change of a second table,", event.table, "the events of one table");
    }
    if (!span_is(event.rows, '[')) {
        return add_change(log, event.operation, event.rows, event.old);
    }
    enum err err = ERR_OK;
    bool has_old = span_is(event.old, '[');
    for (struct bytes row; err == ERR_OK && span_next_item(&event.rows, &row);) {
        struct bytes old = {0};
        has_old = has_old && span_next_item(&event.old, &old);
        err = add_change(log, event.operation, row, has_old ? old : (struct bytes){0});
    }
    return err;
}

enum err change_events_unwrap(struct reader *reader,
                              const char **key,
                              struct json_rows *rows,
                              struct buffer *changes)
{
    struct changelog log = {.reader = reader, .key = key, .changes = changes};
    enum err err = ERR_OK;
    for (uint32_t i = 0; err == ERR_OK && i < rows->count; i++) {
        log.line = rows->items[i].line;
        err = add_event(&log, rows->items[i].text);
    }
    free(rows->items);
    *rows = log.rows;
    return err != ERR_OK || rows->count > 0
               ? err
               : reader_say(reader, ERR_INVALID, "", "none of its events changes a row");
}

const char *change_events_opening(enum sink_change change)
{
    return change == SINK_INSERT   ? "{\"op\":\"c\",\"after\":"
           : change == SINK_DELETE ? "{\"op\":\"d\",\"before\":"
                                   : "{\"op\":\"u\",\"after\":";
}
