#include "models/wire/rest/http_route.h"

#include "sim/os/words.h"

#include <ctype.h>
#include <stdlib.h>

static struct bytes percent_decoded(struct text_pool *scratch, struct bytes text, char plus)
{
    char *result = text_copy(scratch, text);
    size_t size = 0;
    for (const char *at = result; *at != '\0'; at++) {
        if (at[0] == '%' && isxdigit((uint8_t)at[1]) && isxdigit((uint8_t)at[2])) {
            result[size++] = (char)strtol((char[]){at[1], at[2], '\0'}, NULL, 16);
            at += 2;
        } else {
            result[size++] = (char)(*at == '+' ? plus : *at);
        }
    }
    result[size] = '\0';
    return (struct bytes){(const uint8_t *)result, size};
}

struct bytes http_decode_path(struct text_pool *scratch, struct bytes path)
{
    return percent_decoded(scratch, path, '+');
}

bool http_match(struct text_pool *scratch, const char *pattern, struct bytes path, json_t *members)
{
    (void)json_object_clear(members);
    for (struct bytes rest = bytes_of_text(pattern); rest.size > 0;) {
        struct bytes wanted = words_split(&rest, '/');
        const struct bytes segment = words_split(&path, '/');
        if (segment.size > 0 && words_skip(&wanted, ":")) {
            (void)json_object_set_new(
                members, text_copy(scratch, wanted), http_text(http_decode_path(scratch, segment)));
        } else if (!bytes_equal(wanted, segment)) {
            return false;
        }
    }
    return path.size == 0;
}

struct bytes http_parameter(struct text_pool *scratch, struct bytes query, const char *name)
{
    while (query.size > 0) {
        struct bytes value = words_split(&query, '&');
        if (words_equal(words_split(&value, '='), name)) {
            return percent_decoded(scratch, value, ' ');
        }
    }
    return bytes_of_text("");
}

bool http_flag(struct text_pool *scratch, struct bytes query, const char *name)
{
    return words_contain("true True", http_parameter(scratch, query, name));
}

json_t *http_text(struct bytes text)
{
    json_t *json = json_stringn(text.size == 0 ? "" : (const char *)text.data, text.size);
    return json == NULL ? json_null() : json;
}

struct http_response http_json(struct text_pool *scratch, uint32_t status, json_t *body_or_null)
{
    char *text = body_or_null == NULL ? NULL : json_dumps(body_or_null, JSON_COMPACT);
    const char *kept = text_copy(scratch, bytes_of_text(text == NULL ? "" : text));
    free(text);
    json_decref(body_or_null);
    return (struct http_response){.status = status, .body = bytes_of_text(kept)};
}

struct http_response http_error(struct text_pool *scratch,
                                uint32_t http_status,
                                const struct rpc_status *status,
                                const char *reason)
{
    struct rpc_status shown = *status;
    if (!bytes_is_utf8(shown.message)) {
        shown.message = bytes_of_text(words_printable(scratch, shown.message));
    }
    json_t *body = service_http_error(http_status, &shown);
    (void)json_object_set_new(json_object_get(body, "error"),
                              "errors",
                              json_pack("[{s:o,s:s,s:s}]",
                                        "message",
                                        http_text(shown.message),
                                        "domain",
                                        "global",
                                        "reason",
                                        reason));
    return http_json(scratch, http_status, body);
}
