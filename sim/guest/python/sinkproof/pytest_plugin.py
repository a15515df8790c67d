"""The `served` fixture and the progress of checks. pytest loads this from the installed package."""

from collections.abc import Generator, Iterator, Mapping
from contextlib import nullcontext
from typing import Any

import pytest

from sinkproof import _progress
from sinkproof.server import Server


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line(
        "markers",
        "sinkproof(seeds=, create=, guarantee=, key=, ...): settings of the `served` fixture",
    )

    def show_progress(line: str) -> None:
        terminal = config.pluginmanager.get_plugin("terminalreporter")
        capture = config.pluginmanager.get_plugin("capturemanager")
        if terminal is not None:
            with capture.global_and_fixture_disabled() if capture else nullcontext():
                terminal.write_line(line)
                terminal.flush()

    _progress.listeners.append(show_progress)
    config.add_cleanup(lambda: _progress.listeners.remove(show_progress))


def _settings(node: Any) -> dict[str, Any]:
    """The marks of a module, class and test are combined, and the closest wins."""
    settings: dict[str, Any] = {}
    for mark in node.iter_markers("sinkproof"):
        if mark.args:
            raise TypeError("the sinkproof mark takes only keyword arguments")
        settings = {**mark.kwargs, **settings}
    return settings


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    seeds = _settings(metafunc.definition).get("seeds")
    if "served" in metafunc.fixturenames and seeds is not None:
        metafunc.parametrize("served", seeds, indirect=True, ids=lambda seed: f"seed{seed}")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, None, None]:
    yield
    server = getattr(item, "funcargs", {}).get("served")
    if isinstance(server, Server) and server.verdict is None:
        pytest.fail("nothing was judged: write inside `with served.writing(rows):`", pytrace=False)


@pytest.fixture(scope="session")
def sinkproof_server() -> Iterator[Server]:
    """The process behind `served`. Override this fixture to give it flags."""
    with Server() as server:
        yield server


@pytest.fixture
def served(
    request: pytest.FixtureRequest, sinkproof_server: Server, monkeypatch: pytest.MonkeyPatch
) -> Server:
    """Empty services with this test's destinations and faults, and the emulator variables set."""
    settings = _settings(request.node)
    destinations = settings.pop("create", ())
    if settings.pop("seeds", None) is not None:
        settings["seed"] = request.param
    sinkproof_server.reset(**settings)
    if not isinstance(destinations, Mapping):
        destinations = dict.fromkeys(
            [destinations] if isinstance(destinations, str) else destinations
        )
    for name, schema in destinations.items():
        sinkproof_server.create(name, schema)
    for name, value in sinkproof_server.environment.items():
        monkeypatch.setenv(name, value)
    return sinkproof_server
