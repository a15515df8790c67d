"""Each declaration of a contract passes a correct sink and finds the bugs of its kind."""

import base64
import http.client
import json
import re
import socket
import struct
import time
import zlib
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

import sinkproof
from sinkproof.testing import check

TOPICS = "projects/p/topics/"
PLAIN = sinkproof.Contract(
    service="pubsub", guarantee="at-least-once", destination=TOPICS + "orders", key="id"
)


class Publisher(sinkproof.Sink, sinkproof.Writer):
    """Throws at any error."""

    contract = PLAIN

    def create_writer(self, context: sinkproof.Context) -> sinkproof.Writer:
        self.endpoint = context.endpoint
        self.rows: list[sinkproof.Row] = []
        return self

    def write(self, row: sinkproof.Row) -> None:
        self.rows.append(row)

    def flush(self, end_of_input: bool) -> None:
        while self.rows:
            self.send(self.rows[:500])
            del self.rows[:500]

    def send(self, rows: list[sinkproof.Row]) -> None:
        if self.publish("orders", rows) == 400:
            self.on_rejected(rows)

    def on_rejected(self, rows: list[sinkproof.Row]) -> None:
        raise ValueError("rejected")

    def on_missing(self, topic: str) -> None:
        raise LookupError(topic)

    def message(self, row: sinkproof.Row) -> dict[str, str]:
        return {"data": base64.b64encode(json.dumps(row).encode()).decode()}

    def publish(self, topic: str, rows: list[sinkproof.Row]) -> int:
        body = {"messages": [self.message(row) for row in rows]}
        for _ in range(30):
            status = self.call("POST", f"{topic}:publish", body)
            if status in (200, 400):
                return status
            if status == 404:
                self.on_missing(topic)
        raise OSError("not published")

    def call(self, method: str, path: str, body: object) -> int:
        with closing(http.client.HTTPConnection(self.endpoint, timeout=10)) as connection:
            try:
                connection.request(method, f"/v1/{TOPICS}{path}", json.dumps(body))
                response = connection.getresponse()
                is_other = response.status == 400 and b"INVALID_ARGUMENT" not in response.read()
                return 0 if is_other else response.status
            except (OSError, http.client.HTTPException):
                return 0


class RetriesForEver(Publisher):
    def on_rejected(self, rows: list[sinkproof.Row]) -> None:
        while self.publish("orders", rows) == 400:
            pass


class DropsBatch(Publisher):
    def on_rejected(self, rows: list[sinkproof.Row]) -> None:
        pass


