"""A DestinationReader, with a log of objects that each name one data object."""

import http.client
import json
import uuid
from collections.abc import Iterable, Sequence
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any
from urllib.parse import quote

import pytest

import sinkproof
from sinkproof import Row
from sinkproof.testing import check

OBJECTS = "/storage/v1/b/shop/o"


class Table(sinkproof.Sink, sinkproof.Writer, sinkproof.Committer, sinkproof.DestinationReader):
    contract = sinkproof.Contract(
        service="storage", guarantee="exactly-once", destination="gs://shop/t", key="id"
    )

    def call(self, verb: str, path: str, body: bytes | None = None) -> Any:
        with closing(http.client.HTTPConnection(self.endpoint)) as connection:
            connection.request(verb, path, body)
            response = connection.getresponse()
            if response.status not in (200, 204, 412):
                raise OSError(f"status {response.status}")
            return json.loads(response.read() or "null")

    def put(self, name: str, value: object) -> None:
        query = f"uploadType=media&ifGenerationMatch=0&name={name}"
        self.call("POST", f"/upload{OBJECTS}?{query}", json.dumps(value).encode())

    def get(self, name: str) -> Any:
        return self.call("GET", f"{OBJECTS}/{quote(name, safe='')}?alt=media")

    def names(self, prefix: str) -> list[str]:
        page = self.call("GET", f"{OBJECTS}?prefix={prefix}")
        items = page.get("items", [])
        while token := page.get("nextPageToken"):
            page = self.call("GET", f"{OBJECTS}?prefix={prefix}&pageToken={quote(token, safe='')}")
            items += page.get("items", [])
        return [item["name"] for item in items]

    def create_writer(self, context: sinkproof.Context) -> sinkproof.Writer:
        self.endpoint = context.endpoint
        self.rows: list[Row] = []
        return self

    def create_committer(self, context: sinkproof.Context) -> sinkproof.Committer:
        self.endpoint = context.endpoint
        return self

    def write(self, row: Row) -> None:
        self.rows.append(row)

    def flush(self, end_of_input: bool) -> None:
        return

    def prepare_commit(self) -> Iterable[bytes]:
        if self.rows:
            name = uuid.uuid4().hex
            self.put(f"t/data/{name}", self.rows)
            self.rows = []
            yield name.encode()

    def commit(self, requests: Sequence[sinkproof.CommitRequest]) -> None:
        for request in requests:
            self.publish(request.committable.decode())

    def publish(self, name: str) -> None:
        self.put(f"t/log/{name}", name)

    def prepare(self, endpoint: str, destination: str) -> None:
        self.endpoint = endpoint
        self.put("t/table", {"log": "t/log/"})

    def read(self, endpoint: str, destination: str) -> Iterable[Row]:
        self.endpoint = endpoint
        for entry in self.names(self.get("t/table")["log"]):
            yield from self.get(f"t/data/{self.get(entry)}")


class CommitsTwice(Table):
    def publish(self, name: str) -> None:
        self.put(f"t/log/{uuid.uuid4().hex}", name)


class CommitsEarly(Table):
    def prepare_commit(self) -> Iterable[bytes]:
        for name in super().prepare_commit():
            self.publish(name.decode())
            yield name


class DeletesItsData(Table):
    def publish(self, name: str) -> None:
        if self.names(f"t/data/{name}"):
            super().publish(name)
            self.call("DELETE", f"{OBJECTS}/t%2Fdata%2F{name}")


class ChangesAField(Table):
    def write(self, row: Row) -> None:
        super().write({**row, "payload": "other"})


class WrongReader(Table):
    def read(self, endpoint: str, destination: str) -> Iterable[Row]:
        return [row["body"] for row in super().read(endpoint, destination)]


class WritingReader(Table):
    def read(self, endpoint: str, destination: str) -> Iterable[Row]:
        self.prepare(endpoint, destination)
        return []


class OnPubSub(Table):
    contract = replace(Table.contract, service="pubsub", destination="projects/p/topics/t")


def run(sink: type[sinkproof.Sink], out: Path) -> None:
    flags = "--seeds 1-12 --stop-at any --jobs 1 --repeat 1 --shrink-for 0s --out"
    check(sink, *flags.split(), str(out))


def test_only_the_rows_of_the_reader_count(tmp_path: Path) -> None:
    run(Table, tmp_path)


@pytest.mark.parametrize(
    ("sink", "pattern"),
    [
        (CommitsTwice, "was written 2 times"),
        (CommitsEarly, "no-early-visibility"),
        (DeletesItsData, r"(?s)data loss.*at the end, read\(\) failed \(OSError: status 404"),
        (ChangesAField, 'field "payload"'),
        (WrongReader, r"cannot judge the destination: read\(\) failed \(KeyError"),
        (WritingReader, "a call that it may not make"),
        (OnPubSub, "needs the service files or storage"),
    ],
)
def test_a_fault_is_reported(sink: type[sinkproof.Sink], pattern: str, tmp_path: Path) -> None:
    with pytest.raises((AssertionError, RuntimeError), match=pattern):
        run(sink, tmp_path)
