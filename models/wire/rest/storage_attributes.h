/* What a client of Cloud Storage says about an object beside its content: metadata and checksums. */
#ifndef MODELS_WIRE_REST_STORAGE_ATTRIBUTES_H
#define MODELS_WIRE_REST_STORAGE_ATTRIBUTES_H

#include "sim/os/text.h"

#include <jansson.h>

/* The writable members of an object resource as JSON text; empty if it has none. A content type or
 * encoding from elsewhere in the request counts unless it is empty or the resource has its own. */
struct bytes storage_attributes_of(struct text_pool *scratch,
                                   json_t *resource_or_null,
                                   struct bytes content_type,
                                   struct bytes content_encoding);

/* A text member of such attributes that can stand in a header, or the fallback. */
const char *storage_attribute(struct text_pool *scratch,
                              struct bytes attributes,
                              const char *name,
                              const char *fallback);

/* Add the attributes to an object resource. */
void storage_attributes_add(json_t *resource, struct bytes attributes);

#endif
