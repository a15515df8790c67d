#include "models/failures/sql_calls.h"

#include "models/postgres/tokens.h"
#include "sim/core/link/failure.h"

static const struct {
    const char *name;
    uint32_t place;
} calls[] = {
    [SQL_SESSION] = {"session", 0},
    [SQL_CONNECT] = {"connect", AT_LOGIN},
    [SQL_ROLLBACK] = {"rollback", 0},
    [SQL_READ] = {"read", AT_READ},
    [SQL_COMMIT] = {"commit", AT_COMMIT},
    [SQL_PREPARE] = {"prepare", AT_COMMIT},
    [SQL_COMMIT_PREPARED] = {"commit-prepared", AT_COMMIT},
    [SQL_SELECT] = {"select", AT_WRITE},
    [SQL_DDL] = {"ddl", AT_WRITE},
    [SQL_WRITE] = {"write", AT_WRITE},
};

static enum sql_call call_of_select(struct pg_tokens tokens)
{
    for (; tokens.kind != PG_TOKEN_END && !pg_tokens_accept(&tokens, ";");
         (void)pg_tokens_take(&tokens)) {
        if (pg_is_among(tokens.current, "(|for|into|lock")) {
            return SQL_SELECT;
        }
    }
    return SQL_READ;
}

static enum sql_call call_of_statement(struct pg_tokens tokens)
{
    static const struct {
        const char *words;
        enum sql_call call;
    } starts[] = {
        {"commit prepared", SQL_COMMIT_PREPARED},
        {"xa commit", SQL_COMMIT_PREPARED},
        {"prepare transaction", SQL_PREPARE},
        {"xa prepare", SQL_PREPARE},
        {"xa rollback", SQL_ROLLBACK},
        {"xa recover", SQL_READ},
        {"set statement", SQL_WRITE},
        {"begin not atomic", SQL_WRITE},
    };
    for (size_t i = 0; i < ARRAY_COUNT(starts); i++) {
        if (pg_tokens_accept(&tokens, starts[i].words)) {
            return starts[i].call;
        }
    }
    const struct bytes word = tokens.current;
    if (pg_is_among(word,
                    "set|reset|show|use|begin|start|savepoint|release|xa|prepare|deallocate|"
                    "discard")) {
        return SQL_SESSION;
    }
    return pg_is_among(word, "select")              ? call_of_select(tokens)
           : pg_is_among(word, "commit|end")        ? SQL_COMMIT
           : pg_is_among(word, "rollback|abort")    ? SQL_ROLLBACK
           : pg_is_among(word, "create|alter|drop") ? SQL_DDL
                                                    : SQL_WRITE;
}

/* It stops at the first write, so the escapes in MySQL's rows do not matter. */
enum sql_call sql_call_of(struct bytes text, size_t *offset_or_null)
{
    enum sql_call result = SQL_SESSION;
    size_t offset = 0;
    for (struct pg_tokens tokens = pg_tokens_of(text);
         tokens.kind != PG_TOKEN_END && result != SQL_WRITE;) {
        if (pg_tokens_accept(&tokens, ";")) {
            continue;
        }
        const enum sql_call call = call_of_statement(tokens);
        if (call > result) {
            result = call;
            offset = (size_t)(tokens.current.data - text.data);
        }
        if (call != SQL_WRITE) {
            (void)pg_tokens_take_statement(&tokens);
        }
    }
    if (offset_or_null != NULL) {
        *offset_or_null = offset;
    }
    return result;
}

const char *sql_call_name(enum sql_call call)
{
    return calls[call].name;
}

uint32_t sql_call_place(enum sql_call call)
{
    return calls[call].place;
}
