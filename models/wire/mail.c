#include "models/wire/mail.h"

#include "models/wire/frames/http.h"
#include "models/wire/frames/protocol.h"
#include "models/wire/json_bytes.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"

static void append_base64(struct buffer *plain, struct bytes text)
{
    for (struct bytes rest = text; rest.size > 0;) {
        const struct bytes line = words_trim(words_split(&rest, '\n'));
        const size_t start = plain->size;
        struct bytes data = {0};
        const bool is_decoded = base64_decode(line, buffer_extend(plain, line.size + 1), &data);
        plain->size = start + (is_decoded ? data.size : 0);
    }
}

static void append_quoted(struct buffer *plain, struct bytes text, bool is_in_header)
{
    for (size_t i = 0; i < text.size; i++) {
        uint64_t byte = is_in_header && text.data[i] == '_' ? ' ' : text.data[i];
        if (byte == '=' && i + 1 < text.size && text.data[i + 1] == '\n') {
            i++;
            continue;
        }
        uint64_t escaped = 0;
        if (byte == '=' && i + 2 < text.size &&
            frame_number((struct bytes){text.data + i + 1, 2}, 16, &escaped)) {
            byte = escaped;
            i += 2;
        }
        *BUFFER_ADD(plain, uint8_t) = (uint8_t)byte;
    }
}

/* With its words of the form =?CHARSET?ENCODING?TEXT?= decoded. A space between two of them is no text. */
static json_t *header_of(struct text_pool *texts, struct bytes headers, const char *name)
{
    struct buffer plain = {0};
    bool was_encoded = false;
    for (struct bytes rest = http1_header_among(headers, name); rest.size > 0;) {
        struct bytes word = words_split(&rest, ' ');
        const bool is_encoded = words_skip(&word, "=?");
        buffer_append(&plain,
                      bytes_of_text(plain.size == 0 || (was_encoded && is_encoded) ? "" : " "));
        was_encoded = is_encoded;
        if (!is_encoded) {
            buffer_append(&plain, word);
            continue;
        }
        (void)words_split(&word, '?');
        if (frame_has(words_split(&word, '?'), "b")) {
            append_base64(&plain, words_split(&word, '?'));
        } else {
            append_quoted(&plain, words_split(&word, '?'), true);
        }
    }
    return json_of_bytes(texts, frame_keep(texts, &plain));
}

/* Takes the lines up to the first empty one, and joins those of one header. */
static struct bytes take_headers(struct text_pool *texts, struct bytes *rest)
{
    struct buffer headers = {0};
    for (struct bytes line = words_split(rest, '\n'); line.size > 0;
         line = words_split(rest, '\n')) {
        const bool continues = line.data[0] == ' ' || line.data[0] == '\t';
        buffer_append(&headers, bytes_of_text(headers.size == 0 ? "" : continues ? " " : "\n"));
        buffer_append(&headers, words_trim(line));
    }
    return frame_keep(texts, &headers);
}

/* Appends "--" and the boundary that the headers declare, as a line. False if they declare none. */
static bool add_boundary(struct buffer *boundaries, struct bytes headers)
{
    const struct bytes type = http1_header_among(headers, "content-type");
    struct bytes rest = frame_from(type, frame_find(type, "boundary=") + strlen("boundary="));
    const bool is_quoted = words_skip(&rest, "\"");
    const struct bytes boundary = words_split(&rest, is_quoted ? '"' : ';');
    if (boundary.size > 0) {
        buffer_append(boundaries, BYTES_LITERAL("--"));
        buffer_append(boundaries, boundary);
        buffer_append(boundaries, BYTES_LITERAL("\n"));
    }
    return boundary.size > 0;
}

/* Takes what comes before the next boundary, and that too. *is_last: it closes a list of parts. */
static struct bytes take_body(struct bytes *rest, struct bytes boundaries, bool *is_last)
{
    const struct bytes all = *rest;
    while (rest->size > 0) {
        const size_t start = all.size - rest->size;
        const struct bytes line = words_split(rest, '\n');
        for (struct bytes others = boundaries; others.size > 0;) {
            const struct bytes boundary = words_split(&others, '\n');
            const struct bytes after = words_trim(frame_from(line, boundary.size));
            *is_last = words_equal(after, "--");
            if (words_find(line, boundary, 0) == 0 && line.size > 0 &&
                (after.size == 0 || *is_last)) {
                return (struct bytes){all.data, start};
            }
        }
    }
    return all;
}

static json_t *part_of(struct text_pool *texts, struct bytes headers, struct bytes body)
{
    const struct bytes encoding = http1_header_among(headers, "content-transfer-encoding");
    struct buffer plain = {0};
    if (frame_has(encoding, "base64")) {
        append_base64(&plain, body);
    } else if (frame_has(encoding, "quoted-printable")) {
        append_quoted(&plain, body, false);
    } else {
        buffer_append(&plain, body);
    }
    return json_of_bytes(texts, words_trim(frame_keep(texts, &plain)));
}

struct bytes mail_as_json(struct text_pool *texts, struct bytes recipients, struct bytes content)
{
    struct bytes headers = take_headers(texts, &content);
    json_t *parts = json_array();
    json_t *mail = json_pack("{s:o,s:o,s:o,s:o}",
                             "to",
                             json_of_bytes(texts, recipients),
                             "from",
                             header_of(texts, headers, "from"),
                             "subject",
                             header_of(texts, headers, "subject"),
                             "parts",
                             parts);
    struct buffer boundaries = {0};
    /* No reader sees what comes before the first part of a list, or after its last. */
    for (bool is_hidden = false; content.size > 0;) {
        is_hidden |= add_boundary(&boundaries, headers);
        bool is_last = false;
        const struct bytes body = take_body(&content, buffer_bytes(&boundaries), &is_last);
        if (!is_hidden) {
            (void)json_array_append_new(parts, part_of(texts, headers, body));
        }
        is_hidden = is_last;
        headers = is_last ? (struct bytes){0} : take_headers(texts, &content);
    }
    buffer_fini(&boundaries);
    return bytes_of_text(json_to_text(texts, mail));
}
