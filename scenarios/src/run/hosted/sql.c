#include "scenarios/src/run/hosted/sql.h"

#include <string.h>

#define ENDING     ".sql"
#define FLAG_COUNT 8u

struct flag {
    const char *name;
    const char *value_or_null;
};

struct flags {
    struct flag items[FLAG_COUNT];
};

static struct flags flags_of(const struct options *options)
{
    return (struct flags){{
        {"table", options->table},
        {"service", options->service},
        {"destination", options->destination},
        {"guarantee", options->guarantee},
        {"compare", options->compare},
        {"endpoint-option", options->endpoint_option},
        {"changelog", options->changelog},
        {"key", options->key},
    }};
}

bool sql_is_file(const char *name_or_null)
{
    const char *ending = name_or_null == NULL ? NULL : strrchr(name_or_null, '.');
    return ending != NULL && strcmp(ending, ENDING) == 0;
}

const char *const *sql_properties(struct text_pool *pool, const struct options *options)
{
    const struct flags flags = flags_of(options);
    const char **words = text_memory(pool, FLAG_COUNT + 2, sizeof(*words));
    if (!sql_is_file(options->sink)) {
        return words;
    }
    size_t count = 0;
    for (const struct flag *flag = flags.items; flag < flags.items + FLAG_COUNT; flag++) {
        if (flag->value_or_null != NULL) {
            words[count++] =
                text_format(pool, "-Dsinkproof.sql.%s=%s", flag->name, flag->value_or_null);
        }
    }
    words[count] = options->given[OPTION_TLS] ? "-Dsinkproof.sql.tls" : NULL;
    return words;
}

const char *sql_selection(struct text_pool *pool, const struct options *options)
{
    const struct flags flags = flags_of(options);
    const char *text = "";
    for (const struct flag *flag = flags.items; flag < flags.items + FLAG_COUNT; flag++) {
        if (flag->value_or_null != NULL && sql_is_file(options->sink)) {
            text = text_format(
                pool, "%s --%s %s", text, flag->name, text_shell_word(pool, flag->value_or_null));
        }
    }
    return text;
}

static bool has(const enum option_id *list, enum option_id id)
{
    while (*list != OPTION_NONE && *list != id) {
        list++;
    }
    return *list == id;
}

const char *sql_misplaced_flag(const struct options *options, const enum option_id *allowed)
{
    if (!has(allowed, OPTION_TABLE)) {
        return NULL; /* serve gives some of the flags a meaning of its own */
    }
    const struct flags flags = flags_of(options);
    for (const struct flag *flag = flags.items; flag < flags.items + FLAG_COUNT; flag++) {
        const bool is_for_records = strcmp(flag->name, "key") == 0 && has(allowed, OPTION_RECORDS);
        if (flag->value_or_null != NULL && !is_for_records) {
            return flag->name;
        }
    }
    return NULL;
}
