/* A throwaway RSA key that signs ID tokens. It never leaves memory. */
#ifndef MODELS_WIRE_SIGNING_KEY_H
#define MODELS_WIRE_SIGNING_KEY_H

#include "sim/os/buffer.h"

#define SIGNING_KEY_SIZE 256u /* bytes of its modulus, and of a signature */

struct signing_key;

/* Call only after tls_create has succeeded. Appends its certificate as PEM, and its modulus; the
 * exponent is 65537. */
struct signing_key *signing_key_create(struct buffer *certificate, struct buffer *modulus);
void signing_key_destroy(struct signing_key *key_or_null);

/* Append an RSASSA-PKCS1-v1_5 signature with SHA-256. */
void signing_key_sign(const struct signing_key *key, struct bytes data, struct buffer *signature);

#endif
