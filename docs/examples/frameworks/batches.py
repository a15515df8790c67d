"""What the sinks in this folder share: a batch is sent at once, and any error restarts the job."""

import abc

import sinkproof
from sinkproof.contract import Guarantee

ROWS = [{"id": "order-1", "item": "café", "quantity": 8}]
OPTIONS = {"batch_size": sinkproof.Count(100, min=1, max=1000)}


def contract(guarantee: Guarantee, key: str = "PRIMARY KEY") -> sinkproof.Contract:
    return sinkproof.Contract(
        service="postgres_server",
        guarantee=guarantee,
        destination="orders",
        schema=f"CREATE TABLE orders (id text {key}, item text, quantity bigint)",
        key="id",
        rows=ROWS,
        options=OPTIONS,
    )


class BatchWriter(sinkproof.Writer):
    def __init__(self, context: sinkproof.Context) -> None:
        self.batch_size = context.options["batch_size"]
        self.batch: list[sinkproof.Row] = []

    def write(self, row: sinkproof.Row) -> None:
        self.batch.append(row)
        if len(self.batch) >= self.batch_size:
            self.flush(False)

    def flush(self, end_of_input: bool) -> None:
        if self.batch:
            self.send(self.batch)
        self.batch = []

    @abc.abstractmethod
    def send(self, rows: list[sinkproof.Row]) -> None:
        """Store the rows in one transaction."""
