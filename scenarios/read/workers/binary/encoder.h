/* What the encoders of Avro and protobuf share. Private to this folder. */
#ifndef SCENARIOS_READ_WORKERS_BINARY_ENCODER_H
#define SCENARIOS_READ_WORKERS_BINARY_ENCODER_H

#include "scenarios/read/workers/binary/schema.h"
#include "sim/os/buffer.h"

#define ENCODER_DEPTH_MAX 100u

struct message_encoder {
    struct text_pool *pool;
    const struct message_schema *schema;
    struct buffer out;
    uint32_t steps;
    const char *problem_or_null; /* the latest */
};

/* A JSON value of the sample, and its place. */
struct sample_value {
    struct bytes json;
    const char *path;
    uint32_t depth;
};

/* The characters of a JSON string, or the JSON of any other value. */
struct bytes encoder_text(struct text_pool *pool, struct bytes json);

struct sample_value encoder_member(struct message_encoder *encoder,
                                   struct sample_value parent,
                                   struct bytes name,
                                   struct bytes json);
struct sample_value encoder_item(struct message_encoder *encoder,
                                 struct sample_value parent,
                                 uint32_t index,
                                 struct bytes json);

/* NULL if the schema has no such type. */
const struct message_type *encoder_type(const struct message_schema *schema, const char *name);
void encoder_define(struct text_pool *pool,
                    struct message_schema *schema,
                    struct message_type type);

void encoder_varint(struct message_encoder *encoder, uint64_t number);
void encoder_zigzag(struct message_encoder *encoder, int64_t number);
void encoder_fixed(struct message_encoder *encoder, uint64_t number, bool is_wide);

/* The following return false after they have set the problem. */

bool encoder_refuse(struct message_encoder *encoder,
                    struct sample_value value,
                    const char *allowed);
/* Bounds the depth and the work, since schemas may be recursive. */
bool encoder_step(struct message_encoder *encoder, struct sample_value value);
bool encoder_boolean(struct message_encoder *encoder, struct sample_value value);
bool encoder_real(struct message_encoder *encoder, struct sample_value value, bool is_wide);

/* avro.c and protobuf.c. The readers return NULL, or what is wrong. */
const char *
avro_message_read(struct text_pool *pool, struct bytes json, struct message_schema *schema);
bool avro_message_write(struct message_encoder *encoder, struct sample_value value);
const char *
protobuf_message_read(struct text_pool *pool, struct bytes set, struct message_schema *schema);
bool protobuf_message_write(struct message_encoder *encoder, struct sample_value value);

#endif
