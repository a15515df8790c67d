"""Fixtures of the probes. Under plain pytest they run against `serve`, and record nothing."""

import os
from collections.abc import Iterator

import pytest

from sinkproof import offline
from sinkproof.probes.asking import Questions
from sinkproof.probes.serving import served
from sinkproof.probes.target import Target

TARGET = pytest.StashKey[Target]()

os.environ["SPANNER_DISABLE_BUILTIN_METRICS"] = "true"
offline.install()


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "clause(id): the clause that a probe asks about")


@pytest.fixture(scope="session")
def target(pytestconfig: pytest.Config) -> Iterator[Target]:
    if TARGET in pytestconfig.stash:
        yield pytestconfig.stash[TARGET]
    else:
        with served() as own:
            yield own


@pytest.fixture
def ask(request: pytest.FixtureRequest, target: Target) -> Questions:
    questions = Questions(is_strict=target.has_default_models)
    clause = request.node.get_closest_marker("clause").args[0]
    request.node.user_properties.append((clause, questions.answers))
    return questions
