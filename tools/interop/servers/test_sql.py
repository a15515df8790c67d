"""What a SQL server adds to a check: real schemas and types, locks, kills and prepared transactions."""

from pathlib import Path

import pytest
from checks import check, example

MYSQL = example("mysql_sink.py")
POSTGRES = example("postgres_sink.py", {'"postgres"': '"postgres_server"'})
each_server = pytest.mark.parametrize("source", [MYSQL, POSTGRES], ids=["mysql", "postgres"])

DUMP = r'''r"""\restrict abc
SET statement_timeout = 0;
SELECT pg_catalog.set_config('search_path', '', false);
CREATE EXTENSION IF NOT EXISTS pgcrypto WITH SCHEMA public;
CREATE ROLE reader;
CREATE TABLE public.orders (id text NOT NULL, item text, quantity bigint,
    number bigserial, token uuid DEFAULT gen_random_uuid(), stored_at timestamptz DEFAULT now());
ALTER TABLE public.orders OWNER TO shop;
ALTER TABLE ONLY public.orders ADD CONSTRAINT orders_pkey PRIMARY KEY (id);
CREATE INDEX by_item ON public.orders USING hash (item);
GRANT SELECT ON public.orders TO reader;
\unrestrict abc
"""'''
TABLE = '"CREATE TABLE orders (id text PRIMARY KEY, item text, quantity bigint)"'


def test_postgres_takes_a_dump_that_the_model_refuses(tmp_path: Path) -> None:
    source = example("postgres_sink.py", {TABLE: DUMP})
    refusal = check(tmp_path, source, "--seeds", "1")
    assert refusal.status == 2 and "--server private" in refusal.text, refusal.text
    outcome = check(tmp_path, source, "--server", "private", "--seeds", "1-4", "--repeat", "4")
    assert outcome.status == 0, outcome.text


def test_a_statement_that_the_model_refuses_names_the_flag(tmp_path: Path) -> None:
    commit = "        self.connection.commit()\n"
    catalog = (
        '        self.connection.execute("SELECT oid FROM pg_type JOIN pg_class USING (oid)")\n'
    )
    source = example("postgres_sink.py", {commit: catalog + commit})
    assert "--server private" in check(tmp_path, source, "--seeds", "1").text
    assert check(tmp_path, source, "--server", "private", "--seeds", "1-2").status == 0


TYPED = """
import base64, json, sinkproof
ROW = {{"id": "a", "flag": True, "price": "12.50", "ratio": 0.1234567, "data": "AP8=", "code": "x",
        "day": "2024-02-29", "at": "2024-02-29T12:34:56.789012Z", "tags": {{"k": [1, None]}}}}
class Typed(sinkproof.Sink, sinkproof.Writer):
    contract = sinkproof.Contract(service="{service}", guarantee="at-least-once", key="id",
        destination="shop.typed", rows=[ROW], schema='''{schema}''')
    def create_writer(self, context):
        host, port = context.endpoint.split(":")
        import {module} as client
        self.connection = client.connect(host=host, port=int(port), user="u", autocommit=True)
        return self
    def write(self, row):
        row = row | {{"data": row["data"] and base64.b64decode(row["data"]),
                      "tags": row["tags"] and json.dumps(row["tags"]),
                      "at": row["at"] and row["at"].rstrip("Z"){change}}}
        self.connection.cursor().execute(
            "INSERT INTO shop.typed VALUES (" + ",".join(f"%({{k}})s" for k in ROW) + ")", row)
    def flush(self, end_of_input): pass
    def close(self): self.connection.close()
"""
SCHEMAS = {
    "mysql": "CREATE TABLE shop.typed (id text, flag boolean, price decimal(9, 2), ratio float,"
    " data longblob, code longtext, day date, at timestamp(6) NULL, tags json)",
    "postgres_server": "CREATE SCHEMA shop; CREATE TABLE shop.typed (id text, flag boolean, price"
    " numeric, ratio real, data bytea, code char(3), day date, at timestamptz, tags jsonb)",
}


@pytest.mark.parametrize("service", SCHEMAS)
@pytest.mark.parametrize("change", ["", ', "ratio": 0.123457'])
def test_values_are_read_back_exactly(service: str, change: str, tmp_path: Path) -> None:
    module = "pymysql" if service == "mysql" else "psycopg"
    source = TYPED.format(service=service, schema=SCHEMAS[service], module=module, change=change)
    outcome = check(tmp_path, source, "--seeds", "1-2")
    assert outcome.status == (1 if change else 0), outcome.text
    assert ("corrupt data" in outcome.text) == bool(change), outcome.text


def with_counter(source: str, between: str) -> str:
    """Each transaction also updates one row that all writers share."""
    commit = "        self.connection.commit()\n"
    counter = '        self.connection.cursor().execute("UPDATE counter SET n = n + 1")\n'
    schema = 'schema=DDL + "; CREATE TABLE counter (n int); INSERT INTO counter VALUES (0)"'
    return source.replace(commit, counter + between + commit).replace("schema=DDL", schema)


