/* Rows with edge values for a table of Spanner or PostgreSQL. */
#ifndef SCENARIOS_READ_TABLES_DDL_SAMPLES_H
#define SCENARIOS_READ_TABLES_DDL_SAMPLES_H

#include "sim/os/text.h"

/* As sample_or_null of struct hosted_service. There are none if the statements have a constraint that such
 * rows could break. Invalid statements are reported when the table is made. */
struct bytes
ddl_sample_row(struct text_pool *pool, const char *ddl, const char *destination, uint32_t index);

/* The same for MySQL's types. */
struct bytes ddl_sample_row_of_mysql(struct text_pool *pool,
                                     const char *ddl,
                                     const char *destination,
                                     uint32_t index);

#endif
