"""Check BigQuery's and Cloud Storage's REST calls with Google's Python clients, and the readers of
Parquet, Avro, CSV and JSON against files that pyarrow, fastavro and Python write.

Usage, under `sinkproof serve` with a short job_time: calls.py [SEEDS]
"""

import csv
import datetime
import decimal
import gzip
import io
import json
import os
import random
import sys
from collections.abc import Callable
from typing import Any

import fastavro
import pyarrow as pa
import pyarrow.parquet as pq
from google.api_core import exceptions
from google.auth.credentials import AnonymousCredentials
from google.cloud import bigquery, storage

assert "SINKPROOF_ENDPOINT" in os.environ, "run this under sinkproof serve"
client = bigquery.Client(project="p", credentials=AnonymousCredentials())
Field = bigquery.SchemaField
Rows = list[dict[str, Any]]


def refused(kind: type[Exception], text: str, call: Callable[[], object]) -> None:
    try:
        call()
    except kind as error:
        assert text in str(error), error
    else:
        raise AssertionError(f"no {kind.__name__}: {text}")


def load(data: bytes, **options: Any) -> Rows:
    table = f"p.files.t{random.getrandbits(64)}"
    config = bigquery.LoadJobConfig(**options)
    if options["source_format"] == "PARQUET":
        config.parquet_options = bigquery.ParquetOptions.from_api_repr(
            {"enableListInference": True}
        )
    job = client.load_table_from_file(
        io.BytesIO(data), table, job_config=config
    ).result()
    rows = [dict(row) for row in client.list_rows(table)]
    assert job.output_rows == len(rows)
    return rows


def check_tables() -> None:
    dataset = bigquery.Dataset("p.eu")
    dataset.location = "EU"
    client.create_dataset(dataset)
    table = bigquery.Table(
        "p.eu.t", [Field("id", "INTEGER", "REQUIRED"), Field("n", "NUMERIC")]
    )
    table.description = "orders"
    client.create_table(table)
    rows: Rows = [{"id": 2**63 - 1, "n": "1.000000001"}, {"id": 1, "x": 1}, {"n": 1}]
    errors = client.insert_rows_json(table, rows)
    assert [error["errors"][0]["reason"] for error in errors] == [
        "stopped",
        "invalid",
        "invalid",
    ]
    assert errors[1]["errors"][0]["message"] == "no such field: x."
    errors = client.insert_rows_json(
        table, rows, skip_invalid_rows=True, ignore_unknown_values=True
    )
    assert [error["index"] for error in errors] == [2]
    job = client.load_table_from_json([{"id": 3}], table, location="EU").result()
    assert (job.location, job.job_type, job.created is None) == ("EU", "load", False)
    assert client.cancel_job(job.job_id, location="EU").state == "DONE"
    found = client.get_table(table)
    assert (found.num_rows, found.description) == (3, "orders")
    wanted = [(2**63 - 1, decimal.Decimal("1.000000001")), (1, None), (3, None)]
    assert [
        row.values() for row in client.query("SELECT * FROM `p.eu.t`").result()
    ] == wanted
    paged = client.query_and_wait("select * from eu.t;", page_size=2)
    assert [row.values() for row in paged] == wanted
    assert [
        row.n for row in client.query_and_wait("SELECT COUNT(*) AS n FROM `p`.eu.t")
    ] == [3]
    refused(
        exceptions.NotFound,
        "Table p:eu.u",
        lambda: client.query_and_wait("SELECT * FROM eu.u"),
    )
    refused(
        exceptions.MethodNotImplemented,
        "WHERE",
        lambda: client.query("SELECT * FROM eu.t WHERE id"),
    )
    client.insert_rows_json(table, [{"id": 4}], template_suffix="_2")
    assert [item.table_id for item in client.list_tables("eu", page_size=1)] == [
        "t",
        "t_2",
    ]
    assert [item.dataset_id for item in client.list_datasets()] == ["eu"]
    refused(exceptions.BadRequest, "still in use", lambda: client.delete_dataset("eu"))
    client.delete_dataset("eu", delete_contents=True)
    assert list(client.list_datasets()) == []
    refused(
        exceptions.NotFound,
        "Table p:eu.t",
        lambda: client.insert_rows_json(table, rows),
    )


