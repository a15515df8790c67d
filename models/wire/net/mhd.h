/* libmicrohttpd, loaded on demand. Distributions link it with GnuTLS, which would add half to
 * the idle memory of every sinkproof process, though only REST and control requests need it. */
#ifndef MODELS_WIRE_NET_MHD_H
#define MODELS_WIRE_NET_MHD_H

#include "sinks/base/check.h"

#include <microhttpd.h>
#include <stdbool.h>

#define MHD_LIBRARY "libmicrohttpd.so.12"

struct mhd {
#define X(result, name, ...)                                                                       \
    result (*name)(__VA_ARGS__); /* NOLINT(bugprone-macro-parentheses): a declaration */
#include "models/wire/net/mhd.def"
#undef X
};

/* False if the library or a function is missing. It stays loaded until the process ends. */
MUST_USE bool mhd_load(struct mhd *mhd);

#endif
