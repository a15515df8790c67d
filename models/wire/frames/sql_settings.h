/* The settings of a SQL session that the relay must know, read from the text that makes them. */
#ifndef MODELS_WIRE_FRAMES_SQL_SETTINGS_H
#define MODELS_WIRE_FRAMES_SQL_SETTINGS_H

#include "models/wire/frames/protocol.h"

/* Stands in for a limit whose value is a parameter or an expression. */
#define SQL_LIMIT_UNKNOWN SECONDS(50)

/* Change a limit if the text assigns to a variable of that name. `unit` is that of a bare number.
 * DEFAULT gives 0. */
void sql_settings_read_limit(struct bytes text, const char *name, nanos unit, nanos *limit);

/* Take the parameters of a login to PostgreSQL. */
void sql_settings_see_login(struct dialogue *dialogue, struct bytes login);

/* Take PostgreSQL's statements. True if one changes a setting for its transaction only. */
bool sql_settings_see(struct dialogue *dialogue, struct bytes statements);

#endif
