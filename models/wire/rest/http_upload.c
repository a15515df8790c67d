#include "models/wire/rest/http_upload.h"

#include "models/values/scan.h"
#include "sim/os/words.h"

#include <inttypes.h>

#define BOUNDARY_MAX      70u
#define DIGITS_MAX        18u
#define RESUME_INCOMPLETE 308u

static struct bytes boundary_of(struct bytes content_type)
{
    while (content_type.size > 0) {
        struct bytes parameter = words_split(&content_type, ';');
        scan_spaces(&parameter);
        if (scan_text(&parameter, "boundary=")) {
            const uint8_t quote = scan_any(&parameter, "\"'");
            return words_split(&parameter, (char)(quote == 0 ? ' ' : quote));
        }
    }
    return (struct bytes){0};
}

/* Take lines up to and with a delimiter, and give what came before it. */
static bool take_delimiter(struct multipart *parts, struct bytes *before)
{
    *before = (struct bytes){parts->rest.data, 0};
    for (const size_t size = parts->rest.size; parts->rest.size > 0;) {
        before->size = size - parts->rest.size;
        struct bytes line = scan_line(&parts->rest);
        if (!scan_text(&line, "--") || line.size < parts->boundary.size ||
            !bytes_equal(scan_bytes(&line, parts->boundary.size), parts->boundary)) {
            continue;
        }
        const bool closes = scan_text(&line, "--");
        const bool has_crlf = line.size > 0 && line.data[line.size - 1] == '\r';
        scan_spaces(&line);
        if (line.size == 0) {
            parts->is_closed = closes;
            parts->has_crlf = parts->has_crlf || has_crlf;
            return true;
        }
    }
    return false;
}

bool multipart_open(struct multipart *parts, struct bytes content_type, struct bytes body)
{
    struct bytes preamble;
    *parts = (struct multipart){.rest = body, .boundary = boundary_of(content_type)};
    return parts->boundary.size > 0 && parts->boundary.size <= BOUNDARY_MAX &&
           take_delimiter(parts, &preamble);
}

bool multipart_next(struct multipart *parts, struct bytes *content)
{
    if (parts->is_closed || !take_delimiter(parts, content)) {
        return false;
    }
    for (struct bytes line = scan_line(content); line.size > 0 && !words_equal(line, "\r");) {
        line = scan_line(content);
    }
    /* The line break before a delimiter belongs to it. */
    content->size -= content->size > 0;
    content->size -=
        parts->has_crlf && content->size > 0 && content->data[content->size - 1] == '\r';
    return true;
}

bool upload_split(const struct http_request *request, struct bytes *metadata, struct bytes *media)
{
    struct multipart parts;
    return multipart_open(&parts, service_http_header(request, "content-type"), request->body) &&
           multipart_next(&parts, metadata) && multipart_next(&parts, media) && parts.is_closed;
}

/* "bytes FIRST-LAST/TOTAL". A star may stand for the total, for the range of an empty body, or for
 * LAST when the body is all that is left. */
bool upload_read_range(struct bytes content_range, size_t size, struct upload_chunk *chunk)
{
    struct bytes *rest = &content_range;
    int64_t first = 0;
    int64_t last = 0;
    int64_t total = 0;
    *chunk = (struct upload_chunk){.is_last = true};
    if (rest->size == 0) {
        return true;
    }
    if (!scan_text(rest, "bytes ")) {
        return false;
    }
    const bool has_range = !scan_text(rest, "*");
    if (has_range ? !scan_number(rest, DIGITS_MAX, &first) || !scan_text(rest, "-") : size > 0) {
        return false;
    }
    const bool is_open = has_range && scan_text(rest, "*");
    const int64_t end = first + (int64_t)size;
    if (has_range && !is_open && (!scan_number(rest, DIGITS_MAX, &last) || last + 1 != end)) {
        return false;
    }
    const bool has_total = !scan_text(rest, "/*");
    if (has_total &&
        (!scan_text(rest, "/") || !scan_number(rest, DIGITS_MAX, &total) || total < end)) {
        return false;
    }
    chunk->offset = (uint64_t)(has_range ? first : total);
    chunk->is_last = has_total ? !has_range || end == total : is_open;
    return rest->size == 0;
}

uint64_t upload_context(const struct http_request *request)
{
    return service_http_header(request, "x-guploader-no-308").size > 0 ? UPLOAD_NO_308 : 0;
}

struct http_response upload_started(struct text_pool *scratch, const char *path, struct bytes id)
{
    const char *text = text_copy(scratch, id);
    const char *headers =
        text_format(scratch,
                    "Location: %s?uploadType=resumable&upload_id=%s\nX-GUploader-UploadID: %s\n",
                    path,
                    text,
                    text);
    return (struct http_response){service_http_status(PORT_OK), bytes_of_text(headers), {0}};
}

struct http_response
upload_incomplete(struct text_pool *scratch, uint64_t persisted_size, uint64_t context)
{
    const bool overrides = (context & UPLOAD_NO_308) != 0;
    const char *range =
        persisted_size == 0
            ? ""
            : text_format(scratch, "Range: bytes=0-%" PRIu64 "\n", persisted_size - 1);
    const char *headers =
        text_format(scratch, "%s%s", range, overrides ? "X-HTTP-Status-Code-Override: 308\n" : "");
    return (struct http_response){
        overrides ? service_http_status(PORT_OK) : RESUME_INCOMPLETE, bytes_of_text(headers), {0}};
}
