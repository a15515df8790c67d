"""Write the example orders to BigQuery with Google's Python clients or pandas-gbq.

Usage, under `sinkproof serve`: write.py MODE. Retries are the libraries' own, unless a mode says
otherwise.
"""

import csv
import io
import json
import os
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from google.api_core import exceptions
from google.auth.credentials import AnonymousCredentials
from google.cloud import bigquery

TABLE = "p.shop.orders"
SCHEMA = [
    bigquery.SchemaField("id", "STRING"),
    bigquery.SchemaField("item", "STRING"),
    bigquery.SchemaField("quantity", "INTEGER"),
]
NAMES = [field.name for field in SCHEMA]
ORDERS = [
    {name: json.loads(line)[name] for name in NAMES}
    for line in Path("docs/examples/clients/orders.jsonl").read_text().splitlines()
]
ATTEMPTS = 8

client = bigquery.Client(project="p", credentials=AnonymousCredentials())


def insert_all(rows: list[dict[str, Any]], checks: bool) -> None:
    client.create_table(bigquery.Table(TABLE, SCHEMA), exists_ok=True)
    for start in range(0, len(rows), 3):
        batch = rows[start : start + 3]
        while batch:
            errors = client.insert_rows_json(
                TABLE, batch, row_ids=[row["id"] for row in batch]
            )
            batch = [batch[error["index"]] for error in errors if checks]


def load_once(start: Callable[[str], Any], name: str) -> None:
    """Run a job under fixed ids, and take a new one only after a job is known to have failed."""
    for attempt in range(ATTEMPTS):
        job_id = f"{name}-{attempt}"
        job = None
        for _ in range(ATTEMPTS):
            try:
                job = start(job_id)
            except exceptions.Conflict:
                job = client.get_job(job_id)
            except (exceptions.ServerError, OSError):
                continue
            break
        assert job is not None
        try:
            job.result()
            return
        except exceptions.GoogleAPICallError:
            if not job.error_result:
                raise
    sys.exit("the job failed too often")


def load_file(data: bytes, source_format: str, size: int | None) -> None:
    """Without a size the client uses a resumable upload."""
    config = bigquery.LoadJobConfig(schema=SCHEMA, source_format=source_format)
    load_once(
        lambda job_id: client.load_table_from_file(
            io.BytesIO(data), TABLE, size=size, job_id=job_id, job_config=config
        ),
        "load",
    )


def json_lines() -> bytes:
    return "".join(json.dumps(order) + "\n" for order in ORDERS).encode()


def load_csv() -> None:
    text = io.StringIO()
    csv.DictWriter(text, NAMES).writerows(ORDERS)
    load_file(text.getvalue().encode(), "CSV", None)


def load_staged_avro() -> None:
    """Stage a file, load it into a temporary table and copy that, as FILE_LOADS does."""
    import fastavro
    from google.cloud import storage

    data = io.BytesIO()
    types = {"STRING": "string", "INTEGER": "long"}
    fields = [{"name": field.name, "type": types[field.field_type]} for field in SCHEMA]
    fastavro.writer(
        data, {"type": "record", "name": "Order", "fields": fields}, ORDERS, "deflate"
    )
    blob = storage.Client(project="p").bucket("staging").blob("orders/0.avro")
    blob.upload_from_file(data, rewind=True)
    temporary = "p.temporary.orders"
    load = bigquery.LoadJobConfig(source_format="AVRO")
    copy = bigquery.CopyJobConfig(write_disposition="WRITE_APPEND")
    uri = "gs://staging/orders/*"
    load_once(
        lambda job: client.load_table_from_uri(uri, temporary, job, job_config=load),
        "load",
    )
    load_once(
        lambda job: client.copy_table(temporary, TABLE, job, job_config=copy), "copy"
    )
    client.delete_table(temporary, not_found_ok=True)


def with_pandas_gbq() -> None:
    import pandas
    import pandas_gbq

    pandas_gbq.to_gbq(
        pandas.DataFrame(ORDERS),
        TABLE,
        project_id="p",
        credentials=AnonymousCredentials(),
        if_exists="append",
        progress_bar=False,
    )


def load_under_new_ids() -> None:
    """Wrong: a load whose response was lost is repeated as another job."""
    for _ in range(ATTEMPTS):
        try:
            config = bigquery.LoadJobConfig(schema=SCHEMA)
            client.load_table_from_json(
                ORDERS, TABLE, num_retries=0, job_config=config
            ).result()
            return
        except (exceptions.GoogleAPICallError, OSError):
            continue


MODES: dict[str, Callable[[], object]] = {
    "insert-all": lambda: insert_all(ORDERS, checks=True),
    "json": lambda: load_file(
        json_lines(), "NEWLINE_DELIMITED_JSON", len(json_lines())
    ),
    "csv": load_csv,
    "staged-avro": load_staged_avro,
    "pandas-gbq": with_pandas_gbq,
    "wrong-ignores-insert-errors": lambda: insert_all(ORDERS, checks=False),
    "wrong-does-not-wait": lambda: client.load_table_from_json(ORDERS, TABLE),
    "wrong-new-job-ids": load_under_new_ids,
}

assert "SINKPROOF_ENDPOINT" in os.environ, "run this under sinkproof serve"
MODES[sys.argv[1]]()
