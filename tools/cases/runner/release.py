"""The cases of `make release-check`. They follow from the table and the published times."""

from collections.abc import Mapping

from . import results, topics
from .table import Case, Table

UNKNOWN_SECONDS = 60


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


def listed(whole: Table) -> set[str]:
    return set(choose(whole, results.published_seconds()))
