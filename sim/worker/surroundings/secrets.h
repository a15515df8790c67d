/* Secret Manager's AccessSecretVersion, for the secrets of --setup. Every project, location and version has
 * the same value. */
#ifndef SIM_WORKER_SURROUNDINGS_SECRETS_H
#define SIM_WORKER_SURROUNDINGS_SECRETS_H

#include "sim/worker/surroundings/asker.h"

#define SECRETS_HOST   "secretmanager.googleapis.com"
#define SECRETS_METHOD "/google.cloud.secretmanager.v1.SecretManagerService/AccessSecretVersion"

struct fixed_reply secrets_reply(const struct asker *asker, struct bytes request);

/* The response to a GET. Its status is 0 for another method's path. */
struct http_response secrets_respond(const struct asker *asker, struct bytes path);

#endif
