"""A correct sink whose writers share one gRPC channel. `make shared-channel` checks it."""

import functools
import json

import grpc
from google.pubsub_v1.types import PublishRequest

import sinkproof

TOPIC = "projects/p/topics/orders"
CHANNELS: list[grpc.Channel] = []


class Publisher(sinkproof.Sink, sinkproof.Writer):
    contract = sinkproof.Contract(
        service="pubsub", guarantee="at-least-once", destination=TOPIC, key="id"
    )

    def create_writer(self, context: sinkproof.Context) -> sinkproof.Writer:
        if not CHANNELS:
            CHANNELS.append(grpc.insecure_channel(context.endpoint))
        method = CHANNELS[0].unary_unary("/google.pubsub.v1.Publisher/Publish")
        self.publish = functools.partial(method, timeout=5)
        return self

    def write(self, row: sinkproof.Row) -> None:
        request = PublishRequest(topic=TOPIC, messages=[{"data": json.dumps(row).encode()}])
        self.publish(PublishRequest.serialize(request))

    def flush(self, end_of_input: bool) -> None:
        """Each row is sent at once."""
