/* The filter language of subscriptions (PS-24):
 *
 *   filter = term {"AND" term} | term {"OR" term}
 *   term   = ["NOT" | "-"] ("(" filter ")" | "attributes:" key | "attributes." key ("=" | "!=") string
 *                           | "hasPrefix(attributes." key "," string ")")
 *
 * Of the escapes in a string, \" and \\ are modelled. */
#ifndef MODELS_PUBSUB_FILTER_H
#define MODELS_PUBSUB_FILTER_H

#include "sinks/port/pubsub.h"

#define PUBSUB_FILTER_BYTES_MAX 256u

/* Whether a message with these attributes passes; all pass the empty filter. Returns PORT_OK,
 * PORT_INVALID_ARGUMENT or PORT_UNIMPLEMENTED, whatever the attributes are. */
enum port_code pubsub_filter_run(struct bytes filter, struct port_list attributes, bool *passes);

#endif
