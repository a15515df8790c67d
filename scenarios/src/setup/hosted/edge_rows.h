/* Adds empty, null and long values to a sink's sample rows, where its declared schema allows them. */
#ifndef SCENARIOS_SRC_SETUP_HOSTED_EDGE_ROWS_H
#define SCENARIOS_SRC_SETUP_HOSTED_EDGE_ROWS_H

#include "scenarios/src/setup/hosted/type.h"

/* Call once the declarations are read. The samples stay first. */
void edge_rows_add(struct text_pool *pool, json_t *hello, struct hosted_type *type);

#endif
