"""The adapter against the real `check`, with a sink that publishes over REST."""

import base64
import http.client
import json
import os
import re
import subprocess
import sys
import threading
import time
from contextlib import closing, suppress
from pathlib import Path

import pytest

import sinkproof
from sinkproof.testing import check, program

TOPIC = "projects/p/topics/orders"


class RestWriter(sinkproof.Writer):
    def __init__(self, endpoint: str) -> None:
        self.endpoint = endpoint
        self.messages: list[dict[str, str]] = []

    def write(self, row: sinkproof.Row) -> None:
        self.messages.append({"data": base64.b64encode(json.dumps(row).encode()).decode()})

    def publish(self) -> bool:
        with closing(http.client.HTTPConnection(self.endpoint, timeout=10)) as connection:
            connection.request(
                "POST", f"/v1/{TOPIC}:publish", json.dumps({"messages": self.messages})
            )
            return connection.getresponse().status == 200

    def flush(self, end_of_input: bool) -> None:
        while self.messages and not self.publish():
            time.sleep(1)
        self.messages = []


class CarelessWriter(RestWriter):
    def publish(self) -> bool:
        super().publish()
        return True


class RestSink(sinkproof.Sink):
    contract = sinkproof.Contract(
        service="pubsub", guarantee="at-least-once", destination=TOPIC, key="id"
    )

    def create_writer(self, context: sinkproof.Context) -> RestWriter:
        return RestWriter(context.endpoint)


class CarelessSink(RestSink):
    def create_writer(self, context: sinkproof.Context) -> RestWriter:
        return CarelessWriter(context.endpoint)


class HangingWriter(RestWriter):
    """Polls for ever after an error."""

    def publish(self) -> bool:
        if super().publish():
            return True
        while True:
            time.sleep(600)
            with closing(http.client.HTTPConnection(self.endpoint, timeout=10)) as connection:
                connection.request("GET", f"/v1/{TOPIC}")
                with suppress(OSError):
                    connection.getresponse()


class HangingSink(RestSink):
    def create_writer(self, context: sinkproof.Context) -> RestWriter:
        return HangingWriter(context.endpoint)


def test_a_hang_names_the_call_and_the_error_before_it(tmp_path: Path) -> None:
    flags = ["--stop-at", "liveness", "--jobs", "1", "--shrink-for", "0s", "--out", tmp_path]
    with pytest.raises(AssertionError) as failure:
        check(HangingSink, *flags)
    assert re.search(r"the call: flush\(\w+\) of writer\d does not return", str(failure.value))
    assert re.search(r"\n    > .*Publish .* -> (?!OK)", str(failure.value))


def test_a_correct_sink_returns_the_report() -> None:
    assert "check/RestSink: no finding" in check(RestSink, "--seeds", "1-40", "--jobs", "1")


def test_a_violation_is_an_assertion_with_the_report(tmp_path: Path) -> None:
    with pytest.raises(AssertionError, match=r"broken: .*\n(.*\n)*.*replay: "):
        check(CarelessSink, "--stop-at", "any", "--jobs", "1", "--out", tmp_path)


def test_a_crash_with_the_status_of_a_finding_is_an_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "wrapper").write_text("#!/bin/sh\necho Traceback; exit 1\n")
    (tmp_path / "wrapper").chmod(0o755)
    monkeypatch.setenv("SINKPROOF", str(tmp_path / "wrapper"))
    with pytest.raises(RuntimeError, match="status 1:\nTraceback"):
        check(RestSink)


def test_a_check_that_cannot_run_is_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(RuntimeError, match="no such Python file"):
        check("missing.py")
    monkeypatch.setenv("SINKPROOF", "missing-program")
    with pytest.raises(FileNotFoundError, match="set SINKPROOF"):
        check(RestSink)


class PollingWriter(RestWriter):
    """Names itself to the service again and again, from a thread of its own."""

    def __init__(self, context: sinkproof.Context) -> None:
        super().__init__(context.endpoint)
        self.closed = threading.Event()
        threading.Thread(target=self.poll, args=[context.attempt + 1], daemon=True).start()

    def poll(self, attempt: int) -> None:
        end = time.monotonic() + 2
        while not self.closed.wait(0.001) and time.monotonic() < end:
            connection = http.client.HTTPConnection(self.endpoint, timeout=10)
            with closing(connection), suppress(OSError):
                connection.request("GET", f"/v1/projects/p/topics/of-{attempt}")
                connection.getresponse()

    def close(self) -> None:
        self.closed.set()


class PollingSink(RestSink):
    def create_writer(self, context: sinkproof.Context) -> RestWriter:
        time.sleep(0.01)
        return PollingWriter(context)


def test_a_request_of_a_zombie_is_not_taken_for_its_successors(tmp_path: Path) -> None:
    scenario = {
        "schema": 1,
        "sink": {"type": "PollingSink"},
        "workload": {"records": 6},
        "faults": {"kinds": ["crash", "zombie"]},
        "engine": {"zombies": True, "record_interval_ms": 100, "restart": {"delay_ms": 10}},
    }
    path = tmp_path / "zombies.json"
    path.write_text(json.dumps(scenario))
    replay = [program(), "replay", path, "--sink", f"{__file__}:PollingSink"]
    of_zombies = 0
    for seed in range(1, 9):
        trace = subprocess.check_output(
            [*replay, "--trace", "--seed", str(seed)],
            env={**os.environ, "SINKPROOF_PYTHON": sys.executable},
            text=True,
        )
        latest = None
        for line in trace.splitlines():
            if start := re.search(r"the job starts, attempt (\d+)", line):
                latest = start[1]
            if sent := re.search(
                r"sends request \d+(?: \(zombie of attempt (\d+)\))?: .*-(\d+)", line
            ):
                assert sent[2] == (sent[1] or latest), line
                of_zombies += sent[1] is not None
    assert of_zombies > 0
