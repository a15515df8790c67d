/* Turns plain JSON into Firestore's values, for the documents that exist at the start. */
#ifndef SCENARIOS_READ_SERVICES_FIRESTORE_DOCUMENTS_H
#define SCENARIOS_READ_SERVICES_FIRESTORE_DOCUMENTS_H

#include "models/wire/served.h"
#include "sinks/port/firestore.h"

/* The request that stores an object as a document. It borrows the name and the object's texts. NULL if
 * the object is nested deeper than a request can be. */
const struct firestore_update_document_request *
firestore_document_request(struct text_pool *pool, struct bytes name, json_t *object);

#endif
