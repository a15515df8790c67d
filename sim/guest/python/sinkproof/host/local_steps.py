"""Lets sinkproof fail the opening of a local file, as a full disk or a missing mount would.

Only what the sink's own code opens on its operator's thread can fail. Libraries open files when
they are first used, so their steps would differ from run to run.
"""

import builtins
import errno
import functools
import io
import os
import queue
import sys
import tempfile
import threading
from collections import deque
from collections.abc import Callable
from types import FrameType
from typing import Any

from sinkproof.host import own_code
from sinkproof.host.roles import Message

# These open a file for their caller.
_HELPERS = ("pathlib", "gzip", "codecs", "shutil", "google.auth.", "google.oauth2.")

_current = threading.local()
_waiting: deque[queue.SimpleQueue[bool]] = deque()


def enter(send: Callable[[str, Message], None]) -> None:
    """From now on, ask before each local step of this thread."""
    _current.send = send


def answer(fails: bool) -> None:
    _waiting.popleft().put(fails)


def _has_child() -> bool:
    """A question would make the shim wait for the child, which may itself wait for the sink."""
    try:
        os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)
    except ChildProcessError:
        return False
    return True


def _step_of(frame: FrameType | None, name: str) -> str | None:
    while frame is not None and frame.f_globals.get("__name__", "").startswith(_HELPERS):
        name, frame = frame.f_code.co_name, frame.f_back
    return name if frame is not None and own_code.runs_in(frame) and not _has_child() else None


class _Failing:
    """Unlike a function, and like what it replaces, this does not become a method in a class."""

    def __init__(self, plain: Callable[..., Any]) -> None:
        functools.update_wrapper(self, plain)
        self._plain = plain

    def __call__(self, /, *arguments: Any, **keywords: Any) -> Any:
        send = getattr(_current, "send", None)
        if send is not None and (step := _step_of(sys._getframe(1), self._plain.__name__)):
            verdict: queue.SimpleQueue[bool] = queue.SimpleQueue()
            _waiting.append(verdict)
            send("local_step", {"step": step})
            if verdict.get():
                raise OSError(errno.EIO, os.strerror(errno.EIO))
        return self._plain(*arguments, **keywords)


def install() -> None:
    """Call before the sink is imported."""
    vars(builtins)["open"] = vars(io)["open"] = _Failing(open)
    for name in ("mkstemp", "mkdtemp", "TemporaryFile", "NamedTemporaryFile"):
        setattr(tempfile, name, _Failing(getattr(tempfile, name)))
