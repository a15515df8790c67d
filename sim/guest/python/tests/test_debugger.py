import json
import os
import re
import socket
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

SINK = Path(__file__).parents[4] / "tools/cases/fixtures/debug/sink.py"


class Debugger:
    """A client of the Debug Adapter Protocol."""

    def __init__(self, port: int) -> None:
        self.stream = socket.create_connection(("127.0.0.1", port), 120).makefile("rwb")

    def send(self, command: str, **arguments: Any) -> None:
        request = {"seq": 1, "type": "request", "command": command, "arguments": arguments}
        body = json.dumps(request).encode()
        self.stream.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.stream.flush()

    def expect(self, name: str) -> Any:
        while True:
            size = int(self.stream.readline().split()[1])
            message = json.loads(self.stream.read(size + 2))
            if name in (message.get("event"), message.get("command")):
                return message.get("body")

    def ask(self, command: str, **arguments: Any) -> Any:
        self.send(command, **arguments)
        return self.expect(command)


def sinkproof(*words: object, **variables: str) -> "subprocess.Popen[str]":
    return subprocess.Popen(
        [os.environ["SINKPROOF"], *map(str, words)],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        env=os.environ | {"SINKPROOF_PYTHON": sys.executable} | variables,  # It has debugpy.
    )


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


@pytest.fixture(scope="module")
def failure(tmp_path_factory: pytest.TempPathFactory) -> Path:
    out = tmp_path_factory.mktemp("failures")
    quick = [
        "--seeds",
        "1-8",
        "--stop-at",
        "any",
        "--shrink-for",
        "0s",
        "--repeat",
        "0",
        "--jobs",
        "1",
    ]
    sinkproof("check", SINK, "--out", out, *quick).communicate()
    return min(out.glob("*.json"))


def test_an_ide_stops_at_the_finding(failure: Path) -> None:
    digest = re.findall(
        r"digest \w+", sinkproof("replay", failure, "--sink", SINK).communicate()[0]
    )
    port = free_port()
    with sinkproof("debug", failure, "--debug-port", port) as run:
        assert run.stdout is not None
        said = ""
        while "waiting on" not in said:
            line = run.stdout.readline()
            assert line, said
            said += line
        debugger = Debugger(port)
        debugger.ask("initialize", adapterID="test")
        debugger.send("attach", justMyCode=True)
        debugger.expect("initialized")
        debugger.send("configurationDone")
        thread = debugger.expect("stopped")["threadId"]
        frame = debugger.ask("stackTrace", threadId=thread)["stackFrames"][0]
        assert (frame["name"], frame["source"]["path"]) == ("flush", str(SINK))
        value = debugger.ask("evaluate", expression="len(batch) > 0", frameId=frame["id"])
        assert value["result"] == "True"
        debugger.send("continue", threadId=thread)
        assert re.findall(r"digest \w+", run.stdout.read()) == digest != []
    assert run.returncode == 1


def test_a_missing_debugpy_is_explained(failure: Path, tmp_path: Path) -> None:
    (tmp_path / "sitecustomize.py").write_text("import sys; sys.modules['debugpy'] = None")
    run = sinkproof("debug", failure, "--debug-port", free_port(), PYTHONPATH=str(tmp_path))
    assert "pip install debugpy" in run.communicate()[0]
    assert run.returncode == 2
