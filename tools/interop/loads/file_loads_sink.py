"""Exactly-once to BigQuery by load jobs, for `sinkproof check`.

The writer stages each checkpoint's rows as an object. The committer loads it into a temporary table
and copies that, under job ids made of the object's name, so a repeated commit finds its jobs.
"""

import json
import uuid
from collections.abc import Callable, Sequence
from typing import Any

from google.api_core import exceptions
from google.auth.credentials import AnonymousCredentials
from google.cloud import bigquery, storage

import sinkproof

TABLE = "p.shop.orders"
COLUMNS = {"id": "STRING", "item": "STRING", "quantity": "INT64"}
JOB_ATTEMPTS = 20


def connect(kind: Any, context: sinkproof.Context) -> Any:
    options = {"api_endpoint": f"http://{context.endpoint}"}
    return kind(project="p", credentials=AnonymousCredentials(), client_options=options)


class StagingWriter(sinkproof.Writer):
    def __init__(self, context: sinkproof.Context) -> None:
        self.bucket = connect(storage.Client, context).bucket("staging")
        self.lines: list[str] = []

    def write(self, row: sinkproof.Row) -> None:
        self.lines.append(json.dumps(row))

    def flush(self, end_of_input: bool) -> None:
        pass  # rows wait for the checkpoint

    def prepare_commit(self) -> list[bytes]:
        if not self.lines:
            return []
        name = uuid.uuid4().hex
        self.bucket.blob(name).upload_from_string("\n".join(self.lines))
        self.lines = []
        return [name.encode()]


class LoadCommitter(sinkproof.Committer):
    def __init__(self, context: sinkproof.Context) -> None:
        self.client = connect(bigquery.Client, context)

    def job_id(self, name: str, attempt: int) -> str:
        return f"{name}-{attempt}"

    def run_once(self, name: str, start: Callable[[str], Any]) -> None:
        for attempt in range(JOB_ATTEMPTS):
            job_id = self.job_id(name, attempt)
            try:
                job = start(job_id)
            except exceptions.Conflict:
                job = self.client.get_job(job_id)
            try:
                job.result()
                return
            except exceptions.GoogleAPICallError:
                if not job.error_result:
                    raise
        raise RuntimeError(f"job {name} failed {JOB_ATTEMPTS} times")

    def commit_file(self, name: str) -> None:
        uri, temporary = f"gs://staging/{name}", f"p.shop.temporary_{name}"
        load = bigquery.LoadJobConfig(
            source_format="NEWLINE_DELIMITED_JSON",
            schema=[bigquery.SchemaField(*column) for column in COLUMNS.items()],
        )
        copy = bigquery.CopyJobConfig(write_disposition="WRITE_APPEND")
        client = self.client
        self.run_once(
            f"load-{name}",
            lambda job: client.load_table_from_uri(
                uri, temporary, job, job_config=load
            ),
        )
        self.run_once(
            f"copy-{name}",
            lambda job: client.copy_table(temporary, TABLE, job, job_config=copy),
        )
        client.delete_table(temporary, not_found_ok=True)

    def commit(self, requests: Sequence[sinkproof.CommitRequest]) -> None:
        for request in requests:
            self.commit_file(request.committable.decode())


class FileLoadsSink(sinkproof.Sink):
    contract = sinkproof.Contract(
        service="bigquery",
        guarantee="exactly-once",
        destination="projects/p/datasets/shop/tables/orders",
        schema=json.dumps(
            [{"name": name, "type": kind} for name, kind in COLUMNS.items()]
        ),
        key="id",
        rows=[{"id": "order-1", "item": "café", "quantity": 8}],
    )

    def create_writer(self, context: sinkproof.Context) -> StagingWriter:
        return StagingWriter(context)

    def create_committer(self, context: sinkproof.Context) -> LoadCommitter:
        return LoadCommitter(context)


class RandomIdCommitter(LoadCommitter):
    """Wrong: a commit that is repeated after a restore runs its jobs again."""

    def job_id(self, name: str, attempt: int) -> str:
        return uuid.uuid4().hex


class RandomIdSink(FileLoadsSink):
    def create_committer(self, context: sinkproof.Context) -> LoadCommitter:
        return RandomIdCommitter(context)
