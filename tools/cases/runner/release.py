"""The cases of `make release-check`. They stand in a file, so that no new time changes them."""

from collections.abc import Mapping
from pathlib import Path

from . import results, table, topics
from .table import Case, Table

LIST = Path("tools/cases/release.txt")
HEADER = """\
# The cases that `make release-check` runs beside the test and ci tiers, and what each one is for.
# `make release-cases` writes this file, and test_release.py checks that it covers everything.
"""
UNKNOWN_SECONDS = 60


def listed() -> set[str]:
    return {line.split()[0] for line in LIST.read_text().splitlines() if not line.startswith("#")}


def selected(cases: list[Case], ids: set[str]) -> list[Case]:
    return [case for case in cases if case.labels.tier in ("test", "ci") or case.id in ids]


def uncovered(whole: Table, ids: set[str]) -> set[str]:
    running = [case for case in selected(whole.cases, ids) if not case.labels.not_run]
    return topics.required(whole).difference(*(topics.topics_of(whole, case) for case in running))


def choose(whole: Table, seconds: Mapping[str, float]) -> dict[str, list[str]]:
    """The cheapest case for each topic, with the topics that each adds.

    A case that needs jars from outside the tree comes last, since it may not run.
    """

    def cost(case: Case) -> tuple[bool, float]:
        is_optional = any(each.variable for each in whole.needs_of(case))
        return is_optional, seconds.get(case.id, UNKNOWN_SECONDS)

    missing = uncovered(whole, set())
    chosen = {}
    for case in sorted(whole.cases, key=cost):
        if case.labels.not_run or selected([case], set()):
            continue
        added = topics.topics_of(whole, case) & missing
        missing -= added
        if added:
            chosen[case.id] = sorted(added)
    return chosen


def main() -> None:
    whole = table.load()
    seconds = results.published_seconds()
    chosen = choose(whole, seconds)
    lines = [
        f"{name}  {'; '.join(added).replace(f'guard {name}', 'guard')}\n"
        for name, added in sorted(chosen.items())
    ]
    LIST.write_text(HEADER + "".join(lines))
    cases = selected(whole.cases, set(chosen))
    minutes = sum(seconds.get(case.id, 0) for case in cases) / 60
    unknown = sum(case.id not in seconds for case in cases)
    print(f"{len(cases)} cases take {minutes:.0f} CPU minutes, without {unknown} that have no time")


if __name__ == "__main__":
    main()
