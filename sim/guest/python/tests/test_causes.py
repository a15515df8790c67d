"""Different bugs get different ids, and a report names the step that decided."""

import json
import re
from pathlib import Path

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
    assert re.search(r'input: record \d+, of the key (\S+), is \+I {.*"\1"', report)
    assert report.index("\n    > ") < report.index("broken: ") < report.index("replay: ")
    assert "exception" not in report


def test_an_ignored_error_is_another_finding_and_is_marked_as_injected(tmp_path):
    report, ids = check(tmp_path, CARELESS)
    assert ids <= {"loss/Publish/error-ignored", "loss/Publish/transient-error-ignored"}
    assert re.search(r"Publish .*\s+.*\[injected:\s+\w+\]\n", report)


def test_a_flush_that_does_not_wait_is_one_finding_although_its_requests_also_fail(tmp_path):
    hasty = SINK.replace("return self\n", "return copy.copy(self)\n").replace(
        "        if self.rows and not self.post():",
        "        if self.rows and threading.Timer(0.01, copy.copy(self).post).start():",
    )
    _, ids = check(tmp_path, "import copy, threading\n" + hasty)
    assert ids == {"loss/flush/not-flushed"}


def test_a_failed_job_is_named_by_its_method_and_exception(tmp_path):
    _, ids = check(tmp_path, SINK.replace("not self.post()", "(self.post() or True)"))
    assert ids == {"stall/flush/OSError"}


STAGING = """\
import base64, http.client, json, sinkproof
class Orders(sinkproof.Sink):
    contract = sinkproof.Contract(service="pubsub", guarantee="at-least-once", key="id",
        destination="projects/p/topics/orders")
    def create_writer(self, context):
        return Writer()
    def create_committer(self, context):
        return Committer(context.endpoint)
class Writer(sinkproof.Writer):
    def __init__(self):
        self.rows = []
    def write(self, row):
        self.rows.append(json.dumps(row).encode())
    def flush(self, end_of_input):
        self.has_ended = end_of_input
    def prepare_commit(self):
        rows, self.rows = self.rows, []
        return rows
class Committer(sinkproof.Committer):
    def __init__(self, endpoint):
        self.endpoint = endpoint
    def commit(self, requests):
        for request in requests:
            connection = http.client.HTTPConnection(self.endpoint, timeout=180)
            data = base64.b64encode(request.committable).decode()
            body = json.dumps({"messages": [{"data": data}]})
            connection.request("POST", "/v1/projects/p/topics/orders:publish", body)
            if connection.getresponse().status != 200:
                raise OSError("not published")
"""
LAST_ONLY = STAGING.replace("in requests:", "in requests[-1:]:")
IDLE = STAGING.replace("in requests:", "in []:")
EMPTY_END = STAGING.replace("return rows", "return [] if self.has_ended else rows")
EMPTY_EVEN = STAGING.replace("return rows", "return rows if len(rows) % 2 else []")
VARYING = """\
    def snapshot_state(self, checkpoint):
        return [os.readlink("/proc/self").encode()]
    def restore_writer(self, context, states):
        return self.create_writer(context)
"""


def accept(folder: Path, ids: set[str]) -> list[str]:
    (folder / "accepted.txt").write_text("".join(f"{each}  known\n" for each in ids))
    return [*CHECK, *QUICK, "--accept", "accepted.txt", "--out", "again"]


def test_bugs_that_leave_rows_uncommitted_do_not_hide_each_other(tmp_path: Path) -> None:
    report, ids = check(tmp_path, LAST_ONLY)
    assert "loss/commit/skipped" in ids
    assert re.search(r"the call: +commit\(", report)
    flags = accept(tmp_path, ids)
    run(tmp_path, 0, *flags)
    (tmp_path / "sink.py").write_text(IDLE)
    assert "finding: loss/commit/not-committed" in run(tmp_path, 1, *flags)


def test_an_id_covers_the_same_with_more_circumstances_but_not_with_fewer(tmp_path: Path) -> None:
    _, ids = check(tmp_path, EMPTY_END)
    assert ids == {"loss/flush/no-committable/at-end", "loss/flush/not-flushed"}
    run(tmp_path, 0, *accept(tmp_path, {"loss/flush/no-committable", "loss/flush/not-flushed"}))
    (tmp_path / "sink.py").write_text(EMPTY_EVEN)
    assert "finding: loss/flush/no-committable, in" in run(tmp_path, 1, *accept(tmp_path, ids))


def test_a_rare_cause_is_found_among_the_many_violations_of_one_run(tmp_path: Path) -> None:
    skips = "        self.count = getattr(self, 'count', 0) + 1\n        if self.count == 2:\n"
    source = LAZY.replace("        try:\n", skips + "            return\n        try:\n")
    (tmp_path / "sink.py").write_text(
        source.replace("if not end_of_input:", "if len(self.rows) < 90:")
    )
    settings = ["workload.records=300", "engine.subtasks=1", "faults.kinds=order"]
    settings.append("engine.runtime=streaming")
    flags = [word for each in settings for word in ("--set", each)]
    report = run(tmp_path, 1, *CHECK, *QUICK[:3], "--seeds", "3", *flags)
    assert "finding: loss/flush/not-flushed" in report
    assert "finding: loss/write/never-sent" in report


def test_a_new_finding_stands_beside_runs_that_do_not_repeat(tmp_path: Path) -> None:
    (tmp_path / "sink.py").write_text(SINK)
    flags = ["check", "sink.py", "--jobs", "1", "--seeds", "1-8", "--repeat", "8", *QUICK[:3]]
    run(tmp_path, 0, *flags, "--json", "clean.json")
    (tmp_path / "sink.py").write_text("import os\n" + LAZY + VARYING)
    report = run(tmp_path, 1, *flags, "--baseline", "clean.json", "--json", "known.json")
    assert "differs from event" in report
    run(tmp_path, 3, *flags, "--baseline", "known.json")


def test_the_manual_shows_what_an_accepted_finding_prints(tmp_path, monkeypatch):
    monkeypatch.setenv("SINKPROOF_REPORT", "brief")
    manual = (Path(__file__).parents[4] / "docs/accept.md").read_text()
    section = manual.partition("## The file")[2]
    accepted, _, verdict = re.findall(r"```console\n(.*?)```", section, re.DOTALL)
    (tmp_path / "sink.py").write_text(LAZY.replace("class Orders", "class OrdersSink"))
    (tmp_path / "accepted.txt").write_text(accepted)
    report = run(tmp_path, 0, *CHECK, *QUICK, "--accept", "accepted.txt")
    verdict = verdict.replace("holds", "no finding")  # this check is shortened
    assert re.sub(r"\d[\d,]*", "N", verdict) in re.sub(r"\d[\d,]*", "N", report)
