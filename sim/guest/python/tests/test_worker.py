"""The processes of a worker, and `check_worker`, with a push endpoint that needs no library."""

import sys
from pathlib import Path

import pytest

from sinkproof.testing import check_project, check_worker
from sinkproof.worker import libraries

WORKER = """
import http.client, http.server, json, os, subprocess, threading, time

class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        data = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["message"]["data"]
        status = 404
        if self.path == "/in":
            pubsub = http.client.HTTPSConnection("pubsub.googleapis.com", timeout=20)
            body = json.dumps({"messages": [{"data": data}]})
            pubsub.request("POST", "/v1/projects/p/topics/out:publish", body)
            status = pubsub.getresponse().status
        self.send_response(int(os.getenv("ALWAYS", status)))
        self.end_headers()

exec(os.getenv("FIRST", ""))
http.server.HTTPServer(("127.0.0.1", 5000), Handler).serve_forever()
"""
FLAGS = ["--jobs", "1", "--shrink-for", "0s", "--repeat", "1", "--push", "/in"]


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("worker.py").write_text(WORKER)
    Path("rows.jsonl").write_text('{"id": "row-{n}"}\n')


@pytest.mark.parametrize("command", ["worker.py", ["sh", "-c", f"{sys.executable} worker.py; :"]])
def test_each_attempt_has_fresh_files_and_a_moving_clock(command: str | list[str]) -> None:
    first = """
assert ("sinkproof.worker.fork_server" in os.sys.modules) == (os.getpid() == os.getpgrp())
open("lock", "x").close()
assert time.time() < time.time()
end = time.monotonic() + 0.0005
while time.monotonic() < end:
    threading.Thread().start()
subprocess.run(["sleep", "3"], check=True)
assert 3 <= time.monotonic() - end < 4
"""
    flags = [*FLAGS, "--seeds", "1-2"]
    report = check_worker(command, *flags, records="rows.jsonl", env={"FIRST": first})
    assert "pushes to http://localhost:5000/in" in report
    assert not Path("lock").exists()


def test_later_attempts_come_from_a_branch_of_one_server() -> None:
    first = """
if not os.path.exists(os.environ["SINKPROOF_START_CACHE"] + "/imports.new"):
    process = "self"
    for ancestor in ("branch", "server"):
        process = open(f"/proc/{process}/stat").read().rpartition(")")[2].split()[1]
        assert os.path.samefile(f"/proc/{process}/exe", "/proc/self/exe"), ancestor
"""
    flags = [*FLAGS, "--seeds", "1-2"]
    assert "no finding" in check_worker(
        "worker.py", *flags, records="rows.jsonl", env={"FIRST": first}
    )


def test_a_loss_fails_the_test() -> None:
    flags = [*FLAGS, "--stop-at", "any"]
    with pytest.raises(AssertionError, match="finding: loss/"):
        check_worker("worker.py", *flags, records="rows.jsonl", env={"ALWAYS": "200"})


def test_a_wrong_path_is_no_verdict() -> None:
    with pytest.raises(RuntimeError, match=r"POST / on port 5000 got status 404 \(--push"):
        check_worker("worker.py", records="rows.jsonl")


def test_libraries_are_found_through_the_workers_own_modules() -> None:
    Path("app").mkdir()
    Path("app/web.py").write_text("import flask, unknown\nfrom . import store")
    Path("app/store.py").write_text("def store():\n    from google.cloud import bigquery")
    command = ["-m", "gunicorn", "--bind=:8080", "app.web:app"]
    assert libraries.find(command)[1] == ["gunicorn", "flask", "google.cloud.bigquery"]
    assert libraries.find([*command, "-k", "gevent"])[1] == []


def test_a_check_of_the_project_has_its_variables_and_accepted_findings(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    Path("sinkproof.yaml").write_text(
        "checks:\n"
        "  deaf: {command: python worker.py, records: rows.jsonl, env: {ALWAYS: 204}}\n"
        "  other: {command: absent}\n"
    )
    Path("tests").mkdir()
    monkeypatch.chdir("tests")
    arguments = ["deaf", *FLAGS, "--seeds", "1"]
    with pytest.raises(AssertionError, match="finding: loss/"):
        check_project(*arguments)
    Path("../deaf.accepted.txt").write_text(
        "loss/Publish/error-ignored  known\nloss/Publish/transient-error-ignored  known\n"
    )
    assert "except for 2 accepted" in check_project(*arguments)
