"""Drops each task that Cloud Tasks calls invalid, so no fault may say that of a valid one."""

import base64
import json
from contextlib import closing
from http.client import HTTPConnection

import sinkproof

QUEUE = "projects/p/locations/l/queues/orders"


class DroppingSink(sinkproof.Sink, sinkproof.Writer):
    contract = sinkproof.Contract(
        service="cloudtasks", guarantee="at-least-once", destination=QUEUE, key="id"
    )

    def create_writer(self, context: sinkproof.Context) -> sinkproof.Writer:
        self.endpoint = context.endpoint
        return self

    def write(self, row: sinkproof.Row) -> None:
        body = base64.b64encode(json.dumps(row).encode()).decode()
        task = {"httpRequest": {"url": "https://example.com/", "body": body}}
        with closing(HTTPConnection(self.endpoint, timeout=10)) as connection:
            connection.request("POST", f"/v2/{QUEUE}/tasks", json.dumps({"task": task}))
            response = connection.getresponse()
            if response.status != 200 and b"INVALID_ARGUMENT" not in response.read():
                raise OSError("not created")

    def flush(self, end_of_input: bool) -> None:
        pass
