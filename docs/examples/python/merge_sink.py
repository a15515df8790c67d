"""A changelog to BigQuery, through a staging table.

Each writer streams its changes into a table of its own, and merges the newest change of each key at
a checkpoint. Streamed rows cannot be deleted for 30 minutes, so each MERGE selects its batch by
number instead. Give the dataset `staging` a default expiration for its partitions.
"""

import uuid

from google.auth.credentials import AnonymousCredentials
from google.cloud import bigquery
from orders import ORDERS, TIMEOUT

import sinkproof

BATCH_ROWS = 500
MERGE_TIMEOUT = 15 * 60  # without one, result() waits for ever on a dead connection
COLUMNS = {
    "id": "STRING",
    "item": "STRING",
    "quantity": "INT64",
    "version": "INT64",
    "deleted": "BOOL",
    "batch": "INT64",
}
MERGE = """
MERGE shop.orders T
USING (
  SELECT * FROM `{staging}` WHERE batch = @batch
  QUALIFY ROW_NUMBER() OVER (PARTITION BY id ORDER BY version DESC) = 1
) S ON T.id = S.id
WHEN MATCHED AND S.deleted THEN DELETE
WHEN MATCHED THEN UPDATE SET item = S.item, quantity = S.quantity, version = S.version
WHEN NOT MATCHED AND NOT S.deleted THEN
  INSERT (id, item, quantity, version) VALUES (id, item, quantity, version)
"""


class MergeWriter(sinkproof.Writer):
    def __init__(self, context: sinkproof.Context) -> None:
        options = {"api_endpoint": f"http://{context.endpoint}"}
        self.client = bigquery.Client("p", AnonymousCredentials(), client_options=options)
        self.staging = f"p.staging.orders_{uuid.uuid4().hex}"
        self.batch = 0
        self.rows: list[sinkproof.Row] = []

    def write_change(self, kind: str, row: sinkproof.Row) -> None:
        self.write({**row, "deleted": kind == "-D"})

    def write(self, row: sinkproof.Row) -> None:
        self.rows.append({**row, "batch": self.batch})

    def flush(self, end_of_input: bool) -> None:
        if not self.rows:
            return
        self.stage()
        batch = bigquery.ScalarQueryParameter("batch", "INT64", self.batch)
        config = bigquery.QueryJobConfig(query_parameters=[batch])
        job = self.client.query(MERGE.format(staging=self.staging), config, timeout=TIMEOUT)
        job.result(timeout=MERGE_TIMEOUT)
        self.batch += 1
        self.rows = []

    def stage(self) -> None:
        if self.batch == 0:
            table = bigquery.Table(self.staging, [bigquery.SchemaField(*c) for c in COLUMNS.items()])
            table.time_partitioning = bigquery.TimePartitioning()
            self.client.create_table(table, exists_ok=True, timeout=TIMEOUT)
        for start in range(0, len(self.rows), BATCH_ROWS):
            rows = self.rows[start : start + BATCH_ROWS]
            if errors := self.client.insert_rows_json(self.staging, rows, timeout=TIMEOUT):
                raise OSError(f"some rows were not staged: {errors[0]}")

    def close(self) -> None:
        self.client.close()


class MergeSink(sinkproof.Sink):
    contract = sinkproof.Contract(
        service="bigquery",
        guarantee="effectively-once",
        destination="projects/p/datasets/shop/tables/orders",
        key="id",
        rows=[{**order, "version": 1} for order in ORDERS],
        changelog="upserts",
        version="version",
    )

    def create_writer(self, context: sinkproof.Context) -> MergeWriter:
        return MergeWriter(context)