def check_storage() -> None:
    objects = storage.Client(project="p")
    bucket = objects.create_bucket("stage")
    refused(exceptions.Conflict, "", lambda: objects.create_bucket("stage"))
    data = random.randbytes(700_000)
    large = bucket.blob("a/large file+1", chunk_size=256 << 10)
    large.upload_from_file(io.BytesIO(data), if_generation_match=0)
    assert bucket.blob(large.name).download_as_bytes() == data
    assert bucket.blob(large.name).download_as_bytes(start=5, end=9) == data[5:10]
    assert bucket.blob(large.name).download_as_bytes(start=-3) == data[-3:]
    failed = exceptions.PreconditionFailed
    refused(failed, "", lambda: large.upload_from_string("x", if_generation_match=0))
    refused(failed, "", lambda: large.delete(if_generation_match=large.generation + 1))
    for name in ("b", "a/small"):
        bucket.blob(name).upload_from_string(b"\r\n--\r\n")
    assert bucket.get_blob("b").download_as_bytes() == b"\r\n--\r\n"
    assert [blob.name for blob in bucket.list_blobs(page_size=2)] == [
        large.name,
        "a/small",
        "b",
    ]
    listing = bucket.list_blobs(delimiter="/")
    assert ([blob.name for blob in listing], listing.prefixes) == (["b"], {"a/"})
    refused(exceptions.Conflict, "", bucket.delete)
    with objects.batch():
        for name in (large.name, "a/small", "b"):
            bucket.delete_blob(name)
    bucket.delete()
    assert not bucket.exists()


def check_text_options() -> None:
    schema = [Field("a", "STRING"), Field("n", "INTEGER")]
    bad = b'x,1\ny,z\n"",\n'
    refused(
        exceptions.BadRequest,
        "record 2",
        lambda: load(bad, source_format="CSV", schema=schema),
    )
    rows = load(bad, source_format="CSV", schema=schema, max_bad_records=1)
    assert rows == [{"a": "x", "n": 1}, {"a": "", "n": None}]
    rows = load(b"my name,day\nx,2024-01-02\n", source_format="CSV", autodetect=True)
    assert rows == [{"my_name": "x", "day": datetime.date(2024, 1, 2)}]
    rows = load(
        b'{"a":{"b":[1,2.5]}}\n',
        source_format="NEWLINE_DELIMITED_JSON",
        autodetect=True,
    )
    assert rows == [{"a": {"b": [1.0, 2.5]}}]
    wide = b"x" * (5 << 20) + b",1"
    refused(
        exceptions.BadRequest,
        "4 MiB",
        lambda: load(wide, source_format="CSV", schema=schema),
    )
    bomb = gzip.compress(b" " * (129 << 20), 1)
    refused(
        exceptions.BadRequest,
        "128 MiB",
        lambda: load(bomb, source_format="CSV", schema=schema),
    )


def random_rows(rng: random.Random) -> Rows:
    def text() -> str:
        return "".join(rng.choices('ab,"\n\\é€', k=rng.randrange(1, 12)))

    def maybe(value: Any) -> Any:
        return None if rng.random() < 0.2 else value

    start = datetime.datetime(2000, 1, 1, tzinfo=datetime.UTC)
    return [
        {
            "s": maybe(text()),
            "i": maybe(rng.randrange(-(2**63), 2**63) >> rng.choice([0, 30, 60])),
            "f": maybe(rng.uniform(-1e9, 1e9)),
            "b": maybe(rng.random() < 0.5),
            "y": maybe(rng.randbytes(rng.randrange(5))),
            "d": maybe(
                datetime.date(1960, 1, 1) + datetime.timedelta(rng.randrange(40000))
            ),
            "t": maybe(
                start + datetime.timedelta(microseconds=rng.randrange(-(2**50), 2**50))
            ),
            "n": maybe(decimal.Decimal(rng.randrange(-(10**15), 10**15)).scaleb(-4)),
            "l": [rng.randrange(-9, 9) for _ in range(rng.randrange(4))],
            "r": [
                {"k": maybe(text()), "v": [text() for _ in range(rng.randrange(3))]}
                for _ in range(rng.randrange(3))
            ],
        }
        for _ in range(rng.choice([1, 7, 300]))
    ]


