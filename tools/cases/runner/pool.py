"""Runs cases in several processes, ahead of the tests that ask for their results."""

import multiprocessing
import signal
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from contextlib import contextmanager

from .results import Result
from .session import Session
from .table import Case

Outcome = tuple[Result, bool]  # and whether it came from the cache
# A forked process keeps its session, so that it prepares each dependency once.
SESSIONS: list[Session] = []


def run(case: Case) -> Outcome:
    session = SESSIONS[-1]
    return session.run(case), case.id in session.reused


def end_on_interrupt() -> None:
    signal.signal(signal.SIGINT, signal.SIG_DFL)


@contextmanager
def started(
    session: Session, cases: list[Case], processes: int
) -> Iterator[Callable[[Case], Outcome]]:
    SESSIONS.append(session)
    if processes <= 1:
        yield run
        return
    # With Python's handler, an interrupted process would go on to its next case.
    executor = ProcessPoolExecutor(
        processes, multiprocessing.get_context("fork"), end_on_interrupt
    )
    try:
        futures = {case.id: executor.submit(run, case) for case in cases}
        yield lambda case: futures[case.id].result()
    finally:
        executor.shutdown(cancel_futures=True)
