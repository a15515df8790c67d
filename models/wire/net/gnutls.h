/* GnuTLS, loaded on demand for the reason given in mhd.h. */
#ifndef MODELS_WIRE_NET_GNUTLS_H
#define MODELS_WIRE_NET_GNUTLS_H

#include "sinks/base/check.h"

#include <gnutls/crypto.h>
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <stdbool.h>

#define GNUTLS_LIBRARY "libgnutls.so.30"

struct gnutls {
#define X(result, name, ...)                                                                       \
    result (*name)(__VA_ARGS__); /* NOLINT(bugprone-macro-parentheses): a declaration */
#include "models/wire/net/gnutls.def"
#undef X
};

/* False if the library or a function is missing. It stays loaded until the process ends. */
MUST_USE bool gnutls_load(struct gnutls *gnutls);

#endif
