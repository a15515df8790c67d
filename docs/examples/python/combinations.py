"""Every combination of guarantee, writer state and committer, on Cloud Tasks' REST API.

Run one as `sinkproof check combinations.py:AtLeastOnceCommitted`. The option `keeps_state` decides
whether the writer has state. Exactly-once needs a committer, since only that learns when a
checkpoint is complete.
"""

import base64
import json
from collections.abc import Sequence
from contextlib import closing
from http.client import HTTPConnection

import sinkproof
from sinkproof.contract import Guarantee

QUEUE = "projects/p/locations/l/queues/orders"


class Queue(sinkproof.Committer):
    def __init__(self, endpoint: str, guarantee: Guarantee) -> None:
        self.endpoint = endpoint
        self.names_tasks = guarantee != "at-least-once"

    def add(self, order: bytes) -> None:
        key = json.loads(order)["id"]
        request = {
            "url": "https://example.com/orders",
            "body": base64.b64encode(order).decode(),
        }
        name = f"{QUEUE}/tasks/{key}" if self.names_tasks else ""
        body = json.dumps({"task": {"name": name, "httpRequest": request}})
        with closing(HTTPConnection(self.endpoint, timeout=20)) as connection:
            connection.request("POST", f"/v2/{QUEUE}/tasks", body)
            error = json.load(connection.getresponse()).get("error")
        if error and error["status"] != "ALREADY_EXISTS":
            raise OSError(error["message"])

    def commit(self, requests: Sequence[sinkproof.CommitRequest]) -> None:
        for request in requests:
            self.add(request.committable)


class OrdersWriter(sinkproof.Writer):
    """With state, it holds each order back for one checkpoint. Without a queue, it only stages."""

    def __init__(
        self, queue: Queue | None, keeps_state: bool, held: Sequence[bytes]
    ) -> None:
        self.queue = queue
        self.keeps_state = keeps_state
        self.fresh: list[bytes] = []
        self.held = list(held)
        self.due: list[bytes] = []

    def write(self, row: sinkproof.Row) -> None:
        self.fresh.append(json.dumps(row).encode())

    def flush(self, end_of_input: bool) -> None:
        if self.keeps_state and not end_of_input:
            self.due, self.held = self.held, self.fresh
        else:
            self.due, self.held = self.held + self.fresh, []
        self.fresh = []
        if self.queue:
            for order in self.due:
                self.queue.add(order)

    def prepare_commit(self) -> list[bytes]:
        return self.due

    def snapshot_state(self, checkpoint: int) -> list[bytes]:
        return self.held


def describe(
    guarantee: Guarantee, global_committer: bool = False
) -> sinkproof.Contract:
    return sinkproof.Contract(
        service="cloudtasks",
        guarantee=guarantee,
        destination=QUEUE,
        key="id",
        rows=[{"id": "order-1", "item": "tea"}],
        options={"keeps_state": sinkproof.Flag(False)},
        global_committer=global_committer,
    )


class AtLeastOnce(sinkproof.Sink):
    contract = describe("at-least-once")
    commits = False

    def create_writer(self, context: sinkproof.Context) -> OrdersWriter:
        return self.restore_writer(context, [])

    def restore_writer(
        self, context: sinkproof.Context, states: Sequence[bytes]
    ) -> OrdersWriter:
        queue = (
            None if self.commits else Queue(context.endpoint, self.contract.guarantee)
        )
        return OrdersWriter(queue, context.options["keeps_state"], states)


class AtLeastOnceCommitted(AtLeastOnce):
    commits = True

    def create_committer(self, context: sinkproof.Context) -> Queue:
        return Queue(context.endpoint, self.contract.guarantee)


class AtLeastOnceGlobal(AtLeastOnceCommitted):
    contract = describe("at-least-once", global_committer=True)


class EffectivelyOnce(AtLeastOnce):
    contract = describe("effectively-once")


class EffectivelyOnceCommitted(AtLeastOnceCommitted):
    contract = describe("effectively-once")


class EffectivelyOnceGlobal(AtLeastOnceCommitted):
    contract = describe("effectively-once", global_committer=True)


class ExactlyOnceCommitted(AtLeastOnceCommitted):
    contract = describe("exactly-once")


class ExactlyOnceGlobal(AtLeastOnceCommitted):
    contract = describe("exactly-once", global_committer=True)
