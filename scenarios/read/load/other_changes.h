/* Recognises change events in forms that are not read. Taken for rows, their deletes would be upserts. */
#ifndef SCENARIOS_READ_LOAD_OTHER_CHANGES_H
#define SCENARIOS_READ_LOAD_OTHER_CHANGES_H

#include "scenarios/read/load/json_rows.h"

/* ERR_INVALID, with the form's name, if a row is such an event. A field among `data_fields`, which are
 * separated by spaces, is known to be data. */
MUST_USE enum err
other_changes_refuse(struct reader *reader, const struct json_rows *rows, const char *data_fields);

#endif
