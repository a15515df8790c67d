#include "sim/worker/push_request.h"

#include "sim/os/words.h"
#include "sim/worker/loopback.h"

#include <errno.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#define READ_SIZE      ((size_t)16 << 10)
#define RESPONSE_MAX   ((size_t)32 << 20) /* Cloud Run's limit */
#define CONTENT_LENGTH "content-length:"
#define REDIRECTS_MAX  5u

bool push_request_open(struct push_request *request, struct push_content content)
{
    const int socket = loopback_connect(content.port);
    if (socket < 0) {
        return false;
    }
    *request = (struct push_request){.is_open = true, .socket = socket};
    push_content_write(content, &request->sending);
    (void)push_request_exchange(request);
    return true;
}

void push_request_close(struct push_request *request)
{
    if (request->is_open) {
        (void)close(request->socket);
    }
    buffer_fini(&request->sending);
    buffer_fini(&request->received);
    *request = (struct push_request){0};
}

static uint64_t leading_number(struct bytes text)
{
    uint64_t number = 0;
    for (size_t i = 0;
         i < text.size && text.data[i] >= '0' && text.data[i] <= '9' && number <= UINT32_MAX;
         i++) {
        number = number * 10 + (uint64_t)(text.data[i] - '0');
    }
    return number;
}

/* The name is in lower case, with its colon. */
static bool is_header(struct bytes line, const char *name)
{
    return line.size > strlen(name) &&
           strncasecmp((const char *)line.data, name, strlen(name)) == 0;
}

static struct bytes value_of(struct bytes line)
{
    (void)words_split(&line, ':');
    return words_trim(line);
}

/* Of a request or a response. Empty if it has no such header. */
static struct bytes header_of(struct bytes message, const char *name)
{
    while (message.size > 0 && !words_skip(&message, "\r\n")) {
        const struct bytes line = words_split(&message, '\n');
        if (is_header(line, name)) {
            return value_of(line);
        }
    }
    return BYTES_LITERAL("");
}

uint64_t push_request_retry_after(struct bytes response)
{
    return leading_number(header_of(response, "retry-after:"));
}

/* A body without a length ends with the connection, because the request asks for that. */
uint32_t push_request_status(struct bytes response, bool has_ended)
{
    struct bytes first = words_split(&response, '\n');
    const bool is_http = words_skip(&first, "HTTP/1.1 ") || words_skip(&first, "HTTP/1.0 ");
    const uint64_t status = is_http ? leading_number(first) : 0;
    const bool has_body = status != 102 && status != 204 && status != 304;
    uint64_t length = has_ended || !has_body ? 0 : UINT64_MAX;
    bool has_head = false;
    while (!has_head && response.size > 0) {
        has_head = words_skip(&response, "\r\n");
        const struct bytes line = !has_head ? words_split(&response, '\n') : (struct bytes){0};
        if (has_body && is_header(line, CONTENT_LENGTH)) {
            length = leading_number(value_of(line));
        }
    }
    if (has_head && response.size >= length && status >= 100 && status <= 999) {
        return (uint32_t)status;
    }
    return has_ended ? PUSH_NO_RESPONSE : 0;
}

bool push_request_exchange(struct push_request *request)
{
    if (!request->is_open || request->status != 0) {
        return false;
    }
    struct buffer *received = &request->received;
    const size_t before = request->sent + received->size;
    if (request->sent < request->sending.size) {
        const ssize_t size = send(request->socket,
                                  request->sending.data + request->sent,
                                  request->sending.size - request->sent,
                                  MSG_NOSIGNAL);
        request->sent += size > 0 ? (size_t)size : 0;
    }
    ssize_t size = 0;
    do {
        size = recv(request->socket, buffer_extend(received, READ_SIZE), READ_SIZE, 0);
        received->size -= READ_SIZE - (size > 0 ? (size_t)size : 0);
    } while (size > 0 && received->size < RESPONSE_MAX);
    request->status = push_request_status(buffer_bytes(received), size >= 0 || errno != EAGAIN);
    return request->sent + received->size > before;
}

/* --- redirects --------------------------------------------------------------------------------- */

/* RFC 3986, section 5.2, without the removal of dot segments. NULL for another host. */
static const char *
target_at(struct text_pool *texts, const char *location, struct bytes host, struct bytes target)
{
    const char *path = text_copy(texts, words_split(&target, '?'));
    const char *last_slash = strrchr(path, '/');
    const bool has_scheme = location[strcspn(location, ":/?")] == ':';
    if (strncmp(location, "//", 2) == 0) {
        location = text_format(texts, "http:%s", location);
    } else if (location[0] == '?') {
        location = text_format(texts, "%s%s", path, location);
    } else if (location[0] != '/' && !has_scheme && last_slash != NULL) {
        location = text_format(texts, "%.*s/%s", (int)(last_slash - path), path, location);
    }
    struct url url = {0};
    return url_parse(texts, location, &url) &&
                   (url.authority[0] == '\0' ||
                    strcasecmp(url.authority, text_copy(texts, host)) == 0)
               ? url.target
               : NULL;
}

/* The headers and the body, or else the headers that do not describe the body. */
static void copy_content(struct bytes rest, bool keeps_body, struct buffer *next)
{
    if (keeps_body) {
        buffer_append(next, rest);
        return;
    }
    while (rest.size > 0 && !words_skip(&rest, "\r\n")) {
        const struct bytes line = words_split(&rest, '\n');
        if (!is_header(line, "content-")) {
            buffer_append(next, line);
            buffer_append(next, BYTES_LITERAL("\n"));
        }
    }
    buffer_append(next, BYTES_LITERAL("\r\n"));
}

/* Google does not say with which method, so it changes as in RFC 9110, section 15.4. */
bool push_request_redirect(struct bytes request, struct bytes response, struct buffer *next)
{
    const uint32_t status = push_request_status(response, true);
    struct bytes location = header_of(response, "location:");
    if (location.size == 0 ||
        !((status >= 301 && status <= 303) || status == 307 || status == 308)) {
        return false;
    }
    struct text_pool texts = {0};
    const struct bytes host = header_of(request, "host:");
    struct bytes first = words_split(&request, '\n');
    const struct bytes method = words_split(&first, ' ');
    const char *target = target_at(
        &texts, text_copy(&texts, words_split(&location, '#')), host, words_split(&first, ' '));
    const bool becomes_get =
        status == 303 ? !words_equal(method, "HEAD") : status < 303 && words_equal(method, "POST");
    if (target != NULL) {
        buffer_append(next, becomes_get ? BYTES_LITERAL("GET") : method);
        buffer_append(next, bytes_of_text(text_format(&texts, " %s HTTP/1.1\r\n", target)));
        copy_content(request, !becomes_get, next);
    }
    text_pool_fini(&texts);
    return target != NULL;
}

bool push_request_follow(struct push_request *request, uint16_t port)
{
    struct push_request next = {
        .is_open = true, .socket = -1, .redirect_count = request->redirect_count + 1};
    if (next.redirect_count <= REDIRECTS_MAX &&
        push_request_redirect(
            buffer_bytes(&request->sending), buffer_bytes(&request->received), &next.sending)) {
        next.socket = loopback_connect(port);
    }
    if (next.socket < 0) {
        buffer_fini(&next.sending);
        return false;
    }
    push_request_close(request);
    *request = next;
    (void)push_request_exchange(request);
    return true;
}
