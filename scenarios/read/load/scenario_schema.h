/* The JSON Schema of scenario files, for completion and checking in editors. */
#ifndef SCENARIOS_READ_LOAD_SCENARIO_SCHEMA_H
#define SCENARIOS_READ_LOAD_SCENARIO_SCHEMA_H

#include <jansson.h>

/* Build it (draft 7) from fields.def and the catalogue's option tables. The caller releases it. */
json_t *scenario_schema(void);

#endif