class DropsRow(Publisher):
    def on_rejected(self, rows: list[sinkproof.Row]) -> None:
        if len(rows) == 1:
            self.discard(rows[0])
        else:
            self.send(rows[: len(rows) // 2])
            self.send(rows[len(rows) // 2 :])

    def discard(self, row: sinkproof.Row) -> None:
        pass


class Fails(Publisher):
    contract = replace(PLAIN, on_failure="fail")


class DropsInsteadOfFailing(DropsRow):
    contract = Fails.contract


class FailsInsteadOfDropping(Publisher):
    contract = replace(PLAIN, on_failure="drop")


class Audits(Publisher):
    def send(self, rows: list[sinkproof.Row]) -> None:
        super().send(rows)
        self.call("PUT", "audit", {})
        self.call("POST", "audit:publish", {"messages": [self.message({"count": len(rows)})]})


class WritesElsewhere(Publisher):
    def send(self, rows: list[sinkproof.Row]) -> None:
        self.call("PUT", "other", {})
        self.publish("other", rows)


class DeadLetters(DropsRow):
    contract = replace(
        PLAIN,
        on_failure="dead-letter",
        dead_letters=TOPICS + "letters",
        bad_rows=[{"id": "bad", "payload": None}],
        skipped_rows=[{"id": "skip", "payload": "skip"}],
    )

    def write(self, row: sinkproof.Row) -> None:
        if row["payload"] is None:
            self.discard(row)
        elif row["payload"] != "skip":
            super().write(row)

    def discard(self, row: sinkproof.Row) -> None:
        self.publish("letters", [{"error": "invalid", "row": repr(row)}])


class ForgetsLetters(DeadLetters):
    def discard(self, row: sinkproof.Row) -> None:
        pass


class ThrowsAtRejected(DeadLetters):
    def on_rejected(self, rows: list[sinkproof.Row]) -> None:
        raise ValueError("rejected")


class DeclaresThatItThrows(ThrowsAtRejected):
    contract = replace(DeadLetters.contract, fails_on_rejected_rows=True)


class UnnamedLetters(DeadLetters):
    def discard(self, row: sinkproof.Row) -> None:
        self.publish("letters", [{"error": "invalid"}])


class ReusesRecord(Publisher):
    def write(self, row: sinkproof.Row) -> None:
        super().write({**self.rows[-1], **row} if self.rows else row)


class KnowsTwoFields(DropsRow):
    def write(self, row: sinkproof.Row) -> None:
        key, payload = row.values()
        super().write({"id": key, "payload": payload})


class LettersForNeighbours(DeadLetters):
    def on_rejected(self, rows: list[sinkproof.Row]) -> None:
        for row in rows:
            self.discard(row)
            self.publish("orders", [row])


class WritesSkipped(DeadLetters):
    def write(self, row: sinkproof.Row) -> None:
        super().write(row)
        self.rows += [row] * (row["payload"] == "skip")


class Ordered(Publisher):
    contract = replace(PLAIN, order_by="customer")

    def message(self, row: sinkproof.Row) -> dict[str, str]:
        return {**super().message(row), "orderingKey": row["customer"]}

    def send(self, rows: list[sinkproof.Row]) -> None:
        for key in sorted({row["customer"] for row in rows}):
            super().send([row for row in rows if row["customer"] == key])


class DerivesOrderingKey(Ordered):
    def message(self, row: sinkproof.Row) -> dict[str, str]:
        return {**super().message(row), "orderingKey": f"customers/{row['customer']}"}


class PartlyOrdered(Publisher):
    contract = replace(
        Ordered.contract, rows=[{"id": "a", "customer": "c"}, {"id": "b", "customer": None}]
    )

    def message(self, row: sinkproof.Row) -> dict[str, str]:
        return {**super().message(row), "orderingKey": row["customer"] or ""}

    def send(self, rows: list[sinkproof.Row]) -> None:
        for row in rows:
            assert (row["customer"] is None) == row["id"].startswith("b")
            super().send([row])


class OrdersById(Publisher):
    contract = Ordered.contract

    def message(self, row: sinkproof.Row) -> dict[str, str]:
        return {**super().message(row), "orderingKey": row["id"]}

    def send(self, rows: list[sinkproof.Row]) -> None:
        for row in rows:
            super().send([row])


class WithoutOrderingKey(Publisher):
    contract = Ordered.contract


class RestoresLast(Ordered):
    """Keeps its rows in state, and sends them after newer ones."""

    restored: tuple[sinkproof.Row, ...] = ()

    def restore_writer(self, context: sinkproof.Context, states: Any) -> sinkproof.Writer:
        self.restored = tuple(row for state in states for row in json.loads(state))
        return self.create_writer(context)

    def snapshot_state(self, checkpoint: int) -> list[bytes]:
        return [json.dumps([*self.restored, *self.rows]).encode()]

    def flush(self, end_of_input: bool) -> None:
        if end_of_input:
            self.rows += self.restored
            self.restored = ()
            super().flush(end_of_input)


class Routes(Publisher):
    contract = replace(
        PLAIN,
        route_by="region",
        routes={"eu": TOPICS + "orders-eu", "us": TOPICS + "orders-us"},
        creates_destination=True,
    )

    def topic_of(self, row: sinkproof.Row) -> str:
        return f"orders-{row['region']}"

    def send(self, rows: list[sinkproof.Row]) -> None:
        for topic in sorted({self.topic_of(row) for row in rows}):
            if self.publish(topic, [row for row in rows if self.topic_of(row) == topic]) == 400:
                self.on_rejected(rows)

    def on_missing(self, topic: str) -> None:
        self.call("PUT", topic, {})
        time.sleep(5)


class RoutesByFirstRow(Routes):
    def topic_of(self, row: sinkproof.Row) -> str:
        return super().topic_of(self.rows[0])


class NeverCreates(Routes):
    def on_missing(self, topic: str) -> None:
        raise LookupError(topic)


class Grows(Publisher):
    contract = replace(PLAIN, new_fields={"coupon": "A"})


class KeepsFirstFields(Grows):
    def message(self, row: sinkproof.Row) -> dict[str, str]:
        return super().message({name: row[name] for name in ("id", "payload")})


class ChangesFields(Publisher):
    contract = replace(
        PLAIN,
        rows=[{"id": "a", "quantity": 1, "coupon": "A"}],
        widened_fields={"quantity": 5_000_000_000},
        dropped_fields=["coupon"],
    )


class KeepsFirstType(ChangesFields):
    def message(self, row: sinkproof.Row) -> dict[str, str]:
        return super().message({**row, "quantity": row["quantity"] % 2**32})


class KeepsDroppedField(ChangesFields):
    def message(self, row: sinkproof.Row) -> dict[str, str]:
        return super().message({"coupon": "A", **row})


def varint(number: int) -> bytes:
    rest = 2 * number if number >= 0 else -2 * number - 1
    parts = b""
    while rest > 127:
        parts, rest = parts + bytes([rest & 127 | 128]), rest >> 7
    return parts + bytes([rest])


def crc_table_entry(value: int) -> int:
    for _ in range(8):
        value = value >> 1 ^ 0x82F63B78 * (value & 1)
    return value


CRC_TABLE = [crc_table_entry(byte) for byte in range(256)]


def record_batch(key: bytes, value: bytes | None) -> bytes:
    record = b"\0\0\0" + varint(len(key)) + key
    record += (varint(-1) if value is None else varint(len(value)) + value) + b"\0"
    body = struct.pack(">hiqqqhii", 0, 0, 0, 0, -1, -1, -1, 1) + varint(len(record)) + record
    crc = 0xFFFFFFFF
    for byte in body:
        crc = CRC_TABLE[(crc ^ byte) & 255] ^ crc >> 8
    return struct.pack(">qiibI", 0, len(body) + 9, -1, 2, crc ^ 0xFFFFFFFF) + body


class Upserts(Publisher):
    """Sends each change to Kafka with Produce v3, and throws at any error."""

    contract = replace(
        PLAIN, service="kafka", destination="orders", changelog="upserts", version="version"
    )

    def write(self, row: sinkproof.Row) -> None:
        self.produce(row["id"], json.dumps(row).encode())

    def delete(self, row: sinkproof.Row) -> None:
        self.produce(row["id"], None)

    def partition_of(self, key: str, value: bytes | None) -> int:
        return 0

    def produce(self, key: str, value: bytes | None) -> None:
        batch = record_batch(key.encode(), value)
        request = struct.pack(">hhihhhiih6si", 0, 3, 1, -1, -1, -1, 9000, 1, 6, b"orders", 1)
        request += struct.pack(">ii", self.partition_of(key, value), len(batch)) + batch
        host, port = self.endpoint.split(":")
        with socket.create_connection((host, int(port)), timeout=10) as connection:
            connection.sendall(struct.pack(">i", len(request)) + request)
            if connection.makefile("rb").read(30)[28:] != b"\0\0":
                raise OSError("not produced")


class Retractions(Upserts):
    contract = replace(Upserts.contract, changelog="retractions")


class Unversioned(Upserts):
    contract = replace(
        Upserts.contract, version=None, rows=[{"id": "k", "on": True}, {"id": "k", "on": False}]
    )


class SkipsKnownRows(Unversioned):
    known: tuple[sinkproof.Row, ...] = ()

    def write(self, row: sinkproof.Row) -> None:
        if row not in self.known:
            self.known += (row,)
            super().write(row)


class IgnoresDeletes(Upserts):
    def delete(self, row: sinkproof.Row) -> None:
        pass


class StoresDeletes(Upserts):
    def delete(self, row: sinkproof.Row) -> None:
        self.write(row)


class PartitionsByValue(Upserts):
    def partition_of(self, key: str, value: bytes | None) -> int:
        return zlib.crc32(value or b"") % 2


def flags(folder: Path) -> list[str | Path]:
    small = ["--set", "workload.padding_bytes=0", "--set", "workload.records=12"]
    return [*small, "--jobs", "1", "--repeat", "1", "--shrink-for", "0s", "--out", folder]


@pytest.mark.parametrize(
    "sink",
    [Publisher, RetriesForEver, DropsRow, Fails, DeclaresThatItThrows],
)
def test_a_rejected_row_may_be_dropped_or_stop_the_job(sink: Any, tmp_path: Path) -> None:
    rejected = ["--set", "workload.poison.service=1/13"]
    assert ": no finding" in check(sink, "--seeds", "1-8", *rejected, *flags(tmp_path))


@pytest.mark.parametrize(
    "sink",
    [
        DeadLetters,
        DerivesOrderingKey,
        PartlyOrdered,
        Routes,
        Grows,
        ChangesFields,
        Upserts,
        Retractions,
        Unversioned,
    ],
)
def test_a_correct_sink_holds(sink: Any, tmp_path: Path) -> None:
    assert ": no finding" in check(sink, "--seeds", "1-12", *flags(tmp_path))


def test_letters_without_a_key_are_counted(tmp_path: Path) -> None:
    assert "only counted" in check(UnnamedLetters, "--seeds", "1-4", "--verbose", *flags(tmp_path))


def test_a_sink_that_cannot_take_the_optional_field_does_not_get_it(tmp_path: Path) -> None:
    report = check(KnowsTwoFields, "--seeds", "1-12", *flags(tmp_path))
    assert "not tested: optional fields" in report
    assert "ValueError" not in report


def test_another_topic_is_listed_and_not_judged(tmp_path: Path) -> None:
    report = check(Audits, "--seeds", "1-8", *flags(tmp_path))
    assert f"wrote to {TOPICS}audit, which is not judged" in report


@pytest.mark.parametrize(
    ("sink", "finding"),
    [
        (DropsBatch, "data loss"),
        (ReusesRecord, 'field "note" .* expected no value'),
        (DropsInsteadOfFailing, "data loss"),
        (FailsInsteadOfDropping, "liveness"),
        (ForgetsLetters, "dead-letter-complete"),
        (LettersForNeighbours, "although it is valid"),
        (WritesSkipped, "the contract says that it is skipped"),
        (WithoutOrderingKey, "no ordering key"),
        (OrdersById, "different ordering keys"),
        (ThrowsAtRejected, "ValueError"),
        (RestoresLast, "order-per-key"),
        (RoutesByFirstRow, "wrong destination"),
        (WritesElsewhere, 'but request .* in ".*/other", outside .* destination ".*/orders"'),
        (NeverCreates, "LookupError"),
        (KeepsFirstFields, "coupon"),
        (KeepsFirstType, "expected 5000000000"),
        (KeepsDroppedField, 'field "coupon"'),
        (IgnoresDeletes, "latest-per-key"),
        (SkipsKnownRows, "latest-per-key"),
        (StoresDeletes, "latest-per-key"),
    ],
)
def test_a_bug_is_found(sink: Any, finding: str, tmp_path: Path) -> None:
    with pytest.raises(AssertionError) as failure:
        check(sink, "--stop-at", "any", *flags(tmp_path))
    assert re.search(finding, str(failure.value).replace("\n      ", " "))  # long lines are wrapped


def test_a_key_must_stay_in_its_partition(tmp_path: Path) -> None:
    with pytest.raises(AssertionError, match="latest-per-key"):
        check(PartitionsByValue, "--set", "model.partitions=2", "--stop-at=any", *flags(tmp_path))


def test_a_file_with_repeated_keys_is_a_changelog(tmp_path: Path) -> None:
    rows = tmp_path / "rows.jsonl"
    rows.write_text("".join(f'{{"id": "k{i % 3}", "payload": "v{i % 2}"}}\n' for i in range(20)))
    assert ": no finding" in check(
        Retractions, "--seeds", "1-8", "--records", rows, *flags(tmp_path)
    )


class UnversionedFields(Upserts):
    contract = replace(Upserts.contract, fields=["payload"])


def test_change_events_are_a_changelog_with_the_key_of_the_contract(tmp_path: Path) -> None:
    changes = [("c", "after", "a"), ("c", "after", "b"), ("u", "after", "a"), ("d", "before", "b")]
    events = tmp_path / "events.jsonl"
    events.write_text("\n".join(json.dumps({"op": o, side: {"id": k}}) for o, side, k in changes))
    arguments = ["--records", str(events), "--seeds", "1-12", *flags(tmp_path)]
    assert ": no finding" in check(Upserts, *arguments)
    with pytest.raises(AssertionError, match="broken: latest-per-key"):
        check(IgnoresDeletes, *arguments)


def test_change_events_of_another_form_are_refused(tmp_path: Path) -> None:
    events = tmp_path / "events.jsonl"
    events.write_text('{"id": "a"}\n{"id": "a", "__deleted": "true"}\n')
    with pytest.raises(RuntimeError, match='line 2: "__deleted" marks a change event of Debezium'):
        check(Upserts, "--records", events)


class ChangelogToPubSub(Publisher):
    contract = replace(PLAIN, changelog="upserts", version="version")


class BadRowsWithoutPolicy(Publisher):
    contract = replace(PLAIN, bad_rows=[{"id": "bad"}])


class MisspeltRoute(Publisher):
    contract = replace(PLAIN, route_by="region", routes={"eu": "eu"})


@pytest.mark.parametrize(
    ("sink", "settings", "message"),
    [
        (UnversionedFields, [], "must include the version field"),
        (ChangelogToPubSub, [], "a changelog cannot be checked for pubsub"),
        (BadRowsWithoutPolicy, [], "no failure policy"),
        (MisspeltRoute, [], 'route "eu": destination "eu"'),
        (Publisher, ["--set", "workload.changes=upserts"], "has no effect"),
        (Publisher, ["--set", "workload.poison.serializer=1/2"], "has no effect"),
    ],
)
def test_what_cannot_be_checked_is_refused(sink: Any, settings: list[str], message: str) -> None:
    with pytest.raises(RuntimeError, match=message):
        check(sink, *settings)


SCALARS = (
    "STRING BYTES INT64 FLOAT64 NUMERIC BIGNUMERIC BOOL TIMESTAMP DATE TIME DATETIME GEOGRAPHY"
)
COLUMNS = [{"name": f"a_{name}", "type": name} for name in SCALARS.split()]
SCHEMA = [
    {"name": "id", "type": "INT64", "mode": "REQUIRED"},
    {"name": "document", "type": "JSON"},
    {"name": "tags", "type": "STRING", "mode": "REPEATED"},
    {"name": "price", "type": "NUMERIC", "precision": "4", "scale": "2"},
    {"name": "nested", "type": "RECORD", "fields": COLUMNS},
    *COLUMNS,
]


class Inserts(Publisher):
    """Has no sample rows, so it gets the edge values of its schema."""

    contract = replace(
        PLAIN,
        service="bigquery",
        destination="projects/p/datasets/shop/tables/orders",
        schema=json.dumps(SCHEMA),
    )

    def convert(self, row: sinkproof.Row) -> sinkproof.Row:
        document = row.get("document")
        return {**row, "document": None if document is None else json.dumps(document)}

    def send(self, rows: list[sinkproof.Row]) -> None:
        path = f"/bigquery/v2/{self.contract.destination}/insertAll"
        body = {"rows": [{"json": self.convert(row)} for row in rows], "skipInvalidRows": True}
        with closing(http.client.HTTPConnection(self.endpoint, timeout=10)) as connection:
            connection.request("POST", path, json.dumps(body))
            response = json.load(connection.getresponse())
        reasons = {entry["errors"][0]["reason"] for entry in response.get("insertErrors", [])}
        if "error" in response or reasons - {"invalid"}:
            raise OSError("not inserted")


class ZeroBecomesNull(Inserts):
    def convert(self, row: sinkproof.Row) -> sinkproof.Row:
        return {**super().convert(row), "a_INT64": row.get("a_INT64") or None}


class CutsMicroseconds(Inserts):
    def convert(self, row: sinkproof.Row) -> sinkproof.Row:
        value = row.get("a_DATETIME")
        return {**super().convert(row), "a_DATETIME": value and value[:23]}


def test_a_row_of_a_file_that_does_not_fit_may_be_dropped(tmp_path: Path) -> None:
    rows = tmp_path / "rows.jsonl"
    rows.write_text('{"id": 1, "a_INT64": 1}\n{"id": 2, "a_INT64": "many"}\n')
    assert ": no finding" in check(Inserts, "--seeds", "1-4", "--records", rows, *flags(tmp_path))


def test_a_schema_gives_rows_that_its_table_takes(tmp_path: Path) -> None:
    assert ": no finding" in check(Inserts, "--seeds", "1-8", *flags(tmp_path))


@pytest.mark.parametrize(
    ("sink", "field"), [(ZeroBecomesNull, "a_INT64"), (CutsMicroseconds, "a_DATETIME")]
)
def test_edge_values_show_a_wrong_conversion(sink: Any, field: str, tmp_path: Path) -> None:
    with pytest.raises(AssertionError, match=f'corrupt data: field "{field}"'):
        check(sink, "--stop-at", "any", *flags(tmp_path))


class InsertsSample(Inserts):
    contract = replace(
        Inserts.contract,
        schema=json.dumps([{"name": name, "type": "STRING"} for name in ("id", "item")]),
        rows=[{"id": "order", "item": "tea"}],
    )

    def convert(self, row: sinkproof.Row) -> sinkproof.Row:
        return {**row, "item": self.item(row["item"])}

    def item(self, value: str | None) -> str | None:
        return value


class StoresEmptyAsNull(InsertsSample):
    def item(self, value: str | None) -> str | None:
        return value or None


class StoresNullAsEmpty(InsertsSample):
    def item(self, value: str | None) -> str | None:
        return value or ""


class Truncates(InsertsSample):
    def item(self, value: str | None) -> str | None:
        return value and value[:255]


class NeedsItem(StoresNullAsEmpty):
    contract = replace(
        InsertsSample.contract,
        schema=json.dumps(
            [{"name": n, "type": "STRING", "mode": "REQUIRED"} for n in ("id", "item")]
        ),
    )


@pytest.mark.parametrize("sink", [StoresEmptyAsNull, StoresNullAsEmpty, Truncates])
def test_samples_get_empty_null_and_long_values(sink: Any, tmp_path: Path) -> None:
    with pytest.raises(AssertionError, match='field "item"'):
        check(sink, "--seeds", "1-3", *flags(tmp_path))


@pytest.mark.parametrize("sink", [InsertsSample, NeedsItem])
def test_samples_get_only_what_the_schema_allows(sink: Any, tmp_path: Path) -> None:
    assert ": no finding" in check(sink, "--seeds", "1-3", *flags(tmp_path))
