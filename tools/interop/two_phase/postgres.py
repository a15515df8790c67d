"""Runs the database script on a private PostgreSQL server, with one session per active branch."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import psycopg2  # type: ignore[import-untyped]
from sequences import Run

ERRORS = {
    "55P03": "ABORTED",  # lock_not_available
    "25P02": "ABORTED",  # in_failed_sql_transaction
    "42704": "NOT_FOUND",  # undefined_object
}
UPSERT = "INSERT INTO t VALUES (%s, %s) ON CONFLICT (k) DO UPDATE SET v = excluded.v;"


class Postgres:
    """As in a JDBC XA driver, the mapping from an active xid to its session is the client's."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.main = self.connect()
        self.sessions: dict[str, Any] = {}
        self.main.execute("CREATE TABLE t (k text UNIQUE, v int)")

    def connect(self) -> Any:
        connection = psycopg2.connect(
            host=str(self.folder), port=5432, user="test", dbname="postgres"
        )
        connection.autocommit = True
        return connection.cursor()

    def query(self, sql: str, *arguments: str) -> list[str]:
        self.main.execute(sql, arguments)
        return [str(row[0]) for row in self.main.fetchall()]

    def prepared(self, prefix: str = "") -> list[str]:
        return self.query("SELECT gid FROM pg_prepared_xacts WHERE starts_with(gid, %s)", prefix)

    def disconnect(self, xid: str) -> None:
        connection = self.sessions.pop(xid).connection
        backend = str(connection.get_backend_pid())
        connection.close()
        while self.query("SELECT pid FROM pg_stat_activity WHERE pid = %s", backend):
            pass

    def end_session(self, xid: str, command: str) -> str:
        if xid not in self.sessions:
            return "NOT_FOUND"
        self.sessions[xid].execute(command)
        self.disconnect(xid)
        return "OK"

    def execute(self, words: list[str]) -> str:
        fields: list[str] = []
        match words:
            case ["restart"]:
                for xid in list(self.sessions):
                    self.disconnect(xid)
            case ["reset"]:
                for xid in [*self.sessions, *self.prepared()]:
                    self.execute(["Rollback", xid])
                self.main.execute("TRUNCATE t")
            case ["Begin", xid]:
                if xid in self.sessions or xid in self.prepared():
                    return "ALREADY_EXISTS"
                self.sessions[xid] = self.connect()
                self.sessions[xid].execute("BEGIN")
            case ["Upsert", xid, _, rows]:
                session = self.main if xid == "-" else self.sessions.get(xid)
                if session is None:
                    return "NOT_FOUND"
                cells = [
                    None if cell == "-" else cell for cell in rows.replace(":", ",").split(",")
                ]
                session.execute(UPSERT * (len(cells) // 2), cells)
            case ["Prepare", xid]:
                return self.end_session(xid, f"PREPARE TRANSACTION '{xid}'")
            case ["Commit", xid, "1"]:
                return self.end_session(xid, "COMMIT")
            case ["Commit", xid, "0"]:
                self.main.execute("COMMIT PREPARED %s", [xid])
            case ["Rollback", xid] if xid in self.sessions:
                return self.end_session(xid, "ROLLBACK")
            case ["Rollback", xid]:
                self.main.execute("ROLLBACK PREPARED %s", [xid])
            case ["Recover", prefix]:
                fields = self.prepared(prefix.strip("-"))
            case ["Select", _, key]:
                fields = self.query("SELECT count(*) FROM t WHERE k = %s", key)
            case ["read", _]:
                fields = self.query("SELECT v FROM t")
            case _:
                raise ValueError(words)
        return " ".join(["OK", *fields])

    def run(self, line: str) -> str:
        try:
            return self.execute(line.split())
        except psycopg2.Error as error:
            return ERRORS.get(error.pgcode or "", str(error))


@contextmanager
def start(folder: Path) -> Iterator[Run]:
    """The server listens only on a Unix socket in the folder."""
    programs = max(Path("/usr/lib/postgresql").glob("*/bin/initdb")).parent
    user = "postgres" if os.geteuid() == 0 else None  # PostgreSQL does not run as root.
    if user:
        shutil.chown(folder, user)

    def call(program: str, *arguments: str) -> None:
        command = [str(programs / program), "-D", "data", *arguments]
        subprocess.run(command, cwd=folder, user=user, check=True, stdout=subprocess.DEVNULL)

    settings = "-c max_prepared_transactions=8 -c lock_timeout=1 -c autovacuum=off"
    call("initdb", "--no-sync", "--auth=trust", "--username=test")
    call("pg_ctl", "start", "-l", "log", "-o", f"-F -h '' -p 5432 -k {folder} {settings}")
    try:
        yield Postgres(folder).run
    finally:
        call("pg_ctl", "stop", "-m", "immediate")
