#include "scenarios/read/contracts/lowered_limits.h"

#include <string.h>

const char *lowered_limits_flag(enum limit_kind kind)
{
    return kind == LIMIT_COUNTS ? "lower_counts" : "lower_sizes";
}

void lowered_limits_read(struct text_pool *pool, json_t *hello, struct lowered_limits *limits)
{
    json_t *flags = json_object_get(hello, "limits");
    for (enum limit_kind kind = LIMIT_COUNTS; kind < LIMIT_KIND_COUNT; kind++) {
        const char *text = json_string_value(json_object_get(flags, lowered_limits_flag(kind)));
        limits->settings_or_null[kind] = text == NULL ? NULL : text_copy(pool, bytes_of_text(text));
    }
}

const char *lowered_limits_of_option(const struct lowered_limits *limits, const char *key)
{
    for (enum limit_kind kind = LIMIT_COUNTS; kind < LIMIT_KIND_COUNT; kind++) {
        if (strcmp(key, lowered_limits_flag(kind)) == 0) {
            return limits->settings_or_null[kind];
        }
    }
    return NULL;
}
