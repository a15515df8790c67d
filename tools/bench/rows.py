"""Runs rows of the table of cases with other flags or another binary, for the benchmarks here."""

import os
import re
import shutil
import sys
from pathlib import Path

sys.path.extend(["tools/cases", "tools/gates"])

from runner import dependencies, execution, table
from runner.execution import Observation
from runner.table import Case, Command

__all__ = ["Case", "Observation", "described", "run", "selected"]

WORK = Path("build/bench").absolute()
TABLE = table.load()
PROVIDER = dependencies.Provider(TABLE)


def selected(pattern: str) -> list[Case]:
    return [
        case
        for case in TABLE.cases
        if re.search(pattern, case.id)
        and case.steps[0].command.is_check
        and not (case.labels.not_run or dependencies.obstacle(TABLE.needs_of(case)))
    ]


def run(name: str, command: Command, binary: str = "") -> Observation:
    """The name is that of the folder for its output."""
    folder = WORK / name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    words = {"work": str(folder), "fixtures": "tools/cases/fixtures"}
    line = execution.prepare(command, PROVIDER, folder, words, 1)
    if binary:
        line[line.index(execution.binary())] = os.path.abspath(binary)
    execution.execute(line, folder)
    return execution.observe(folder)


def described(seen: Observation) -> str:
    runs = sum(each["runs"] for each in seen.runs)
    found = " ".join(seen.ids("violations"))
    return f"status {seen.status}, {runs} runs, {seen.cpu_seconds:.1f} CPU s {found}".strip()
