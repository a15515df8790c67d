"""Python imports this before a worker's first line, because its folder is on PYTHONPATH."""

import importlib.machinery
import importlib.util
import os
import sys


def _run_hidden_module() -> None:
    """Run the installation's own sitecustomize, which this one hides."""
    sys.path[:] = [entry for entry in sys.path if entry != os.path.dirname(__file__)]
    spec = importlib.machinery.PathFinder.find_spec("sitecustomize")
    if spec is not None and spec.loader is not None and spec.origin != __file__:
        spec.loader.exec_module(importlib.util.module_from_spec(spec))


_run_hidden_module()
if sys.version_info >= (3, 10):  # noqa: UP036 - an older Python runs the worker without our help
    from sinkproof.worker import process

    process.prepare()
