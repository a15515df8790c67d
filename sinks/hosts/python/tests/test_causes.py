"""Different bugs get different ids, and a report names the step that decided."""

import json
import re

from test_reports import CARELESS, CHECK, SINK, run

QUICK = ["--shrink-for", "0s", "--no-coverage", "--json", "out.json", "--seeds", "1-20"]
LAZY = SINK.replace(
    "        if self.rows and not",
    "        if not end_of_input:\n            return\n        if self.rows and not",
)


def check(folder, source):
    (folder / "sink.py").write_text(source)
    report = run(folder, 1, *CHECK, *QUICK)
    violations = json.loads((folder / "out.json").read_text())["runs"][0]["violations"]
    return report, {violation["finding"] for violation in violations}


def test_a_missing_flush_is_one_finding_whose_report_begins_with_the_cause(tmp_path):
    report, ids = check(tmp_path, LAZY)
    assert ids == {"loss/flush/not-flushed"}
    assert re.search(r"\n  The sink let a checkpoint .*\n    finding: loss/flush/", report)
    assert re.search(r'the row: record \d+, of the key (\S+), is \+I {.*"\1"', report)
    assert report.index("decided by: ") < report.index("broken: ") < report.index("replay: ")
    assert "exception" not in report


def test_an_ignored_error_is_another_finding_and_is_marked_as_injected(tmp_path):
    report, ids = check(tmp_path, CARELESS)
    assert ids <= {"loss/Publish/error-ignored", "loss/Publish/transient-error-ignored"}
    assert re.search(r"Publish .* \[injected\]\n", report)


def test_a_failed_job_is_named_by_its_method_and_exception(tmp_path):
    _, ids = check(tmp_path, SINK.replace("not self.post()", "True"))
    assert ids == {"stall/flush/OSError"}
