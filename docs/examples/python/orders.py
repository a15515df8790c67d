"""What the example sinks share: sample rows, and which errors they retry."""

from google.api_core import exceptions, retry

ORDERS = [
    {"id": "order-1", "item": "café", "quantity": 8},
    {"id": "order-2", "item": "抹茶", "quantity": 5},
    {"id": "order-3", "item": "tea", "quantity": 0},
]

TRANSIENT = (
    exceptions.Aborted,
    exceptions.Cancelled,
    exceptions.DeadlineExceeded,
    exceptions.InternalServerError,
    exceptions.ResourceExhausted,
    exceptions.ServiceUnavailable,
    exceptions.Unknown,
)
RETRY = retry.Retry(retry.if_exception_type(*TRANSIENT), initial=0.1, maximum=10, timeout=120)
TIMEOUT = 20.0  # of one attempt, in seconds
