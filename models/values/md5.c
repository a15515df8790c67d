#include "models/values/md5.h"

#include <md5.h>

_Static_assert(MD5_SIZE == MD5_DIGEST_LENGTH, "libmd fills the whole hash");

void md5_of(struct bytes data, uint8_t hash[static MD5_SIZE])
{
    MD5_CTX context;
    MD5Init(&context);
    MD5Update(&context, data.data, data.size);
    MD5Final(hash, &context);
}
