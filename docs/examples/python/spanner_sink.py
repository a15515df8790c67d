"""Effectively-once to Spanner, by upserts.

A checkpoint does not wait for a partial batch. Its rows go into the writer's state instead.
A timer sends them if no further rows come.
"""

import json
from collections.abc import Sequence

import grpc
from google.cloud import spanner_v1
from google.cloud.spanner_v1.services.spanner import SpannerClient
from google.cloud.spanner_v1.services.spanner.transports import SpannerGrpcTransport
from orders import ORDERS, RETRY, TIMEOUT

import sinkproof

DATABASE = "projects/p/instances/i/databases/shop"
DDL = "CREATE TABLE orders (id STRING(MAX), item STRING(MAX), quantity INT64) PRIMARY KEY (id)"
LINGER_SECONDS = 60


def mutation_of(rows: list[sinkproof.Row]) -> spanner_v1.Mutation:
    write = spanner_v1.Mutation.Write(table="orders", columns=["id", "item", "quantity"])
    for row in rows:
        quantity = None if row["quantity"] is None else str(row["quantity"])
        write.values.append([row["id"], row["item"], quantity])
    return spanner_v1.Mutation(insert_or_update=write)


class OrdersWriter(sinkproof.Writer):
    def __init__(self, context: sinkproof.Context, batch: list[sinkproof.Row]) -> None:
        transport = SpannerGrpcTransport(channel=grpc.insecure_channel(context.endpoint))
        self.client = SpannerClient(transport=transport)
        self.session = ""
        self.batch_size = context.options["batch_size"]
        self.batch = batch
        self.mailbox = context.mailbox
        self.mailbox.call_later(LINGER_SECONDS, self.on_timer)

    def on_timer(self) -> None:
        if self.batch:
            self.send()
        self.mailbox.call_later(LINGER_SECONDS, self.on_timer)

    def write(self, row: sinkproof.Row) -> None:
        self.batch.append(row)
        if len(self.batch) >= self.batch_size:
            self.send()

    def flush(self, end_of_input: bool) -> None:
        if end_of_input and self.batch:
            self.send()

    def snapshot_state(self, checkpoint: int) -> list[bytes]:
        return [json.dumps(self.batch).encode()]

    def send(self) -> None:
        if not self.session:
            request = {"database": DATABASE, "session": {"multiplexed": True}}
            self.session = self.client.create_session(request, retry=RETRY, timeout=TIMEOUT).name
        self.client.commit(
            session=self.session,
            single_use_transaction={"read_write": {}},
            mutations=[mutation_of(self.batch)],
            retry=RETRY,
            timeout=TIMEOUT,
        )
        self.batch = []

    def close(self) -> None:
        self.client.transport.close()


class SpannerSink(sinkproof.Sink):
    contract = sinkproof.Contract(
        service="spanner",
        guarantee="effectively-once",
        destination=f"{DATABASE}/tables/orders",
        schema=DDL,
        key="id",
        rows=ORDERS,
        options={"batch_size": sinkproof.Count(100, min=1, max=1000)},
    )

    def create_writer(self, context: sinkproof.Context) -> OrdersWriter:
        return OrdersWriter(context, [])

    def restore_writer(self, context: sinkproof.Context, states: Sequence[bytes]) -> OrdersWriter:
        return OrdersWriter(context, [row for state in states for row in json.loads(state)])
