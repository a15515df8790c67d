/* The text and details that Google's clients match on. */
#include "scenarios/src/setup/services/injected_status.h"

/* Go looks for the first half, Java's Spanner client for the second, the others for RST_STREAM. */
#define RESET_TEXT "stream terminated by RST_STREAM with HTTP/2 error code: INTERNAL_ERROR"

void injected_status_complete(struct text_pool *scratch,
                              nanos retry_delay,
                              struct rpc_status *status)
{
    if (status->code == PORT_INTERNAL) {
        status->message = BYTES_LITERAL(RESET_TEXT);
    } else if (status->code == PORT_RESOURCE_EXHAUSTED && status->details.count == 0) {
        const struct proto_duration delay = {(int64_t)(retry_delay / NANOS_PER_S),
                                             (int32_t)(retry_delay % NANOS_PER_S)};
        const struct proto_any *detail = POOL_NEW(
            scratch,
            struct proto_any,
            BYTES_LITERAL("type.googleapis.com/google.rpc.RetryInfo"),
            service_encode(scratch, &rpc_retry_info_message, &(struct rpc_retry_info){&delay}));
        status->details = (struct port_list){POOL_NEW(scratch, const void *, detail), 1};
    }
}
