#include "models/wire/signing_key.h"

#include "models/wire/net/certificates.h"
#include "sim/os/text.h"

#include <stdlib.h>

struct signing_key {
    struct gnutls gnutls;
    gnutls_x509_privkey_t key;
};

struct signing_key *signing_key_create(struct buffer *certificate, struct buffer *modulus)
{
    struct signing_key *key = memory_take(sizeof(*key));
    gnutls_datum_t number = {0};
    const bool is_made =
        gnutls_load(&key->gnutls) &&
        certificates_make_signer(&key->gnutls, 8 * SIGNING_KEY_SIZE, &key->key, certificate) >= 0 &&
        key->gnutls.x509_privkey_export_rsa_raw(key->key, &number, NULL, NULL, NULL, NULL, NULL) >=
            0;
    CHECK(is_made);
    CHECK(number.size >= SIGNING_KEY_SIZE);
    buffer_append(modulus,
                  (struct bytes){number.data + number.size - SIGNING_KEY_SIZE, SIGNING_KEY_SIZE});
    free(number.data);
    return key;
}

void signing_key_destroy(struct signing_key *key_or_null)
{
    if (key_or_null != NULL) {
        key_or_null->gnutls.x509_privkey_deinit(key_or_null->key);
        free(key_or_null);
    }
}

void signing_key_sign(const struct signing_key *key, struct bytes data, struct buffer *signature)
{
    gnutls_datum_t datum = {.size = (unsigned)data.size};
    size_t size = SIGNING_KEY_SIZE;
    memcpy(&datum.data, &data.data, sizeof(datum.data)); /* GnuTLS only reads it */
    const int error = key->gnutls.x509_privkey_sign_data(
        key->key, GNUTLS_DIG_SHA256, 0, &datum, buffer_extend(signature, SIGNING_KEY_SIZE), &size);
    CHECK(error >= 0);
}
