/* Takes the credentials out of captured traffic before anything else sees it. Masking alone would not do, because
 * a message also travels in Base64, compressed, and inside binary files.
 *
 * For example, {"password": "hunter2"} becomes {"password": "xxxxxx1"}. A stand-in has the size of its secret and
 * keeps a number a number, so the text keeps its syntax. Equal secrets get equal stand-ins. */
#ifndef SCENARIOS_READ_WORKERS_CAPTURES_REDACTION_H
#define SCENARIOS_READ_WORKERS_CAPTURES_REDACTION_H

#include "sim/os/text.h"

#include <jansson.h>

/* Zeroed, it knows no secret. */
struct redaction {
    json_t *numbers_or_null; /* of the stand-ins, by secret */
};

/* Learn the credentials in a text, or in the value of a header. Show it all texts before the first is redacted,
 * so that a secret also goes from places where nothing marks it. */
void redaction_learn(struct redaction *redaction, struct bytes text);
void redaction_learn_header(struct redaction *redaction, struct bytes name, struct bytes value);

/* Copies with stand-ins, which end with a NUL. */
struct bytes redaction_of(struct redaction *redaction, struct text_pool *pool, struct bytes text);
struct bytes redaction_of_header(struct redaction *redaction,
                                 struct text_pool *pool,
                                 struct bytes name,
                                 struct bytes value);

size_t redaction_count(const struct redaction *redaction);
void redaction_fini(struct redaction *redaction);

#endif
