/* SASL, so that a client can keep its production settings. Nothing is verified. PLAIN and OAUTHBEARER
 * take any credentials. Under SCRAM (RFC 5802) the client verifies the server, so the password is fixed. */
#include "models/wire/kafka/messages.h"
#include "sinks/base/base64.h"

#include <sodium.h>

#define PASSWORD          "sinkproof"
#define SALT              "salt"
#define SALT_BASE64       "c2FsdA=="
#define ITERATIONS        4096
#define SCRAM_MESSAGE_MAX 4096u

struct hash {
    uint8_t data[crypto_auth_hmacsha512_BYTES];
};

static struct hash hmac(size_t size, struct bytes key, struct bytes text)
{
    struct hash hash = {0};
    if (size == crypto_auth_hmacsha256_BYTES) {
        crypto_auth_hmacsha256_state state;
        (void)crypto_auth_hmacsha256_init(&state, key.data, key.size);
        (void)crypto_auth_hmacsha256_update(&state, text.data, text.size);
        (void)crypto_auth_hmacsha256_final(&state, hash.data);
    } else {
        crypto_auth_hmacsha512_state state;
        (void)crypto_auth_hmacsha512_init(&state, key.data, key.size);
        (void)crypto_auth_hmacsha512_update(&state, text.data, text.size);
        (void)crypto_auth_hmacsha512_final(&state, hash.data);
    }
    return hash;
}

static struct hash server_key(size_t size)
{
    struct hash round = hmac(size, BYTES_LITERAL(PASSWORD), BYTES_LITERAL(SALT "\0\0\0\1"));
    struct hash salted = round;
    for (int i = 1; i < ITERATIONS; i++) {
        round = hmac(size, BYTES_LITERAL(PASSWORD), (struct bytes){round.data, size});
        for (size_t k = 0; k < size; k++) {
            salted.data[k] ^= round.data[k];
        }
    }
    return hmac(size, (struct bytes){salted.data, size}, BYTES_LITERAL("Server Key"));
}

/* The server's part of the nonce is the client's first message, so that no state has to be kept. */
static const char *server_first(struct text_pool *texts, const char *client_first)
{
    const char *nonce = strstr(client_first, ",r=");
    const size_t size = strlen(client_first);
    const char *hex = sodium_bin2hex(
        text_memory(texts, 2 * size + 1, 1), 2 * size + 1, (const uint8_t *)client_first, size);
    return nonce == NULL ? "e=other-error"
                         : text_format(texts,
                                       "%.*s~%s,s=" SALT_BASE64 ",i=%d",
                                       (int)strcspn(nonce + 1, ","),
                                       nonce + 1,
                                       hex,
                                       ITERATIONS);
}

/* The size of the client's proof tells which hash it uses. */
static const char *server_final(struct text_pool *texts, const char *client_final)
{
    const char *proof = strstr(client_final, ",p=");
    const char *hex = strrchr(client_final, '~');
    char first[SCRAM_MESSAGE_MAX] = "";
    if (proof == NULL || hex == NULL ||
        sodium_hex2bin((uint8_t *)first,
                       sizeof(first) - 1,
                       hex + 1,
                       strcspn(hex + 1, ","),
                       NULL,
                       NULL,
                       NULL) != 0) {
        return "e=other-error";
    }
    const size_t size = strlen(proof) > crypto_auth_hmacsha512_BYTES ? crypto_auth_hmacsha512_BYTES
                                                                     : crypto_auth_hmacsha256_BYTES;
    const char *all = text_format(texts,
                                  "%s,%s,%.*s",
                                  first,
                                  server_first(texts, first),
                                  (int)(proof - client_final),
                                  client_final);
    const struct hash key = server_key(size);
    const struct hash signature = hmac(size, (struct bytes){key.data, size}, bytes_of_text(all));
    uint8_t encoded[2 * sizeof(signature)] = {0};
    (void)base64_encode((struct bytes){signature.data, size}, encoded);
    return text_format(texts, "v=%s", (const char *)encoded);
}

const void *kafka_read_sasl_handshake(struct kafka_request *request)
{
    request->sasl = kafka_read_string(&request->reader);
    return NULL;
}

const void *kafka_read_sasl_authenticate(struct kafka_request *request)
{
    request->sasl = kafka_read_bytes(&request->reader);
    return NULL;
}

void kafka_write_sasl_handshake(struct kafka_response *response)
{
    static const char *const offered[] = {"PLAIN", "OAUTHBEARER", "SCRAM-SHA-256", "SCRAM-SHA-512"};
    enum broker_error error = BROKER_UNSUPPORTED_SASL_MECHANISM;
    for (size_t i = 0; i < ARRAY_COUNT(offered); i++) {
        error = bytes_equal(response->sasl, bytes_of_text(offered[i])) ? BROKER_NONE : error;
    }
    kafka_write_int(&response->writer, error, 2);
    kafka_write_count(&response->writer, ARRAY_COUNT(offered));
    for (size_t i = 0; i < ARRAY_COUNT(offered); i++) {
        kafka_write_string(&response->writer, bytes_of_text(offered[i]));
    }
}

void kafka_write_sasl_authenticate(struct kafka_response *response)
{
    struct text_pool *texts = response->scratch;
    const char *given =
        response->sasl.size < SCRAM_MESSAGE_MAX ? text_copy(texts, response->sasl) : "";
    const char *reply = strncmp(given, "n,,n=", strlen("n,,n=")) == 0
                            ? server_first(texts, given + strlen("n,,"))
                        : strncmp(given, "c=", strlen("c=")) == 0 ? server_final(texts, given)
                                                                  : "";
    kafka_write_int(&response->writer, BROKER_NONE, 2);
    kafka_write_null_string(&response->writer);
    kafka_write_count(&response->writer, strlen(reply));
    buffer_append(&response->writer.bytes, bytes_of_text(reply));
    if (response->version >= 1) {
        kafka_write_int(&response->writer, 0, 8); /* the session does not expire */
    }
}
