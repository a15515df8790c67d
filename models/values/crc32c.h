/* The checksum of Kafka's record batches and of Cloud Storage (RFC 3720, B.4). */
#ifndef MODELS_VALUES_CRC32C_H
#define MODELS_VALUES_CRC32C_H

#include "sinks/base/bytes.h"

uint32_t crc32c_of(struct bytes data);

#endif
