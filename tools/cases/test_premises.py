"""The separate reader of premises knows each of them, and tells a true one from a false one."""

import re
from pathlib import Path

import pytest
from runner import premises

FIRST = """worker0: is started, attempt 1
worker0: message 1 is delivered
worker0: message 2 is delivered
worker0: sends request 1: InsertAll table=t rows=[2]
worker0: request 1: InsertAll table=t rows=[2] -> UNAVAILABLE
worker0: message 2 is delivered
worker0: sends request 2: InsertAll table=t rows=[2]
service0: message 2 became visible in tables/t by request 2
worker0: request 2: InsertAll table=t rows=[2] -> OK
worker0: message 1 is acknowledged"""
SECOND = """task0: record 1 is polled
task0: put threw RetriableException
task0: calls close(orders-0)
coordinator0: the task starts, attempt 2
task0: stages a file for checkpoint 1
task0: sends request 1: InsertAll table=t rows=[1..3]
task0: request 1: InsertAll table=t rows=[1..3] -> OK but it rejects row 0 [with an error]"""

THIRD = """writer0: record 1 is handed to the writer
writer0: the barrier of checkpoint 1 arrives
coordinator0: checkpoint 1 is completed
committer0: is asked to commit checkpoint 1: 1 committable(s)
committer0: sends request 1: Commit stream=s
writer0: is replaced but keeps running as a zombie, attempt 1
committer0: fails (exception)
committer0: fails (exception)
policy0: record 1 is handled by the failure policy
source0: record 1 must be read again, but the source no longer has it
coordinator0: the job has finished: all input is committed"""
FOURTH = """worker0: message 1 is delivered
worker0: sends request 1: JoinGroup group=g
worker0: request 1: JoinGroup group=g -> OK
worker0: message 1 is deleted after its last attempt"""
# What FIRST shows, whichever record and request are in question.
OF_FIRST = (
    " requested unfinished read another-read not-checkpointed served at-service after-failure"
    " disturbed repeated"
)


def holding(lines: str, record: int, request: int, position: int) -> set[str]:
    trace = "".join(f"#{at} 0.0 s  {line}\n" for at, line in enumerate(lines.split("\n")))
    subject = {"record": record, "request": request, "position": position, "end": 99}
    false = premises.false_facts(trace, subject | {"facts": list(premises.FACTS)})
    return set(premises.FACTS) - set(false)


def test_the_reader_knows_every_premise() -> None:
    folder = Path("reports/story/facts")
    table = (folder / "premises.def").read_text()
    assert set(re.findall(r'^X\(\w+, "([\w-]+)"', table, re.MULTILINE)) == set(premises.FACTS)


@pytest.mark.parametrize(
    ("run", "facts"),
    [
        (
            (FIRST, 1, 1, 4),
            "released read-once unsent failed not-retried tied others-redelivered not-refused"
            " other-request overtaken passed at-error" + OF_FIRST,
        ),
        (
            (FIRST, 2, 1, 4),
            "redelivered sent sent-twice not-of-others failed not-refused other-request at-error"
            + OF_FIRST,
        ),
        (
            (FIRST, 2, 2, 8),
            "redelivered sent sent-twice not-of-others not-retried tied not-refused" + OF_FIRST,
        ),
        (
            (SECOND, 1, 1, 6),
            ("read-once restarted sent not-of-others failed error-inside not-retried tied"
            " refused-and-revoked staged other-request requested unfinished read not-checkpointed"
            " served at-service after-failure at-error disturbed repositioned"),
        ),
        (
            (THIRD, 1, 1, 7),
            ("read-once unsent not-of-others failed not-retried tied not-refused other-request"
            " requested unanswered read passed checkpointed commit-called at-error threw-again"
            " disturbed given-up gone zombie"),
        ),
        (
            (FOURTH, 1, 1, 3),
            ("released read-once unsent not-of-others not-retried tied not-refused other-request"
            " requested unfinished read passed not-checkpointed served rebalanced exhausted"),
        ),
    ],
)
def test_exactly_the_true_facts_hold(run: tuple[str, int, int, int], facts: str) -> None:
    assert holding(*run) == set(facts.split())
