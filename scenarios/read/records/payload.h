/* Reads the rows in a message, a task or a file, without being told its format. Bytes may be
 * hostile. The formats are listed below.
 *
 * A message, task or file may expand to 128 MiB and 1,048,576 rows. These formats need no
 * declaration:
 *
 * - JSON objects, arrays and lines, also after a schema registry's prefix. An object that lacks the
 *   key is treated as an envelope. Its rows are the items of its arrays, or else its largest member
 *   that has the key. Members named `before` and `old` are tried last.
 * - CSV. Without a header, the order must be that of the input's fields, or one cell must hold
 *   JSON.
 * - Avro containers and Parquet, with no codec, deflate or gzip, Snappy or Zstandard. Envelopes in
 *   them are opened as in JSON.
 * - gzip, zlib, Zstandard and base64 around these, up to eight layers with envelopes.
 *
 * A `decode` method runs in a process of its own, and is not called for the cells of a table. Under
 * `serve`, `--decode COMMAND` names a program that decodes one payload within a minute. Give the
 * same flag to `judge`. */
#ifndef SCENARIOS_READ_RECORDS_PAYLOAD_H
#define SCENARIOS_READ_RECORDS_PAYLOAD_H

#include "sim/os/text.h"
#include "sinks/port/port.h"

#define PAYLOAD_ROWS_MAX (UINT32_C(1) << 20)
#define PAYLOAD_SIZE_MAX ((size_t)128 << 20) /* after decompression, and of all rows as JSON */

/* A row from CSV has this member. Its cells have no types, and an empty one may be null. */
#define PAYLOAD_UNTYPED "@untyped"

enum payload_kind {
    PAYLOAD_WHOLE = 0, /* the stored value is one row as it stands */
    PAYLOAD_ROWS,
    PAYLOAD_DAMAGED,    /* a known format that is cut off or malformed */
    PAYLOAD_UNREADABLE, /* anything else: it may well be right */
};

struct payload {
    enum payload_kind kind;
    struct port_texts rows; /* JSON; there may be none */
    const char *problem;    /* if it is damaged or unreadable: "a gzip stream that is cut off" */
    bool is_too_large;      /* that is why it is unreadable, so no decoder can help */
    bool is_guess;          /* CSV without a header, whose columns may be others */
};

struct payload_hints {
    const char *key_or_null;    /* a field of every row; it tells a header of CSV from a row */
    bool opens_envelopes;       /* look inside a JSON object that lacks the key */
    const char *const *columns; /* for CSV without a header */
    uint32_t column_count;
};

/* Never PAYLOAD_WHOLE. Rows lie in the pool or in the data. */
struct payload
payload_read(struct text_pool *pool, struct bytes data, const struct payload_hints *hints);

#endif
