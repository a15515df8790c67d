/* The messages with which Google's services report errors. Some sinks branch on them. */
#ifndef MODELS_WIRE_WORDING_H
#define MODELS_WIRE_WORDING_H

#include "sim/os/text.h"
#include "sinks/port/port.h"

/* Replace each of {1}, {2} and {3} by that id in a name such as projects/1/datasets/2/tables/3. */
struct bytes wording_fill(struct text_pool *texts, const char *message, const char *resource);

/* The message of a status code. It is empty if no public report has shown one. */
struct bytes wording_of_error(struct text_pool *texts,
                              const struct port_method *method,
                              uint32_t code,
                              const char *resource);

#endif
