#include "models/wire/net/smtp.h"

#include "models/wire/frames/protocol.h"
#include "models/wire/mail.h"
#include "models/wire/served.h"
#include "sim/os/words.h"

#include <stdlib.h>

enum state {
    STATE_COMMAND = 0,
    STATE_LOGIN_NAME, /* the next line is a part of AUTH */
    STATE_PASSWORD,
    STATE_DATA,
    STATE_WAITING, /* for the responder */
    STATE_UPGRADING,
    STATE_OVER,
};

struct smtp {
    struct peer peer; /* first */
    struct edge *edge;
    enum state state;
    bool is_encrypted;
    uint64_t call;
    struct buffer received;
    struct buffer output;
    struct buffer recipients; /* separated by commas */
    struct buffer content;
};

static void reply(struct smtp *smtp, enum state next, const char *text)
{
    smtp->state = next;
    buffer_append(&smtp->output, bytes_of_text(text));
    buffer_append(&smtp->output, BYTES_LITERAL("\r\n"));
}

/* Only an error that is about the message itself is permanent. */
static void on_end(struct peer *peer, uint32_t status, struct bytes text, struct bytes details)
{
    (void)text;
    (void)details;
    struct smtp *smtp = (struct smtp *)peer;
    if (peer->failure != PEER_INTACT) {
        smtp->state = STATE_OVER;
        return;
    }
    reply(smtp,
          STATE_COMMAND,
          status < 300                     ? "250 2.0.0 queued"
          : status == 400 || status == 413 ? "554 5.6.0 the message is rejected"
                                           : "451 4.3.0 try again later");
}

static void submit(struct smtp *smtp)
{
    struct edge *edge = smtp->edge;
    struct text_pool texts = {0};
    struct http_response response = {0};
    const struct responder_request request = {
        .method = MAIL_METHOD,
        .authority = "smtp",
        .target = "/mail",
        .body = mail_as_json(&texts, buffer_bytes(&smtp->recipients), buffer_bytes(&smtp->content)),
        .peer = &smtp->peer,
        .call = smtp->call = ++edge->call_count};
    smtp->state = STATE_WAITING;
    smtp->recipients.size = 0;
    edge_release(edge, &smtp->content);
    edge->responder_or_null(edge->context, request, &texts, &response);
    if (response.status != RESPONDER_LATER) {
        on_end(&smtp->peer, response.status, response.body, response.headers);
    }
    text_pool_fini(&texts);
}

/* Replies to the command. */
static bool is_accepted(struct smtp *smtp, const char *step)
{
    struct text_pool texts = {0};
    struct http_response response = {0};
    const struct responder_request request = {
        .method = MAIL_COMMAND_METHOD, .authority = "smtp", .target = step};
    smtp->edge->responder_or_null(smtp->edge->context, request, &texts, &response);
    const bool is = response.status < 400;
    reply(smtp,
          response.status == MAIL_CLOSING ? STATE_OVER : STATE_COMMAND,
          is ? "250 OK"
             : text_format(&texts, "%u 4.3.0 try again later", (unsigned)response.status));
    text_pool_fini(&texts);
    return is;
}

static void take_recipient(struct smtp *smtp, struct bytes line)
{
    if (is_accepted(smtp, MAIL_RECIPIENT)) {
        (void)words_split(&line, '<');
        buffer_append(&smtp->recipients, bytes_of_text(smtp->recipients.size == 0 ? "" : ","));
        buffer_append(&smtp->recipients, words_split(&line, '>'));
    }
}

static void take_content(struct smtp *smtp, struct bytes line)
{
    if (words_equal(line, ".")) {
        submit(smtp);
        return;
    }
    (void)words_skip(&line, ".");
    if (smtp->content.size + line.size > EDGE_MESSAGE_MAX ||
        !edge_buffer(smtp->edge, &smtp->content, line) ||
        !edge_buffer(smtp->edge, &smtp->content, BYTES_LITERAL("\n"))) {
        edge_refused(smtp->edge, EDGE_TOO_LARGE);
        smtp->state = STATE_OVER;
    }
}

static bool is_command(struct bytes line, const char *start)
{
    return line.size > 0 && frame_find(line, start) == 0;
}

static void take_login(struct smtp *smtp, struct bytes line)
{
    const bool is_login = is_command(line, "auth login");
    const bool has_answer = line.size > strlen("auth plain ");
    if (has_answer && !is_login) {
        reply(smtp, STATE_COMMAND, "235 2.7.0 accepted");
    } else if (is_login && !has_answer) {
        reply(smtp, STATE_LOGIN_NAME, "334 VXNlcm5hbWU6"); /* "Username:" */
    } else {
        reply(smtp, STATE_PASSWORD, is_login ? "334 UGFzc3dvcmQ6" : "334 ");
    }
}

