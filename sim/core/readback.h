/* Reads a destination's rows at the end of a run.
 *
 * Some services merge a write into the row that they hold. A write can then equal its record while
 * the row does not, so the journal alone cannot show that the row is right. */
#ifndef SIM_CORE_READBACK_H
#define SIM_CORE_READBACK_H

#include "sim/core/model.h"

/* Takes a whole row, in the form of a write of that service. The bytes are valid during the call. */
typedef void readback_receiver(void *context, uint32_t resource, struct bytes row);

/* Offers each row that a model holds. */
typedef void
readback_reader(const struct service *service, void *context, readback_receiver *receive);

/* Supplied by the scenario. */
struct readback {
    readback_reader *read_rows;
    /* Say how a row differs from the record that was written to it last; nothing if it does not. */
    void (*explain)(const struct readback *readback,
                    record_id record,
                    struct bytes row,
                    struct byte_writer *writer);
};

#endif
