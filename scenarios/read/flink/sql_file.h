/* Finds Flink's settings in a script of the SQL client. */
#ifndef SCENARIOS_READ_FLINK_SQL_FILE_H
#define SCENARIOS_READ_FLINK_SQL_FILE_H

#include "scenarios/read/flink/config_file.h"

/* Whether a text starts with a SQL statement. */
bool flink_sql_fits(const char *text);

/* As flink_config_parse, for the SET and RESET statements. */
const char *
flink_sql_parse(struct text_pool *texts, const char *text, const struct flink_entry **last);

#endif
