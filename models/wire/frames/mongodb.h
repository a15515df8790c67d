/* The messages of MongoDB's wire protocol.
 * https://www.mongodb.com/docs/manual/reference/mongodb-wire-protocol/ */
#ifndef MODELS_WIRE_FRAMES_MONGODB_H
#define MODELS_WIRE_FRAMES_MONGODB_H

#include "models/wire/frames/bson.h"

/* An OP_MSG with one document. */
struct bytes mongodb_message(struct text_pool *pool, struct bytes body);

/* The message that aborts dialogue.transaction. */
struct bytes mongodb_abort(struct text_pool *pool, const struct dialogue *dialogue);

/* The command of a request, or the reply of a response. */
struct bytes mongodb_body(struct bytes message);

#endif
