#include "scenarios/read/workers/descriptions/url.h"

#include "sim/os/seeds.h"
#include "sim/os/words.h"

#define NAME_LETTERS  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._"
#define HOST_SIZE_MAX 253u

bool url_is_host(const char *name)
{
    return name[0] != '\0' && strlen(name) <= HOST_SIZE_MAX &&
           name[strspn(name, NAME_LETTERS)] == '\0';
}

bool url_is_header(struct bytes name, struct bytes value)
{
    bool is_valid = name.size > 0;
    for (size_t i = 0; i < name.size; i++) {
        is_valid &= name.data[i] != 0 && strchr(NAME_LETTERS "!#$%&'*+^`|~", name.data[i]) != NULL;
    }
    for (size_t i = 0; i < value.size; i++) {
        is_valid &= value.data[i] >= ' ' || value.data[i] == '\t';
    }
    return is_valid;
}

bool url_parse(struct text_pool *texts, const char *text, struct url *url)
{
    struct bytes rest = bytes_of_text(text);
    *url = (struct url){.whole = text, .authority = "", .host = "", .target = text};
    for (size_t i = 0; i < rest.size; i++) {
        if (rest.data[i] <= ' ') {
            return false;
        }
    }
    url->is_https = words_skip(&rest, "https://");
    if (!url->is_https && !words_skip(&rest, "http://")) {
        return text[0] == '/';
    }
    rest.size = strcspn((const char *)rest.data, "/?");
    const char *target = (const char *)rest.data + rest.size;
    url->target = target[0] == '/' ? target : text_format(texts, "/%s", target);
    url->authority = text_copy(texts, rest);
    url->host = text_copy(texts, words_split(&rest, ':'));
    uint64_t port = url->is_https ? 443 : 80;
    const bool has_port = rest.size == 0 || number_parse(text_copy(texts, rest), &port) == ERR_OK;
    url->port = (uint16_t)port;
    return has_port && port > 0 && port <= UINT16_MAX && url_is_host(url->host);
}
