"""Seeded calls for compare.py: a random schema, then commits, BatchWrites and reads.

Compared: every row that is read, whether each write succeeded, and the status code of a write of
one row with at most one defect. Where there are several, either side may report any of them.
"""

import json
import random
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import grpc
import spanner_statements
from google.cloud import spanner_admin_database_v1 as databases
from google.cloud import spanner_admin_instance_v1 as instances
from google.cloud.spanner_v1 import types
from google.protobuf import json_format

EMULATOR = [
    "{sdk}/bin/cloud_spanner_emulator/emulator_main",
    "--host_port=127.0.0.1:{port}",
]
STEPS = 80
SINK_QUERIES = Path(__file__).parents[3] / "sinks/spanner/schema.c"

Json = dict[str, Any]

SINGLE_USE: Json = {"single_use_transaction": {"read_write": {}}}
CODE_NAMES = {code.value[0]: code.name for code in grpc.StatusCode}
KEY_VALUES: dict[str, list[Any]] = {
    "INT64": [
        "-9223372036854775808",
        "-1",
        "0",
        "7",
        "007",
        "10",
        "9223372036854775807",
    ],
    "STRING(3)": ["", "a", "a\0", "ab", "é€😀", "B"],
    "BYTES(3)": ["", "AA==", "AAA=", "/w==", "YWJj", "+A=="],
    "BOOL": [False, True],
    "FLOAT64": ["-Infinity", -1.5, 0.0, 1e-300, 2.0, "Infinity"],
    "DATE": ["0001-01-01", "2024-02-29", "9999-12-31"],
    "TIMESTAMP": [
        "1969-12-31T23:59:59Z",
        "2024-01-01T00:00:00Z",
        "2024-01-01T00:00:00.50Z",
        "2024-01-01T00:00:00.000000001Z",
    ],
    "NUMERIC": [
        "-10",
        "-9.5",
        "0",
        "1.50",
        "1.5",
        "15e2",
        "99999999999999999999999999999.999999999",
    ],
}
VALUES: dict[str, list[Any]] = KEY_VALUES | {
    "FLOAT32": [0.5, "NaN"],
    "JSON": ['{"a":[1,null]}', "true"],
    "ARRAY<INT64>": [[], ["1", None, "-3"]],
    "ARRAY<STRING(2)>": [[], ["ab", ""]],
}
INVALID: dict[str, list[Any]] = {
    "INT64": ["x", "9223372036854775808", 1.0],
    "STRING(3)": ["abcd", True],
    "BYTES(3)": ["YWJjZA==", "!"],
    "BOOL": ["true"],
    "FLOAT64": ["one"],
    "DATE": ["2023-02-29"],
    "TIMESTAMP": ["2024-01-01T00:00:00+01:00"],
    "NUMERIC": ["1e40", "0.0000000001"],
    "FLOAT32": ["one"],  # the emulator of Cloud SDK 528 accepts a boolean
    "JSON": ["{"],
    "ARRAY<INT64>": ["1", ["x"]],
    "ARRAY<STRING(2)>": [["abc"]],
}


@dataclass
class Table:
    name: str
    keys: dict[str, str]
    others: dict[str, str]


