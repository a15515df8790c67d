"""Selects cases for pytest, and prints a line for each."""

import os
import re
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import replace

import pytest
from runner import pool, release, results, table
from runner.budgets import must_hold, shortened, with_budget
from runner.results import Result, State
from runner.session import Options, Session
from runner.table import Case

TABLE = pytest.StashKey[table.Table]()
NONE_RAN = pytest.StashKey[bool]()
NOT_RUN_STATUS = 77


def pytest_addoption(parser: pytest.Parser) -> None:
    add = parser.getgroup("cases").addoption
    add("--tier", action="append", choices=table.TIERS, help="only this tier; may be repeated")
    add("--group", action="append", help="only this group; may be repeated")
    add("--only", default="", metavar="REGEX", help="only cases whose ids match")
    add("--seeds", default="", metavar="A-B", help="only checks that must hold, on these seeds")
    add("--short", action="store_true", help="give the long tiers their short budgets")
    add("--release", action="store_true", help="only the cases of make release-check")
    add("--oldest-first", action="store_true", help="begin with the cases that passed longest ago")
    add("--flags", default="", help="more flags for each check")
    add("--jobs", type=int, default=1, help="worker processes of each check")
    add("--processes", type=int, default=1, help="cases that run at the same time")
    add("--record", action="store_true", help="write the observed findings into the rows")
    add("--again", action="store_true", help="also run what has passed with the same inputs")
    add("--list", action="store_true", help="print the last results, and run nothing")


def pytest_configure(config: pytest.Config) -> None:
    os.chdir(config.rootpath.parent.parent)
    try:
        config.stash[TABLE] = table.load()
    except table.TableError as error:
        raise pytest.UsageError(str(error)) from None
    if not selected(config):
        raise pytest.UsageError("no case fits --tier, --group and --only")


def selected(config: pytest.Config) -> list[Case]:
    option = config.option
    cases = [
        with_budget(shortened(case) if option.short else case, option.seeds, option.flags)
        for case in config.stash[TABLE].cases
        if case.labels.tier in (option.tier or table.TIERS)
        and (not option.group or set(option.group) & set(case.labels.groups))
        and (not option.seeds or must_hold(case))
        and re.search(option.only, case.id)
    ]
    if option.release:
        cases = release.selected(cases, release.listed(config.stash[TABLE]))
    if option.oldest_first:
        return results.oldest_first(cases, results.latest(config.stash[TABLE]))
    return sorted(cases, key=lambda case: table.TIERS.index(case.labels.tier))


def totals(cases: list[Case], known: dict[str, Result]) -> Iterator[str]:
    for tier in table.TIERS:
        if own := [known[case.id] for case in cases if case.labels.tier == tier]:
            counts = Counter(each.state for each in own)
            states = ", ".join(f"{counts[state]} {state}" for state in State if counts[state])
            minutes = sum(each.cpu_seconds for each in own) / 60
            yield f"tier {tier}: {states}; {minutes:.1f} CPU minutes"


def pytest_sessionstart(session: pytest.Session) -> None:
    if session.config.option.list:
        cases = selected(session.config)
        known = results.latest(replace(session.config.stash[TABLE], cases=cases))
        for case in cases:
            print(f"{case.labels.tier:5}{known[case.id].commit:15}{known[case.id].line()}")
        print(*totals(cases, known), sep="\n")
        pytest.exit("nothing was run", returncode=0)


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if "case" in metafunc.fixturenames:
        metafunc.parametrize("case", selected(metafunc.config), ids=lambda case: case.id)


def note_for_gate(known: dict[str, Result]) -> None:
    counts = Counter(each.state for each in known.values())
    with open(os.environ.get("GATE_NOTES", os.devnull), "a") as notes:
        print(
            "tests", counts[State.PASSED], counts[State.FAILED], counts[State.NOT_RUN], file=notes
        )


@pytest.fixture(scope="session")
def run_case(request: pytest.FixtureRequest) -> Iterator[Callable[[Case], Result]]:
    pytestconfig = request.config
    option = pytestconfig.option
    session = Session(pytestconfig.stash[TABLE], Options(option.jobs, option.record, option.again))
    known: dict[str, Result] = {}

    def run(case: Case) -> Result:
        result, is_cached = outcome_of(case)
        known[case.id] = result
        cached = " (cached)" if is_cached else ""
        print(f"\n{result.line()}{cached} ", end="", flush=True)
        return result

    names = {item.name for item in request.session.items}
    cases = [case for case in selected(pytestconfig) if f"test[{case.id}]" in names]
    with pool.started(session, cases, option.processes) as outcome_of:
        yield run
    ran = [case for case in cases if case.id in known]
    print("", *totals(ran, known), sep="\n", end="")
    note_for_gate(known)
    pytestconfig.stash[NONE_RAN] = all(each.state is State.NOT_RUN for each in known.values())


def pytest_sessionfinish(session: pytest.Session) -> None:
    if session.exitstatus == 0 and session.config.stash.get(NONE_RAN, False):
        session.exitstatus = NOT_RUN_STATUS
