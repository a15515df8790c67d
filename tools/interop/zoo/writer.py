"""writer.py NAME[/BUG] RECORDS: a small correct writer, or the same with one bug planted.

Each reports a failure by ending with an exception. zoo.py lists the writers and their bugs.
"""

import base64
import http.client
import json
import sys
import time
import uuid
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from pathlib import Path

from wire import (
    ATTEMPTS,
    Code,
    Failure,
    Fields,
    call,
    code_in,
    field,
    parse,
    post,
    read_varint,
    retry,
    stream,
)

TOPIC = "projects/p/topics/orders"
QUEUE = "projects/p/locations/l/queues/orders"
BIGTABLE = "projects/p/instances/i/tables/orders"
DATABASE = "projects/p/instances/i/databases/shop"
TABLE = "projects/p/datasets/shop/tables/orders"
TASKS = "/google.cloud.tasks.v2.CloudTasks/"
SPANNER = "/google.spanner.v1.Spanner/"
WRITE_API = "/google.cloud.bigquery.storage.v1.BigQueryWrite/"
BATCH_SIZE = 50

Record = dict[str, str]
Batch = list[Record]
NAME, _, BUG = sys.argv[1].partition("/")
RECORDS: Batch = [json.loads(line) for line in Path(sys.argv[2]).read_text().splitlines()]
BATCHES = [RECORDS[at : at + BATCH_SIZE] for at in range(0, len(RECORDS), BATCH_SIZE)]


def deliver(action: Callable[[], object], is_last: bool) -> None:
    """Retry, with the mistakes that do not depend on the service."""
    taken_for_success = {
        "timeout-is-success": Code.DEADLINE_EXCEEDED,
        "internal-is-success": Code.INTERNAL,
        "aborted-is-success": Code.ABORTED,
        "throttled-is-dropped": Code.RESOURCE_EXHAUSTED,
        "permanent-error-is-dropped": Code.PERMISSION_DENIED,
    }.get(BUG)

    def attempt() -> None:
        try:
            action()
        except Failure as failure:
            if failure.code != taken_for_success and not (BUG == "last-error-ignored" and is_last):
                raise

    try:
        retry(attempt)
    except Failure as failure:
        if BUG != "gives-up-silently" or failure.code != Code.UNAVAILABLE:
            raise


def each_batch(write: Callable[[Batch], object]) -> None:
    for batch in BATCHES:
        deliver(partial(write, batch), batch is BATCHES[-1])


def pubsub() -> None:
    def publish(batch: Batch) -> None:
        messages = b"".join(field(2, field(1, json.dumps(record))) for record in batch)
        call("/google.pubsub.v1.Publisher/Publish", field(1, TOPIC) + messages)

    each_batch(publish)


def pubsub_rest() -> None:
    def publish(batch: Batch) -> None:
        data = [base64.b64encode(json.dumps(record).encode()).decode() for record in batch]
        try:
            status, body = post(f"/v1/{TOPIC}:publish", {"messages": [{"data": d} for d in data]})
            json.loads(body)
        except (OSError, http.client.HTTPException):
            status = 200 if BUG == "broken-connection-is-success" else 503
        except ValueError:
            status = 200 if BUG == "error-needs-json" else 503
        if status != 200:
            raise Failure(Code.PERMISSION_DENIED if status == 403 else Code.UNAVAILABLE)

    each_batch(publish)


def tasks() -> None:
    def create(record: Record) -> None:
        name = uuid.uuid4().hex if BUG == "new-name-per-attempt" else record["id"][::-1]
        request = field(1, "https://example.com/") + field(4, json.dumps(record))
        task = field(1, f"{QUEUE}/tasks/{name}") + field(3, request)
        try:
            call(TASKS + "CreateTask", field(1, QUEUE) + field(2, task))
        except Failure as failure:
            if failure.code != Code.ALREADY_EXISTS:
                raise

    def exists(record: Record) -> bool:
        try:
            call(TASKS + "GetTask", field(1, f"{QUEUE}/tasks/{record['id'][::-1]}"))
        except Failure as failure:
            if failure.code == Code.NOT_FOUND:
                return False
            if BUG != "failed-lookup-is-found":
                raise
        return True

    if retry(partial(exists, RECORDS[-1])):
        return  # an earlier run has finished
    for record in RECORDS:
        deliver(partial(create, record), record is RECORDS[-1])


def bigtable() -> None:
    def entry_of(record: Record) -> bytes:
        micros = time.time_ns() // 10**6 * 1000 if BUG == "new-timestamp-per-attempt" else 1000
        cell = field(1, "f") + field(2, "id") + field(3, micros) + field(4, record["id"])
        return field(2, field(1, record["id"]) + field(2, field(1, cell)))

    def mutate(pending: Batch) -> None:
        """Leaves what failed in `pending`."""
        time.sleep(0.002)
        sent = list(pending)
        request = field(1, BIGTABLE) + b"".join(map(entry_of, sent))
        try:
            for response in stream("/google.bigtable.v2.Bigtable/MutateRows", request):
                for entry in map(parse, response[1]):
                    if code_in(entry, 2) == Code.OK or BUG == "entry-errors-ignored":
                        pending.remove(sent[entry.get(1, [0])[0]])
        except Failure:
            if BUG != "broken-stream-is-complete" or len(pending) == len(sent):
                raise
            pending.clear()
        if pending:
            raise Failure(Code.UNAVAILABLE)

    for batch in BATCHES:
        deliver(partial(mutate, list(batch)), batch is BATCHES[-1])


