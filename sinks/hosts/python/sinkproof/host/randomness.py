"""Makes random, uuid, secrets and os.urandom a function of the run's seed.

The shim seeds the kernel's random bytes too, but C libraries draw from those when they first start,
so a process's first run would differ from the same run later.
"""

import os
import random
from typing import Any

_source = random.Random(0)


def install() -> None:
    seed_generator = random.Random.seed

    def seed_from_source(self: random.Random, a: Any = None, version: int = 2) -> None:
        seed_generator(self, _source.getrandbits(128) if a is None else a, version)

    os.urandom = _source.randbytes
    setattr(random, "_urandom", _source.randbytes)  # noqa: B010
    setattr(random.Random, "seed", seed_from_source)  # noqa: B010
    setattr(random, "seed", seed_from_source.__get__(vars(random)["_inst"]))  # noqa: B010
    seed(0)


def seed(value: int) -> None:
    _source.seed(value)
    random.seed()
