"""`serve` and `judge` with real servers."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from checks import EXAMPLES, Outcome

import sinkproof.server

PYTHON = os.environ["SINKPROOF_PYTHON"]
ROWS = [{"id": f"order-{number}", "quantity": number} for number in range(6)]
TABLE = "schema=CREATE TABLE orders (id varchar(20), quantity int{})"
KEYED = TABLE.format(", PRIMARY KEY (id)")

# Each defines write(row). The loop below calls it until it returns.
WRITERS = {
    "mysql": """
import pymysql
def write(row):
    with pymysql.connect(host=host, port=int(port)) as db, db.cursor() as cursor:
        cursor.execute("REPLACE INTO orders VALUES (%(id)s, %(quantity)s)", row)
        db.commit()
""",
    "postgres_server": """
import psycopg
def write(row):
    with psycopg.connect(os.environ["SINKPROOF_POSTGRES_URL"]) as db:
        db.execute("DELETE FROM orders WHERE id = %(id)s", row)
        db.execute("INSERT INTO orders VALUES (%(id)s, %(quantity)s)", row)
""",
    "mongodb": """
import pymongo
def write(row):
    with pymongo.MongoClient(host, int(port), serverSelectionTimeoutMS=2000) as db:
        db.shop.orders.replace_one({"_id": row["id"]}, row, upsert=True)
""",
    "webhook": """
import http.client
def write(row):
    connection = http.client.HTTPConnection(host, int(port))
    connection.request("POST", "/orders", json.dumps(row), {"Idempotency-Key": row["id"]})
    assert connection.getresponse().status < 300
""",
}
CLIENT = """
import json, os, time
host, port = os.environ["SINKPROOF_ENDPOINT"].split(":")
{writer}
for line in open("{rows}"):
    for attempt in range({attempts}):
        try:
            write(json.loads(line))
            break
        except Exception:
            time.sleep(0.01 * 2**attempt)
