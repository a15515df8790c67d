/* JSON for what a client has sent, which may be any bytes. */
#ifndef MODELS_WIRE_JSON_BYTES_H
#define MODELS_WIRE_JSON_BYTES_H

#include "sim/os/text.h"

#include <jansson.h>

/* A string. Bytes that are not UTF-8 are given in Base64. */
json_t *json_of_bytes(struct text_pool *texts, struct bytes text);

/* Releases the value. */
const char *json_to_text(struct text_pool *texts, json_t *value);

#endif
