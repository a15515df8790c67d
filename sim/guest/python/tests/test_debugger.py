import json
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from parent import Parent

SCRIPTED = Path(__file__).with_name("scripted.py")


class Debugger:
    """A client of the Debug Adapter Protocol."""

    def __init__(self, port: int) -> None:
        for _ in range(1200):
            try:
                self.stream = socket.create_connection(("127.0.0.1", port), 120).makefile("rwb")
                return
            except ConnectionRefusedError:
                time.sleep(0.1)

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


def test_virtual_time_stands_still_at_a_breakpoint() -> None:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    line = SCRIPTED.read_text().splitlines().index('        exec(row["code"], self.names)') + 1
    with (
        ThreadPoolExecutor() as pool,
        Parent(str(SCRIPTED), SINKPROOF_DEBUG_PORT=str(port)) as host,
    ):
        debugger = Debugger(port)
        debugger.ask("initialize", adapterID="test")
        debugger.send("attach", justMyCode=False)
        debugger.expect("initialized")
        debugger.ask("setBreakpoints", source={"path": str(SCRIPTED)}, breakpoints=[{"line": line}])
        debugger.ask("configurationDone")
        assert host.hello()["op"] == "hello"
        host.open()

        replies = pool.submit(host.run, "note(1)")
        thread = debugger.expect("stopped")["threadId"]
        frame = debugger.ask("stackTrace", threadId=thread)["stackFrames"][0]
        value = debugger.ask("evaluate", expression="row['code']", frameId=frame["id"])
        assert value["result"] == "'note(1)'"
        assert not replies.done()
        debugger.send("continue", threadId=thread)  # an idle process may not get to respond
        assert replies.result() == [{"op": "returned", "operator": 1}]


def test_a_missing_debugpy_is_explained(tmp_path: Path) -> None:
    (tmp_path / "sitecustomize.py").write_text("import sys; sys.modules['debugpy'] = None")
    path = f"{SCRIPTED.parents[1]}:{tmp_path}"
    with Parent(str(SCRIPTED), SINKPROOF_DEBUG_PORT="1", PYTHONPATH=path) as host:
        assert "pip install debugpy" in host.hello()["message"]
