"""Write a row per order. With `server-time`, a retry adds a second version of each cell."""

import json
import sys

from google.api_core.exceptions import from_grpc_status
from google.cloud import bigtable
from orders import BATCHES, RETRY, Order, verify

client = bigtable.Client(project="p", admin=True)
table = client.instance("i").table("orders")
table.create(column_families={"f": None})
timestamp = -1 if sys.argv[1:] == ["server-time"] else 1000


def entry_of(order: Order) -> dict[str, object]:
    cell = {"family_name": "f", "timestamp_micros": timestamp}
    columns = {name.encode(): str(value) for name, value in order.items()}
    columns[b"json"] = json.dumps(order)
    return {
        "row_key": order["id"].encode(),
        "mutations": [
            {"set_cell": {**cell, "column_qualifier": name, "value": value.encode()}}
            for name, value in columns.items()
        ],
    }


def write(batch: list[Order]) -> None:
    entries = [entry_of(order) for order in batch]
    for response in client.table_data_client.mutate_rows(table_name=table.name, entries=entries):
        for entry in response.entries:
            if entry.status.code != 0:
                raise from_grpc_status(entry.status.code, entry.status.message)


for batch in BATCHES:
    RETRY(write)(batch)

verify([json.loads(row.cell_value("f", b"json")) for row in table.read_rows()])
