#include "scenarios/read/text_file.h"

#include "models/wire/decompress.h"
#include "sim/os/files.h"
#include "sim/os/text.h"

#include <errno.h>
#include <iconv.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define DOS_END_OF_FILE 0x1au

static enum err refuse(struct text_file *text, enum err err, const char *format, ...)
    PRINTF_LIKE(3, 4);

static enum err refuse(struct text_file *text, enum err err, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text->problem, sizeof text->problem, format, arguments);
    va_end(arguments);
    text_file_fini(text);
    return err;
}

static bool starts_with(struct bytes text, struct bytes start)
{
    return text.size >= start.size && memcmp(text.data, start.data, start.size) == 0;
}

/* The name of a format that data is often exported in, or NULL. */
static const char *binary_format(struct bytes raw)
{
    static const struct {
        const char *magic;
        const char *name;
    } formats[] = {
        {"\x1f\x8b", "gzip"},
        {"\x28\xb5\x2f\xfd", "zstd"},
        {"PK\x03\x04", "ZIP"},
        {"PGDMP", "pg_dump's binary"},
        {"PAR1", "Parquet"},
        {"Obj\x01", "Avro"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(formats); i++) {
        if (starts_with(raw, bytes_of_text(formats[i].magic))) {
            return formats[i].name;
        }
    }
    return NULL;
}

static const char *encoding_of(struct bytes raw)
{
    /* The first mark begins with the third. */
    return starts_with(raw, BYTES_LITERAL("\xff\xfe\0\0"))   ? "UTF-32LE"
           : starts_with(raw, BYTES_LITERAL("\0\0\xfe\xff")) ? "UTF-32BE"
           : starts_with(raw, BYTES_LITERAL("\xff\xfe"))     ? "UTF-16LE"
           : starts_with(raw, BYTES_LITERAL("\xfe\xff"))     ? "UTF-16BE"
                                                             : "UTF-8";
}

/* Make the line endings LF, in place. `is_whole` is false if an invalid character follows the text. */
static enum err tidy(const char *encoding, bool is_whole, struct text_file *text)
{
    struct bytes rest = text_file_bytes(text);
    size_t line = 1;
    size_t column = 1;
    text->size = 0;
    while (rest.size > 0 && rest.data[0] != '\0') {
        const uint8_t byte = rest.data[0];
        size_t size = 1;
        if (column == 1 && starts_with(rest, BYTES_LITERAL(BYTE_ORDER_MARK))) {
            size = strlen(BYTE_ORDER_MARK); /* concatenated files have one in later lines too */
        } else if (byte == '\r' || byte == '\n') {
            size = starts_with(rest, BYTES_LITERAL("\r\n")) ? 2 : 1;
            text->data[text->size++] = '\n';
            line++;
            column = 1;
        } else if (byte >= 0xf4 && !bytes_is_utf8((struct bytes){rest.data, 4})) {
            break; /* glibc passes codes beyond Unicode's last */
        } else if (byte != DOS_END_OF_FILE || rest.size > 1) {
            text->data[text->size++] = byte;
            column += (byte & 0xc0) != 0x80;
        }
        rest = (struct bytes){rest.data + size, rest.size - size};
    }
    if (rest.size > 0 || !is_whole) {
        return refuse(
            text,
            ERR_INVALID,
            "line %zu, column %zu: %s %s text; allowed: UTF-8, or UTF-16 or UTF-32 with a "
            "byte order mark (save the file as UTF-8)",
            line,
            column,
            rest.size > 0 && rest.data[0] == '\0' ? "a NUL character in" : "not valid",
            encoding);
    }
    text->data[text->size] = '\0';
    return ERR_OK;
}

enum err text_file_decode(struct bytes raw, struct text_file *text)
{
    *text = (struct text_file){0};
    const char *format = binary_format(raw);
    if (format != NULL) {
        return refuse(text,
                      ERR_INVALID,
                      "is in %s format; allowed: text, or text compressed once with gzip",
                      format);
    }
    const char *encoding = encoding_of(raw);
    iconv_t converter = iconv_open("UTF-8", encoding);
    if ((intptr_t)converter == -1) {
        return refuse(
            text, ERR_INVALID, "this system cannot decode %s; save the file as UTF-8", encoding);
    }
    /* Only UTF-16 can grow: two bytes become up to three. */
    const size_t capacity = raw.size + raw.size / 2;
    text->data = memory_take(capacity + 1);
    union {
        const uint8_t *constant;
        char *unchanged; /* POSIX declares the input without const */
    } from = {raw.data};
    char *to = (char *)text->data;
    size_t room = capacity;
    const bool is_whole = iconv(converter, &from.unchanged, &raw.size, &to, &room) != (size_t)-1;
    (void)iconv_close(converter);
    text->size = capacity - room;
    return tidy(encoding, is_whole, text);
}

static enum err refuse_for_errno(struct text_file *text)
{
    const int code = errno;
    char reason[96] = "";
    (void)strerror_r(code, reason, sizeof reason);
    return refuse(text,
                  code == ENOENT || code == ENOTDIR ? ERR_NOT_FOUND : ERR_SYSTEM,
                  "cannot be read: %s",
                  reason);
}

static enum err read_raw(FILE *file, size_t size_max, struct text_file *raw)
{
    for (size_t capacity = (size_t)32 << 10; raw->size <= size_max; capacity *= 2) {
        capacity = capacity > size_max ? size_max + 1 : capacity;
        uint8_t *grown = realloc(raw->data, capacity);
        if (grown == NULL) {
            return refuse(raw, ERR_LIMIT, "out of memory");
        }
        raw->data = grown;
        raw->size += fread(raw->data + raw->size, 1, capacity - raw->size, file);
        if (raw->size < capacity) {
            return ferror(file) != 0 ? refuse_for_errno(raw) : ERR_OK;
        }
    }
    return refuse(raw, ERR_INVALID, "too large; allowed: up to %zu MiB", size_max >> 20);
}

static enum err gunzip(size_t size_max, struct text_file *text)
{
    if (!decompress_is_gzip(text_file_bytes(text))) {
        return ERR_OK;
    }
    struct buffer plain = {0};
    const enum err err = decompress_append(CODEC_GZIP, text_file_bytes(text), size_max, &plain);
    text_file_fini(text);
    *text = (struct text_file){.data = plain.data, .size = plain.size};
    if (err == ERR_LIMIT) {
        return refuse(
            text, ERR_INVALID, "too large after gzip; allowed: up to %zu MiB", size_max >> 20);
    }
    return err == ERR_OK ? ERR_OK
                         : refuse(text,
                                  ERR_INVALID,
                                  "its gzip data is %s",
                                  err == ERR_TRUNCATED ? "cut short" : "corrupt");
}

struct input {
    struct input *next;
    dev_t device;
    ino_t inode;
};

/* NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): a fact about the process */
static struct input *inputs;

/* The link to a regular file's entry, or the last link if it has none; NULL for other files. */
static struct input **find_input(const char *path, struct stat *file)
{
    if (stat(path, file) != 0 || !S_ISREG(file->st_mode)) {
        return NULL;
    }
    struct input **link = &inputs;
    while (*link != NULL && ((*link)->device != file->st_dev || (*link)->inode != file->st_ino)) {
        link = &(*link)->next;
    }
    return link;
}

static void note_input(const char *path)
{
    struct stat file;
    struct input **link = find_input(path, &file);
    if (link != NULL && *link == NULL) {
        *link = malloc(sizeof **link);
        if (*link != NULL) {
            **link = (struct input){.device = file.st_dev, .inode = file.st_ino};
        }
    }
}

bool text_file_was_read(const char *path)
{
    struct stat file;
    struct input **link = find_input(path, &file);
    return link != NULL && *link != NULL;
}

void text_file_release(const char *path)
{
    struct stat file;
    struct input **link = find_input(path, &file);
    if (link != NULL && *link != NULL) {
        struct input *input = *link;
        *link = input->next;
        free(input);
    }
}

enum err text_file_read(const char *path, size_t size_max, struct text_file *text)
{
    *text = (struct text_file){0};
    const bool is_stdin = strcmp(path, "-") == 0;
    FILE *file = is_stdin ? stdin : fopen(path, "rb");
    if (file == NULL) {
        return refuse_for_errno(text);
    }
    note_input(is_stdin ? "/dev/stdin" : path);
    enum err err = read_raw(file, size_max, text);
    if (!is_stdin) {
        (void)fclose(file);
    }
    err = err == ERR_OK ? gunzip(size_max, text) : err;
    if (err == ERR_OK) {
        struct text_file raw = *text;
        err = text_file_decode(text_file_bytes(&raw), text);
        text_file_fini(&raw);
    }
    return err;
}

void text_file_fini(struct text_file *text)
{
    free(text->data);
    text->data = NULL;
    text->size = 0;
}

enum err file_read_text(struct text_pool *pool, const char *path, struct bytes *content)
{
    struct text_file text;
    const enum err err = text_file_read(path, FILE_SIZE_MAX, &text);
    if (err == ERR_OK) {
        *content = bytes_of_text(text_copy(pool, text_file_bytes(&text)));
    }
    text_file_fini(&text);
    return err;
}
