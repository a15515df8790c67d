"""Lets debugpy attach. Its threads run in real time, and a breakpoint stops virtual time."""

import ctypes
import importlib
import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

PORT_VARIABLE = "SINKPROOF_DEBUG_PORT"


class Unavailable(Exception):
    """The debugger cannot start. The text is for the user."""


def _call_shim(name: str, *arguments: int) -> None:
    function = getattr(ctypes.CDLL(None), name, None)
    if function is not None:
        function(*arguments)


@contextmanager
def _time_stopped() -> Iterator[None]:
    _call_shim("sinkproof_shim_breakpoint", 1)
    try:
        yield
    finally:
        _call_shim("sinkproof_shim_breakpoint", 0)


def _listen(port: int) -> None:
    _call_shim("sinkproof_shim_debugger_thread")
    debugpy = importlib.import_module("debugpy")
    debugpy.listen(("127.0.0.1", port))
    session = importlib.import_module("pydevd").PyDB
    session.do_wait_suspend = _time_stopped()(session.do_wait_suspend)
    debugpy.wait_for_client()


def wait_if_asked() -> None:
    port = os.environ.pop(PORT_VARIABLE, "")
    if not port:
        return
    os.environ.setdefault("PYDEVD_DISABLE_FILE_VALIDATION", "1")
    try:
        with _time_stopped(), ThreadPoolExecutor() as pool:
            pool.submit(_listen, int(port)).result()
        importlib.import_module("debugpy").debug_this_thread()
    except ModuleNotFoundError as error:
        raise Unavailable("debugging a Python sink needs debugpy: pip install debugpy") from error
    except (OSError, RuntimeError, ValueError) as error:
        raise Unavailable(f"the debugger cannot listen on port {port}: {error}") from error
