"""How `check` recognises stored rows, with sinks that differ only in what they store."""

import base64
import csv
import gzip
import http.client
import io
import json
import struct
import time
from collections.abc import Iterable
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any
from urllib.parse import quote

import pytest

import sinkproof
from sinkproof import Row
from sinkproof.testing import check

TOPIC = "projects/p/topics/orders"
QUEUE = "projects/p/locations/l/queues/orders"
TABLE = "projects/p/datasets/shop/tables/orders"
ROWS: list[Row] = [
    {"id": "order", "item": 'tea, "green"', "paid": True, "coupon": "spring"},
    {"id": "order", "item": "café", "paid": False},
]


def contract(**changes: Any) -> sinkproof.Contract:
    usual = {"service": "pubsub", "guarantee": "at-least-once", "destination": TOPIC, "key": "id"}
    return sinkproof.Contract(**{**usual, "rows": ROWS, **changes})


def b64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def as_json(value: object) -> bytes:
    return json.dumps(value).encode()


class Publisher(sinkproof.Sink, sinkproof.Writer):
    contract = contract()

    def create_writer(self, context: sinkproof.Context) -> sinkproof.Writer:
        self.endpoint = context.endpoint
        self.rows: list[Row] = []
        return self

    def write(self, row: Row) -> None:
        self.rows.append(row)

    def flush(self, end_of_input: bool) -> None:
        for start in range(0, len(self.rows), 50):
            self.send(self.rows[start : start + 50])
        self.rows = []

    def post(self, path: str, body: object) -> None:
        for _ in range(3):
            with closing(http.client.HTTPConnection(self.endpoint, timeout=10)) as connection:
                connection.request("POST", path, json.dumps(body))
                response = connection.getresponse()
                if response.status in (200, 409) and b"insertErrors" not in response.read():
                    return
            time.sleep(1)
        raise OSError(f"{path} failed")

    def send(self, rows: list[Row]) -> None:
        self.post(f"/v1/{TOPIC}:publish", {"messages": self.messages(rows)})

    def messages(self, rows: list[Row]) -> list[dict[str, Any]]:
        return [{"data": b64(self.pack(rows))}]

    def pack(self, rows: list[Row]) -> bytes:
        return as_json(rows)


class GzipEnvelope(Publisher):
    def pack(self, rows: list[Row]) -> bytes:
        return gzip.compress(as_json({"count": len(rows), "records": rows}), mtime=0)


class DropsLastOfBatch(Publisher):
    def pack(self, rows: list[Row]) -> bytes:
        return as_json(rows[:-1] or rows)


class CutsGzip(GzipEnvelope):
    def pack(self, rows: list[Row]) -> bytes:
        return super().pack(rows)[:-12]


class Csv(Publisher):
    has_header = True
    columns = ("id", "item", "paid", "coupon")

    def pack(self, rows: list[Row]) -> bytes:
        text = io.StringIO()
        writer = csv.DictWriter(text, self.columns)
        if self.has_header:
            writer.writeheader()
        writer.writerows(rows)
        return text.getvalue().encode()


class BareCsv(Csv):
    has_header = False


class BareCsvInOtherOrder(BareCsv):
    columns = ("item", "id", "paid", "coupon")


class FillsCoupon(Publisher):
    def pack(self, rows: list[Row]) -> bytes:
        return as_json([{"coupon": "none", "sent_by": "me", **row} for row in rows])


class DeclaresCoupon(FillsCoupon):
    contract = contract(added=["coupon"])


class ChangesDeclaredCoupon(Publisher):
    contract = contract(added=["coupon"])

    def pack(self, rows: list[Row]) -> bytes:
        return as_json([{**row, "coupon": "none"} for row in rows])


class Framed(Publisher):
    def pack(self, rows: list[Row]) -> bytes:
        return b"".join(struct.pack(">H", len(text)) + text for text in map(as_json, rows))


class Decoded(Framed):
    def decode(self, payload: bytes) -> Iterable[Row]:
        while payload:
            end = 2 + struct.unpack_from(">H", payload)[0]
            yield json.loads(payload[2:end])
            payload = payload[end:]


class DecodedWrongItem(Decoded):
    def pack(self, rows: list[Row]) -> bytes:
        return super().pack([{**row, "item": row["item"].upper()} for row in rows])


class DecodeThrows(Framed):
    def decode(self, payload: bytes) -> Iterable[Row]:
        raise KeyError("no such schema")


class FramedInJson(Framed):
    def pack(self, rows: list[Row]) -> bytes:
        return as_json({"version": 1, "data": b64(super().pack(rows))})


class LosesKey(Publisher):
    def pack(self, rows: list[Row]) -> bytes:
        return as_json([{**row, "id": None} for row in rows])


class KeyInAttribute(Framed):
    def messages(self, rows: list[Row]) -> list[dict[str, Any]]:
        return [{"data": b64(self.pack([row])), "attributes": {"id": row["id"]}} for row in rows]


class OnlyKeyInAttribute(KeyInAttribute):
    contract = contract(fields=["id"])


