/* One row that shows all the fields of a file's rows, for a host that needs their types. */
#ifndef SCENARIOS_READ_CONTRACTS_SAMPLE_ROW_H
#define SCENARIOS_READ_CONTRACTS_SAMPLE_ROW_H

#include "sim/os/text.h"

/* Two JSON values as one. It has the members of both and prefers the values of the first, unless the
 * second shows a type where that has null, or a fraction where it has a whole number. An array keeps one
 * item, and a long text is replaced. */
struct bytes sample_row_merge(struct text_pool *pool, struct bytes first, struct bytes second);

/* NULL if the file can be read only once, or is invalid, or if the row would not fit a command line. */
const char *sample_row_of_file(struct text_pool *pool, const char *path);

#endif
