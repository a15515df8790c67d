#include "models/wire/id_tokens.h"

#include "sim/os/words.h"
#include "sinks/base/base64.h"

#include <jansson.h>

#include <stdlib.h>

#define ISSUER     "https://accounts.google.com"
#define KEYS       "www.googleapis.com/oauth2/v3/certs"
#define ACCOUNT_ID "100000000000000000001"
#define LIFETIME_S 3600
/* A token is used for this long, and is at least as old, so no clock takes it for one from the future. */
#define REUSE_S 900

void id_tokens_fini(struct id_tokens *tokens)
{
    signing_key_destroy(tokens->key_or_null);
    buffer_fini(&tokens->certificate);
    buffer_fini(&tokens->modulus);
    buffer_fini(&tokens->last);
}

static void make_key(struct id_tokens *tokens)
{
    if (tokens->key_or_null == NULL) {
        tokens->key_or_null = signing_key_create(&tokens->certificate, &tokens->modulus);
    }
}

static const char *base64url(struct text_pool *texts, struct bytes data)
{
    uint8_t *text = text_memory(texts, base64_size(data.size) + 1, 1);
    (void)base64_encode(data, text);
    for (uint8_t *at = text; *at != '\0'; at++) {
        *at = *at == '+' ? '-' : *at == '/' ? '_' : *at == '=' ? '\0' : *at;
    }
    return (const char *)text;
}

/* Releases the value. */
static const char *text_of(struct text_pool *texts, json_t *value)
{
    char *dumped = json_dumps(value, JSON_COMPACT);
    const char *text = text_format(texts, "%s", dumped == NULL ? "{}" : dumped);
    free(dumped);
    json_decref(value);
    return text;
}

const char *id_tokens_issue(struct id_tokens *tokens, struct id_token_claims claims)
{
    struct text_pool texts = {0};
    const json_int_t issued = ((json_int_t)(claims.wall / NANOS_PER_S) / REUSE_S - 1) * REUSE_S;
    /* clang-format off */
    const char *payload = text_of(&texts, json_pack("{s:s,s:s,s:s,s:b,s:I,s:I,s:s,s:s}",
        "aud", claims.audience, "azp", ACCOUNT_ID, "email", claims.email, "email_verified", 1,
        "exp", issued + LIFETIME_S, "iat", issued, "iss", ISSUER, "sub", ACCOUNT_ID));
    /* clang-format on */
    const char *start = text_format(
        &texts,
        "%s.%s.",
        base64url(&texts,
                  BYTES_LITERAL("{\"alg\":\"RS256\",\"kid\":\"sinkproof\",\"typ\":\"JWT\"}")),
        base64url(&texts, bytes_of_text(payload)));
    struct bytes last = buffer_bytes(&tokens->last);
    if (!words_skip(&last, start)) {
        struct buffer signature = {0};
        make_key(tokens);
        signing_key_sign(tokens->key_or_null,
                         (struct bytes){(const uint8_t *)start, strlen(start) - 1},
                         &signature);
        tokens->last.size = 0;
        buffer_append(&tokens->last, bytes_of_text(start));
        buffer_append(&tokens->last, bytes_of_text(base64url(&texts, buffer_bytes(&signature))));
        *BUFFER_ADD(&tokens->last, char) = '\0';
        buffer_fini(&signature);
    }
    text_pool_fini(&texts);
    return (const char *)tokens->last.data;
}

const char *id_tokens_document(struct id_tokens *tokens,
                               struct text_pool *texts,
                               const char *address,
                               enum id_keys keys)
{
    const char *id = keys == ID_KEYS_CURRENT ? "sinkproof" : "retired";
    if (strcmp(address, "www.googleapis.com/oauth2/v1/certs") == 0) {
        make_key(tokens);
        return text_of(texts,
                       json_pack("{s:s%}", id, tokens->certificate.data, tokens->certificate.size));
    }
    if (strcmp(address, KEYS) == 0) {
        make_key(tokens);
        return text_format(texts,
                           "{\"keys\":[{\"kid\":\"%s\",\"kty\":\"RSA\",\"alg\":\"RS256\","
                           "\"use\":\"sig\",\"e\":\"AQAB\",\"n\":\"%s\"}]}",
                           id,
                           base64url(texts, buffer_bytes(&tokens->modulus)));
    }
    return strcmp(address, "accounts.google.com/.well-known/openid-configuration") != 0
               ? NULL
               : "{\"issuer\":\"" ISSUER "\",\"jwks_uri\":\"https://" KEYS
                 "\",\"subject_types_supported\":[\"public\"],\"id_token_signing_alg_values_"
                 "supported\":[\"RS256\"]}";
}
