"""The table covers what it should. Nothing is run."""

import re
import subprocess
from pathlib import Path

import pytest
from runner import session, table


@pytest.fixture(scope="module")
def cases():
    return table.load().cases


def first(case):
    return case.steps[0].command


def test_every_planted_bug_has_a_case(cases):
    patches = {str(path) for path in Path("sinks/hosts").glob("*/*bugs/*.patch")}
    assert patches
    assert not patches - {patch for case in cases for patch in first(case).patches}


def test_the_sink_of_a_planted_bug_holds_without_it_in_the_same_tier(cases):
    correct = [
        case
        for case in cases
        if case.steps[0].expected.status == 0 and not (first(case).patches or first(case).edits)
    ]
    for bug in (case for case in cases if case.id.startswith("planted-")):
        tiers = table.TIERS[: table.TIERS.index(bug.labels.tier) + 1]
        subjects = {first(case).subject for case in correct if case.labels.tier in tiers}
        assert first(bug).subject in subjects, bug.id


def test_every_example_sink_has_a_case(cases):
    subjects = {word for case in cases for word in re.split("[,:$]", first(case).subject)}
    missing = []
    for path in Path("docs/examples").rglob("*.*"):
        text = path.read_text(errors="replace") if path.is_file() else ""
        is_java_sink = re.search(r"public (static )?final class \w+ \w+ \w+UnderTest", text)
        if is_java_sink or path.suffix == ".sql" or "(sinkproof.Sink" in text:
            if not subjects & {str(path), str(path.parent), f"example.{path.stem}"}:
                missing.append(str(path))
    assert not missing


def test_every_selection_of_the_makefile_has_cases(cases):
    command = [
        "make",
        "-s",
        "--no-print-directory",
        "--eval=words: ; @echo $(CASE_GROUPS)",
        "words",
    ]
    targets = set(subprocess.run(command, capture_output=True, text=True).stdout.split())
    assert targets
    assert not targets - {group for case in cases for group in case.labels.groups}


def test_no_case_names_a_file_that_its_cached_result_ignores():
    files = [*Path("tools/cases/table").iterdir(), *Path("tools/cases/fixtures").rglob("*")]
    for file in filter(Path.is_file, files):
        text = file.read_text(errors="replace")
        assert not [path for path in session.OF_OTHER_GATES if path in text], file
