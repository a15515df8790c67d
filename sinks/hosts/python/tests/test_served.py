"""The fixture against the real server, with a writer that publishes over REST."""

import pytest

from sinkproof.server import Server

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
