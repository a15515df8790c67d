/* The fields of a stored task: those of its JSON body, and "@name" (the task id), "@url" (the last
 * segment of the path), "@url.PARAMETER", "@uri" (the whole URL), "@method", "@header.NAME",
 * "@routing.service", "@routing.version", "@routing.instance", "@schedule_time" and "@body". */
#ifndef SCENARIOS_READ_SERVICES_CLOUDTASKS_TASK_FIELDS_H
#define SCENARIOS_READ_SERVICES_CLOUDTASKS_TASK_FIELDS_H

#include "models/wire/served.h"

/* As in struct served_service. */
struct bytes
task_record_key(struct text_pool *scratch, struct bytes value, const char *field_or_null);
struct stored_field
task_record_field(struct text_pool *scratch, struct bytes value, const char *field);

#endif
