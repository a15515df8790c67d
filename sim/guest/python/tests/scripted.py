"""A sink whose writer executes each row's `code`, and whose committer executes each committable."""

import json
from collections.abc import Sequence
from typing import Any

import sinkproof


class ScriptedWriter(sinkproof.Writer):
    def __init__(self, context: sinkproof.Context, notes: list[Any]) -> None:
        self.notes = notes
        self.names: dict[str, Any] = {"context": context, "note": notes.append, "committables": []}
        exec("import os, queue, random, secrets, threading, time, uuid", self.names)

    def write(self, row: sinkproof.Row) -> None:
        exec(row["code"], self.names)

    def flush(self, end_of_input: bool) -> None:
        self.notes.append(f"flush {end_of_input}")

    def prepare_commit(self) -> Any:
        return self.names["committables"]

    def snapshot_state(self, checkpoint: int) -> list[bytes]:
        return [json.dumps(note).encode() for note in self.notes]

    def close(self) -> None:
        exec(self.names.get("on_close", ""), self.names)


class ScriptedCommitter(sinkproof.Committer):
    def commit(self, requests: Sequence[sinkproof.CommitRequest]) -> None:
        for request in requests:
            exec(request.committable, {"request": request})


class Scripted(sinkproof.Sink):
    contract = sinkproof.Contract(
        service="pubsub",
        guarantee="at-least-once",
        destination="projects/p/topics/t",
        key="id",
        rows=[{"id": "é"}],
        options={
            "rows": sinkproof.Count(3, 1, 9),
            "size": sinkproof.Bytes(10, 0, 20),
            "linger": sinkproof.Duration(0.5, 0.001, 60),
            "sorted": sinkproof.Flag(True),
            "mode": sinkproof.Choice("a", ["a", "b"]),
        },
    )

    def create_writer(self, context: sinkproof.Context) -> ScriptedWriter:
        return ScriptedWriter(context, [])

    def restore_writer(self, context: sinkproof.Context, states: Sequence[bytes]) -> ScriptedWriter:
        return ScriptedWriter(context, ["restored", *(state.hex() for state in states)])

    def create_committer(self, context: sinkproof.Context) -> ScriptedCommitter:
        return ScriptedCommitter()