def check_parquet(rng: random.Random, rows: Rows) -> None:
    record = pa.struct([("k", pa.string()), ("v", pa.list_(pa.string()))])
    types = [
        pa.string(),
        pa.int64(),
        pa.float64(),
        pa.bool_(),
        pa.binary(),
        pa.date32(),
    ]
    types += [pa.timestamp(rng.choice(["us", "ns"]), "UTC"), pa.decimal128(18, 4)]
    types += [pa.list_(pa.int32()), pa.list_(record)]
    encodings = {
        "s": rng.choice(["DELTA_BYTE_ARRAY", "DELTA_LENGTH_BYTE_ARRAY"]),
        "i": "DELTA_BINARY_PACKED",
        "f": "BYTE_STREAM_SPLIT",
        "l.list.element": "DELTA_BINARY_PACKED",
    }
    has_dictionary = rng.random() < 0.5
    data = io.BytesIO()
    pq.write_table(
        pa.Table.from_pylist(rows, pa.schema(zip(rows[0], types, strict=True))),
        data,
        compression=rng.choice(["none", "snappy", "gzip", "zstd"]),
        data_page_version=rng.choice(["1.0", "2.0"]),
        use_dictionary=has_dictionary,
        column_encoding=None if has_dictionary or rng.random() < 0.3 else encodings,
        use_deprecated_int96_timestamps=rng.random() < 0.3,
        store_decimal_as_integer=rng.random() < 0.5,
        row_group_size=rng.choice([5, 1000]),
        data_page_size=64,
        write_batch_size=rng.choice([3, 200]),
    )
    assert load(data.getvalue(), source_format="PARQUET") == rows


def check_other_formats(rng: random.Random, full: Rows) -> None:
    rows = [{name: row[name] for name in "sifb"} for row in full]
    fields = [
        {"name": name, "type": ["null", kind]}
        for name, kind in zip(
            "sifb", ["string", "long", "double", "boolean"], strict=True
        )
    ]
    data = io.BytesIO()
    codec = rng.choice(["null", "deflate", "snappy"])
    fastavro.writer(
        data, {"type": "record", "name": "R", "fields": fields}, rows, codec
    )
    assert load(data.getvalue(), source_format="AVRO") == rows
    kinds = ["STRING", "INTEGER", "FLOAT", "BOOLEAN"]
    schema = [Field(name, kind) for name, kind in zip("sifb", kinds, strict=True)]
    lines = gzip.compress("\n".join(map(json.dumps, rows)).encode())
    assert load(lines, source_format="NEWLINE_DELIMITED_JSON", schema=schema) == rows
    text = io.StringIO()
    delimiter = rng.choice(",\t|")
    csv.DictWriter(text, list("sifb"), delimiter=delimiter).writerows(rows)
    options = {
        "schema": schema,
        "field_delimiter": delimiter,
        "allow_quoted_newlines": True,
    }
    assert load(text.getvalue().encode(), source_format="CSV", **options) == rows


check_tables()
check_storage()
check_text_options()
seeds = int(sys.argv[1]) if len(sys.argv) > 1 else 20
for seed in range(seeds):
    generator = random.Random(seed)
    records = random_rows(generator)
    check_parquet(generator, records)
    check_other_formats(generator, records)
print(f"calls: all agree, and {seeds} seeds of 4 formats")
