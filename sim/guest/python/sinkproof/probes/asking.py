"""How a probe puts a question and notes the answer."""

import time
from collections.abc import Callable
from importlib import import_module
from typing import Any

SETTLE_SECONDS = 120


def code_name(number: int) -> str:
    return str(import_module("google.rpc.code_pb2").Code.Name(number))


def answer_of(call: Callable[[], object]) -> str:
    """Return a plain result as text, "OK" for any other, or the code of an error."""
    try:
        result = call()
    except import_module("google.api_core.exceptions").GoogleAPICallError as error:
        reasons = [item.get("reason", "") for item in error.errors if isinstance(item, dict)]
        if error.grpc_status_code is None or reasons or hasattr(error.response, "status_code"):
            return " ".join([str(int(error.code or 0)), *reasons[:1]])
        return str(error.grpc_status_code.name)
    if isinstance(result, list):
        return " ".join(map(str, result)) or "none"
    return str(result) if isinstance(result, str | int) else "OK"


def once_settled(call: Callable[[], Any]) -> Any:
    """Repeat a call for as long as a service may deny that a new resource exists."""
    errors = import_module("google.api_core.exceptions")
    deadline = time.monotonic() + SETTLE_SECONDS
    while time.monotonic() < deadline:
        try:
            return call()
        except (errors.NotFound, errors.PermissionDenied, errors.FailedPrecondition):
            time.sleep(2)
    return call()


class Questions:
    """The `ask` fixture."""

    def __init__(self, is_strict: bool) -> None:
        self.is_strict = is_strict
        self.answers: dict[str, str] = {}

    def __call__(
        self, question: str, call: Callable[[], object], stated: str | None = None
    ) -> None:
        """Record the answer. Only the default models must give the one that the clause states."""
        __tracebackhide__ = True
        answer = self.answers[question] = answer_of(call)
        if self.is_strict and stated not in (None, answer):
            raise AssertionError(f"{question}: the model answers {answer}, and not {stated}")
