/* A route with {n} in its value and in its destination stands for ever more destinations, such as a
 * table for each day. Ordinary runs use the first few. The experiment "destinations" gives each row the
 * next one, after some rows that all have the first. Those show which collections follow the rows. */
#ifndef SCENARIOS_READ_CONTRACTS_OPEN_ROUTE_H
#define SCENARIOS_READ_CONTRACTS_OPEN_ROUTE_H

#include "sim/os/text.h"

#define OPEN_ROUTE_MARKER "{n}"
#define OPEN_ROUTE_USUAL  3u /* destinations in ordinary runs */

struct open_route {
    const char *value_or_null; /* as JSON; NULL if the contract has no such route */
    const char *destination;
};

/* A copy with the number in place of each marker. */
const char *open_route_fill(struct text_pool *pool, const char *pattern, uint32_t number);

/* How many destinations the first `rows` of an experiment with `row_count` rows have. That is also the
 * number of the last one. */
uint32_t open_route_reached(uint32_t rows, uint32_t row_count);

#endif