"""
FLAGS = {
    "mysql": ["--service", "mysql", "--create", KEYED, "--destination", "orders"],
    "postgres_server": ["--server", "private", "--create", KEYED, "--destination", "orders"],
    "mongodb": ["--service", "mongodb", "--destination", "shop.orders"],
    "webhook": ["--service", str(EXAMPLES / "webhook_sink.py"), "--destination", "orders"],
}


def sinkproof_in(folder: Path, *words: str) -> Outcome:
    done = subprocess.run(
        [os.environ["SINKPROOF"], *words], cwd=folder, capture_output=True, text=True, check=False
    )
    return Outcome(done.returncode, done.stdout + done.stderr)


def save(path: Path, rows: list[dict]) -> None:
    path.write_text("".join(json.dumps(row) + "\n" for row in rows))


def serve(folder: Path, kind: str, *flags: str, attempts: int = 9, written=None) -> Outcome:
    if kind == "mongodb" and shutil.which("mongod") is None:
        pytest.skip("mongod is not on the PATH")
    if not (folder / "rows.jsonl").exists():
        save(folder / "rows.jsonl", ROWS)
    if written is not None:
        save(folder / "written.jsonl", written)
    rows = "rows.jsonl" if written is None else "written.jsonl"
    client = CLIENT.format(writer=WRITERS[kind], attempts=attempts, rows=rows)
    judging = ["--expect", "rows.jsonl", "--key", "id", "--compare", "all", "--no-reduce"]
    command = ["--", PYTHON, "-c", client]
    return sinkproof_in(folder, "serve", *FLAGS[kind], *judging, *flags, *command)


@pytest.mark.parametrize("kind", WRITERS)
def test_a_client_that_retries_passes(kind: str, tmp_path: Path) -> None:
    outcome = serve(tmp_path, kind, "--guarantee", "effectively-once", "--seeds", "1-6")
    assert outcome.status == 0, outcome.text


@pytest.mark.parametrize("kind", WRITERS)
def test_a_client_that_ignores_an_error_loses_that_row(kind: str, tmp_path: Path) -> None:
    fault = "server.write#2=transient_error" if kind != "webhook" else "RoundTrip#2=request_lost"
    outcome = serve(tmp_path, kind, "--faults", fault, attempts=1)
    assert outcome.status == 1 and "data loss" in outcome.text, outcome.text


def test_a_lost_response_to_a_commit_duplicates_in_mysql_and_the_history_shows_it_again(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(
        FLAGS, "mysql", [it.replace(KEYED, TABLE.format("")) for it in FLAGS["mysql"]]
    )
    flags = ["--guarantee", "effectively-once", "--faults", "server.commit#2=lost_after"]
    outcome = serve(tmp_path, "mysql", *flags, "--history", "h")
    assert outcome.status == 1 and "duplicate" in outcome.text and "order-1" in outcome.text
    again = sinkproof_in(tmp_path, "judge", "h")
    assert again.status == 1 and "order-1" in again.text, again.text
    assert sinkproof_in(tmp_path, "judge", "h", "--guarantee", "at-least-once").status == 0


def test_rows_survive_a_kill_of_the_server(tmp_path: Path) -> None:
    outcome = serve(tmp_path, "postgres_server", "--faults", "server.commit#3=killed_after")
    assert outcome.status == 0, outcome.text


def test_what_the_model_of_postgres_refuses_names_the_flag(tmp_path: Path) -> None:
    schema = "postgres=CREATE TABLE orders (id text REFERENCES others (id))"
    assert (
        "--server private" in sinkproof_in(tmp_path, "serve", "--create", schema, "--", "true").text
    )
    client = "import os, psycopg; psycopg.connect(os.environ['SINKPROOF_POSTGRES_URL']).execute('VACUUM')"
    assert "--server private" in sinkproof_in(tmp_path, "serve", "--", PYTHON, "-c", client).text


def test_an_update_is_seen(tmp_path: Path) -> None:
    changes = [{"id": "a", "quantity": 1}, {"id": "a", "quantity": 2}]
    save(tmp_path / "rows.jsonl", changes)
    flags = ["--changelog", "upserts", "--faults", "none"]
    assert serve(tmp_path, "postgres_server", *flags).status == 0
    outcome = serve(tmp_path, "postgres_server", *flags, written=changes[::-1])
    assert outcome.status == 1 and "latest-per-key" in outcome.text, outcome.text


def test_a_table_refuses_the_rejected_rows(tmp_path: Path) -> None:
    save(tmp_path / "rejected.jsonl", ROWS[2:3])
    flags = ["--rejected-rows", "rejected.jsonl", "--on-failure", "drop", "--faults", "none"]
    outcome = serve(tmp_path, "postgres_server", *flags, attempts=1)
    assert outcome.status == 0 and "writes 5" in outcome.text, outcome.text


def test_the_control_routes_have_a_port_of_their_own_in_front_of_mysql(tmp_path: Path) -> None:
    client = CLIENT.format(writer=WRITERS["mysql"], attempts=1, rows=tmp_path / "row")
    with sinkproof.server.Server(*FLAGS["mysql"], "--key", "id") as server:
        for row in ROWS[:2]:
            server.reset(faults="none")
            save(tmp_path / "row", [row])
            with server.writing([row]):
                environment = os.environ | server.environment
                subprocess.run([PYTHON, "-c", client], env=environment, check=True)


@pytest.mark.parametrize(
    ("flags", "message"),
    [
        (["--service", "mysql"], "needs --destination"),
        (["--service", "oracle", "--destination", "t"], "allowed: mysql"),
        (["--server", "mysql://root@db.invalid:3306", "--destination", "t"], "127.0.0.1"),
        (["--service", "mysql", "--destination", "t", "--create", "schema=CREATE TABEL"], "TABEL"),
    ],
)
def test_wrong_flags_are_refused(flags: list[str], message: str, tmp_path: Path) -> None:
    outcome = sinkproof_in(tmp_path, "serve", *flags, "--", "true")
    assert outcome.status == 2 and message in outcome.text, outcome.text
