"""Effectively-once to Bigtable. Cells have a fixed timestamp, so a repeated write changes nothing.

A batch is sent when it is full, when its timer fires, and at a checkpoint.
"""

from typing import Any

import grpc
from google.api_core.exceptions import from_grpc_status
from google.cloud import bigtable_v2
from google.cloud.bigtable_v2.services.bigtable.transports import BigtableGrpcTransport
from orders import ORDERS, RETRY, TIMEOUT

import sinkproof

TABLE = "projects/p/instances/i/tables/orders"


def entry_of(row: sinkproof.Row) -> dict[str, Any]:
    cell = {"family_name": "f", "timestamp_micros": 1000}
    return {
        "row_key": row["id"].encode(),
        "mutations": [
            {"set_cell": {**cell, "column_qualifier": name.encode(), "value": str(value).encode()}}
            for name, value in row.items()
        ],
    }


class OrdersWriter(sinkproof.Writer):
    def __init__(self, context: sinkproof.Context) -> None:
        transport = BigtableGrpcTransport(channel=grpc.insecure_channel(context.endpoint))
        self.client = bigtable_v2.BigtableClient(transport=transport)
        self.context = context
        self.batch: list[sinkproof.Row] = []

    def write(self, row: sinkproof.Row) -> None:
        self.batch.append(row)
        if len(self.batch) >= self.context.options["batch_size"]:
            self.send()
        elif len(self.batch) == 1:
            self.context.mailbox.call_later(self.context.options["linger"], self.send)

    def flush(self, end_of_input: bool) -> None:
        self.send()

    def send(self) -> None:
        if self.batch:
            RETRY(self.attempt)()

    def attempt(self) -> None:
        """Each entry has its own status. Those that failed stay in the batch."""
        entries = [entry_of(row) for row in self.batch]
        responses = self.client.mutate_rows(table_name=TABLE, entries=entries, timeout=TIMEOUT)
        failed = [entry for each in responses for entry in each.entries if entry.status.code != 0]
        self.batch = [self.batch[entry.index] for entry in failed]
        if failed:
            raise from_grpc_status(failed[0].status.code, failed[0].status.message)

    def close(self) -> None:
        self.client.transport.close()


class BigtableSink(sinkproof.Sink):
    contract = sinkproof.Contract(
        service="bigtable",
        guarantee="effectively-once",
        destination=TABLE,
        schema="f",
        key="id",
        rows=ORDERS,
        options={
            "batch_size": sinkproof.Count(100, min=1, max=1000),
            "linger": sinkproof.Duration(1, min=0.001, max=60),
        },
    )

    def create_writer(self, context: sinkproof.Context) -> OrdersWriter:
        return OrdersWriter(context)
