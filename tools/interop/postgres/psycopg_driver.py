"""Runs a script (scripts.py) with psycopg, and prints a line for each of its lines.

Usage: psycopg_driver.py SCRIPT [HOST:PORT]. Two cases of real lock waits follow the script.
"""

import os
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from decimal import Decimal
from pathlib import Path
from typing import Any
from uuid import UUID

import psycopg
from scripts import SESSIONS

TYPES: dict[str, Callable[[str], object]] = {
    "-": lambda _: None,
    "i": int,
    "l": int,
    "s": str,
    "f": float,
    "n": Decimal,
    "b": lambda text: text == "true",
    "t": datetime.fromisoformat,
    "y": bytes.fromhex,
    "u": UUID,
}


def execute(cursor: Any, mode: str, sql: str, fields: list[str]) -> str:
    if mode == "copy":
        with cursor.copy(sql) as copy:
            copy.write("".join(line.replace("|", "\t") + "\n" for line in fields))
        return str(cursor.rowcount)
    values = [TYPES[field[0]](field[1:]) for field in fields]
    count = sql.count("?")
    sql = sql.replace("?", "%s")
    if mode == "batch":
        cursor.executemany(sql, [values[i : i + count] for i in range(0, len(values), count)])
        return str(cursor.rowcount)
    cursor.execute(sql, values or None)
    if cursor.description is None:
        return str(cursor.statusmessage)
    columns = [(column.name, column.type_code) for column in cursor.description]
    return f"{cursor.statusmessage} {columns} {cursor.fetchall()}"


def first_error(error: psycopg.Error) -> psycopg.Error:
    """If the results of a pipeline arrive apart, psycopg raises a later one over the first."""
    earlier = error.__context__
    if isinstance(error, psycopg.errors.PipelineAborted) and isinstance(earlier, psycopg.Error):
        return first_error(earlier)
    return error


def run(connection: Any, sql: str, mode: str = "one", fields: list[str] | None = None) -> str:
    try:
        result = execute(connection.cursor(), mode, sql, fields or [])
    except psycopg.Error as error:
        result = f"ERROR {first_error(error).sqlstate or error}"
    return f"{result} {connection.info.transaction_status.name}"


def wait_for_locks(first: Any, second: Any) -> None:
    upsert = "INSERT INTO w VALUES ({}, 1) ON CONFLICT (k) DO UPDATE SET v = w.v + 1 RETURNING v"
    run(first, "CREATE TABLE w (k int PRIMARY KEY, v int)")
    for connection in (first, second):
        run(connection, "SET lock_timeout = 0; COMMIT; BEGIN")
    with ThreadPoolExecutor() as pool:
        run(first, upsert.format(1))
        waiting = pool.submit(run, second, upsert.format(1))
        time.sleep(0.2)
        print("waits:", not waiting.done(), run(first, "COMMIT; BEGIN"), waiting.result())
        run(first, upsert.format(2))
        waiting = pool.submit(run, second, upsert.format(2))
        time.sleep(0.2)
        results = [run(first, upsert.format(1)), waiting.result()]
        print("deadlock:", [result for result in results if result.startswith("ERROR")])
    for connection in (first, second):
        run(connection, "ROLLBACK")
    run(first, "DROP TABLE w")


def main() -> None:
    url = f"postgresql://test@{sys.argv[2] if sys.argv[2:] else os.environ['SINKPROOF_ENDPOINT']}"
    sessions = [
        psycopg.connect(url, dbname="postgres", autocommit=True, options="-c lock_timeout=5ms")
        for _ in range(SESSIONS)
    ]
    for line in Path(sys.argv[1]).read_text().splitlines():
        session, mode, sql, *fields = line.split("\t")
        print("=", run(sessions[int(session)], sql, mode, fields))
    wait_for_locks(sessions[0], sessions[1])


if __name__ == "__main__":
    main()
