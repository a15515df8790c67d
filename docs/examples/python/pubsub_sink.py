"""At-least-once to Pub/Sub. The client publishes in the background, and a flush waits for it."""

import json
from concurrent.futures import Future

import grpc
from google.cloud import pubsub_v1
from google.pubsub_v1.services.publisher.transports import PublisherGrpcTransport
from orders import ORDERS, RETRY, TIMEOUT

import sinkproof

TOPIC = "projects/p/topics/orders"


class OrdersWriter(sinkproof.Writer):
    def __init__(self, context: sinkproof.Context) -> None:
        batching = pubsub_v1.types.BatchSettings(
            max_messages=context.options["batch_size"], max_latency=context.options["linger"]
        )
        transport = PublisherGrpcTransport(channel=grpc.insecure_channel(context.endpoint))
        self.client = pubsub_v1.PublisherClient(batching, transport=transport)
        self.pending: list[Future[str]] = []

    def write(self, row: sinkproof.Row) -> None:
        data = json.dumps(row).encode()
        self.pending.append(self.client.publish(TOPIC, data, retry=RETRY, timeout=TIMEOUT))

    def flush(self, end_of_input: bool) -> None:
        for future in self.pending:
            future.result()
        self.pending.clear()

    def close(self) -> None:
        self.client.transport.close()


class PubSubSink(sinkproof.Sink):
    contract = sinkproof.Contract(
        service="pubsub",
        guarantee="at-least-once",
        destination=TOPIC,
        key="id",
        rows=ORDERS,
        padding="item",
        options={
            "batch_size": sinkproof.Count(100, min=1, max=1000),
            "linger": sinkproof.Duration(0.01, min=0.001, max=1),
        },
    )

    def create_writer(self, context: sinkproof.Context) -> OrdersWriter:
        return OrdersWriter(context)
