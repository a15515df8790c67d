#include "models/wire/wording.h"

#include "sim/os/words.h"

static const struct wording {
    const char *services;
    const char *calls_or_null;
    const char *message;
    uint32_t code;
} wordings[] = {
#define WORDING(services, calls, code, message, source) {services, calls, message, PORT_##code},
#include "models/failures/wording.def"
#undef WORDING
};

static struct bytes id_at(const char *resource, int number)
{
    struct bytes rest = bytes_of_text(resource);
    for (int i = 1; i < 2 * number; i++) {
        (void)words_split(&rest, '/');
    }
    return words_split(&rest, '/');
}

struct bytes wording_fill(struct text_pool *texts, const char *message, const char *resource)
{
    const char *filled = "";
    for (const char *mark = strchr(message, '{'); mark != NULL; mark = strchr(message, '{')) {
        CHECK(mark[1] >= '1' && mark[1] <= '3' && mark[2] == '}');
        filled = text_format(texts,
                             "%s%.*s%s",
                             filled,
                             (int)(mark - message),
                             message,
                             text_copy(texts, id_at(resource, mark[1] - '0')));
        message = mark + strlen("{1}");
    }
    return bytes_of_text(text_format(texts, "%s%s", filled, message));
}

struct bytes wording_of_error(struct text_pool *texts,
                              const struct port_method *method,
                              uint32_t code,
                              const char *resource)
{
    for (const struct wording *row = wordings; row < wordings + ARRAY_COUNT(wordings); row++) {
        if (row->code == code &&
            words_contain(row->services, bytes_of_text(method->service->name)) &&
            (row->calls_or_null == NULL ||
             words_contain(row->calls_or_null, bytes_of_text(method->name)))) {
            return wording_fill(texts, row->message, resource);
        }
    }
    return (struct bytes){0};
}
