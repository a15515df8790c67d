#include "sim/worker/apis/announcement.h"

#include "sim/worker/learning/lines.h"

static const char *meaning_of(const struct api_endpoint *endpoint)
{
    switch (endpoint->role) {
    case API_ADDS:
    case API_ADDS_CHECKED:
        return endpoint->has_key
                   ? "takes effect once for each idempotency key, within 24 hours"
                   : "takes effect each time; --setup can name its key, or say that it only reads";
    case API_REPLACES:
        return "replaces what is at its URL";
    case API_DELETES:
        return "deletes what is at its URL";
    case API_READS:
        return "only reads";
    case API_SEEMS_TO_READ:
        return "seems to only read";
    case API_GETS_TOKEN:
        return "gets an access token";
    case API_REPORTS:
        return "reports errors, metrics or traces, which is no output or dead letter";
    case API_ROLE_NONE:
        return "is not understood";
    }
    UNREACHABLE();
}

void api_announce(const struct learning *learning, const struct api_server *server)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&server->endpoints, struct api_endpoint); i++) {
        const struct api_endpoint *endpoint = BUFFER_AT(&server->endpoints, struct api_endpoint, i);
        lines_say("api",
                  text_format(learning->texts, "%s %s", endpoint->call, meaning_of(endpoint)));
    }
}
