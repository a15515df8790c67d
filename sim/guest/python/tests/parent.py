"""The parent's side of the host protocol and of the shim's clock, for tests."""

import base64
import json
import os
import socket
import struct
import subprocess
import sys
from pathlib import Path
from typing import Any

PACKAGE = Path(__file__).resolve().parents[1]
SHIM = PACKAGE.parents[2] / "build/hosts/libsinkproof_shim.so"
NEVER = 2**63 - 1
SECOND = 10**9


def encoded(*items: bytes) -> list[str]:
    return [base64.b64encode(item).decode() for item in items]


class Parent:
    def __init__(self, sink: str, **variables: str) -> None:
        self.clock, clock = socket.socketpair(type=socket.SOCK_SEQPACKET)
        self.lines, lines = socket.socketpair()
        self.clock.settimeout(120)
        self.lines.setblocking(False)
        environment = {
            **os.environ,
            "LD_PRELOAD": str(SHIM),
            "SINKPROOF_CLOCK_FD": str(clock.fileno()),
            "PYTHONPATH": str(PACKAGE),
            **variables,
        }
        with clock, lines:
            self.process = subprocess.Popen(
                [sys.executable, "-m", "sinkproof.host", sink],
                stdin=lines.fileno(),
                env=environment,
                pass_fds=[clock.fileno()],
            )
        self.now = (100 * 86400 + 3600) * SECOND  # SHIM_MONOTONIC_START
        self.deadline = NEVER
        self.threads = 0

    def __enter__(self) -> "Parent":
        return self

    def __exit__(self, *error: object) -> None:
        self.process.kill()
        self.process.wait()
        self.clock.close()
        self.lines.close()

    def hello(self) -> dict[str, Any]:
        self._await_idle()
        return dict(json.loads(self.lines.recv(1 << 20)))

    def _await_idle(self) -> None:
        if idle := self.clock.recv(64):
            self.deadline, self.threads = struct.unpack_from("qI", idle)

    def _settle(self, unsent: bytes = b"") -> list[dict[str, Any]]:
        received = b""
        while True:
            if unsent:
                unsent = unsent[self.lines.send(unsent) :]
            self.clock.send(struct.pack("q32x", self.now))  # struct shim_time
            self._await_idle()
            try:
                received += (more := self.lines.recv(1 << 20))
                assert more, "the host has ended"
            except BlockingIOError:
                if not unsent:
                    return [json.loads(line) for line in received.splitlines()]

    def send(self, op: str, operator: int = 1, **keys: Any) -> list[dict[str, Any]]:
        """Return the replies that come before any time passes."""
        row = keys.pop("row", "").encode()
        command = {"op": op, "operator": operator, "row_bytes": len(row), **keys}
        return self._settle(json.dumps(command).encode() + b"\n" + row)

    def call(self, op: str, operator: int = 1, **keys: Any) -> dict[str, Any]:
        (reply,) = self.send(op, operator, **keys)
        assert reply.pop("operator") == operator
        return reply

    def open(self, role: str = "writer", operator: int = 1, **keys: Any) -> dict[str, Any]:
        defaults = {
            "subtask": 1,
            "parallelism": 3,
            "attempt": 2,
            "job_id": "ab" * 16,
            "endpoint": "127.0.0.1:1",
            "batch": False,
            "options": {},
            "restored": None,
            "data": [],
        }
        return self.call("open", operator, role=role, **{**defaults, **keys})

    def run(self, code: str) -> list[dict[str, Any]]:
        """Have the scripted writer execute `code` in `write`."""
        return self.send("write", row=json.dumps({"code": code}), timestamp=0)

    def notes(self) -> list[Any]:
        """Return what the scripted writer has noted."""
        data = self.call("snapshot_state", checkpoint=1)["data"]
        return [json.loads(base64.b64decode(item)) for item in data]

    def advance(self, seconds: float) -> list[dict[str, Any]]:
        end = self.now + round(seconds * SECOND)
        replies = []
        while self.now < end:
            self.now = max(self.now, min(self.deadline, end))
            replies += self._settle()
        return replies
