"""The default target: a `sinkproof serve` without faults."""

import json
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from sinkproof.probes.readings import OPTIONS
from sinkproof.probes.target import SERVICES, Target
from sinkproof.server import Server


def _scenario(settings: Sequence[str]) -> str:
    models: dict[str, dict[str, str | int]] = {"bigquery": {"job_time_ms": 2}}
    for setting in settings:
        name, _, value = setting.removeprefix("model.").partition("=")
        if name not in OPTIONS:
            raise ValueError(f"--set {setting}: allowed: model.{', model.'.join(OPTIONS)}")
        if value not in OPTIONS[name].answers:
            raise ValueError(f"--set {setting}: allowed: {', '.join(OPTIONS[name].answers)}")
        models.setdefault(OPTIONS[name].model, {})[name] = value
    return json.dumps({"models": [{"type": model, "options": models[model]} for model in models]})


@contextmanager
def served(settings: Sequence[str] = (), services: tuple[str, ...] = SERVICES) -> Iterator[Target]:
    with tempfile.NamedTemporaryFile("w", suffix=".json") as scenario:
        print(_scenario(settings), file=scenario, flush=True)
        with Server("--faults", "none", scenario.name) as server:
            addresses = dict.fromkeys(services, server.endpoint)
            yield Target("serve", services, addresses, has_default_models=not settings)
