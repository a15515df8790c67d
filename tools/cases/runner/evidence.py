"""Publishes the last results, and writes the tables of docs/evidence.md from them."""

import math
import re
import statistics
import subprocess
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import cache
from pathlib import Path

from . import results, table
from .budgets import shortened
from .results import Result, State
from .table import Case

PAGE = Path("docs/evidence.md")
Rows = list[tuple[Case, Result]]
Cells = Iterator[list[object]]


def grouped(rows: Rows, key: Callable[[Case], str]) -> dict[str, Rows]:
    groups: dict[str, Rows] = {}
    for case, result in rows:
        if name := key(case):
            groups.setdefault(name, []).append((case, result))
    return groups


def passes(rows: Rows) -> list[Result]:
    return [result for _, result in rows if result.state is State.PASSED]


def gaps(rows: Rows) -> list[str]:
    counts = Counter(result.state for _, result in rows if result.state is not State.PASSED)
    return [
        state if count == len(rows) else f"{count} of {len(rows)} {state}"
        for state, count in counts.items()
    ]


def outcome(case: Case, result: Result) -> list[str]:
    if result.findings:
        return [f"**{each.split(': ')[-1].split('/')[0]}**" for each in result.findings]
    if result.status != 0 or not case.steps[0].command.is_check:
        return [f"status {result.status}"]
    if result.accepted:
        return ["accepted findings"]
    command = case.steps[0].command
    is_partial = command.seeds or re.search(r"--(seeds|for|checklist|shard|quick|time-limit)\b", command.flags)
    return ["no finding" if is_partial else "holds"]


@cache
def release_of(commit: str) -> tuple[int, ...]:
    """Empty if there is no such commit here."""
    search = ["git", "grep", "-h", "define SINKPROOF_VERSION ", commit.removesuffix("-dirty")]
    found = subprocess.run([*search, "--", "*/version.h"], capture_output=True, text=True).stdout
    return tuple(map(int, re.findall(r"\d+", found)))


def of_this_release(rows: Rows) -> Rows:
    """An older result counts as none."""
    now = release_of("HEAD")
    return [
        (case, result if release_of(result.commit) == now else Result(case.id, State.NOT_RUN))
        for case, result in rows
    ]


def most_telling(whole: Rows, short: Rows) -> Rows:
    """A short result counts if there is no whole one, or if only the short one has failed."""
    order = [State.NEVER_RUN, State.NOT_RUN, State.PASSED, State.FAILED]
    pairs = zip(whole, short, strict=True)
    return [max(pair, key=lambda row: order.index(row[1].state)) for pair in pairs]


def has_run(result: Result) -> bool:
    return result.state in (State.PASSED, State.FAILED)


def published_sinks(rows: Rows) -> Cells:
    yield ["Sink", "Runs", "Result"]
    for label, own in grouped(rows, lambda case: case.labels.evidence).items():
        words = [word for row in own if row[1].state is State.PASSED for word in outcome(*row)]
        counts = sorted({result.runs for result in passes(own)})
        runs = "–".join(f"{count:,}" for count in sorted({*counts[:1], *counts[-1:]}))
        if any(has_run(result) for _, result in own):
            yield [label, runs, ", ".join([*dict.fromkeys(words), *gaps(own)])]


def planted_bugs(rows: Rows) -> Cells:
    yield ["Cases", "Found, with their ids", "CPU s: median; 90th percentile"]
    for name, own in grouped(rows, lambda case: case.file.stem).items():
        if name.startswith("planted-"):
            costs = sorted(result.cpu_seconds for result in passes(own))
            cost = ""
            if costs:
                cost = f"{statistics.median(costs):.1f}; {costs[math.ceil(len(costs) * 0.9) - 1]}"
            yield [f"`{name}`", ", ".join([f"{len(costs)} of {len(own)}", *gaps(own)]), cost]


def tiers(rows: Rows) -> Cells:
    yield ["Tier", "Passed", "Failed", "Not run", "CPU minutes"]
    for tier in table.TIERS:
        every = [result for case, result in rows if case.labels.tier == tier]
        own = [each for each in every if has_run(each)]
        counts = Counter(result.state for result in own)
        minutes = f"{sum(result.cpu_seconds for result in own) / 60:.1f}"
        yield [tier, counts[State.PASSED], counts[State.FAILED], len(every) - len(own), minutes]


def markdown(cells: Cells) -> str:
    lines = [[str(cell).replace("|", r"\|") for cell in line] for line in cells]
    header, *rest = (f"| {' | '.join(line)} |\n" for line in lines)
    return "".join([header, "|---" * len(lines[0]), "|\n", *rest])


def last_results(of: table.Table) -> tuple[Rows, Rows]:
    """With the whole budgets, and with the short ones."""

    def rows(cases: list[Case]) -> Rows:
        known = results.latest(replace(of, cases=cases))
        return [(case, known[case.id]) for case in cases]

    return rows(of.cases), rows([shortened(case) for case in of.cases])


def render(page: str, whole: Rows, short: Rows) -> str:
    short = of_this_release(short)
    telling = most_telling(of_this_release(whole), short)
    for make, rows in ((tiers, short), (published_sinks, telling), (planted_bugs, telling)):
        place = re.search(rf"<!-- {make.__name__} -->\n(.*?)<!-- end -->", page, re.DOTALL)
        if place is None:
            raise SystemExit(f"{PAGE} lacks <!-- {make.__name__} --> or its <!-- end -->")
        page = f"{page[: place.start(1)]}\n{markdown(make(rows))}\n{page[place.end(1) :]}"
    return page


def main() -> None:
    whole, short = last_results(table.load())
    PAGE.write_text(render(PAGE.read_text(encoding="utf-8"), whole, short), encoding="utf-8")
    lines = (f"{result.to_json()}\n" for pair in zip(whole, short, strict=True) for _, result in pair)
    results.PUBLISHED.write_text("".join(dict.fromkeys(lines)))


if __name__ == "__main__":
    main()
