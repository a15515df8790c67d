#include "sim/check/unreached/calls.h"

#include "sim/os/words.h"
#include "sinks/base/digest.h"

static const char conditions[] = "case default elif else for if match switch while";
static const char later_clauses[] = "case default elif else";

/* A long literal or a callback belongs to the call, and the body of a condition does not. */
static uint64_t digest_of(const struct statement *statement)
{
    const bool has_body = statement_begins_with(statement, conditions);
    uint64_t digest = 0;
    for (auto at = statement; at < (has_body ? statement + 1 : statement->end); at++) {
        for (uint32_t i = 0; i < at->token_count; i++) {
            digest = digest_fold(digest, digest_bytes(at->tokens[i].text));
        }
    }
    return digest;
}

/* Then the same write, and what handles its failures, has been tested. */
static bool has_run_elsewhere(const struct program_file *file, const struct statement *call)
{
    const uint64_t digest = digest_of(call);
    bool has = false;
    for (uint32_t i = 0; i < file->statements.count && !has; i++) {
        const struct statement *other = &file->statements.items[i];
        has = other != call && other->state == STATEMENT_RAN &&
              other->token_count == call->token_count && digest_of(other) == digest;
    }
    return has;
}

static bool is_handler(const struct statement *statement)
{
    return statement_has(statement, "catch except") ||
           (statement_begins_with(statement, "if") && statement_has(statement, "err"));
}

/* Faults lead to the handlers of errors, and no sample does. A call may bring its own handler along. */
static bool is_in_handler(const struct statement *statement)
{
    const struct statement *around = statement->parent_or_null;
    while (around != NULL && !is_handler(around)) {
        around = around->parent_or_null;
    }
    return around != NULL || statement_begins_with(statement, "catch except");
}

static const struct statement *last_that_ran(const struct statement *statement)
{
    do {
        statement = statement->previous_or_null;
    } while (statement != NULL && statement->state != STATEMENT_RAN);
    return statement;
}

/* A later clause also depends on the earlier ones, and a case on the subject of its switch. */
static const struct statement *deciding_clause(const struct program *program,
                                               const struct statement *clause)
{
    while (clause != NULL && !program_tests_message(program, clause)) {
        clause = statement_begins_with(clause, "case default") ? clause->parent_or_null
                 : statement_begins_with(clause, "elif else")  ? clause->previous_or_null
                                                               : NULL;
    }
    return clause;
}

/* For a `try`, its handler or a test of `err`: the statement that has always failed, if it looks into the message.
 * An endless loop in its place ends only at a shutdown. */
static const struct statement *failing_statement(const struct program *program,
                                                 const struct statement *clause)
{
    while (is_handler(clause) && clause->previous_or_null != NULL &&
           !program_tests_message(program, clause)) {
        clause = clause->previous_or_null;
    }
    const struct statement *last = clause;
    for (auto at = clause; at < clause->end && !is_handler(clause); at++) {
        if (statement_begins_with(at, "for while")) {
            return NULL;
        }
        last = at->state == STATEMENT_RAN ? at : last;
    }
    return program_tests_message(program, last) ? last : NULL;
}

/* The statement at which the runs turned away from an unrun one, if the message decided that; otherwise NULL. */
static const struct statement *obstacle_of(const struct program *program,
                                           const struct statement *unrun)
{
    const struct statement *top = unrun;
    while (top->parent_or_null != NULL && top->parent_or_null->state != STATEMENT_RAN &&
           last_that_ran(top) == NULL) {
        top = top->parent_or_null;
    }
    if (statement_begins_with(top, later_clauses)) {
        return deciding_clause(program, top);
    }
    const struct statement *before = last_that_ran(top);
    if (before != NULL && (is_handler(before) || statement_begins_with(before, "try"))) {
        return failing_statement(program, before);
    }
    if (before != NULL) {
        /* What follows an endless loop runs at a shutdown. */
        const bool is_end =
            statement_begins_with(before, "for while") || program_function_of(before).size > 0;
        return is_end ? NULL : deciding_clause(program, before);
    }
    const struct statement *around = top->parent_or_null;
    return around != NULL && statement_begins_with(around, conditions)
               ? deciding_clause(program, around)
               : NULL;
}

/* Whether it is an entry, or the whole, of a table that chooses a function by a value of the message. */
static bool is_dispatch(const struct program *program, const struct statement *statement)
{
    const struct statement *parent = statement->parent_or_null;
    const bool is_entry = parent != NULL &&
                          statement_has_at(parent, parent->token_count - 2, "= (") &&
                          program_function_of(parent).size == 0;
    bool is = program_names_value(program, statement);
    for (auto at = parent; is_entry && at < parent->end; at++) {
        is |= program_names_value(program, at);
    }
    return is;
}

/* A line that ran may still have left a function out, as `if (isRefund) refund(order)` does. */
static struct bytes function_left_out(const struct program *program,
                                      const struct statement *statement)
{
    const struct bytes defined = program_function_of(statement);
    for (int64_t i = 0; i < statement->token_count; i++) {
        const struct token token = statement->tokens[i];
        if (token.kind != TOKEN_WORD || token.text.data == defined.data ||
            !program_is_unrun_writer(program, token.text) ||
            statement_has(statement, "import export")) {
            continue;
        }
        const bool is_choice = statement_has(statement, "if ? & case and");
        const bool is_called = statement_has_at(statement, i + 1, "(");
        /* Only what comes before the call can be its condition. */
        struct statement condition = *statement;
        condition.token_count = (uint32_t)i;
        const bool is_chosen = is_choice && program_tests_message(program, &condition);
        if (is_called ? is_chosen : is_dispatch(program, statement)) {
            return token.text;
        }
    }
    return (struct bytes){0};
}

static struct unreached_call examine(const struct program *program,
                                     const struct program_file *file,
                                     const struct statement *statement)
{
    struct unreached_call call = {.file = file->path, .statement = statement};
    if (statement->state == STATEMENT_RAN) {
        call.name = function_left_out(program, statement);
        call.obstacle = call.name.size > 0 ? statement : NULL;
    } else if (statement->state == STATEMENT_UNRUN) {
        call.name = program_write_of(program, statement);
        call.obstacle = call.name.size > 0 ? obstacle_of(program, statement) : NULL;
        call.has_raised =
            call.obstacle != NULL && !statement_begins_with(call.obstacle, conditions);
    }
    if (call.obstacle == NULL || is_in_handler(statement) || has_run_elsewhere(file, statement)) {
        return (struct unreached_call){0};
    }
    call.digest = digest_fold(digest_of(statement), digest_bytes(call.name));
    return call;
}

const struct unreached_call *unreached_calls_find(const struct program *program)
{
    const struct unreached_call *first = NULL;
    const struct unreached_call **last = &first;
    for (auto file = program->files; file < program->files + program->file_count; file++) {
        for (uint32_t i = 0; i < file->statements.count; i++) {
            const struct unreached_call call = examine(program, file, &file->statements.items[i]);
            if (call.statement != NULL) {
                struct unreached_call *kept = text_memory(program->texts, 1, sizeof *kept);
                *kept = call;
                *last = kept;
                last = &kept->next;
            }
        }
    }
    return first;
}
