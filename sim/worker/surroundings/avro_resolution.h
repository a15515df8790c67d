/* Whether data that was written with one Avro schema can be read with another:
 * https://avro.apache.org/docs/1.11.1/specification/#schema-resolution
 *
 * The answer is "yes" wherever this module cannot tell, as for a name that another schema defines. */
#ifndef SIM_WORKER_SURROUNDINGS_AVRO_RESOLUTION_H
#define SIM_WORKER_SURROUNDINGS_AVRO_RESOLUTION_H

#include <stdbool.h>

/* Each is the JSON of a schema. */
struct avro_pair {
    const char *reader;
    const char *writer;
};

bool avro_can_read(struct avro_pair pair);

/* The same in both directions, without defaults or promotions. */
bool avro_has_same_shape(struct avro_pair pair);

#endif
