#include "sim/worker/surroundings/responses.h"

#include "models/wire/failures.h"
#include "scenarios/read/workers/markers.h"
#include "sim/guest/shim/google_hosts.h"
#include "sim/os/words.h"
#include "sim/worker/surroundings/fixed_calls.h"
#include "sim/worker/surroundings/identity.h"
#include "sim/worker/surroundings/operations.h"
#include "sim/worker/surroundings/secrets.h"

#include <fnmatch.h>
#include <strings.h>

/* Only a star is special in a declared target. Without a query, it matches any query. */
static bool has_target(struct text_pool *texts, const char *declared, const char *target)
{
    char *pattern = text_memory(texts, strlen(declared) + 1, 2);
    for (size_t from = 0, to = 0; declared[from] != '\0'; from++) {
        if (declared[from] != '*') {
            pattern[to++] = '\\';
        }
        pattern[to++] = declared[from];
    }
    const size_t size = strchr(declared, '?') != NULL ? strlen(target) : strcspn(target, "?");
    return fnmatch(pattern, text_format(texts, "%.*s", (int)size, target), 0) == 0;
}

static bool is_at(const struct url *url, struct text_pool *texts, const char *authority)
{
    return strcasecmp(authority, text_format(texts, "%s:%u", url->host, url->port)) == 0 ||
           (strcasecmp(authority, url->host) == 0 && url->port == (url->is_https ? 443 : 80));
}

static struct bytes filled(struct text_pool *texts, struct bytes text, uint32_t row)
{
    return row == 0 ? text : markers_fill(texts, text, row);
}

static struct http_response of_google(const struct asker *asker, struct responder_request request)
{
    struct bytes host = bytes_of_text(request.authority);
    struct bytes target = bytes_of_text(request.target);
    struct http_response response = operations_respond(asker, request);
    if (response.status == 0) {
        response = words_equal(words_split(&host, ':'), SECRETS_HOST)
                       ? secrets_respond(asker, words_split(&target, '?'))
                       : identity_respond(asker, request);
    }
    return response;
}

/* The target below the address of the schema registry; NULL if the request is not for that. A job asks for
 * /sinkproof-registry/HOST[/PATH]/-/TARGET (Registries.java), which is turned back into its own request. */
static const char *registry_target_or_null(const struct asker *asker,
                                           struct responder_request *request)
{
    const struct url *url = asker->surroundings->setup.registry_or_null;
    struct bytes rest = bytes_of_text(request->target);
    const char *end = strstr(request->target, "/-/");
    if (words_skip(&rest, "/sinkproof-registry/") && end != NULL && (const char *)rest.data < end) {
        const char *place = (const char *)rest.data;
        const char *path = strchr(place, '/');
        request->authority = text_format(asker->texts, "%.*s", (int)(path - place), place);
        request->target = text_format(asker->texts, "%.*s%s", (int)(end - path), path, end + 2);
        return end + 2;
    }
    if (url == NULL || !is_at(url, asker->texts, request->authority)) {
        return NULL;
    }
    const int size = (int)strlen(url->target) - (strrchr(url->target, '/')[1] == '\0');
    rest = bytes_of_text(request->target);
    return words_skip(&rest, text_format(asker->texts, "%.*s", size, url->target))
               ? (const char *)rest.data
               : NULL;
}

static struct http_response
of_registry(const struct asker *asker, struct responder_request request, const char *target)
{
    struct surroundings *surroundings = asker->surroundings;
    request.target = target;
    const enum declared_fate fate = asker_draw_declared(asker);
    if (fate == DECLARED_UNAVAILABLE) {
        return schema_registry_failure(asker->texts);
    }
    struct text_pool *lasting = &surroundings->run.texts;
    const struct http_response response =
        schema_registry_respond(&surroundings->run.registry,
                                lasting,
                                request,
                                fate == DECLARED_SLOW ? lasting : asker->texts);
    return fate == DECLARED_SLOW ? fixed_calls_hold(asker, request, response) : response;
}

static struct http_response of_declared(const struct asker *asker,
                                        struct responder_request request,
                                        const struct setup_entry *entry,
                                        uint32_t row)
{
    const enum declared_fate fate = asker_draw_declared(asker);
    if (fate == DECLARED_UNAVAILABLE) {
        return (struct http_response){
            503, BYTES_LITERAL("Content-Type: text/html\n"), failure_page(asker->texts, 503)};
    }
    struct text_pool *texts =
        fate == DECLARED_SLOW ? &asker->surroundings->run.texts : asker->texts;
    const struct http_response response = {(uint32_t)entry->response.status,
                                           bytes_of_text(entry->response.headers),
                                           filled(texts, entry->content, row)};
    return fate == DECLARED_SLOW ? fixed_calls_hold(asker, request, response) : response;
}

struct http_response responses_find(const struct asker *asker, struct responder_request request)
{
    struct surroundings *surroundings = asker->surroundings;
    struct text_pool *texts = asker->texts;
    const char *in_registry = registry_target_or_null(asker, &request);
    struct bytes rest = bytes_of_text(request.target);
    const uint32_t row = markers_next(&rest);
    const struct url *known = NULL;
    for (const struct setup_entry *at = surroundings->setup.first; at != NULL; at = at->next) {
        if (at->kind != SETUP_RESPONSE || !is_at(&at->response.url, texts, request.authority)) {
            continue;
        }
        known = &at->response.url;
        if ((at->response.method[0] == '\0' || strcmp(at->response.method, request.method) == 0) &&
            has_target(texts,
                       text_copy(texts, filled(texts, bytes_of_text(known->target), row)),
                       request.target)) {
            if (!words_contain("GET HEAD", bytes_of_text(request.method))) {
                surroundings->run.written_or_null = known->host;
            }
            return of_declared(asker, request, at, row);
        }
    }
    const struct http_response response =
        in_registry != NULL ? of_registry(asker, request, in_registry) : of_google(asker, request);
    (void)snprintf(surroundings->run.last_host,
                   sizeof(surroundings->run.last_host),
                   "%.*s",
                   (int)strcspn(request.authority, ":"),
                   request.authority);
    if (response.status != 0 || known == NULL ||
        google_hosts_contain(known->host, strlen(known->host))) {
        return response;
    }
    surroundings_miss(surroundings,
                      SETUP_RESPONSE,
                      text_format(texts,
                                  "%s %s://%s%.*s",
                                  request.method,
                                  known->is_https ? "https" : "http",
                                  known->authority,
                                  (int)strcspn(request.target, "?"),
                                  request.target));
    return (struct http_response){
        .status = 501,
        .body = BYTES_LITERAL("{\"error\":\"sinkproof has no response for this request\"}")};
}
