"""Exactly-once to Cloud Storage, in two phases.

The writer uploads gzipped batches under a hidden folder. The committer composes the parts of a
checkpoint into one visible object, on condition that it does not exist, and then deletes them.
"""

import contextlib
import gzip
import json
import uuid
from collections.abc import Sequence

from google.api_core.exceptions import NotFound, PreconditionFailed
from google.auth.credentials import AnonymousCredentials
from google.cloud import storage
from orders import ORDERS

import sinkproof

SOURCES_MAX = 32  # of one compose request


def connect(endpoint: str) -> storage.Bucket:
    options = {"api_endpoint": f"http://{endpoint}"}
    return storage.Client("p", AnonymousCredentials(), client_options=options).bucket("shop")


class OrdersWriter(sinkproof.Writer):
    def __init__(self, context: sinkproof.Context) -> None:
        self.bucket = connect(context.endpoint)
        self.batch_size = context.options["batch_size"]
        self.batch: list[str] = []
        self.parts: list[str] = []

    def write(self, row: sinkproof.Row) -> None:
        self.batch.append(json.dumps(row) + "\n")
        if len(self.batch) >= self.batch_size:
            self.flush(False)

    def flush(self, end_of_input: bool) -> None:
        if self.batch:
            part = self.bucket.blob(f"orders/_parts/{uuid.uuid4()}")
            part.upload_from_string(gzip.compress("".join(self.batch).encode(), mtime=0))
            self.parts.append(part.name)
            self.batch = []

    def prepare_commit(self) -> list[bytes]:
        parts, self.parts = self.parts, []
        starts = range(0, len(parts), SOURCES_MAX)
        return [json.dumps(parts[start : start + SOURCES_MAX]).encode() for start in starts]

    def close(self) -> None:
        self.bucket.client.close()


class OrdersCommitter(sinkproof.Committer):
    def __init__(self, context: sinkproof.Context) -> None:
        self.bucket = connect(context.endpoint)

    def commit(self, requests: Sequence[sinkproof.CommitRequest]) -> None:
        for request in requests:
            parts = [self.bucket.blob(name) for name in json.loads(request.committable)]
            target = self.bucket.blob(parts[0].name.replace("_parts/", "") + ".json.gz")
            try:
                target.compose(parts, if_generation_match=0)
            except (PreconditionFailed, NotFound):
                target.reload()  # raises unless an earlier attempt has committed
            for part in parts:
                with contextlib.suppress(NotFound):
                    part.delete()

    def close(self) -> None:
        self.bucket.client.close()


class StorageSink(sinkproof.Sink):
    contract = sinkproof.Contract(
        service="storage",
        guarantee="exactly-once",
        destination="gs://shop/orders",
        key="id",
        rows=ORDERS,
        options={"batch_size": sinkproof.Count(100, min=1, max=1000)},
    )

    def create_writer(self, context: sinkproof.Context) -> OrdersWriter:
        return OrdersWriter(context)

    def create_committer(self, context: sinkproof.Context) -> OrdersCommitter:
        return OrdersCommitter(context)
