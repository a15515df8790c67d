/* Adds empty, null and long values to a sink's sample rows, where its declared schema allows them. */
#ifndef SCENARIOS_READ_CONTRACTS_EDGE_ROWS_H
#define SCENARIOS_READ_CONTRACTS_EDGE_ROWS_H

#include "scenarios/read/contracts/type.h"

/* Call once the declarations are read. The samples stay first. */
void edge_rows_add(struct text_pool *pool, json_t *hello, struct hosted_type *type);

#endif
