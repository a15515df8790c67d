/* A model reads only the fields that its tables have. These functions find the others in a request, and look
 * them up in unread_fields.def, so that none is ignored silently. */
#ifndef MODELS_WIRE_UNREAD_FIELDS_H
#define MODELS_WIRE_UNREAD_FIELDS_H

#include "sim/os/text.h"
#include "sinks/port/port.h"

/* Zeroed, all fields so far were read or harmless. */
struct unread_fields {
    const char *unserved_or_null; /* words that can follow "sinkproof does not model" */
    const char *note_or_null;     /* for the report, if the request is served */
};

/* Look through a request that service_parse has accepted. */
struct unread_fields unread_fields_find(struct text_pool *texts,
                                        const struct port_message *message,
                                        struct bytes encoded);

/* Add a member of a JSON object that the table of its message lacks. */
void unread_fields_add_member(struct unread_fields *unread,
                              struct text_pool *texts,
                              const struct port_message *message,
                              struct bytes name);

#endif
