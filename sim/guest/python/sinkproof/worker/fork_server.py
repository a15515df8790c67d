"""Imports a worker's libraries once, and forks each attempt. The shim obeys the requests."""

import atexit
import ctypes
import gc
import os
import struct
import sys

from sinkproof.worker import libraries, teardown

_IMPORTING = -1


def serve(descriptor: int, shim: ctypes.CDLL) -> None:
    """Return in each attempt, which then runs the command. The server itself never returns."""
    directory = os.getcwd()
    os.write(descriptor, struct.pack("i", _IMPORTING))
    gc.disable()
    shared: set[str] = set()
    atexit.register(teardown.spare, shared)  # The first handler to be registered runs last.
    earlier = set(sys.modules)
    libraries.preload(sys.orig_argv[1:])
    shared |= sys.modules.keys() - earlier
    api = ctypes.pythonapi
    clock = shim.sinkproof_shim_serve(descriptor, api.PyOS_BeforeFork, api.PyOS_AfterFork_Child)
    os.chdir(directory)  # That path now leads to the attempt's own files.
    sys.dont_write_bytecode = True  # No later attempt would find it.
    shim.sinkproof_shim_attach(clock)
    gc.freeze()  # Collections neither copy the libraries' pages nor depend on earlier forks.
    gc.collect()
    gc.enable()
    if "numpy.random" in sys.modules:
        sys.modules["numpy.random"].seed(list(os.getrandom(8)))
