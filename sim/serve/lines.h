#ifndef SIM_SERVE_LINES_H
#define SIM_SERVE_LINES_H

#include "sim/os/text.h"

/* A list of texts in a pool. Zeroed, it is empty. */
struct lines {
    const char **items;
    size_t count;
};

void lines_add(struct lines *lines, struct text_pool *pool, const char *text);
bool lines_contain(struct lines lines, const char *text);
const char *lines_join(struct lines lines, struct text_pool *pool, const char *separator);

#endif
