/* The text and details that Google's clients match on. */
#include "scenarios/read/services/injected_status.h"

#include "models/wire/failures.h"

/* Go looks for the first half, Java's Spanner client for the second, the others for RST_STREAM. */
#define RESET_TEXT "stream terminated by RST_STREAM with HTTP/2 error code: INTERNAL_ERROR"

void injected_status_complete(struct text_pool *scratch,
                              nanos retry_delay,
                              struct rpc_status *status)
{
    if (status->code == PORT_INTERNAL) {
        status->message = BYTES_LITERAL(RESET_TEXT);
    } else if (status->code == PORT_RESOURCE_EXHAUSTED && status->details.count == 0) {
        status->details = failure_retry_info(scratch, retry_delay);
    }
}