@each_server
def test_writers_wait_for_each_other_in_virtual_time(source: str, tmp_path: Path) -> None:
    source = with_counter(source, "        time.sleep(0.05)\n")
    flags = ["--set", "engine.subtasks=3", "--seeds", "1-6", "--repeat", "6", "--verbose"]
    outcome = check(tmp_path, source, *flags)
    assert outcome.status == 0 and "6 agreed" in outcome.text, outcome.text


@each_server
def test_a_lock_that_is_never_released_is_found(source: str, tmp_path: Path) -> None:
    leak = (
        "        held, self.connection = self.connection, None\n"
        "        self.held = [*getattr(self, 'held', []), held]\n"
        "        if len(self.held) == 1:\n"
        "            self.send()\n"
    )
    outcome = check(tmp_path, with_counter(source, leak), "--seeds", "1")
    if source == POSTGRES:
        assert outcome.status == 1 and "liveness" in outcome.text, outcome.text
        assert "no result yet" in outcome.text, outcome.text
    else:  # MariaDB ends the wait with an error, so the sink already fails its trial run.
        assert outcome.status == 2 and "Lock wait timeout" in outcome.text, outcome.text


@each_server
def test_a_killed_server_keeps_its_commits(source: str, tmp_path: Path) -> None:
    flags = ["--set", "model.kills=true", "--seeds", "1-10", "--repeat", "10", "--json", "r.json"]
    outcome = check(tmp_path, source, *flags)
    assert outcome.status == 0, outcome.text
    # A temporary table is lost with its session; an unlogged one only in a crash.
    if source == POSTGRES:
        unlogged = source.replace("CREATE TABLE", "CREATE UNLOGGED TABLE")
        outcome = check(tmp_path, unlogged, "--set", "model.kills=true", "--stop-at", "any")
        assert outcome.status == 1 and "is no longer visible" in outcome.text, outcome.text


def test_postgres_without_synchronous_commit_breaks_a_condition(tmp_path: Path) -> None:
    source = POSTGRES.replace("/shop", "/shop?options=-csynchronous_commit%3Doff")
    outcome = check(tmp_path, source, "--seeds", "1")
    assert outcome.status == 1 and "synchronous_commit is off" in outcome.text, outcome.text


def test_postgres_sees_at_once_that_a_large_table_loses_a_row(tmp_path: Path) -> None:
    """Such a table is read whole only at the end, which would not name the request."""
    commit = "        self.connection.commit()\n"
    delete = (
        "        self.connection.execute('DELETE FROM orders WHERE id = (SELECT min(id) FROM orders'\n"
        "            ' HAVING count(*) = 90)')\n"
    )
    flags = ["--set", "workload.records=100", "--set", "batch_size=1", "--seeds", "1"]
    outcome = check(tmp_path, POSTGRES.replace(commit, delete + commit), *flags)
    words = " ".join(outcome.text.split())
    assert outcome.status == 1 and "which destroyed the record" in words, outcome.text


@pytest.mark.parametrize("flags", [[], ["--server", "private"]], ids=["model", "server"])
def test_a_sink_that_creates_its_table_is_not_given_a_key(flags: list[str], tmp_path: Path) -> None:
    changes = {
        "orders (id text PRIMARY KEY,": "IF NOT EXISTS orders (id text,",
        "ON CONFLICT (id) DO UPDATE SET item = excluded.item, quantity = excluded.quantity": "",
        "        self.connection.cursor()": "        self.connection.execute(DDL).connection.cursor()",
        "schema=DDL": "creates_destination=True",
        '"effectively-once"': '"at-least-once"',
    }
    source = example("postgres_sink.py", changes)
    outcome = check(tmp_path, source, "--seeds", "1-30", "--set", "engine.subtasks=1", *flags)
    assert outcome.status == 0, outcome.text


def test_postgres_rejects_rows_in_a_table_that_the_sink_creates(tmp_path: Path) -> None:
    changes = {
        '"postgres"': '"postgres_server"',
        "orders (id text": "IF NOT EXISTS orders (id text",
        "        self.connection.cursor()": "        self.connection.execute(DDL).connection.cursor()",
        "schema=DDL": "creates_destination=True",
    }
    flags = ["--seeds", "1-4", "--set", "engine.subtasks=1", "--set", "batch_size=2"]
    flags += ["--set", "model.ddl=-- no tables", "--set", "workload.poison.service=1/7"]
    outcome = check(tmp_path, example("postgres_sink.py", changes), *flags)
    assert outcome.status == 0, outcome.text
    changes["            except psycopg.Oper"] = (
        "            except psycopg.IntegrityError:\n"
        "                self.close()\n"
        "                self.batch = []\n"
        "            except psycopg.Oper"
    )
    outcome = check(tmp_path, example("postgres_sink.py", changes), *flags)
    assert outcome.status == 1 and "finding: loss/" in outcome.text, outcome.text
