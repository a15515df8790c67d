/* Decompresses data of unknown size onto the heap. */
#ifndef MODELS_WIRE_DECOMPRESS_H
#define MODELS_WIRE_DECOMPRESS_H

#include "models/formats/codec.h"
#include "sim/os/buffer.h"

bool decompress_is_gzip(struct bytes data);

/* Append what the data holds. ERR_OK, ERR_INVALID, ERR_TRUNCATED; ERR_LIMIT: the buffer would have
 * more than size_max bytes. After an error its size is unchanged. */
MUST_USE enum err
decompress_append(enum codec codec, struct bytes data, size_t size_max, struct buffer *plain);

#endif
