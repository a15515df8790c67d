/* How traces show the round trips to a real server. PostgreSQL's look as they do on the model. */
#include "scenarios/read/services/wiring.h"

#include "models/wire/frames/http.h"
#include "models/wire/frames/messages.h"
#include "models/wire/frames/protocol.h"
#include "scenarios/read/services/service.h"
#include "sinks/port/postgres.h"

static enum print_meaning meaning_of_request(const struct relay_request *request)
{
    const struct protocol *protocol = protocol_named(request->protocol);
    if (protocol == &protocol_postgres) {
        return wiring_postgres.print->meaning(
            &postgres_request_message,
            &(struct postgres_request){request->sequence, request->data});
    }
    if (protocol == &protocol_http && http1_header(request->data, HTTP_READS_HEADER).size > 0) {
        return PRINT_READS;
    }
    struct dialogue dialogue = {.is_logged_in = true};
    if (protocol == &protocol_mysql) {
        protocol->classify(&dialogue, request->data);
    }
    return dialogue.exchange.kind == REQUEST_COMMIT ? PRINT_COMMITS : PRINT_PLAIN;
}

static enum print_meaning meaning_of(const struct port_message *type, const void *value)
{
    if (type == &relay_request_message) {
        return meaning_of_request(value);
    }
    const struct relay_response *response = value;
    const enum print_meaning meaning = (enum print_meaning)response->meaning;
    if (protocol_named(response->protocol) != &protocol_postgres || meaning == PRINT_WAITS) {
        return meaning;
    }
    /* Its COMMIT may roll back. */
    const enum print_meaning said = wiring_postgres.print->meaning(
        &postgres_response_message, &(struct postgres_response){true, response->data});
    return said == PRINT_WAITS ? PRINT_PLAIN : said;
}

static void summarize_request(const struct relay_request *request, struct byte_writer *writer)
{
    const struct protocol *protocol = protocol_named(request->protocol);
    if (protocol == &protocol_postgres) {
        wiring_postgres.print->summary(&postgres_request_message,
                                       &(struct postgres_request){request->sequence, request->data},
                                       writer);
    } else if (protocol != NULL) {
        protocol->describe(request->data, request->sequence, writer);
    }
}

static void summarize_response(const struct relay_response *response, struct byte_writer *writer)
{
    if (response->meaning == PRINT_WAITS) {
        byte_writer_text(writer, "no result yet");
    } else if (response->result.size > 0) {
        byte_writer_bytes(writer, response->result);
    } else if (protocol_named(response->protocol) == &protocol_postgres &&
               response->data.size > 0) {
        wiring_postgres.print->summary(
            &postgres_response_message, &(struct postgres_response){true, response->data}, writer);
    } else {
        byte_writer_text(writer, "done");
    }
}

static void
summarize(const struct port_message *type, const void *value, struct byte_writer *writer)
{
    if (type == &relay_request_message) {
        summarize_request(value, writer);
    } else {
        summarize_response(value, writer);
    }
}

static void
print_effect(const struct journal_entry *entry, const char *resource, struct byte_writer *writer)
{
    wiring_postgres.print->effect(entry, resource, writer);
}

static void serialize(const struct wiring_input *input,
                      const struct source_record *source,
                      struct byte_writer *writer)
{
    wiring_postgres.serialize(input, source, writer);
}

static struct bytes destinations(const struct wiring_input *input)
{
    return wiring_postgres.destinations(input);
}

static void windows_of(const struct wiring_input *input, struct wiring_windows *windows)
{
    wiring_postgres.windows(input, windows);
}

static const struct wiring_print print = {.records = "rows",
                                          .effect = print_effect,
                                          .summary = summarize,
                                          .meaning = meaning_of,
                                          .has_transactions = true,
                                          .has_sessions = true};

const struct wiring wiring_server = {
    .service = &relay_service,
    .print = &print,
    .serialize = serialize,
    .destinations = destinations,
    .windows = windows_of,
};
