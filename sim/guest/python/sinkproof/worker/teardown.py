"""Keeps shared libraries out of the interpreter's teardown, which would copy all their pages."""

import ctypes
import gc
import io
import sys


def _may_write_when_finalized(libraries: set[str]) -> bool:
    """Whether the worker has left a file with a buffer open, or an object with its own finalizer.

    A library may hold the last reference to these. The libraries' own objects are frozen, so the
    collector lists only those that the attempt has made.
    """
    streams = {id(getattr(each, "buffer", None)) for each in (sys.__stdout__, sys.__stderr__)}
    kinds: set[type] = set()
    for item in gc.get_objects():
        kind = type(item)
        kinds.add(kind)
        is_file = kind is io.BufferedWriter or kind is io.BufferedRandom
        if is_file and id(item) not in streams and item.raw is not None and not item.closed:
            return True
    finalizers = [vars(base).get("__del__") for kind in kinds for base in kind.__mro__]
    origins = {getattr(each, "__module__", None) for each in finalizers if each is not None}
    return any(
        origin and origin not in libraries and origin.split(".")[0] not in sys.stdlib_module_names
        for origin in origins
    )


def spare(libraries: set[str]) -> None:
    """Call as the last exit handler. The worker's own modules are torn down as usual."""
    if not libraries or _may_write_when_finalized(libraries):
        return
    modules = [sys.modules.pop(name, None) for name in libraries]
    ctypes.pythonapi.Py_IncRef(ctypes.py_object(modules))
