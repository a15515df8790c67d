/* One delivery of a push subscription or a queue: an HTTP request on a connection of its own.
 *
 * A request has the `X-CloudTasks-` headers `QueueName`, `TaskName`, `TaskRetryCount`,
 * `TaskExecutionCount` and `TaskETA`. A retry also has an empty `TaskRetryReason`, and
 * `TaskPreviousResponse`, which is 504 after a timeout and 503 after a broken connection. Cloud
 * Tasks sets no `Content-Type`. A task gets `application/json`, unless the file describes a whole
 * task, with its `name` or `url`. The task's name is a number. A sample can set any header, as in
 * `"@attributes": {"X-CloudTasks-TaskName": "order-{n}"}`. */
#ifndef SIM_WORKER_PUSH_REQUEST_H
#define SIM_WORKER_PUSH_REQUEST_H

#include "sim/worker/push_content.h"

#define PUSH_NO_RESPONSE 1u /* as a status: the connection ended without a valid response */

/* Zeroed, it is closed. */
struct push_request {
    bool is_open;    /* read */
    uint32_t status; /* read: 0 until the response is complete */
    int socket;
    uint32_t redirect_count;
    struct buffer sending;
    size_t sent;
    struct buffer received;
};

/* Connect in the current network namespace. False if nothing listens on that port. */
bool push_request_open(struct push_request *request, struct push_content content);
void push_request_close(struct push_request *request);

/* Send and receive without waiting. True if anything moved. */
bool push_request_exchange(struct push_request *request);

/* If the response redirects to the same host, send the next request, as push_request_open does. */
bool push_request_follow(struct push_request *request, uint16_t port);

/* The request that a complete response redirects to. False if there is none, or it is for another host. */
bool push_request_redirect(struct bytes request, struct bytes response, struct buffer *next);

/* The seconds in a response's Retry-After; 0 if it has none, or a date. */
uint64_t push_request_retry_after(struct bytes response);

/* The status of a response if it is complete, or else 0. */
uint32_t push_request_status(struct bytes response, bool has_ended);

#endif
