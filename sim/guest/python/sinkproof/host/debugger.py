"""Lets debugpy attach. Its threads run in real time, and a breakpoint stops virtual time."""

import ctypes
import importlib
import os
from collections.abc import Iterator
from contextlib import contextmanager

PORT_VARIABLE = "SINKPROOF_DEBUG_PORT"


class Unavailable(Exception):
    """The debugger cannot start. The text is for the user."""


@contextmanager
def _time_stopped() -> Iterator[None]:
    set_stopped = ctypes.CDLL(None).sinkproof_shim_breakpoint
    set_stopped(1)
    try:
        yield
    finally:
        set_stopped(0)


def wait_if_asked() -> None:
    port = os.environ.pop(PORT_VARIABLE, "")
    if not port:
        return
    os.environ.setdefault("PYDEVD_DISABLE_FILE_VALIDATION", "1")
    try:
        with _time_stopped():
            debugpy = importlib.import_module("debugpy")
            debugpy.listen(("127.0.0.1", int(port)))
            session = importlib.import_module("pydevd").PyDB
            session.do_wait_suspend = _time_stopped()(session.do_wait_suspend)
            debugpy.wait_for_client()
    except ModuleNotFoundError as error:
        raise Unavailable("debugging a Python sink needs debugpy: pip install debugpy") from error
    except (OSError, RuntimeError, ValueError) as error:
        raise Unavailable(f"the debugger cannot listen on port {port}: {error}") from error
