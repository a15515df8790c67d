#include "sim/hosted/observers/first_error.h"

#include "sim/hosted/attempts/driver.h"

#include <ctype.h>

static const char *text_of(json_t *reply, const char *key)
{
    const char *text = json_string_value(json_object_get(reply, key));
    return text == NULL ? "" : text;
}

static void keep(char *place, size_t capacity, const char *text)
{
    const bool is_cut = strlen(text) >= capacity;
    size_t size = is_cut ? capacity - sizeof("...") : strlen(text);
    while (size > 0 && ((uint8_t)text[size] & 0xc0) == 0x80) { /* within a character */
        size--;
    }
    (void)snprintf(place, capacity, "%.*s%s", (int)size, text, is_cut ? "..." : "");
    for (char *at = place; *at != '\0'; at++) {
        if (iscntrl((uint8_t)*at) && *at != '\n' && *at != '\t') {
            *at = ' ';
        }
    }
}

void first_error_hear(struct hosted *hosted, json_t *reply)
{
    struct first_error *error = hosted->first_error;
    const char *exception = text_of(reply, "exception");
    const bool is_linkage = json_is_true(json_object_get(reply, "linkage"));
    if (exception[0] == '\0' || (error->exception[0] != '\0' && !is_linkage)) {
        return;
    }
    const char *call = text_of(reply, "call");
    keep(error->exception,
         sizeof(error->exception),
         text_format(&hosted->scratch, "%s threw %s", call[0] == '\0' ? "close" : call, exception));
    keep(error->advice, sizeof(error->advice), text_of(reply, "advice"));
    keep(error->stack, sizeof(error->stack), text_of(reply, "stack"));
    error->is_accidental = json_is_true(json_object_get(reply, "accidental"));
    if (is_linkage) {
        hosted->board->has_linkage_error = true;
        hosted_fail(hosted,
                    text_format(&hosted->scratch, "%s: %s", error->advice, error->exception));
    }
}

const struct first_error *first_error_of(const struct sink_type *sink)
{
    const struct hosted *hosted = hosted_type_of(sink)->host.context;
    return hosted->first_error;
}
