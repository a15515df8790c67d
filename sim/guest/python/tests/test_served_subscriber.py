"""`serve` judges a client that takes its rows from a subscription by what it acknowledges."""

import subprocess
import sys
from pathlib import Path

import pytest

from sinkproof.testing import program

CLIENT = """
import json, os, urllib.request

def call(path, method="POST", **body):
    url = f"http://{os.environ['PUBSUB_EMULATOR_HOST']}/v1/projects/p/{path}"
    request = urllib.request.Request(url, json.dumps(body).encode(), method=method)
    return json.load(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request))

def store(ids, topic="out"):
    call(f"topics/{topic}:publish", messages=[{"attributes": {"id": id}} for id in ids])

def pull():
    received = call("subscriptions/sub:pull", maxMessages=9)["receivedMessages"]
    leases.update({r["message"]["attributes"]["id"]: r["ackId"] for r in received})

def ack(ids):
    call("subscriptions/sub:acknowledge", ackIds=[leases[id] for id in ids])

leases = {}
call("topics/out", "PUT")
call("topics/input", "PUT")
call("subscriptions/sub", "PUT", topic="projects/p/topics/input")
store("ab", "input")
"""


@pytest.mark.parametrize(
    ("steps", "status", "text"),
    [
        ("pull(); store('ab'); ack('ab')", 0, "no violation observed"),
        ("pull(); store('a'); ack('a')", 0, "their subscription still holds them: 1"),
        ("pull(); store('a'); ack('ab')", 1, "data loss"),
        ("pull(); store('a'); ack('ab'); store('b')", 1, "acknowledged before it was stored"),
        ("store('a'); pull()", 1, "data loss"),  # A second output is no source.
    ],
)
def test_a_row_must_be_stored_when_it_is_acknowledged(
    tmp_path: Path, steps: str, status: int, text: str
) -> None:
    (tmp_path / "rows").write_text('{"id": "a"}\n{"id": "b"}\n')
    flags = "--faults none --expect rows --key id --destination projects/p/topics/out --"
    command = [program(), "serve", *flags.split(), sys.executable, "-c", CLIENT + steps]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert text in result.stdout
    assert result.returncode == status
