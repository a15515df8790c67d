"""Usage: python3 -m sinkproof.host.decoder FILE.py[:CLASS], with a socket as descriptor 0.

Each line that arrives is a payload in base64. The reply has its rows, or an exception.
"""

import base64
import json
import os
import socket
import sys
from collections.abc import Callable, Iterable, Mapping
from datetime import date, time
from decimal import Decimal
from uuid import UUID

from sinkproof.host import failures, loader
from sinkproof.host.roles import Message
from sinkproof.sink import Sink


def _as_json(value: object) -> object:
    """Convert the values that readers of Avro and protobuf return."""
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if isinstance(value, date | time):
        return value.isoformat()
    if isinstance(value, Decimal | UUID):
        return str(value)
    raise TypeError(f"a row has a value of type {type(value).__name__}")


def rows_reply(rows: Iterable[object]) -> Message:
    encoder = json.JSONEncoder(default=_as_json)
    return {"rows": [encoder.encode(row) for row in rows]}


def reply(sink: Sink, payload: bytes) -> Message:
    try:
        result = sink.decode(payload)
        return rows_reply([result] if isinstance(result, Mapping) else result)
    except Exception as error:
        return {"exception": failures.summary(error)}


def serve(name: str, answer: Callable[[Sink, bytes], Message]) -> None:
    parent = socket.socket(fileno=os.dup(0))
    with open(os.devnull, "rb") as nothing:
        os.dup2(nothing.fileno(), 0)
    sink = loader.Subject(name).sink_class()
    for line in parent.makefile("rb"):
        text = json.dumps(answer(sink, line), ensure_ascii=False)
        parent.sendall(text.encode(errors="replace") + b"\n")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    serve(sys.argv[1], lambda sink, line: reply(sink, base64.b64decode(line)))
    os._exit(0)  # without waiting for the sink's threads
