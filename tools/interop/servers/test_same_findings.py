"""The same sinks and seeds give the same findings on the PostgreSQL model and on the real server."""

import json
import subprocess
from pathlib import Path

import pytest
from checks import EXAMPLES, check

BUGS = sorted((EXAMPLES.parents[2] / "sinks/hosts/python/bugs").glob("postgres-*.patch"))


def findings(folder: Path, source: str, *flags: str) -> set[str]:
    folder.mkdir()
    outcome = check(folder, source, "--seeds", "1-100", "--json", "result.json", *flags)
    assert outcome.status in (0, 1), outcome.text
    result = json.loads((folder / "result.json").read_text())
    return {violation["finding"] for run in result["runs"] for violation in run["violations"]}


@pytest.mark.parametrize("patch", BUGS, ids=lambda patch: patch.stem)
def test_a_planted_bug_has_the_same_findings(patch: Path, tmp_path: Path) -> None:
    command = ["patch", "--silent", "--output=-", EXAMPLES / "postgres_sink.py", patch]
    source = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    on_model = findings(tmp_path / "model", source)
    assert on_model
    assert findings(tmp_path / "server", source, "--server", "private") == on_model
