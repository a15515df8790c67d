/* The OIDC tokens with which Pub/Sub and Cloud Tasks identify themselves to an endpoint, and the keys that
 * Google's libraries fetch to verify them.
 * https://cloud.google.com/pubsub/docs/authenticate-push-subscriptions */
#ifndef MODELS_WIRE_ID_TOKENS_H
#define MODELS_WIRE_ID_TOKENS_H

#include "models/wire/signing_key.h"
#include "sim/os/text.h"
#include "sinks/base/units.h"

/* Zeroed, it is ready. The key is made when it is first needed. All fields are private. */
struct id_tokens {
    struct signing_key *key_or_null;
    struct buffer certificate;
    struct buffer modulus;
    struct buffer last; /* token, with a NUL */
};

struct id_token_claims {
    const char *email;
    const char *audience;
    nanos wall; /* since 1970; the token is valid for at least half an hour from then */
};

void id_tokens_fini(struct id_tokens *tokens);

/* The result is valid until the next call. */
const char *id_tokens_issue(struct id_tokens *tokens, struct id_token_claims claims);

enum id_keys {
    ID_KEYS_CURRENT = 0,
    ID_KEYS_RETIRED, /* none has the id that a token names */
};

/* The JSON that Google serves at a host and path, such as "www.googleapis.com/oauth2/v1/certs"; or NULL. */
const char *id_tokens_document(struct id_tokens *tokens,
                               struct text_pool *texts,
                               const char *address,
                               enum id_keys keys);

#endif
