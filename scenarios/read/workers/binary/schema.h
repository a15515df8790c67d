/* The user's Avro or protobuf schema, which turns a JSON sample into a binary message. */
#ifndef SCENARIOS_READ_WORKERS_BINARY_SCHEMA_H
#define SCENARIOS_READ_WORKERS_BINARY_SCHEMA_H

#include "sim/os/text.h"

enum message_format {
    MESSAGE_TEXT = 0,
    MESSAGE_AVRO,
    MESSAGE_PROTOBUF,
};

/* A named type. Its body is JSON in Avro, and a serialized descriptor in protobuf. */
struct message_type {
    const struct message_type *next;
    const char *name; /* with its namespace or package */
    struct bytes body;
    uint32_t place; /* among the top-level messages of its .proto file, from 1; otherwise 0 */
    bool is_enum;   /* of protobuf */
};

/* Zeroed, it leaves messages as they are. */
struct message_schema {
    enum message_format format;
    const struct message_type *types;
    struct message_type root;
    struct bytes prefix;  /* of each message */
    uint32_t registry_id; /* in the prefix */
};

/* These return NULL, or one line that says what is wrong. All memory is the pool's. */

/* Read FILE[:MESSAGE][@ID]. With an ID, messages have the framing of Confluent's schema registry. */
const char *
message_schema_load(struct text_pool *pool, const char *argument, struct message_schema *schema);

/* Read the content of such a file, which is borrowed. `name` may be empty. */
const char *message_schema_read(struct text_pool *pool,
                                struct bytes content,
                                const char *name,
                                struct message_schema *schema);

/* Replace a JSON text by its encoding. After an error, it is unchanged. */
const char *message_schema_encode(struct text_pool *pool,
                                  const struct message_schema *schema,
                                  struct bytes *message);

#endif
