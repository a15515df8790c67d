"""Exceptions as text for a report."""

import os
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


def stack(error: BaseException) -> str:
    """Return the traceback from the first frame that belongs to the sink."""
    frames = error.__traceback__
    while frames and frames.tb_frame.f_code.co_filename.startswith((_OWN_FOLDER, "<frozen ")):
        frames = frames.tb_next
    return "".join(traceback.format_exception(type(error), error, frames))
