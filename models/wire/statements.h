/* The SQL in requests to Google's services. */
#ifndef MODELS_WIRE_STATEMENTS_H
#define MODELS_WIRE_STATEMENTS_H

#include "models/failures/sql_shape.h"
#include "sinks/port/port.h"

/* The shape of a request's first statement, which is empty if it has none. */
struct sql_shape statement_of_request(const struct port_method *method, const void *payload);

#endif
