"""What reports say about the sink's code, and what later checks do with a saved failure."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from sinkproof.testing import program

SINK = """\
import base64, http.client, json, sinkproof
class Orders(sinkproof.Sink, sinkproof.Writer):
    contract = sinkproof.Contract(service="pubsub", guarantee="at-least-once", key="id",
        destination="projects/p/topics/orders")
    def create_writer(self, context):
        self.endpoint, self.rows = context.endpoint, []
        return self
    def write(self, row):
        try:
            self.rows.append({"data": base64.b64encode(json.dumps(row).encode()).decode()})
        except MemoryError:
            raise
    def flush(self, end_of_input):
        if self.rows and not self.post():
            raise OSError("<script>document.title = 'taken'</script>")
        self.rows = []
    def post(self):
        connection = http.client.HTTPConnection(self.endpoint, timeout=180)
        body = json.dumps({"messages": self.rows})
        connection.request("POST", "/v1/projects/p/topics/orders:publish", body)
        return connection.getresponse().status == 200
"""
CARELESS = SINK.replace("raise OSError", "print")
CHECK = ["check", "sink.py", "--jobs", "1", "--repeat", "0", "--set", "workload.poison.service=0/1"]


def run(folder, status, *words):
    done = subprocess.run(
        [program(), *words],
        cwd=folder,
        env={"SINKPROOF_REPORT": "long", **os.environ, "SINKPROOF_PYTHON": sys.executable},
        capture_output=True,
        text=True,
    )
    assert done.returncode == status, done.stdout + done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def first(tmp_path_factory):
    folder = tmp_path_factory.mktemp("first")
    (folder / "sink.py").write_text(CARELESS)
    files = [
        "--html",
        "page.html",
        "--sarif",
        "out.sarif",
        "--json",
        "out.json",
        "--stop-at",
        "any",
    ]
    (folder / "report").write_text(run(folder, 1, *CHECK, *files))
    return folder


@pytest.fixture
def failed(first, tmp_path):
    """A folder in which a check of the careless sink has failed."""
    return Path(shutil.copytree(first, tmp_path / "copy"))


def test_a_pass_lists_what_never_ran_and_keeps_its_digest(tmp_path):
    (tmp_path / "sink.py").write_text(SINK)
    report = run(tmp_path, 0, *CHECK, "--seeds", "1-8", "--coverage", "lines", "--json", "on")
    assert "never ran:  sink.py:11-12 (write: except MemoryError)" in report
    xml = (tmp_path / "lines/coverage.xml").read_text()
    assert '<line number="10" hits="1"/>' in xml and '<line number="12" hits="0"/>' in xml
    report = run(tmp_path, 0, *CHECK, "--seeds", "1-8", "--no-coverage", "--json", "off")
    assert "never ran:  not measured" in report
    on, off = (json.loads((tmp_path / name).read_text()) for name in ("on", "off"))
    assert on["runs"][0]["digest"] == off["runs"][0]["digest"]


def test_merged_shards_report_what_they_covered_together(tmp_path):
    (tmp_path / "sink.py").write_text(SINK)
    check = [*CHECK, "--seeds", "1-8", "--without-oracle", "no-leak"]
    whole = run(tmp_path, 0, *check, "--json", "whole")
    for shard in "12":
        run(tmp_path, 0, *check, "--shard", f"{shard}/2", "--json", shard)
    assert "no-leak was switched off" in whole
    assert run(tmp_path, 0, "merge", "1", "2") == run(tmp_path, 0, "merge", "whole") == whole

    result = json.loads((tmp_path / "1").read_text())
    evidence = result["evidence"][0]
    evidence["conditions"][0].update(state="not ensured", breach="too late", breach_runs=3)
    for method in evidence["check"]["methods"]:
        for line in method["lines"]:
            line[1] = line[0] == 11
    (tmp_path / "1").write_text(json.dumps(result))
    for shards in ("12", "21"):
        report = run(tmp_path, 0, "merge", *shards)
        assert "never ran:  sink.py:12 (write)\n" in report
        assert re.search(r"LIFTED: .*in 3 runs: too late", report)

    evidence["conditions"][0]["state"] = "Not ensured"
    (tmp_path / "1").write_text(json.dumps(result))
    assert run(tmp_path, 2, "merge", "1", "2") == ""


def test_a_merged_failure_keeps_its_lines(first):
    assert "ran only in the failing run: sink.py:15" in run(first, 1, "merge", "out.json")


def test_a_loss_names_the_call_and_its_lines(first):
    report = (first / "report").read_text()
    assert re.search(r"the call: flush\(\w+\) of writer\d returned although request", report)
    assert "look at: sink.py:13 (flush)" in report
    assert "ran only in the failing run: sink.py:15 (flush)" in report
    result = json.loads((first / "out.sarif").read_text())["runs"][0]["results"][0]
    assert result["locations"][0]["physicalLocation"] == {
        "artifactLocation": {"uri": "sink.py"},
        "region": {"startLine": 13},
    }
    page = (first / "page.html").read_text()
    assert "(decisive)" in page and "The nearest run that passes: without" in page
    assert f"diagram: {(first / 'page.html').as_uri()}" in report


def test_an_exception_is_located_and_stays_text(tmp_path):
    (tmp_path / "sink.py").write_text(SINK.replace("not self.post()", "(self.post() or True)"))
    report = run(tmp_path, 1, *CHECK, "--shrink-for", "0s", "--html", "folder", "--stop-at", "any")
    assert "look at: sink.py:15 (flush)" in report
    page = (tmp_path / "folder/index.html").read_text()
    assert "&lt;script&gt;" in page and "<script" not in page


def test_a_saved_failure_is_replayed_first_until_it_is_fixed(failed):
    assert re.search(r"the\s+saved\s+failure", run(failed, 1, *CHECK, "--stop-at", "any"))
    (failed / "sink.py").write_text(SINK)
    assert "saved failures were replayed, and now pass" in run(failed, 0, *CHECK, "--seeds", "1-2")


def test_a_failure_saved_with_other_flags_is_only_a_limit(failed):
    report = run(failed, 0, *CHECK, "--seeds", "1-2", "--set", "faults.kinds=order")
    assert "still fails, but only with what this check rules out" in " ".join(report.split())


def test_a_tape_that_no_longer_fits_is_not_ok(failed):
    (saved,) = (failed / "sinkproof-failures").glob("*.json")
    saved.write_text(re.sub(r"#\d+ =", "#999 =", saved.read_text()))
    (failed / "sink.py").write_text(SINK)
    assert "inconclusive: the tape no longer fits" in run(
        failed, 1, "replay", saved, "--sink", "sink.py"
    )
    assert "no longer reaches all" in run(failed, 0, *CHECK, "--seeds", "1-2")


def test_a_baseline_does_not_depend_on_shrinking(failed):
    flags = ["--baseline", "out.json", "--stop-at", "any", "--shrink-for", "0s", "--out", "other"]
    assert "0 new, 1 still there" in run(failed, 0, *CHECK, *flags)


def test_pytest_shows_progress_and_links_to_the_diagram(tmp_path):
    (tmp_path / "sink.py").write_text(CARELESS)
    (tmp_path / "test_it.py").write_text(
        "from sinkproof.testing import check\n"
        "def test_it(): check('sink.py', '--jobs', '1', '--shrink-for', '0s', '--repeat', '0',\n"
        "    '--stop-at', 'any')\n"
    )
    command = [sys.executable, "-m", "pytest", "-p", "sinkproof.pytest_plugin"]
    printed = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True).stdout
    during, _, after = printed.partition("FAILURES")
    assert "sinkproof: progress: check/Orders" in during
    assert (tmp_path / "sinkproof-failures/sink.html").as_uri() in after
