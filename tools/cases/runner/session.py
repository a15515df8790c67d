"""Runs a case, unless it has passed with the same inputs."""

import os
import shutil
import subprocess
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path

import cached
import inputs

from . import dependencies, execution, judgement, results
from .budgets import with_first_step
from .dependencies import WORK, Provider, SetupError
from .execution import Observation
from .results import Result, State
from .table import Case, Step, Table, pin

# Paths that begin like these belong to other gates. test_table.py checks that no case names one.
OF_OTHER_GATES = """scenarios/corpus/ scenarios/mutants/ sim/tests/fuzz/ tools/build-mutant
    tools/checks/lint tools/checks/slurm-check tools/corpus tools/coverage tools/determinism tools/docs/
    tools/fuzz- tools/gates/soak tools/gates/test_ tools/html-check tools/package/check tools/page-check""".split()
# A case depends on its own row, and not on the rest of the table.
UNREAD = [
    *inputs.PROSE,
    "*_test.c",
    "tools/cases/table/*",
    *(f"{path}*" for path in OF_OTHER_GATES),
]
SHOWN_LINES = 40


@dataclass(frozen=True)
class Options:
    jobs: int = 1
    record: bool = False
    again: bool = False
    work: Path = WORK


def words_from(first: Observation) -> dict[str, str]:
    words = {}
    if first.violations:
        words["seed"] = str(first.violations[0].get("seed"))
    if saved := sorted(first.folder.glob("failures/**/*.json"), key=lambda p: (len(p.parts), p)):
        words["failure"] = str(saved[0])
    return words


def commit() -> str:
    if shutil.which("git") is None:
        return ""
    command = ["git", "describe", "--always", "--dirty", "--exclude=*"]
    return subprocess.run(command, capture_output=True, text=True).stdout.strip()


class Session:
    def __init__(self, table: Table, options: Options) -> None:
        self.table = table
        self.options = options
        self.provider = Provider(table)
        self.reused: set[str] = set()

    @cached_property
    def context(self) -> str:
        return inputs.combine([inputs.of_machine(), inputs.of_settings()])

    def digest_of_inputs(self, case: Case) -> str:
        needs = self.table.needs_of(case)
        hosts = Path(execution.binary()).parent / "hosts"
        built = [execution.binary(), *map(str, [*hosts.glob("*.so"), *hosts.glob("*.jar")])]
        for variable in filter(None, (each.variable for each in needs)):
            built += dependencies.entries_of(os.environ[variable])
        row = repr([case.id, needs, [step.command for step in case.steps]])
        tree = inputs.of_tree(Path(), UNREAD)
        return inputs.combine([row, tree, dependencies.digest_of(built), self.context])

    def run(self, case: Case) -> Result:
        if reason := case.labels.not_run or dependencies.obstacle(self.table.needs_of(case)):
            return Result(case.id, State.NOT_RUN, remarks=[reason])
        work = (self.options.work / case.id).absolute()
        try:
            with dependencies.locked(work):
                result = self.recall_or_run(case, work)
        except SetupError as error:
            row = results.digest_of_row(self.table, case)
            result = Result(case.id, State.FAILED, row, commit(), remarks=[str(error)])
        if result.state is not State.NOT_RUN:
            results.keep(replace(result, remarks=[]))
        return result

    def recall_or_run(self, case: Case, work: Path) -> Result:
        before, row = self.digest_of_inputs(case), results.digest_of_row(self.table, case)
        if not self.options.again and (kept := cached.recall(inputs.combine([before, row]))):
            self.reused.add(case.id)
            return results.parse(kept)
        # If only the expectations are new, the last outputs are judged again.
        stamp = work / "inputs"
        last_inputs, last_row = stamp.read_text().split() if stamp.exists() else ("", "")
        is_retry = last_row == row and not self.options.record
        if self.options.again or last_inputs != before or is_retry:
            shutil.rmtree(work, ignore_errors=True)
        stamp.unlink(missing_ok=True)
        result = self.run_steps(case, work)
        if self.digest_of_inputs(case) == before and result.state is not State.NOT_RUN:
            stamp.write_text(f"{before} {result.row}")
            if result.state is State.PASSED:
                cached.remember(inputs.combine([before, result.row]), result.to_json())
        return result

    def observe(self, step: Step, folder: Path, words: dict[str, str]) -> Observation:
        if not (folder / "ended").exists():
            folder.mkdir(parents=True)
            line = execution.prepare(step.command, self.provider, folder, words, self.options.jobs)
            execution.execute(line, folder)
        return execution.observe(folder)

    def record(self, case: Case, seen: Observation) -> Case:
        """Pins the findings, or else the questions, only if all else is as the row expects."""
        old = case.steps[0]
        key = "findings" if seen.violations else "questions"
        found = seen.ids("violations" if seen.violations else "questions")
        pinned = replace(old.expected, questions=found, status=old.expected.status or 2)
        new = replace(old, expected=replace(old.expected, findings=found) if seen.violations else pinned)
        if not found or new == old or any(judgement.differences(new, seen, seen)):
            return case
        with dependencies.locked(self.options.work / "record"):
            pin(case, key, found)
        return with_first_step(case, new)

    def run_steps(self, case: Case, work: Path) -> Result:
        result = Result(case.id, State.PASSED, commit=commit())
        words = {"work": str(work), "fixtures": "tools/cases/fixtures"}
        first = self.observe(case.steps[0], work, words)
        if first.status == execution.NO_NAMESPACE:
            return Result(case.id, State.NOT_RUN, remarks=[first.output.strip()])
        if self.options.record:
            case = self.record(case, first)
        words |= words_from(first)
        result.row, result.status = results.digest_of_row(self.table, case), first.status
        result.runs = sum(run.get("runs", 0) for run in first.runs)
        result.findings, result.accepted = first.ids("violations"), first.ids("accepted")
        for index, step in enumerate(case.steps):
            seen = self.observe(step, work / f"then{index}", words) if index else first
            result.cpu_seconds = round(result.cpu_seconds + seen.cpu_seconds, 1)
            if wrong := list(judgement.differences(step, seen, first)):
                tail = [f"  | {line}" for line in seen.output.splitlines()[-SHOWN_LINES:]]
                result.state = State.FAILED
                result.remarks = [*wrong, f"command, output and result: {seen.folder}", *tail]
                break
        return result
