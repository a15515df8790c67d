"""Exceptions as text for a report."""

import os
import sys
import threading
import traceback
from collections.abc import Hashable

_OWN_FOLDER = os.path.dirname(__file__) + os.sep
_STACKS_MAX = 512
_CHAIN_MAX = 8

# Formatting parses the source of each frame, and a sink fails in the same few places.
_stacks: dict[Hashable, str] = {}


def summary(error: BaseException) -> str:
    """Return the class and message on one line."""
    kind = type(error)
    module = "" if kind.__module__ == "builtins" else f"{kind.__module__}."
    try:
        message = " ".join(str(error).split())
    except Exception:
        message = "(its __str__ failed)"
    return f"{module}{kind.__qualname__}: {message}".removesuffix(": ")


def describe(error: BaseException) -> dict[str, str]:
    """Return the keys that the protocol has for an exception."""
    return {"type": type(error).__qualname__, "exception": summary(error), "stack": stack(error)}


def _identity(error: BaseException | None) -> Hashable:
    """Return all that decides the text of a traceback, or None for an unusual exception."""
    parts: list[Hashable] = []
    for _ in range(_CHAIN_MAX):
        if error is None:
            return tuple(parts)
        is_group = hasattr(error, "exceptions")
        if is_group or hasattr(error, "__notes__") or isinstance(error, SyntaxError):
            return None
        parts += type(error).__module__, type(error).__qualname__, str(error)
        frames = error.__traceback__
        while frames:
            code = frames.tb_frame.f_code
            parts += code.co_filename, code.co_name, frames.tb_lineno, frames.tb_lasti
            frames = frames.tb_next
        parts.append(error.__suppress_context__)
        error = error.__cause__ if error.__suppress_context__ else error.__context__
    return None


def stack(error: BaseException) -> str:
    """Return the traceback from the first frame that belongs to the sink."""
    try:
        key = _identity(error)
    except Exception:  # from a method of the exception
        key = None
    if key is None:
        return _format(error)
    if len(_stacks) >= _STACKS_MAX:
        _stacks.clear()
    return _stacks.get(key) or _stacks.setdefault(key, _format(error))


def _format(error: BaseException) -> str:
    frames = error.__traceback__
    while frames and frames.tb_frame.f_code.co_filename.startswith((_OWN_FOLDER, "<frozen ")):
        frames = frames.tb_next
    return "".join(traceback.format_exception(type(error), error, frames))


def stack_of_thread(thread: threading.Thread) -> str:
    """Return the frames of a waiting thread, from the first that belongs to the sink."""
    frames = traceback.extract_stack(sys._current_frames().get(thread.ident or 0))
    first = next((i for i, frame in enumerate(frames) if frame.filename.startswith(_OWN_FOLDER)), 0)
    others = [frame for frame in frames[first:] if not frame.filename.startswith(_OWN_FOLDER)]
    return "".join(traceback.format_list(others))