def bigtable_updates() -> None:
    """Each row gets a provisional state, and then the record's."""

    def mutate(version: int, batch: Batch) -> None:
        micros = 1000 if BUG == "one-timestamp-for-all-versions" else 1000 * version
        request = field(1, BIGTABLE)
        for record in batch:
            cells = {"id": record["id"], "state": "new" if version == 1 else record["state"]}
            mutations = b"".join(
                field(2, field(1, field(1, "f") + field(2, k) + field(3, micros) + field(4, v)))
                for k, v in cells.items()
            )
            request += field(2, field(1, record["id"]) + mutations)
        for response in stream("/google.bigtable.v2.Bigtable/MutateRows", request):
            if any(code_in(entry, 2) != Code.OK for entry in map(parse, response[1])):
                raise Failure(Code.UNAVAILABLE)

    for batch in BATCHES:
        for version in (1, 2):
            retry(partial(mutate, version, batch))


def with_session(action: Callable[[bytes, Batch], None]) -> Callable[[Batch], None]:
    sessions: list[bytes] = []

    def run(batch: Batch) -> None:
        if not sessions:
            sessions.extend(retry(partial(call, SPANNER + "CreateSession", field(1, DATABASE)))[1])
        try:
            action(field(1, sessions[0]), batch)
        except Failure as failure:
            if failure.code != Code.NOT_FOUND:
                raise
            sessions.clear()
            if BUG != "lost-session-is-success":
                raise Failure(Code.UNAVAILABLE) from None

    return run


def upsert(record: Record) -> bytes:
    key = uuid.uuid4().hex if BUG == "new-key-per-attempt" else record["id"]
    row = field(1, field(3, key)) + field(1, field(3, record["id"]))
    return field(3, field(1, "orders") + field(2, "k") + field(2, "id") + field(3, row))


def spanner() -> None:
    def commit(session: bytes, batch: Batch) -> None:
        mutations = b"".join(field(4, upsert(record)) for record in batch)
        call(SPANNER + "Commit", session + field(3, field(1, b"")) + mutations)

    each_batch(with_session(commit))


def spanner_groups() -> None:
    def batch_write(session: bytes, pending: Batch) -> None:
        sent = list(pending)
        groups = b"".join(field(4, field(1, upsert(record))) for record in sent)
        for response in stream(SPANNER + "BatchWrite", session + groups):
            indexes, at = response[1][0], 0
            while at < len(indexes):
                index, at = read_varint(indexes, at)
                if code_in(response, 2) == Code.OK or BUG == "group-errors-ignored":
                    with suppress(ValueError):
                        pending.remove(sent[index])
        if pending:
            raise Failure(Code.UNAVAILABLE)

    write = with_session(batch_write)
    for batch in BATCHES:
        deliver(partial(write, list(batch)), batch is BATCHES[-1])


def append(name: str, offset: int | None, batch: Batch) -> int:
    """The offset of the first row."""
    column = field(1, "id") + field(3, 1) + field(4, 1) + field(5, 9)
    schema = field(1, field(1, field(1, "Row") + field(2, column)))
    rows = field(2, b"".join(field(1, field(1, record["id"])) for record in batch))
    position = b"" if offset is None else field(2, field(1, offset))
    response = call(WRITE_API + "AppendRows", field(1, name) + position + field(4, schema + rows))
    code = code_in(response, 2)
    if code not in (Code.OK, Code.ALREADY_EXISTS) and BUG != "response-errors-ignored":
        raise Failure(code)
    if offset is not None:
        return offset
    result = parse(response.get(1, [b""])[0])
    return int(parse(result.get(1, [b""])[0]).get(1, [0])[0])


def bigquery() -> None:
    each_batch(partial(append, f"{TABLE}/streams/_default", None))


def bigquery_buffered() -> None:
    def flush(offset: int) -> Fields:
        try:
            return call(WRITE_API + "FlushRows", field(1, name) + field(2, field(1, offset)))
        except Failure as failure:
            if failure.code != Code.ALREADY_EXISTS and BUG != "flush-errors-ignored":
                raise
            return {}

    request = field(1, TABLE) + field(2, field(2, 3))
    name = retry(partial(call, WRITE_API + "CreateWriteStream", request))[1][0].decode()
    for index, batch in enumerate(BATCHES):
        wanted = None if BUG == "no-offsets" else index * BATCH_SIZE
        offset = retry(partial(append, name, wanted, batch))
        retry(partial(flush, offset + len(batch) - 1))


def bigquery_pending() -> None:
    def commit(name: str) -> None:
        try:
            call(WRITE_API + "BatchCommitWriteStreams", field(1, TABLE) + field(2, name))
        except Failure:
            if BUG != "commit-errors-ignored":
                raise

    def load() -> None:
        request = field(1, TABLE) + field(2, field(2, 2))
        name = retry(partial(call, WRITE_API + "CreateWriteStream", request))[1][0].decode()
        for index, batch in enumerate(BATCHES):
            retry(partial(append, name, index * BATCH_SIZE, batch))
        retry(partial(call, WRITE_API + "FinalizeWriteStream", field(1, name)))
        retry(partial(commit, name), attempts=1 if BUG == "failed-commit-starts-over" else ATTEMPTS)

    retry(load, attempts=ATTEMPTS if BUG == "failed-commit-starts-over" else 1)


def bigquery_rest() -> None:
    def insert(batch: Batch) -> None:
        rows = [{"json": {"id": record["id"]}} for record in batch]
        try:
            status, body = post(f"/bigquery/v2/{TABLE}/insertAll", {"rows": rows})
            errors = json.loads(body).get("insertErrors")
        except (OSError, http.client.HTTPException, ValueError):
            raise Failure(Code.UNAVAILABLE) from None
        if status != 200 or (errors and BUG != "insert-errors-ignored"):
            raise Failure(Code.UNAVAILABLE)

    each_batch(insert)


if __name__ == "__main__":
    sys.tracebacklimit = 0
    globals()[NAME]()
