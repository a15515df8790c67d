"""Runs `sinkproof check` from a test, with pytest or unittest."""

import inspect
import os
import shutil
import subprocess
import sys

from sinkproof.sink import Sink

_VIOLATION = 1


def program() -> str:
    """Return the path of the sinkproof binary: $SINKPROOF, or else the one on PATH."""
    name = os.environ.get("SINKPROOF") or "sinkproof"
    path = shutil.which(name)
    if path is None:
        raise FileNotFoundError(f"cannot run {name}: put sinkproof on PATH, or set SINKPROOF to it")
    return path


def check(sink: type[Sink] | str | os.PathLike[str], *flags: str | os.PathLike[str]) -> str:
    """Check a sink, given as its class or as FILE.py[:CLASS], and return the report.

    `flags` are those of `sinkproof check`. The sink runs in this interpreter's environment. Raises
    AssertionError with the report unless the guarantee holds, and RuntimeError if the check could
    not be made.
    """
    __tracebackhide__ = True
    if isinstance(sink, type):
        if sink.__qualname__ != sink.__name__:
            raise ValueError(f"{sink.__qualname__} must be defined at the top level of its file")
        sink = f"{inspect.getfile(sink)}:{sink.__name__}"
    # Test runners extend sys.path, and the sink's imports may rely on that.
    search_path = os.pathsep.join(entry for entry in sys.path if entry)
    result = subprocess.run(
        [program(), "check", sink, *flags],
        env={"SINKPROOF_PYTHON": sys.executable, **os.environ, "PYTHONPATH": search_path},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
        check=False,
    )
    if result.returncode == _VIOLATION:
        raise AssertionError(f"sinkproof check {os.fspath(sink)} failed:\n{result.stdout}")
    if result.returncode != 0:
        raise RuntimeError(
            f"sinkproof check ended with status {result.returncode}:\n{result.stdout}"
        )
    return result.stdout
