/* Takes the place of net/ in builds without the network side. */
#include "scenarios/src/edge/tls.h"

#include <stddef.h>

const char *tls_create(const char *folder_or_null, enum tls_key_bits key_bits, struct tls **tls)
{
    (void)folder_or_null;
    (void)key_bits;
    (void)tls;
    return "this build has no network side (SERVER=0)";
}

void tls_destroy(struct tls *tls_or_null)
{
    (void)tls_or_null;
}

const char *const *tls_variables(const struct tls *tls)
{
    (void)tls;
    return NULL;
}
