/* Decodes text files as editors and Windows tools save them. Every reader of a user's text file
 * goes through here, so parsers only see UTF-8 with LF line endings and no byte-order mark. */
#ifndef SCENARIOS_READ_TEXT_FILE_H
#define SCENARIOS_READ_TEXT_FILE_H

#include "sim/os/text.h"
#include "sinks/base/bytes.h"
#include "sinks/base/err.h"

struct text_file {
    uint8_t *data; /* NUL-terminated; the caller may edit it in place. NULL after an error */
    size_t size;
    char problem[160]; /* after an error: the place and cause, without the file name */
};

/* Decode UTF-8, or the UTF-16 or UTF-32 that a byte order mark names. Other encodings are refused,
 * because nothing in a file says which one it uses. ERR_OK, ERR_INVALID. */
MUST_USE enum err text_file_decode(struct bytes raw, struct text_file *text);

/* Read and decode a file, a pipe or "-" (standard input) of at most size_max bytes, after gzip.
 * ERR_OK, ERR_NOT_FOUND, ERR_SYSTEM, ERR_INVALID, ERR_LIMIT. */
MUST_USE enum err text_file_read(const char *path, size_t size_max, struct text_file *text);

static inline struct bytes text_file_bytes(const struct text_file *text)
{
    return (struct bytes){text->data, text->size};
}

/* Free the text. Harmless after an error. */
void text_file_fini(struct text_file *text);

/* Whether text_file_read has read this file, under any name: an output must not replace an input. */
bool text_file_was_read(const char *path);

/* Allow a file that was read to be replaced, as when a baseline is updated in place. */
void text_file_release(const char *path);

/* Read and decode a whole file into a pool. It fails as file_read does, and also with ERR_INVALID. */
MUST_USE enum err file_read_text(struct text_pool *pool, const char *path, struct bytes *content);

#endif
