#include "models/wire/frames/sql_settings.h"

#include "models/postgres/tokens.h"
#include "models/wire/frames/protocol.h"

#include <ctype.h>

/* A NUL counts as one of them. */
static struct bytes after_any(struct bytes text, const char *characters)
{
    while (text.size > 0 && strchr(characters, text.data[0]) != NULL) {
        text = frame_from(text, 1);
    }
    return text;
}

static nanos unit_of(struct bytes text, nanos fallback)
{
    static const struct {
        const char *name;
        nanos length;
    } units[] = {{"us", 1000},
                 {"ms", MS(1)},
                 {"s", SECONDS(1)},
                 {"min", MINUTES(1)},
                 {"h", HOURS(1)},
                 {"d", DAYS(1)}};
    for (size_t i = 0; i < ARRAY_COUNT(units); i++) {
        if (frame_skip_words(&text, units[i].name)) {
            return units[i].length;
        }
    }
    return fallback;
}

static nanos duration_of(struct bytes text, nanos unit)
{
    size_t size = 0;
    while (size < text.size && (isdigit(text.data[size]) || text.data[size] == '.')) {
        size++;
    }
    unit = unit_of(frame_from(text, size), unit);
    nanos sum = 0;
    bool is_fraction = false;
    for (size_t i = 0; i < size; i++) {
        if (text.data[i] == '.') {
            is_fraction = true;
            continue;
        }
        unit /= is_fraction ? 10 : 1;
        sum = nanos_add(nanos_mul(sum, is_fraction ? 1 : 10), unit * (nanos)(text.data[i] - '0'));
    }
    return size > 0 ? sum : frame_skip_words(&text, "default") ? 0 : SQL_LIMIT_UNKNOWN;
}

void sql_settings_read_limit(struct bytes text, const char *name, nanos unit, nanos *limit)
{
    for (size_t at = frame_find(text, name); at < text.size; at = frame_find(text, name)) {
        /* deadlock_timeout is another setting, and -clock_timeout an option of a login. */
        const bool is_whole = at < 2 || !isalpha(text.data[at - 1]) || text.data[at - 2] == '-';
        text = after_any(frame_from(text, at + strlen(name)), " \t\n'\",:=");
        (void)frame_skip_words(&text, "to");
        if (is_whole) {
            *limit = duration_of(after_any(text, " \t\n'\""), unit);
        }
    }
}

static void assign(struct sql_settings *settings, struct bytes text)
{
    sql_settings_read_limit(text, "lock_timeout", MS(1), &settings->lock_timeout);
    sql_settings_read_limit(text, "statement_timeout", MS(1), &settings->statement_timeout);
    if (frame_has(text, "isolation")) {
        settings->isolation = frame_has(text, "serializable") ? ISOLATION_SERIALIZABLE
                              : frame_has(text, "repeatable") ? ISOLATION_REPEATABLE_READ
                                                              : ISOLATION_READ_COMMITTED;
    }
}

static void reset(struct sql_settings *settings, struct sql_settings initial, struct bytes name)
{
    if (frame_skip_words(&name, "all")) {
        *settings = initial;
    } else if (frame_skip_words(&name, "lock_timeout")) {
        settings->lock_timeout = initial.lock_timeout;
    } else if (frame_skip_words(&name, "statement_timeout")) {
        settings->statement_timeout = initial.statement_timeout;
    }
}

void sql_settings_see_login(struct dialogue *dialogue, struct bytes login)
{
    assign(&dialogue->settings, login);
    dialogue->login_settings = dialogue->settings;
    dialogue->session_settings = dialogue->settings;
}

static bool see_statement(struct dialogue *dialogue, struct bytes text)
{
    if (frame_skip_words(&text, "reset") || frame_skip_words(&text, "discard")) {
        reset(&dialogue->settings, dialogue->login_settings, text);
        reset(&dialogue->session_settings, dialogue->login_settings, text);
        return false;
    }
    const bool is_function = frame_skip_words(&text, "select") && frame_has(text, "set_config");
    const bool is_local = is_function ? frame_has(text, "true")
                                      : frame_skip_words(&text, "set local") ||
                                            frame_skip_words(&text, "set transaction") ||
                                            frame_skip_words(&text, "begin") ||
                                            frame_skip_words(&text, "start");
    if (!is_local && !is_function && !frame_skip_words(&text, "set")) {
        return false;
    }
    assign(&dialogue->settings, text);
    if (!is_local) {
        assign(&dialogue->session_settings, text);
    }
    return is_local && (frame_has(text, "_timeout") || frame_has(text, "isolation"));
}

bool sql_settings_see(struct dialogue *dialogue, struct bytes statements)
{
    bool is_local = false;
    for (struct pg_tokens tokens = pg_tokens_of(statements); tokens.kind != PG_TOKEN_END;) {
        is_local |= see_statement(dialogue, pg_tokens_take_statement(&tokens));
    }
    return is_local;
}