class TaskWithoutBody(Publisher):
    contract = contract(
        service="cloudtasks",
        guarantee="effectively-once",
        destination=QUEUE,
        key="id=@name",
        fields=["item=@url.item", "paid=@header.x-paid", "id=@url"],
    )

    def send(self, rows: list[Row]) -> None:
        for row in rows:
            url = f"https://example.com/orders/{row['id']}?a=1&item={quote(self.item(row))}"
            request = {"url": url, "headers": {"X-Paid": str(row["paid"])}}
            task = {"name": f"{QUEUE}/tasks/{row['id']}", "httpRequest": request}
            self.post(f"/v2/{QUEUE}/tasks", {"task": task})

    def item(self, row: Row) -> str:
        return str(row["item"])


class TaskWithWrongUrl(TaskWithoutBody):
    def item(self, row: Row) -> str:
        return "tea"


class TaskPerBatch(Publisher):
    contract = contract(service="cloudtasks", destination=QUEUE)

    def send(self, rows: list[Row]) -> None:
        request = {"url": "https://example.com/", "body": b64(as_json(rows))}
        self.post(f"/v2/{QUEUE}/tasks", {"task": {"httpRequest": request}})


class Readings(Publisher):
    contract = contract(
        service="bigquery",
        destination=TABLE,
        key="sensor,at",
        rows=None,
        schema='[{"name": "sensor", "type": "STRING"}, {"name": "at", "type": "TIMESTAMP"}]',
    )

    def send(self, rows: list[Row]) -> None:
        self.post(f"/bigquery/v2/{TABLE}/insertAll", {"rows": [{"json": row} for row in rows]})


class SampledReadings(Readings):
    contract = replace(Readings.contract, key="at", rows=[{"at": "2024-03-01T09:00:00Z"}])


def run(sink: type[sinkproof.Sink], out: Path, *flags: str | Path) -> str:
    return check(sink, "--seeds", "1-6", "--jobs", "1", "--shrink-for", "0s", "--out", out, *flags)


@pytest.mark.parametrize(
    "sink", [GzipEnvelope, Csv, BareCsv, DeclaresCoupon, Decoded, TaskWithoutBody, TaskPerBatch]
)
def test_a_correct_sink_holds(sink: type[sinkproof.Sink], tmp_path: Path) -> None:
    report = run(sink, tmp_path)
    assert f"{sink.__name__}: no finding" in report
    assert "only keys were compared" not in report


@pytest.mark.parametrize(
    ("sink", "finding"),
    [
        (DropsLastOfBatch, "data loss"),
        (LosesKey, "corrupt data: a stored record lacks the key"),
        (CutsGzip, "corrupt data: the sink stored gzip data that is cut off"),
        (FillsCoupon, 'corrupt data: field "coupon" .* is "none", expected no value'),
        (ChangesDeclaredCoupon, 'corrupt data: field "coupon" .* expected "spring"'),
        (DecodedWrongItem, 'corrupt data: field "item"'),
        (TaskWithWrongUrl, 'corrupt data: field "@url.item"'),
    ],
)
def test_a_wrong_sink_fails(sink: type[sinkproof.Sink], finding: str, tmp_path: Path) -> None:
    with pytest.raises(AssertionError, match=finding):
        run(sink, tmp_path, "--stop-at", "any")


@pytest.mark.parametrize(
    ("sink", "reason"),
    [
        (Framed, r'unknown format, which starts with "\\x00.*decode method'),
        (FramedInJson, "neither the key nor any other field"),
        (KeyInAttribute, "unknown format"),
        (BareCsvInOtherOrder, "not CSV with the rows' values in the order"),
        (DecodeThrows, "decode failed .KeyError: 'no such schema'"),
    ],
)
def test_an_unreadable_payload_is_not_judged(
    sink: type[sinkproof.Sink], reason: str, tmp_path: Path
) -> None:
    with pytest.raises(RuntimeError, match=f"cannot judge .*{reason}") as error:
        run(sink, tmp_path)
    assert "corrupt data" not in str(error.value)
    assert ": no finding" not in str(error.value)


def test_a_report_says_when_only_keys_were_compared(tmp_path: Path) -> None:
    assert "not tested: only keys were compared" in run(OnlyKeyInAttribute, tmp_path)


def test_a_timestamp_key_stays_a_timestamp_in_generated_rows(tmp_path: Path) -> None:
    assert "SampledReadings: no finding" in run(SampledReadings, tmp_path)


def test_a_task_is_rejected_by_a_key_in_its_name(tmp_path: Path) -> None:
    flags = ["--set", "workload.poison.service=1/4"]
    assert ": no finding" in run(TaskWithoutBody, tmp_path, *flags)


def test_a_key_may_have_several_typed_fields(tmp_path: Path) -> None:
    rows = [{"sensor": s, "at": f"2024-03-01T09:0{m}:00+01:00"} for s in "ab" for m in range(4)]
    (tmp_path / "rows.json").write_text(json.dumps(rows))
    assert "Readings: no finding" in run(Readings, tmp_path, "--records", tmp_path / "rows.json")
