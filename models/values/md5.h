/* The MD5 hash (RFC 1321), which Cloud Storage uses as a checksum. */
#ifndef MODELS_VALUES_MD5_H
#define MODELS_VALUES_MD5_H

#include "sinks/base/bytes.h"

#define MD5_SIZE 16u

void md5_of(struct bytes data, uint8_t hash[static MD5_SIZE]);

#endif
