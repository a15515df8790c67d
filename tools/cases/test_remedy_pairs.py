"""Each remedy has a case that gets it, and one that follows it and holds. Nothing is run."""

import re
import tomllib
from pathlib import Path

import pytest
from runner import table

STORY = Path("reports/story")
PAIRS = tomllib.loads(Path("tools/cases/remedy_pairs.toml").read_text())
ROWS = re.findall(
    r'X\(REMEDY_(?!NONE,)(\w+), (.*?), NEEDS.*?\n  "(.*?)"\)\n',
    (STORY / "cause/remedies.def").read_text(),
    re.DOTALL,
)
TEXTS = {name: text for name, _, text in ROWS}
WORDS = dict(
    re.findall(r'X\((STEP_\w+), "([\w-]+)"', (STORY / "facts/steps.def").read_text())
)
HAZARDS = dict(
    re.findall(r'\[HAZARD_(\w+)\] =\s*\{"(/[\w-]+)"', (STORY / "cause/hazard.c").read_text())
)
CASES = {case.id: case for case in table.load().cases}


def remedies_of(finding, is_worker):
    """Those of the steps that can have this id."""
    parts = re.sub(
        "/(at-end|no-checkpoints|after-restore|after-rebalance)", "", finding
    ).split("/")
    word = "fails" if parts[0] == "stall" and parts[-1][0].isupper() else parts[-1]
    is_of_job = parts[1] in ("InsertJob", "Query")
    other = "SINK" if is_worker else "WORKER"
    return {
        name
        for name, applies, _ in ROWS
        if not applies.startswith((other, "JOB", "CONSUMER"))
        for step in re.findall(r"STEP_\w+", applies)
        if WORDS[step] == word and ("JOB" not in step or is_of_job)
    }


def expects(step, name):
    """Whether a run cannot meet its expectations without printing this remedy."""
    for pattern in step.expected.output:
        texts = {
            key: text.replace("{release}", "acknowledge the message")
            .replace("{record}", "record")
            .replace("{records}", "records")
            for key, text in TEXTS.items()
        }
        matched = {
            key for key, text in texts.items() if re.search(pattern, f"remedy: {text}")
        }
        if matched == {name}:
            return True
    return any(
        finding.endswith(HAZARDS[name])
        if name in HAZARDS
        else remedies_of(finding, bool(step.command.worker)) == {name}
        for finding in step.expected.findings or []
    )


def has_no_finding(expected):
    """A question, such as that about a job's uids, is not about the remedy."""
    return expected.status == 0 or (expected.status == 2 and expected.questions)


def file_of(step):
    return re.split("[:$]", step.command.subject)[0]


def test_every_remedy_has_a_pair():
    assert WORDS and HAZARDS
    assert set(PAIRS) == set(TEXTS)


@pytest.mark.parametrize("name", PAIRS)
def test_the_bug_gets_the_remedy_and_its_fix_holds(name):
    pair = PAIRS[name]
    wrong, *later = CASES[pair["wrong"]].steps
    assert wrong.expected.status == 1
    assert expects(wrong, name)
    candidates = CASES[pair["right"]].steps[:1] if "right" in pair else later
    right = [
        step
        for step in candidates
        if step.command.is_check and has_no_finding(step.expected)
    ]
    assert right
    assert file_of(right[0]) == file_of(wrong) or pair.get("because")
    assert not any(
        CASES[pair[side]].labels.not_run for side in ("wrong", "right") if side in pair
    )
