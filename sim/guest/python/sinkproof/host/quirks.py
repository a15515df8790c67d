"""Workarounds for particular libraries. sim/process/child/quirks.h lists them."""

import contextlib
import importlib
import itertools
import sys
import threading
from typing import Any

NESTED_REOPENS_MAX = 8


def is_loaded_once(module: str) -> bool:
    """Protobuf registers the messages of a generated module once for the whole process."""
    return module.endswith("_pb2")


def import_grpc() -> None:
    """Import gRPC if it is installed, so that its workarounds cover a sink that imports it late."""
    with contextlib.suppress(ImportError):
        importlib.import_module("grpc")


def start_grpc_clock() -> None:
    """Make gRPC count its milliseconds from now, and not from the first run.

    It rounds deadlines differently once that count passes 2**24, so sinkproof skips beyond it.
    """
    if "grpc" in sys.modules:
        sys.modules["grpc"].insecure_channel("127.0.0.1:1").close()


def stop_grpc_probes() -> None:
    """Switch off gRPC's bandwidth probes, which only tune flow control.

    Their timing is random, does not follow the run's seed, and moves the rounding of deadlines.
    """
    if "grpc" not in sys.modules:
        return
    channel = importlib.import_module("grpc._channel").Channel
    plain_init = channel.__init__

    def init(self: object, target: str, options: Any, *rest: Any, **keywords: Any) -> None:
        plain_init(self, target, (*options, ("grpc.http2.bdp_probe", 0)), *rest, **keywords)

    channel.__init__ = init


def order_kafka_timers() -> None:
    """Make kafka-python 3 fire timers that are due together in the order of their tasks' creation.

    It compares their addresses. Such ties are rare on a real clock, and common in virtual time.
    """
    task: Any = getattr(sys.modules["kafka.net.selector"], "Task", None)
    if task is None or hasattr(task, "__slots__"):
        return
    plain_init, numbers = task.__init__, itertools.count()

    def init(self: Any, *arguments: Any, **keywords: Any) -> None:
        self.sinkproof_number = next(numbers)
        plain_init(self, *arguments, **keywords)

    task.__init__ = init
    task.__lt__ = lambda self, other: self.sinkproof_number < other.sinkproof_number


def limit_nested_reopens() -> None:
    """Let another thread reopen a stream that has failed at once several times in a row.

    gRPC runs a call's callback on its own thread, or on the caller's if the call has already ended.
    A fixed order of threads can decide that race alike each time, until the stack overflows.
    """
    stream: Any = getattr(sys.modules["google.api_core.bidi"], "ResumableBidiRpc", None)
    if not hasattr(stream, "_on_call_done"):
        return
    plain_callback, nesting = stream._on_call_done, threading.local()

    def on_call_done(self: object, call: object) -> None:
        depth = getattr(nesting, "depth", 0)
        if depth == NESTED_REOPENS_MAX:
            threading.Thread(target=on_call_done, args=(self, call), daemon=True).start()
            return
        nesting.depth = depth + 1
        try:
            plain_callback(self, call)
        finally:
            nesting.depth = depth

    stream._on_call_done = on_call_done
