"""At-least-once to Pub/Sub over REST. It needs only the standard library, so any node can run it."""

import base64
import json
from http.client import HTTPConnection

import sinkproof

TOPIC = "projects/p/topics/orders"


class Publisher(sinkproof.Writer):
    def __init__(self, endpoint: str) -> None:
        self.connection = HTTPConnection(endpoint, timeout=10)

    def write(self, row: sinkproof.Row) -> None:
        """Publish at once. An error fails the job, which restarts from its last checkpoint."""
        message = {"data": base64.b64encode(json.dumps(row).encode()).decode()}
        body = json.dumps({"messages": [message]}).encode()
        headers = {"Content-Type": "application/json"}
        self.connection.request("POST", f"/v1/{TOPIC}:publish", body, headers)
        response = self.connection.getresponse()
        text = response.read().decode()
        if response.status != 200:
            raise OSError(f"publish failed with {response.status}: {text}")

    def flush(self, end_of_input: bool) -> None:
        """Nothing is pending."""

    def close(self) -> None:
        self.connection.close()


class RestPublisher(sinkproof.Sink):
    contract = sinkproof.Contract(
        service="pubsub", guarantee="at-least-once", destination=TOPIC, key="id"
    )

    def create_writer(self, context: sinkproof.Context) -> Publisher:
        return Publisher(context.endpoint)
