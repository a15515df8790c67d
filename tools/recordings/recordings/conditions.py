"""Finds the conditions and rules of the judge and the diagnosis that no test makes decide.

A condition decides if tests have shown each of its values to determine the whole expression (masking
MC/DC). Assertions are left out. The known ones are listed by the text of their line, so that the list stays
true when code moves within or between files.
"""

import json
import os
import re
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .counters import BINARY, BUILD, variables_for
from .recording import KEPT, Recording

KNOWN = {"sim/judge/": KEPT / "undecided-judge.txt", "reports/story/": KEPT / "undecided-story.txt"}
HEADING = """# For each line with conditions that never decide in a test: how many, its file, and its text.
# `make conditions-update` writes this file.
"""
ASSERTION = re.compile(r"(CHECK\w*|UNREACHABLE|RULE_DECIDES)\(")


@dataclass(frozen=True)
class Line:
    file: str
    number: int
    text: str
    conditions: int
    undecided: int
    unreached: int  # of the undecided ones, those without any deciding value


def run_tests(folder: Path, tests: Iterable[str], recordings: Iterable[Recording]) -> None:
    """Their results are for other steps to judge, but a test that fails may have stopped early."""
    variables = variables_for(folder) | {"SINKPROOF_RULES": str(folder / "rules")}
    (folder / "rules").touch()
    for recording in recordings:
        recording.replay(BINARY, variables)
    for test in tests:
        if subprocess.run([test], env=os.environ | variables, capture_output=True, check=False).returncode:
            print(f"conditions: {test} has failed")


def lines_of(source: dict[str, Any]) -> Iterator[Line]:
    texts = Path(source["file"]).read_text(encoding="utf-8").splitlines()
    for line in source["lines"]:
        text = " ".join(texts[line["line_number"] - 1].split())
        for each in [] if ASSERTION.match(text) else line.get("conditions", []):
            if_true, if_false = set(each["not_covered_true"]), set(each["not_covered_false"])
            counts = each["count"] // 2, len(if_true | if_false), len(if_true & if_false)
            yield Line(source["file"], line["line_number"], text, *counts)


def read_counters(folder: Path) -> list[Line]:
    """Inline functions of headers are left out, since each file has its own copy."""
    objects = (BUILD.parent / "debug/product").read_text().split()
    modules = [Path(each).relative_to("build/debug") for each in objects]
    counted = [each for each in modules if (BUILD / each.with_suffix(".gcno")).exists()]
    for module in counted:
        notes = folder / module.with_suffix(".gcno")
        notes.parent.mkdir(parents=True, exist_ok=True)
        notes.symlink_to(BUILD.absolute() / module.with_suffix(".gcno"))
    command = ["gcov", "--conditions", "--json-format", "--stdout", *(str(folder / each) for each in counted)]
    reports = subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()
    sources = [each for report in reports for each in json.loads(report)["files"]]
    return [line for each in sources if each["file"].endswith(".c") for line in lines_of(each)]


def idle_rules(log: str) -> list[str]:
    """Each line has a process, 1 if the rule has decided there or else 0, the table and the rule."""
    rows = [line.split(" ", 2)[1:] for line in log.splitlines()]
    return sorted({row for _, row in rows} - {row for has_decided, row in rows if has_decided == "1"})


def listed(lines: Iterable[Line]) -> str:
    rows = sorted((line.file, line.text, line.undecided) for line in lines if line.undecided)
    return HEADING + "".join(f"{count}\t{file}\t{text}\n" for file, text, count in rows)


def new_lines(lines: list[Line], known: str) -> list[Line]:
    """The lines whose text has more conditions that never decide than the list allows."""
    excess: Counter[str] = Counter()
    for line in lines:
        excess[line.text] += line.undecided
    for count, _, text in (row.split("\t") for row in known.splitlines() if row[:1].isdigit()):
        excess[text] -= int(count)
    return [line for line in lines if line.undecided and excess[line.text] > 0]


def summary(lines: list[Line]) -> Iterator[str]:
    for folder in sorted({"/".join(line.file.split("/")[:2]) for line in lines}):
        own = [line for line in lines if line.file.startswith(folder)]
        total = sum(line.conditions for line in own)
        both = total - sum(line.undecided for line in own)
        either = total - sum(line.unreached for line in own)
        yield f"{folder}: of {total} conditions, {both} decide with both values, and {either - both} with one"


def check(tests: list[str], recordings: list[Recording], updates: bool) -> bool:
    with tempfile.TemporaryDirectory() as name:
        run_tests(Path(name), tests, recordings)
        lines = read_counters(Path(name))
        rules = idle_rules(Path(name, "rules").read_text(encoding="utf-8"))
    if updates:
        for folder, path in KNOWN.items():
            path.write_text(listed(line for line in lines if line.file.startswith(folder)), encoding="utf-8")
    new = new_lines(lines, "".join(path.read_text(encoding="utf-8") for path in KNOWN.values()))
    for line in new:
        print(f"{line.file}:{line.number}: {line.undecided} of {line.conditions} never decide: {line.text}")
    if new:
        print("Test these conditions, assert them or delete them. `make conditions-update` accepts them.")
    for rule in rules:
        print(f"no test is decided by the {rule.replace(' ', ' rule ', 1)}")
    print(*summary(lines), sep="\n")
    return not new and not rules
