#include "sim/worker/surroundings/secrets.h"

#include "models/values/crc32c.h"
#include "models/wire/rest/http_route.h"
#include "models/wire/rest/proto_json.h"
#include "sim/os/words.h"

#include <stddef.h>

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_structs.def"
#include "sim/worker/surroundings/secrets.def"
#include "sinks/port/as_end.def"
#include "sinks/port/as_tables.def"
#include "sim/worker/surroundings/secrets.def"
#include "sinks/port/as_end.def"
/* clang-format on */

/* NULL if the status is an error. */
static const struct secret_version *
access_version(const struct asker *asker, struct bytes name, struct rpc_status *status)
{
    struct surroundings *surroundings = asker->surroundings;
    struct text_pool *texts = asker->texts;
    struct bytes ids[4];
    const bool is_regional =
        service_match(name, "projects/*/locations/*/secrets/*/versions/*", ids);
    if (!is_regional && !service_match(name, "projects/*/secrets/*/versions/*", ids + 1)) {
        *status = (struct rpc_status){
            .code = PORT_INVALID_ARGUMENT,
            .message = BYTES_LITERAL("the name is not that of a secret's version")};
        return NULL;
    }
    const struct failure *failure = asker_draw(asker, "secret");
    if (failure != NULL) {
        *status = (struct rpc_status){.code = failure->code,
                                      .message = BYTES_LITERAL("the secret cannot be read now")};
        return NULL;
    }
    for (const struct setup_entry *at = surroundings->setup.first; at != NULL; at = at->next) {
        if (at->kind == SETUP_SECRET && words_equal(ids[2], at->name)) {
            const char *first =
                text_format(texts, "%s/versions/1", text_copy(texts, service_parent(name)));
            const struct secret_payload *payload =
                POOL_NEW(texts, struct secret_payload, at->content, crc32c_of(at->content), true);
            return POOL_NEW(texts,
                            struct secret_version,
                            words_equal(ids[3], "latest") ? bytes_of_text(first) : name,
                            payload);
        }
    }
    surroundings_miss(surroundings, SETUP_SECRET, text_copy(texts, ids[2]));
    *status = (struct rpc_status){.code = PORT_NOT_FOUND,
                                  .message = BYTES_LITERAL("the secret does not exist")};
    return NULL;
}

struct fixed_reply secrets_reply(const struct asker *asker, struct bytes request)
{
    struct rpc_status status = {0};
    const struct secret_version *asked =
        service_parse(asker->texts, &secret_version_message, request);
    const struct secret_version *version =
        access_version(asker, asked == NULL ? (struct bytes){0} : asked->name, &status);
    return (struct fixed_reply){
        (enum port_code)status.code,
        version == NULL ? status.message
                        : service_encode(asker->texts, &secret_version_message, version)};
}

struct http_response secrets_respond(const struct asker *asker, struct bytes path)
{
    struct bytes name = words_split(&path, ':');
    if (!words_skip(&name, "/v1/") || !words_equal(path, "access")) {
        return (struct http_response){0};
    }
    struct rpc_status status = {0};
    const struct secret_version *version = access_version(asker, name, &status);
    struct proto_json codec = {.scratch = asker->texts, .enums = &(struct proto_enum){0}};
    return version == NULL
               ? asker_error(
                     asker, (enum port_code)status.code, text_copy(asker->texts, status.message))
               : http_json(
                     asker->texts, 200, proto_json_write(&codec, &secret_version_message, version));
}
