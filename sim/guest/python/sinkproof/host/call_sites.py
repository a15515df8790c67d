"""Tells sinkproof which lines of the sink's own code write to a socket or begin a gRPC call."""

import contextlib
import os
import socket
import sys
from collections.abc import Callable
from types import FrameType
from typing import Any

from sinkproof.host import own_code
from sinkproof.host.roles import Message

_Send = Callable[[Message], None]


def _own_lines(frame: FrameType | None) -> str:
    """Return the innermost line first. Recursion adds nothing."""
    lines: dict[tuple[str, int], None] = {}
    while frame is not None:
        if own_code.runs_in(frame):
            lines[frame.f_code.co_filename, frame.f_lineno] = None
        frame = frame.f_back
    parts, last = [], ""
    for file, line in lines:
        parts.append(str(line) if file == last else f"{os.path.basename(file)}:{line}")
        last = file
    return " < ".join(parts)


def _port_of(connection: socket.socket) -> Message:
    if connection.family != socket.AF_UNIX:
        with contextlib.suppress(OSError):
            return {"port": connection.getsockname()[1]}
    return {}


def _method_of(stub: Any) -> Message:
    return {"method": os.fsdecode(getattr(stub, "_method", "")).rpartition("/")[2]}


class _Watched:
    """Reports each look-up of a method. Unlike a wrapper, it adds no frame to tracebacks."""

    def __init__(self, plain: Any, identify: Callable[[Any], Message], send: _Send) -> None:
        self._plain, self._identify, self._send = plain, identify, send

    def __get__(self, instance: Any, owner: type | None = None) -> Any:
        keys = {} if instance is None else self._identify(instance)
        if keys and (code := _own_lines(sys._getframe(1))):
            self._send({"op": "call_site", "code": code, **keys})
        return self._plain.__get__(instance, owner)


_METHODS = (
    ("socket", "socket", "send", _port_of),
    ("socket", "socket", "sendall", _port_of),
    ("ssl", "SSLSocket", "send", _port_of),
    ("grpc._channel", "_UnaryUnaryMultiCallable", "_prepare", _method_of),
    ("grpc._channel", "_UnaryStreamMultiCallable", "__call__", _method_of),
)


def install(send: _Send) -> None:
    """Watch the modules that are loaded. A repeated call changes nothing."""
    if "grpc" in sys.modules:
        with contextlib.suppress(ImportError):
            __import__("grpc._channel")
    for module, class_name, name, identify in _METHODS:
        owner = getattr(sys.modules.get(module), class_name, None)
        if owner is not None and hasattr(owner, name):
            setattr(owner, name, _Watched(getattr(owner, name), identify, send))