static void take_command(struct smtp *smtp, struct bytes line)
{
    const bool offers_tls = !smtp->is_encrypted && smtp->edge->tls_or_null != NULL;
    if (is_command(line, "ehlo")) {
        reply(smtp, STATE_COMMAND, offers_tls ? "250-sinkproof\r\n250-STARTTLS" : "250-sinkproof");
        reply(smtp, STATE_COMMAND, "250-8BITMIME\r\n250-SMTPUTF8\r\n250 AUTH PLAIN LOGIN");
    } else if (is_command(line, "starttls") && offers_tls) {
        reply(smtp, STATE_UPGRADING, "220 2.0.0 ready");
    } else if (is_command(line, "auth ")) {
        take_login(smtp, line);
    } else if (is_command(line, "mail ")) {
        smtp->recipients.size = 0;
        (void)is_accepted(smtp, MAIL_SENDER);
    } else if (is_command(line, "rset") || is_command(line, "helo")) {
        smtp->recipients.size = 0;
        reply(smtp, STATE_COMMAND, "250 OK");
    } else if (is_command(line, "rcpt ")) {
        take_recipient(smtp, line);
    } else if (is_command(line, "data")) {
        const bool has_any = smtp->recipients.size > 0;
        reply(smtp,
              has_any ? STATE_DATA : STATE_COMMAND,
              has_any ? "354 go on" : "503 5.5.1 no recipient");
    } else if (is_command(line, "quit")) {
        reply(smtp, STATE_OVER, "221 2.0.0 closing");
    } else {
        reply(
            smtp, STATE_COMMAND, is_command(line, "noop") ? "250 OK" : "502 5.5.1 not implemented");
    }
}

/* A line that comes before the reply to a message waits for that. */
static void take_lines(struct smtp *smtp)
{
    struct bytes rest = buffer_bytes(&smtp->received);
    while (smtp->state < STATE_WAITING && rest.size > 0 &&
           memchr(rest.data, '\n', rest.size) != NULL) {
        struct bytes line = words_split(&rest, '\n');
        line.size -= line.size > 0 && line.data[line.size - 1] == '\r';
        if (smtp->state == STATE_DATA) {
            take_content(smtp, line);
        } else if (smtp->state == STATE_LOGIN_NAME) {
            reply(smtp, STATE_PASSWORD, "334 UGFzc3dvcmQ6"); /* "Password:" */
        } else if (smtp->state == STATE_PASSWORD) {
            reply(smtp, STATE_COMMAND, "235 2.7.0 accepted");
        } else {
            take_command(smtp, line);
        }
    }
    if (rest.size > 0) {
        memmove(smtp->received.data, rest.data, rest.size);
    }
    smtp->received.size = rest.size;
}

struct smtp *smtp_create(struct edge *edge, bool is_encrypted)
{
    CHECK(edge->responder_or_null != NULL);
    struct smtp *smtp = memory_take(sizeof(*smtp));
    *smtp = (struct smtp){.peer.end = on_end, .edge = edge, .is_encrypted = is_encrypted};
    reply(smtp, STATE_COMMAND, "220 sinkproof ESMTP");
    return smtp;
}

void smtp_destroy(struct smtp *smtp)
{
    if (smtp->state == STATE_WAITING) {
        edge_input(smtp->edge, (struct input){.kind = INPUT_CANCEL, .call = smtp->call});
    }
    edge_release(smtp->edge, &smtp->content);
    buffer_fini(&smtp->recipients);
    buffer_fini(&smtp->received);
    buffer_fini(&smtp->output);
    free(smtp);
}

bool smtp_receive(struct smtp *smtp, struct bytes data)
{
    buffer_append(&smtp->received, data);
    take_lines(smtp);
    return smtp->received.size <= EDGE_MESSAGE_MAX;
}

bool smtp_send(struct smtp *smtp, struct buffer *output)
{
    take_lines(smtp);
    const bool has_reply = smtp->output.size > 0;
    buffer_append(output, buffer_bytes(&smtp->output));
    smtp->output.size = 0;
    return smtp->state != STATE_OVER || has_reply;
}

bool smtp_take_upgrade(struct smtp *smtp)
{
    const bool upgrades = smtp->state == STATE_UPGRADING && smtp->output.size == 0;
    if (upgrades) {
        smtp->state = STATE_COMMAND;
        smtp->is_encrypted = true;
    }
    return upgrades;
}
