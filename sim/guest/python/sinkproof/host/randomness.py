"""Makes random, uuid, secrets and os.urandom a function of the run's seed.

The shim seeds the kernel's random bytes too, but C libraries draw from those when they first start,
so a process's first run would differ from the same run later.

Each thread has its own generators. gRPC fires timers that are due together in the order of their
addresses, and with a shared generator that order would decide who gets which retry delay.
"""

import os
import random
import threading
from collections.abc import Callable
from typing import Any


class _Generators:
    def __init__(self, run: object, name: str) -> None:
        self.run = run
        self.name = name  # from the seed and the thread's place in the tree of threads
        self.children = 0
        self._made: dict[str, random.Random] = {}

    def get(self, purpose: str) -> random.Random:
        """Seeding is slow, and most threads draw nothing."""
        if purpose not in self._made:
            self._made[purpose] = random.Random(f"{purpose} {self.name}")
        return self._made[purpose]

    def child(self) -> "_Generators":
        self.children += 1
        return _Generators(
            self.run, random.Random(f"{self.name}.{self.children}").randbytes(16).hex()
        )


_root = _Generators(object(), "")
# For threads that this run did not start. Which of a library's pool does a job depends on earlier
# runs, so they must not take children from the root, whose children are the operators.
_outside = _Generators(_root.run, "outside")


def _current() -> _Generators:
    thread = vars(threading)["_active"].get(threading.get_ident())
    if thread is threading.main_thread():
        return _root
    if thread is None or isinstance(thread, threading._DummyThread):  # of a C library
        return _outside
    generators: _Generators | None = vars(thread).get("_sinkproof_generators")
    if generators is None or generators.run is not _root.run:  # it is older than this run
        generators = vars(thread)["_sinkproof_generators"] = _outside.child()
    return generators


def _per_thread(name: str) -> Callable[..., Any]:
    """The sink may seed this generator, so os.urandom has another."""
    return lambda *arguments, **keywords: getattr(_current().get("module"), name)(
        *arguments, **keywords
    )


def install() -> None:
    """Call before the sink is imported."""
    plain_seed, plain_start = random.Random.seed, threading.Thread.start

    def urandom(size: int, /) -> bytes:
        return _current().get("entropy").randbytes(size)

    def seed_generator(self: random.Random, a: Any = None, version: int = 2) -> None:
        plain_seed(self, urandom(16) if a is None else a, version)

    def start(self: threading.Thread) -> None:
        vars(self)["_sinkproof_generators"] = _current().child()
        plain_start(self)

    os.urandom = vars(random)["_urandom"] = urandom
    setattr(random.Random, "seed", seed_generator)  # noqa: B010
    setattr(threading.Thread, "start", start)  # noqa: B010
    for name in random.__all__:
        if isinstance(getattr(getattr(random, name), "__self__", None), random.Random):
            setattr(random, name, _per_thread(name))


def seed(value: int) -> None:
    global _root, _outside
    _root = _Generators(object(), str(value))
    _outside = _Generators(_root.run, f"outside {value}")
