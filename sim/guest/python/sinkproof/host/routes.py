"""Under --tls, give Google's addresses the port of the operator that uses them.

A thread belongs to the operator that started it, directly or through other threads.
"""

import functools
import importlib
import importlib.util
import os
import re
import socket
import threading
from collections.abc import Callable
from typing import Any

HTTPS_PORT = 443
TOKEN_HOST = "oauth2.googleapis.com"
_TARGET = re.compile(r"((?:dns:///)?([\w.-]+\.googleapis\.com))(?::443)?")
_PORT = "_sinkproof_port"  # an attribute of threads

# Tokens are no operator's, and any thread may ask for one. The first port is served in every run.
_first_port: list[int] = []


def enter(endpoint: str) -> None:
    """Threads that the caller creates from now on belong to the operator with this endpoint."""
    port = int(endpoint.rpartition(":")[2])
    setattr(threading.current_thread(), _PORT, port)
    if not _first_port:
        _first_port.append(port)


def _port(host: str) -> int:
    """The shim refuses HTTPS_PORT, so a thread that belongs to nobody cannot connect."""
    if host == TOKEN_HOST and _first_port:
        return _first_port[0]
    return int(getattr(threading.current_thread(), _PORT, HTTPS_PORT))


def _inheriting(init: Callable[..., None]) -> Callable[..., None]:
    @functools.wraps(init)
    def wrapper(thread: threading.Thread, *args: Any, **keys: Any) -> None:
        init(thread, *args, **keys)
        # current_thread() itself creates a _DummyThread for a thread of a C library.
        if not isinstance(thread, threading._DummyThread):
            setattr(thread, _PORT, getattr(threading.current_thread(), _PORT, HTTPS_PORT))

    return wrapper


def _routing_look_up(look_up: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(look_up)
    def wrapper(host: Any, port: Any, *args: Any, **keys: Any) -> Any:
        if isinstance(host, str) and _TARGET.fullmatch(f"{host}:{port}"):
            port = _port(host)
        return look_up(host, port, *args, **keys)

    return wrapper


def _routing_channel(connect: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(connect)
    def wrapper(target: str, *args: Any, **keys: Any) -> Any:
        if match := _TARGET.fullmatch(target):
            target = f"{match[1]}:{_port(match[2])}"
        return connect(target, *args, **keys)

    return wrapper


def install() -> None:
    """Does nothing without --tls. Call it before the sink is imported."""
    if os.environ.get("SINKPROOF_TLS") != "check":
        return
    threading.Thread.__init__ = _inheriting(threading.Thread.__init__)  # type: ignore[method-assign]
    socket.getaddrinfo = _routing_look_up(socket.getaddrinfo)
    if importlib.util.find_spec("grpc") is not None:
        for name in ("grpc", "grpc.aio"):
            module: Any = importlib.import_module(name)
            module.secure_channel = _routing_channel(module.secure_channel)
