"""Sinks on confluent-kafka that store typed and nested values with fastavro and pyarrow."""

import io
import json
from decimal import Decimal
from typing import Any

import fastavro  # type: ignore[import-not-found,unused-ignore]
from confluent_kafka import Producer  # type: ignore[import-not-found,unused-ignore]

import sinkproof
from sinkproof import Row

ROWS: list[Row] = [
    {
        "id": "order",
        "at": 1709208000123,
        "day": 19782,
        "price": "1.50",
        "weight": 0.1,
        "labels": {"a": [1, None], "b": []},
        "grid": [[1], [], [2, 3]],
        "either": "text",
    },
    {"id": "order", "at": -1, "day": 0, "price": "-20.00", "weight": 3, "labels": {}},
]
LONGS = {"type": "array", "items": ["null", "long"]}
AVRO_TYPES = {
    "id": "string",
    "at": {"type": "long", "logicalType": "timestamp-millis"},
    "day": {"type": "int", "logicalType": "date"},
    "price": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2},
    "weight": "float",
    "labels": {"type": "map", "values": LONGS},
    "grid": ["null", {"type": "array", "items": LONGS}],
    "either": ["long", "null", "string"],
}


class Json(sinkproof.Sink, sinkproof.Writer):
    contract = sinkproof.Contract(
        service="kafka", guarantee="at-least-once", destination="orders", key="id", rows=ROWS
    )

    def create_writer(self, context: sinkproof.Context) -> sinkproof.Writer:
        self.producer = Producer({"bootstrap.servers": context.endpoint})
        self.results: list[Any] = []
        return self

    def write(self, row: Row) -> None:
        results = self.results
        self.producer.produce("orders", self.pack(row), on_delivery=lambda e, _: results.append(e))

    def flush(self, end_of_input: bool) -> None:
        if self.producer.flush(60) or any(self.results):
            raise OSError("not produced")

    def close(self) -> None:
        self.producer.purge()
        del self.producer

    def pack(self, row: Row) -> bytes:
        return json.dumps(row).encode()


class Avro(Json):
    def pack(self, row: Row) -> bytes:
        fields = [{"name": name, "type": kind} for name, kind in AVRO_TYPES.items()]
        schema = {"type": "record", "name": "Order", "fields": fields}
        file = io.BytesIO()
        fastavro.writer(file, schema, [{**row, "price": Decimal(row["price"])}])
        return file.getvalue()


class Parquet(Json):
    def pack(self, row: Row) -> bytes:
        import pyarrow as pa  # type: ignore[import-not-found,unused-ignore]
        from pyarrow import parquet

        types = {
            "id": pa.string(),
            "at": pa.timestamp("ms"),
            "day": pa.date32(),
            "price": pa.decimal128(9, 2),
            "weight": pa.float32(),
            "labels": pa.map_(pa.string(), pa.list_(pa.int64())),
            "grid": pa.list_(pa.list_(pa.int64())),
            "either": pa.string(),
        }
        rows = [{**row, "price": Decimal(row["price"])}]
        file = io.BytesIO()
        parquet.write_table(pa.Table.from_pylist(rows, pa.schema(types)), file)
        return file.getvalue()


class CutsMilliseconds(Avro):
    def pack(self, row: Row) -> bytes:
        return super().pack({**row, "at": row["at"] // 1000 * 1000})


class DropsNullItems(Parquet):
    def pack(self, row: Row) -> bytes:
        labels = {name: [n for n in items if n] for name, items in row["labels"].items()}
        return super().pack({**row, "labels": labels})
