"""Where `sinkproof.testing.check` reports progress. The pytest plugin adds a listener."""

import sys
from collections.abc import Callable

PREFIX = "sinkproof: progress: "

listeners: list[Callable[[str], None]] = []


def show(line: str) -> None:
    if listeners:
        listeners[-1](line)
    else:
        print(line, file=sys.stderr, flush=True)
