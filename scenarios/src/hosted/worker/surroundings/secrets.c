#include "scenarios/src/hosted/worker/surroundings/secrets.h"

#include "models/values/crc32c.h"
#include "scenarios/src/base/words.h"
#include "scenarios/src/edge/rest/proto_json.h"

#include <stddef.h>
#include <stdlib.h>

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_structs.def"
#include "scenarios/src/hosted/worker/surroundings/secrets.def"
#include "sinks/port/as_end.def"
#include "sinks/port/as_tables.def"
#include "scenarios/src/hosted/worker/surroundings/secrets.def"
#include "sinks/port/as_end.def"
/* clang-format on */

#define METHOD "/google.cloud.secretmanager.v1.SecretManagerService/AccessSecretVersion"

/* NULL if the status is an error. */
static const struct secret_version *access_version(struct surroundings *surroundings,
                                                   struct text_pool *texts,
                                                   struct bytes name,
                                                   struct rpc_status *status)
{
    struct bytes ids[3];
    if (!service_match(name, "projects/*/secrets/*/versions/*", ids)) {
        *status = (struct rpc_status){
            .code = PORT_INVALID_ARGUMENT,
            .message = BYTES_LITERAL("the name is not that of a secret's version")};
        return NULL;
    }
    for (const struct setup_entry *at = surroundings->setup.first; at != NULL; at = at->next) {
        if (at->kind == SETUP_SECRET && words_equal(ids[1], at->name)) {
            const char *first =
                text_format(texts, "%s/versions/1", text_copy(texts, service_parent(name)));
            const struct secret_payload *payload =
                POOL_NEW(texts, struct secret_payload, at->content, crc32c_of(at->content), true);
            return POOL_NEW(texts,
                            struct secret_version,
                            words_equal(ids[2], "latest") ? bytes_of_text(first) : name,
                            payload);
        }
    }
    surroundings_miss(surroundings, SETUP_SECRET, text_copy(texts, ids[1]));
    *status = (struct rpc_status){.code = PORT_NOT_FOUND,
                                  .message = BYTES_LITERAL("the secret does not exist")};
    return NULL;
}

static void answer(struct surroundings *surroundings, struct peer *peer, struct bytes message)
{
    struct text_pool texts = {0};
    struct rpc_status status = {0};
    const struct secret_version *request = service_parse(&texts, &secret_version_message, message);
    const struct bytes no_name = {0};
    const struct secret_version *response =
        access_version(surroundings, &texts, request == NULL ? no_name : request->name, &status);
    if (response != NULL) {
        peer->message(peer, service_encode(&texts, &secret_version_message, response));
    }
    peer->end(peer, (uint32_t)status.code, status.message, (struct bytes){0});
    text_pool_fini(&texts);
}

bool secrets_take_input(struct surroundings *surroundings,
                        struct buffer *calls,
                        const struct input *input)
{
    struct bytes path = input->data;
    if (input->kind == INPUT_OPEN && input->peer_or_null != NULL &&
        words_equal(words_split(&path, '\n'), METHOD)) {
        *BUFFER_ADD(calls, struct input) = *input;
        return true;
    }
    const uint32_t count = BUFFER_COUNT(calls, struct input);
    for (uint32_t i = 0; i < count; i++) {
        struct input *open = BUFFER_AT(calls, struct input, i);
        if (open->call == input->call) {
            if (input->kind != INPUT_CANCEL) {
                answer(surroundings, open->peer_or_null, input->data);
            }
            *open = *BUFFER_AT(calls, struct input, count - 1);
            calls->size -= sizeof(*open);
            return true;
        }
    }
    return false;
}

struct http_response
secrets_respond(struct surroundings *surroundings, struct text_pool *texts, struct bytes path)
{
    struct bytes name = words_split(&path, ':');
    if (!words_skip(&name, "/v1/") || !words_equal(path, "access")) {
        return (struct http_response){0};
    }
    struct rpc_status status = {0};
    const struct secret_version *version = access_version(surroundings, texts, name, &status);
    struct http_response response = {.status = service_http_status((enum port_code)status.code)};
    struct proto_json codec = {.scratch = texts, .enums = &(struct proto_enum){0}};
    json_t *json = version == NULL ? service_http_error(response.status, &status)
                                   : proto_json_write(&codec, &secret_version_message, version);
    char *text = json_dumps(json, JSON_COMPACT);
    response.body = bytes_of_text(text_format(texts, "%s", text == NULL ? "" : text));
    free(text);
    json_decref(json);
    return response;
}
