/* GoogleSQL text as tokens: words, numbers, quoted texts and single symbols. Skips comments. */
#ifndef MODELS_SPANNER_TOKENS_H
#define MODELS_SPANNER_TOKENS_H

#include "sinks/base/bytes.h"

struct sql_tokens {
    struct bytes current; /* empty at the end */
    struct bytes rest;
};

struct sql_tokens sql_tokens_of(struct bytes text);
/* Return the current token and move on. */
struct bytes sql_take(struct sql_tokens *tokens);
/* Move past these tokens, given in lower case and separated by spaces, if they all come next. */
bool sql_accept(struct sql_tokens *tokens, const char *expected);
/* Take a plain or `quoted` identifier; empty if none comes next. */
struct bytes sql_take_name(struct sql_tokens *tokens);
/* Like sql_accept, without moving. */
bool sql_is_at(struct sql_tokens tokens, const char *expected);
/* Move past one token or, if that is "(", past the matching ")". */
struct sql_tokens sql_after_parentheses(struct sql_tokens tokens);
/* Move past "@{...}" if it comes next. */
void sql_skip_hint(struct sql_tokens *tokens);

bool sql_is_number(struct bytes token);
bool sql_is_string(struct bytes token); /* also of bytes, or raw */
/* 1 or 3, for a text that begins with a quote. */
size_t sql_quote_size(struct bytes text);

#endif
