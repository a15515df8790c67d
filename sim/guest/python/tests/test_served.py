"""The fixture against the real server, with a writer that publishes over REST."""

import subprocess
import sys
from pathlib import Path

import pytest

from sinkproof.server import Server
from sinkproof.testing import program

pytest_plugins = ["pytester"]

WRITER = """
import base64, http.client, json, os, pytest

TOPIC = "projects/p/topics/orders"
ROWS = [{"id": "a", "n": 1}, {"id": "b", "n": 2}]
pytestmark = pytest.mark.sinkproof(create=TOPIC, key="id", guarantee="at-least-once")

def publish(attempts=20):
    data = [base64.b64encode(json.dumps(row).encode()).decode() for row in ROWS]
    for _ in range(attempts):
        connection = http.client.HTTPConnection(os.environ["PUBSUB_EMULATOR_HOST"])
        body = json.dumps({"messages": [{"data": each} for each in data]})
        connection.request("POST", f"/v1/{TOPIC}:publish", body)
        if connection.getresponse().status == 200:
            return True
    return False
"""


def run(pytester: pytest.Pytester, tests: str) -> pytest.RunResult:
    pytester.makepyfile(WRITER + tests)
    return pytester.runpytest("-p", "sinkproof.pytest_plugin", "-v", "--strict-markers")


def test_each_seed_is_a_test_on_empty_services(pytester: pytest.Pytester) -> None:
    tests = """
faults = set()

@pytest.mark.sinkproof(seeds=range(1, 9))
def test_publish(served):
    with served.writing(ROWS):
        if not publish():
            raise OSError("gave up")
    faults.add(tuple(served.verdict.faults))

def test_seeds_differ():
    assert len(faults) > 2
"""
    result = run(pytester, tests)
    result.assert_outcomes(passed=9)
    result.stdout.fnmatch_lines(["*test_publish?seed8? PASSED*"])


def test_bugs_fail_with_the_report(pytester: pytest.Pytester) -> None:
    tests = """
@pytest.mark.sinkproof(faults="Publish#1=refused_unavailable")
def test_loses(served):
    with served.writing(ROWS):
        publish(attempts=1)

@pytest.mark.sinkproof(faults="Publish#1=answer_lost", guarantee="exactly-once")
def test_duplicates(served):
    with served.writing(ROWS):
        publish()

def test_raises_without_a_fault(served):
    with served.writing(ROWS):
        raise OSError("broken writer")

@pytest.mark.sinkproof(seeds=[1])
def test_writes_nothing(served):
    with served.writing(ROWS):
        pass

def test_is_not_judged(served):
    publish()
"""
    result = run(pytester, tests)
    result.assert_outcomes(failed=5)
    for text in (
        "refused_unavailable",
        "answer_lost",
        "OSError: broken writer",
        "nothing was judged",
    ):
        result.stdout.fnmatch_lines([f"*{text}*"])


def test_bad_settings_are_explained() -> None:
    with pytest.raises(RuntimeError, match="--no-such-flag"):
        Server("--no-such-flag")
    with Server() as server, pytest.raises(ValueError, match="colour"):
        server.reset(colour="red")


SLOW_WRITER = """
import http.client, os, random, time

while True:
    try:
        connection = http.client.HTTPConnection(os.environ["PUBSUB_EMULATOR_HOST"], timeout=25)
        body = '{"messages": [{"attributes": {"id": "a"}}]}'
        connection.request("POST", "/v1/projects/p/topics/orders:publish", body)
        if connection.getresponse().status == 200:
            break
    except TimeoutError:
        print("timed out")
    time.sleep(random.uniform(3600, 7200))
"""


def test_virtual_time_makes_waits_free_and_a_seed_repeat(tmp_path: Path) -> None:
    (tmp_path / "rows").write_text('{"id": "a"}')
    histories = []
    flags = "--virtual-time --faults Publish=silent_not_applied --history history --hang-after 2m"
    flags += " --create projects/p/topics/orders --expect rows --key id --seed"
    for seed in ("1", "1", "2"):
        command = [program(), "serve", *flags.split(), seed, "--"]
        command += [sys.executable, "-c", SLOW_WRITER]
        assert "timed out" in subprocess.check_output(command, cwd=tmp_path, text=True)
        trace = [program(), "judge", "history", "--trace"]
        histories.append(subprocess.check_output(trace, cwd=tmp_path, text=True))
    assert histories[0] == histories[1] != histories[2]
