/* The keys and certificates of --tls. The functions return 0, or an error code of GnuTLS. */
#ifndef MODELS_WIRE_NET_CERTIFICATES_H
#define MODELS_WIRE_NET_CERTIFICATES_H

#include "models/wire/net/gnutls.h"
#include "sim/os/buffer.h"

/* The certificate of an authority, in the two forms that clients read. */
struct issuer; /* keeps the authority, for names that clients ask for later */

struct trust_stores {
    struct buffer pem;
    struct buffer java;
};

/* Make an authority, and give the server a key and a certificate for Google's host names and these. */
MUST_USE int certificates_make(const struct gnutls *gnutls,
                               gnutls_certificate_credentials_t server,
                               const char *hosts,
                               struct trust_stores *stores,
                               struct issuer **issuer);
void certificates_destroy(const struct gnutls *gnutls, struct issuer *issuer);

/* After the client's hello: give the session a certificate for the name that it asks for. */
MUST_USE int
certificates_cover(const struct gnutls *gnutls, struct issuer *issuer, gnutls_session_t session);

/* Append a new RSA key as PEM, which is what a service account has. */
MUST_USE int
certificates_make_account_key(const struct gnutls *gnutls, unsigned bits, struct buffer *pem);

/* Make an RSA key, and append a certificate that it has signed for itself, as PEM. */
MUST_USE int certificates_make_signer(const struct gnutls *gnutls,
                                      unsigned bits,
                                      gnutls_x509_privkey_t *key,
                                      struct buffer *pem);

#endif
