"""Shows the sink's own code the host name, process id and clock of another machine.

Libraries keep the real name and id, because they stay loaded and would take a change for a fork.
"""

import ctypes
import functools
import os
import platform
import re
import socket
import sys
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from sinkproof.host import own_code

_PID_MIN = 1 << 22  # no real process has such an id
_NEEDS_REAL_PID = re.compile(rb"psutil|/proc|kill|priority|affinity|prlimit|getpgid|getsid")

_skew = getattr(ctypes.CDLL(None), "sinkproof_shim_skew", None)
_name = "worker-0"
_pid: int | None = None


def skew_clock(nanoseconds: int) -> None:
    """Move the wall clock of the calling thread."""
    if _skew is not None:
        _skew(ctypes.c_int64(nanoseconds))


@functools.cache
def _needs_real_pid(path: str) -> bool:
    return _NEEDS_REAL_PID.search(Path(path).read_bytes()) is not None


def move(seed: int, own_files: Iterable[str]) -> None:
    global _name, _pid
    _name = os.environ["HOSTNAME"] = f"worker-{seed % 16**8:08x}"
    _pid = None if any(map(_needs_real_pid, own_files)) else _PID_MIN + seed % _PID_MIN


def _replace(module: Any, name: str, change: Callable[[Any], Any]) -> None:
    plain = getattr(module, name)

    def call() -> Any:
        return change(plain()) if own_code.runs_in(sys._getframe(1)) else plain()

    setattr(module, name, staticmethod(call))


def _resolve_locally(name: str) -> None:
    plain = getattr(socket, name)

    def look_up(host: Any, *arguments: Any, **keywords: Any) -> Any:
        return plain("localhost" if host == _name else host, *arguments, **keywords)

    setattr(socket, name, look_up)


def install() -> None:
    """Call before the sink is imported."""
    real_pid = os.getpid()
    os.environ["HOSTNAME"] = _name
    _replace(socket, "gethostname", lambda _: _name)
    _replace(platform, "node", lambda _: _name)
    _replace(os, "uname", lambda real: os.uname_result((real[0], _name, real[2], real[3], real[4])))
    _replace(os, "getpid", lambda real: _pid if _pid and real == real_pid else real)
    for name in ("getaddrinfo", "gethostbyname", "gethostbyname_ex", "gethostbyaddr"):
        _resolve_locally(name)
