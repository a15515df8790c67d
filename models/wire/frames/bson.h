/* BSON documents as bytes, read with libbson. Any bytes are safe: what is malformed is empty. */
#ifndef MODELS_WIRE_FRAMES_BSON_H
#define MODELS_WIRE_FRAMES_BSON_H

#include "models/wire/frames/protocol.h"

#include <libbson-1.0/bson/bson.h>

/* The document at the start of some bytes. */
struct bytes bson_document(struct bytes start);

/* The place before its first element, for bson_iter_next. */
void bson_elements(struct bytes document, bson_iter_t *place);

/* The bytes of a document, array, string, binary value or ObjectId; else empty. */
struct bytes bson_content(const bson_iter_t *element);

/* These take a path such as "cursor.firstBatch.0". What is missing is empty, or 0. */
bool bson_has(struct bytes document, const char *path);
struct bytes bson_member(struct bytes document, const char *path);
int64_t bson_integer(struct bytes document, const char *path); /* of a number or a boolean */

/* A copy in the pool. It destroys the document. */
struct bytes bson_keep(struct text_pool *pool, bson_t *document);

/* Dates are in RFC 3339, binary values in base64, and an ObjectId in hexadecimal. */
struct bytes bson_plain_json(struct text_pool *pool, struct bytes document);

/* Sees each date and ObjectId, and may put another in its place. */
struct bson_editor {
    void *context;
    void (*edit)(void *context, bson_value_t *value);
};

/* The same, but a date is only its text, and does not also match a number. */
struct bytes
bson_edited_json(struct text_pool *pool, struct bytes document, struct bson_editor editor);

#endif
