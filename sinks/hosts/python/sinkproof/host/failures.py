"""Exceptions as text for a report."""

import os
import sys
import threading
import traceback

_OWN_FOLDER = os.path.dirname(__file__) + os.sep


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


def stack(error: BaseException) -> str:
    """Return the traceback from the first frame that belongs to the sink."""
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
