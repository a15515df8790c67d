#include "models/wire/failures.h"

#include "models/wire/rest/http_route.h"
#include "models/wire/wording.h"

#include <inttypes.h>

enum peer_failure failure_of_transport(const struct failure *failure)
{
    return failure->shape == SHAPE_CLOSED     ? PEER_CLOSED
           : failure->shape == SHAPE_RESET    ? PEER_RESET
           : failure->shape == SHAPE_GOAWAY   ? PEER_GOAWAY
           : failure->shape == SHAPE_CUT_BODY ? PEER_CUT_BODY
                                              : PEER_INTACT;
}

struct bytes failure_page(struct text_pool *scratch, uint32_t status)
{
    return bytes_of_text(text_format(scratch,
                                     "<!DOCTYPE html>\n<html lang=en><title>Error %" PRIu32
                                     "</title>\n<p>The request could not be completed.</html>\n",
                                     status));
}

struct http_response failure_rest_response(struct text_pool *scratch,
                                           const struct failure *failure,
                                           const char *resource)
{
    if (failure->shape == SHAPE_PAGE && failure->message != NULL) {
        return (struct http_response){failure->number,
                                      BYTES_LITERAL("Content-Type: application/xml\n"),
                                      bytes_of_text(failure->message)};
    }
    if (failure->shape == SHAPE_PAGE) {
        return (struct http_response){failure->number,
                                      BYTES_LITERAL("Content-Type: text/html; charset=UTF-8\n"),
                                      failure_page(scratch, failure->number)};
    }
    /* BigQuery reports its limits as denials. */
    const bool is_denial = failure->number == service_http_status(PORT_PERMISSION_DENIED);
    const struct rpc_status status = {.code = is_denial ? PORT_PERMISSION_DENIED : failure->code,
                                      .message = wording_fill(scratch, failure->message, resource)};
    return http_error(scratch, failure->number, &status, failure->word);
}

struct port_list failure_retry_info(struct text_pool *scratch, nanos delay)
{
    const struct proto_duration duration = {(int64_t)(delay / NANOS_PER_S),
                                            (int32_t)(delay % NANOS_PER_S)};
    const struct proto_any *detail = POOL_NEW(
        scratch,
        struct proto_any,
        BYTES_LITERAL("type.googleapis.com/google.rpc.RetryInfo"),
        service_encode(scratch, &rpc_retry_info_message, &(struct rpc_retry_info){&duration}));
    return (struct port_list){POOL_NEW(scratch, const void *, detail), 1};
}
