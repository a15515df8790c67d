"""At-least-once with a dlt pipeline, which creates its table and loads each batch as a package."""

import os
import tempfile

import dlt
from batches import ROWS, BatchWriter

import sinkproof

os.environ["RUNTIME__DLTHUB_TELEMETRY"] = "false"


class OrdersWriter(BatchWriter):
    def __init__(self, context: sinkproof.Context) -> None:
        super().__init__(context)
        self.pipeline = dlt.pipeline(
            "orders",
            pipelines_dir=tempfile.mkdtemp(),
            destination=dlt.destinations.postgres(f"postgresql://shop:any@{context.endpoint}/shop"),
            dataset_name="shop",
        )

    def send(self, rows: list[sinkproof.Row]) -> None:
        self.pipeline.run(rows, table_name="orders", write_disposition="append")


class DltSink(sinkproof.Sink):
    contract = sinkproof.Contract(
        service="postgres_server",
        guarantee="at-least-once",
        destination="shop.orders",
        creates_destination=True,
        key="id",
        rows=ROWS,
        # A load has a high fixed cost, so batches are as large as dlt's own buffer.
        options={"batch_size": sinkproof.Count(5000, min=100, max=10_000)},
    )

    def create_writer(self, context: sinkproof.Context) -> OrdersWriter:
        return OrdersWriter(context)
