"""Random DML and queries on tables with defaults, generated columns, checks and foreign keys."""

import random
from collections.abc import Iterator
from typing import Any, Protocol

import grpc
from google.cloud.spanner_v1 import types

Json = dict[str, Any]

TRANSACTIONS = 25
DDL = [
    """CREATE TABLE p (k INT64 NOT NULL, s STRING(4) DEFAULT ('d'), n INT64, m NUMERIC,
       g INT64 AS (n * 2) STORED, CHECK (n IS NULL OR n BETWEEN -50 AND 50)) PRIMARY KEY (k)""",
    "CREATE UNIQUE NULL_FILTERED INDEX by_m ON p (m)",
    """CREATE TABLE c (k INT64 NOT NULL, s STRING(4) NOT NULL, n INT64,
       FOREIGN KEY (n) REFERENCES p (k)) PRIMARY KEY (k DESC, s)""",
]


class Client(Protocol):
    rng: random.Random
    session: str

    def open_database(self, project: str, ddl: list[str]) -> str: ...
    def call(self, method: str, response: Any, **request: Any) -> list[Json]: ...


def number(rng: random.Random, columns: bool) -> str:
    simple = [str(rng.randrange(-1, 6)), "@i", *(["k", "n"] if columns else [])]
    if rng.random() < 0.7:
        return rng.choice(simple)
    form = rng.choice(["{} + {}", "({} - {})", "{} * {}", "MOD({}, 3)", "IFNULL({}, {})"])
    return form.format(number(rng, columns), number(rng, columns))


def text(rng: random.Random) -> str:
    return rng.choice(["'a'", '"b"', "@s", "'\\u00e9' || @s", "UPPER('a')", "''"])


def condition(rng: random.Random) -> str:
    if rng.random() < 0.3:
        form = rng.choice(["({} OR {})", "{} AND {}", "NOT ({})"])
        return form.format(condition(rng), condition(rng))
    sign = rng.choice(["=", "!=", "<", "<=", ">", ">=", "<>"])
    return rng.choice(
        [
            f"k = {number(rng, False)}",
            f"{number(rng, True)} {sign} {number(rng, True)}",
            f"s {sign} {text(rng)}",
            f"n {sign} 1.5",
            f"n {rng.choice(['IN', 'NOT IN'])} (1, @i, {rng.choice(['2', 'NULL'])})",
            "k IN UNNEST(@list)",
            "n IS NULL",
        ]
    )


def statement(rng: random.Random) -> str:
    table = rng.choice("ppc")
    row = f"{rng.randrange(6)}, {text(rng)}, {rng.choice([number(rng, False), 'NULL'])}"
    order = f"n {rng.choice(['ASC', 'DESC'])}, k, s"
    return rng.choice(
        [
            f"INSERT INTO {table} (k, s, n) VALUES ({row})",
            # With every column: the emulator of Cloud SDK 528 clears those that are left out.
            f"INSERT OR UPDATE c (k, s, n) VALUES ({row})",
            f"INSERT OR IGNORE {table} (k, s, n) VALUES ({row})",
            f"INSERT p (k, m) VALUES ({rng.randrange(9)}, {rng.choice(['1.5', '2', 'DEFAULT'])})",
            f"UPDATE {table} SET n = {number(rng, True)} WHERE {condition(rng)}",
            f"UPDATE p SET s = {text(rng)}, m = m + NUMERIC '0.25' WHERE k = @i",
            f"DELETE FROM {table} WHERE {condition(rng)}",
            f"SELECT * FROM {table} WHERE {condition(rng)} ORDER BY {order} LIMIT 4",
            f"SELECT COUNT(*) AS total FROM {table} WHERE {condition(rng)}",
        ]
    )


def execute(client: Client, sql: str, **request: Any) -> tuple[bool, str]:
    rng = client.rng
    params = {"i": str(rng.randrange(6)), "s": rng.choice("ab"), "list": ["1", "4"]}
    integer = {"code": "INT64"}
    param_types = {
        "i": integer,
        "s": {"code": "STRING"},
        "list": {"code": "ARRAY", "array_element_type": integer},
    }
    try:
        [result] = client.call(
            "ExecuteSql", types.ResultSet, sql=sql, params=params, param_types=param_types, **request
        )
    except grpc.RpcError as error:
        return False, f"{error.code().name}: {sql} {params}"
    count = result.get("stats", {}).get("rowCountExact")
    fields = result["metadata"].get("rowType", {}).get("fields")
    return True, f"{count} {result.get('rows')} {fields}: {sql} {params}"


def run(client: Client, project: str) -> Iterator[str]:
    client.session = client.open_database(project, DDL)
    for _ in range(TRANSACTIONS):
        [begun] = client.call("BeginTransaction", types.Transaction, options={"read_write": {}})
        succeeded = True
        for seqno in range(1, 5):
            if succeeded:
                succeeded, line = execute(
                    client, statement(client.rng), transaction={"id": begun["id"]}, seqno=seqno
                )
                yield line
        ending = "Commit" if succeeded and client.rng.random() < 0.8 else "Rollback"
        client.call(ending, types.CommitResponse, transaction_id=begun["id"])
        for table in "pc":
            yield execute(client, f"SELECT * FROM {table} ORDER BY k, s")[1]