class Sequence:
    """Three tables, each interleaved in the one before, and few keys, so that writes collide."""

    def __init__(self, channel: grpc.Channel, seed: int) -> None:
        self.channel = channel
        self.rng = rng = random.Random(seed)
        keys = [(f"k{i}", rng.choice(list(KEY_VALUES))) for i in range(3)]
        order = [name + rng.choice(["", " DESC"]) for name, _ in keys]
        self.key_values = {
            name: rng.sample([*KEY_VALUES[kind], None], 3) for name, kind in keys
        }
        self.tables = [
            Table(
                f"T{i}",
                dict(keys[: i + 1]),
                {name: rng.choice(list(VALUES)) for name in "ab"},
            )
            for i in range(3)
        ]
        ddl = []
        for i, table in enumerate(self.tables):
            columns = "".join(
                f"{name} {kind}, " for name, kind in (table.keys | table.others).items()
            )
            action = rng.choice(["CASCADE", "CASCADE", "NO ACTION"])
            parent = f", INTERLEAVE IN PARENT T{i - 1} ON DELETE {action}" if i else ""
            ddl.append(
                f"CREATE TABLE {table.name} ({columns}n INT64 NOT NULL, CHECK (n >= 0)) PRIMARY KEY ({', '.join(order[: i + 1])}){parent}"
            )
        ddl.append(
            f"CREATE {rng.choice(['', 'UNIQUE'])} INDEX by_n ON T{rng.randrange(3)} (n) STORING (a)"
        )
        self.session = self.open_database(f"projects/p{seed}", ddl)

    def send(self, path: str, kind: Any, request: Json) -> list[bytes]:
        encoded = json_format.ParseDict(request, kind.pb()()).SerializeToString()
        return list(
            self.channel.unary_stream(f"/google.spanner.{path}")(encoded, timeout=60)
        )

    def open_database(self, project: str, ddl: list[str]) -> str:
        instance = {
            "config": f"{project}/instanceConfigs/emulator-config",
            "node_count": 1,
        }
        self.send(
            "admin.instance.v1.InstanceAdmin/CreateInstance",
            instances.CreateInstanceRequest,
            {"parent": project, "instance_id": "inst", "instance": instance},
        )
        self.send(
            "admin.database.v1.DatabaseAdmin/CreateDatabase",
            databases.CreateDatabaseRequest,
            {
                "parent": f"{project}/instances/inst",
                "create_statement": "CREATE DATABASE db",
                "extra_statements": ddl,
            },
        )
        [session] = self.send(
            "v1.Spanner/CreateSession",
            types.CreateSessionRequest,
            {"database": f"{project}/instances/inst/databases/db"},
        )
        return str(types.Session.deserialize(session).name)

    def call(self, method: str, response: Any, **request: Any) -> list[Json]:
        kind = getattr(types, method.removeprefix("Streaming") + "Request")
        parts = self.send(
            f"v1.Spanner/{method}", kind, request | {"session": self.session}
        )
        return [
            json_format.MessageToDict(response.pb().FromString(part)) for part in parts
        ]

    def key(self, table: Table) -> list[Any]:
        return [self.rng.choice(self.key_values[name]) for name in table.keys]

    def key_set(self, table: Table) -> Json:
        rng = self.rng
        if rng.random() < 0.6:
            return {"keys": [self.key(table) for _ in range(rng.randint(1, 2))]}
        # Spanner deletes only ranges whose ends differ in their last part alone.
        size = rng.randint(1, len(table.keys))
        start = self.key(table)[:size]
        end = [*start[:-1], self.key(table)[size - 1]]
        return {
            "ranges": [
                {
                    rng.choice(["start_closed", "start_open"]): start,
                    rng.choice(["end_closed", "end_open"]): end,
                }
            ]
        }

    def row(self, table: Table) -> Json:
        row = dict(zip(table.keys, self.key(table), strict=True)) | {
            "n": str(self.rng.randrange(12))
        }
        return row | {
            name: self.rng.choice([*VALUES[kind], None])
            for name, kind in table.others.items()
            if self.rng.random() < 0.7
        }

    def mutation(self) -> Json:
        table = self.rng.choice(self.tables)
        operation = self.rng.choice(
            ["insert", "update", "replace", "delete", *["insert_or_update"] * 4]
        )
        if operation == "delete":
            return {operation: {"table": table.name, "key_set": self.key_set(table)}}
        row = self.row(table)
        return {
            operation: {
                "table": self.rng.choice([table.name, table.name.lower()]),
                "columns": list(row),
                "values": [list(row.values())],
            }
        }

    def defective_mutation(self) -> Json:
        table = self.tables[0]
        invalid = {"a": self.rng.choice(INVALID[table.others["a"]])}
        defects: list[Json] = [
            invalid,
            invalid,
            {"n": None},
            {"n": "-1"},
            {"unknown": "1"},
            {"N": "1"},
            {},
        ]
        defect = self.rng.choice(defects)
        row = self.row(table) | {"n": "99"} | defect
        values = list(row.values())[: None if defect else -1]
        return {
            "insert_or_update": {
                "table": table.name,
                "columns": list(row),
                "values": [values],
            }
        }

    def commit(self, mutations: list[Json], transaction: Json) -> str:
        try:
            self.call(
                "Commit", types.CommitResponse, mutations=mutations, **transaction
            )
            status = "OK"
        except grpc.RpcError as error:
            status = error.code().name if len(mutations) == 1 else "failed"
        return f"{status}: commit {json.dumps(mutations)}"

    def batch_write(self, mutations: list[Json]) -> list[str]:
        """An emulator that lacks BatchWrite commits each group by itself."""
        groups = [{"mutations": [each]} for each in mutations]
        try:
            parts = self.call(
                "BatchWrite", types.BatchWriteResponse, mutation_groups=groups
            )
        except grpc.RpcError as error:
            if error.code() != grpc.StatusCode.UNIMPLEMENTED or error.details():
                raise
            return [self.commit([each], SINGLE_USE) for each in mutations]
        codes = {
            i: part.get("status", {}).get("code", 0)
            for part in parts
            for i in part["indexes"]
        }
        return [
            f"{CODE_NAMES[codes[i]]}: commit {json.dumps([each])}"
            for i, each in enumerate(mutations)
        ]

    def read(self, table: Table, **request: Any) -> tuple[str, Json]:
        parts = self.call(
            "StreamingRead",
            types.PartialResultSet,
            table=table.name,
            columns=[*table.keys, *table.others, "n"],
            **request,
        )
        values = [value for part in parts for value in part.get("values", [])]
        return (
            f"read {table.name} {request}: {values} {parts[0]['metadata']['rowType']}",
            parts[0]["metadata"],
        )

    def step(self) -> Iterator[str]:
        draw, table = self.rng.random(), self.rng.choice(self.tables)
        mutations = [self.mutation() for _ in range(self.rng.choice([1, 1, 2, 3]))]
        if draw < 0.6:
            yield self.commit(
                [self.defective_mutation()] if draw < 0.1 else mutations, SINGLE_USE
            )
        elif draw < 0.8:
            line, metadata = self.read(
                table,
                key_set=self.key_set(table),
                limit=self.rng.choice([0, 2]),
                transaction={"begin": {"read_write": {}}},
            )
            yield line
            yield self.commit(
                mutations, {"transaction_id": metadata["transaction"]["id"]}
            )
        else:
            yield from self.batch_write(mutations)
        for each in self.tables:
            yield f"{self.read(each, key_set={'all': True})[0]} after {json.dumps(mutations)}"

    def schema(self) -> Iterator[str]:
        """The sink's own queries, which the model only recognises, on a real SQL engine."""
        for literals in re.findall(
            r"_query\[\] =(.*?);", SINK_QUERIES.read_text(), re.DOTALL
        ):
            sql = "".join(re.findall(r'"(.*)"', literals))
            [result] = self.call("ExecuteSql", types.ResultSet, sql=sql)
            yield f"{sorted(row for row in result['rows'] if row[0] == '')}: {sql}"


def run(address: str, seed: int) -> Iterator[str]:
    with grpc.insecure_channel(address) as channel:
        sequence = Sequence(channel, seed)
        yield from sequence.schema()
        for _ in range(STEPS):
            yield from sequence.step()
        yield from spanner_statements.run(sequence, f"projects/sql{seed}")
