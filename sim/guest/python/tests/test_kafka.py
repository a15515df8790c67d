"""Kafka's transactions and conditions, with a producer that has no retries and gets no faults."""

import json
import socket
import struct
from pathlib import Path
from typing import Any

import pytest
from test_declarations import CRC_TABLE, varint

import sinkproof
from sinkproof.testing import check

PRODUCE, INIT_PRODUCER_ID, ADD_PARTITIONS, END_TXN = 0, 22, 24, 26
TRANSACTIONAL = 16
CALM = ["faults.kinds=order", "engine.savepoint.at=never", "workload.poison.service=0/1"]
SMALL = ["workload.records=12", "workload.padding_bytes=0", "engine.subtasks=1"]
SLOW = "engine.checkpoint.interval=5m"


def text(value: str) -> bytes:
    return struct.pack(">h", len(value)) + value.encode()


class Producer:
    """Has a transaction timeout of 10 s."""

    def __init__(self, endpoint: str, name: str, acks: int = -1) -> None:
        self.endpoint, self.name, self.acks = endpoint, text(name), acks
        self.sequences: dict[str, int] = {}
        self.identity = b""

    def call(self, api: int, version: int, body: bytes) -> bytes:
        request = struct.pack(">hhih", api, version, 1, -1) + body
        host, port = self.endpoint.split(":")
        with socket.create_connection((host, int(port))) as connection:
            connection.sendall(struct.pack(">i", len(request)) + request)
            with connection.makefile("rb") as reply:
                return reply.read(int.from_bytes(reply.read(4), "big"))[4:]

    def send(self, topic: str, value: bytes) -> None:
        if not self.identity:
            reply = self.call(INIT_PRODUCER_ID, 0, self.name + struct.pack(">i", 10_000))
            self.identity = reply[6:16]
        partition = struct.pack(">i", 1) + text(topic) + struct.pack(">ii", 1, 0)
        self.call(ADD_PARTITIONS, 0, self.name + self.identity + partition)
        sequence = self.sequences.get(topic, 0)
        self.sequences[topic] = sequence + 1
        record = b"\0\0\0" + varint(-1) + varint(len(value)) + value + b"\0"
        body = struct.pack(">hiqq", TRANSACTIONAL, 0, 0, 0) + self.identity
        body += struct.pack(">ii", sequence, 1) + varint(len(record)) + record
        crc = 0xFFFFFFFF
        for byte in body:
            crc = CRC_TABLE[(crc ^ byte) & 255] ^ crc >> 8
        batch = struct.pack(">qiibI", 0, len(body) + 9, -1, 2, crc ^ 0xFFFFFFFF) + body
        head = self.name + struct.pack(">hi", self.acks, 9000) + partition
        self.call(PRODUCE, 3, head + struct.pack(">i", len(batch)) + batch)

    def commit(self) -> None:
        self.call(END_TXN, 0, self.name + self.identity + b"\1")


class ProducesInCommitter(sinkproof.Sink, sinkproof.Writer, sinkproof.Committer):
    """One producer runs all transactions, and each also writes to a ledger topic."""

    contract = sinkproof.Contract(
        service="kafka", guarantee="exactly-once", destination="orders", key="id"
    )
    acks = -1

    def create_writer(self, context: sinkproof.Context) -> sinkproof.Writer:
        self.endpoint = context.endpoint
        self.rows: list[sinkproof.Row] = []
        return self

    def create_committer(self, context: sinkproof.Context) -> sinkproof.Committer:
        self.producer = Producer(context.endpoint, "orders", self.acks)
        return self

    def write(self, row: sinkproof.Row) -> None:
        self.rows.append(row)

    def flush(self, end_of_input: bool) -> None:
        pass

    def prepare_commit(self) -> list[bytes]:
        rows, self.rows = self.rows, []
        return [json.dumps(rows).encode()] if rows else []

    def commit(self, requests: Any) -> None:
        for request in requests:
            for row in json.loads(request.committable):
                self.producer.send("orders", json.dumps(row).encode())
                self.producer.send("ledger", b"one more")
            self.producer.commit()


class AcksOfLeader(ProducesInCommitter):
    acks = 1


class ProducesInWriter(ProducesInCommitter):
    """Like Flink's KafkaSink, it keeps a transaction open until its checkpoint has completed."""

    open: Producer | None = None

    def write(self, row: sinkproof.Row) -> None:
        self.open = self.open or Producer(self.endpoint, row["id"])
        self.open.send("orders", json.dumps(row).encode())

    def prepare_commit(self) -> list[bytes]:
        producer, self.open = self.open, None
        return [producer.name + producer.identity] if producer else []

    def commit(self, requests: Any) -> None:
        for request in requests:
            self.producer.call(END_TXN, 0, request.committable + b"\1")


def run(sink: Any, folder: Path, *settings: str) -> str:
    words = [word for setting in (*CALM, *SMALL, *settings) for word in ("--set", setting)]
    quick = ["--seeds", "1-4", "--jobs", "1", "--repeat", "0", "--shrink-for", "0s"]
    return check(sink, *words, *quick, "--out", folder)


@pytest.mark.parametrize(
    ("sink", "setting"),
    [(ProducesInCommitter, SLOW), (ProducesInWriter, "engine.checkpoint.interval=1s")],
)
def test_settings_that_agree_hold(sink: Any, setting: str, tmp_path: Path) -> None:
    assert ": no finding" in run(sink, tmp_path, setting)


@pytest.mark.parametrize(
    ("sink", "setting", "names"),
    [
        (ProducesInWriter, SLOW, r"timeout.ms \(10000\) .* execution.checkpointing.interval"),
        (ProducesInWriter, "engine.restart.delay=1m", r"timeout.ms \(10000\) .* restart-strategy"),
        (ProducesInCommitter, "engine.barriers=at_least_once", "AT_LEAST_ONCE, .* exactly-once"),
        (AcksOfLeader, SLOW, "acks=1, .* acks=all"),
    ],
)
def test_settings_that_conflict_fail(sink: Any, setting: str, names: str, tmp_path: Path) -> None:
    with pytest.raises(AssertionError, match="(?s)conflicting settings: .*" + names):
        run(sink, tmp_path, setting)
