"""Destinations that the user's class describes."""

from pathlib import Path

import pytest
from checks import check, example

SERVER = """
import http.server, json, sys
rows = {}
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        rows.setdefault(self.headers["Idempotency-Key"], json.loads(body))
        self.respond(b"")
    def do_GET(self):
        self.respond(json.dumps([*rows.values()] if self.path == "/" else sys.argv[1]).encode())
    def do_DELETE(self):
        rows.clear()
        self.respond(b"")
    def respond(self, body):  # as HTTP/1.0, whose body ends with the connection
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body)
http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
"""

SERVED = """
import sys, urllib.request
def call(method, url):
    return urllib.request.urlopen(urllib.request.Request(url, method=method)).read()
class Served(sinkproof.Sink, sinkproof.DestinationServer):
    contract = sinkproof.Contract(
        service="custom", guarantee="effectively-once", destination="orders", key="id")
    protocol = "http"
    command = (sys.executable, __file__.replace("sink.py", "server.py"), "{port}")
    def create_writer(self, context): return OrdersWriter(context)
    def reset(self, endpoint): call("DELETE", f"http://{endpoint}/")
    def read(self, endpoint, destination): return json.loads(call("GET", f"http://{endpoint}/"))
"""


def served(folder: Path, old: str = "", new: str = "") -> str:
    (folder / "server.py").write_text(SERVER)
    source = example("webhook_sink.py").partition("class WebhookSink")[0] + SERVED
    assert old in source
    return source.replace(old, new)


@pytest.mark.parametrize("name", ["redis_sink.py", "webhook_sink.py"])
def test_the_examples_hold_and_repeat(name: str, tmp_path: Path) -> None:
    outcome = check(tmp_path, example(name), "--seeds", "1-6", "--repeat", "6", "--verbose")
    assert outcome.status == 0 and "6 agreed" in outcome.text, outcome.text


def test_an_http_server_is_started(tmp_path: Path) -> None:
    outcome = check(tmp_path, served(tmp_path), "--seeds", "1-3")
    assert outcome.status == 0, outcome.text


def test_an_advertised_address_is_out_of_reach(tmp_path: Path) -> None:
    discover = """port = json.loads(call("GET", f"http://{context.endpoint}/port"))
        self.connection = http.client.HTTPConnection(f"127.0.0.1:{port}","""
    source = served(
        tmp_path, "self.connection = http.client.HTTPConnection(context.endpoint,", discover
    )
    outcome = check(tmp_path, source, "--seeds", "1")
    assert outcome.status == 4 and "refused a connection to localhost" in outcome.text, outcome.text


@pytest.mark.parametrize(
    ("old", "new", "status", "message"),
    [
        ("(sys.executable,", '("no-such-server",', 4, "no-such-server is not on the PATH"),
        ('"{port}"', '"8080"', 2, "needs {port}"),
        ('protocol = "http"', 'protocol = "smtp"', 2, 'protocol "smtp"; allowed: '),
        (", sinkproof.DestinationServer", "", 2, "DestinationServer or an HttpHandler"),
        ('return json.loads(call("GET"', 'return 1 / 0 + (call("GET"', 4, "read() failed"),
        ('call("DELETE", f"http://{endpoint}/")', "pass", 4, "has rows before the job starts"),
    ],
)
def test_a_broken_server_gives_no_verdict(
    old: str, new: str, status: int, message: str, tmp_path: Path
) -> None:
    outcome = check(tmp_path, served(tmp_path, old, new), "--seeds", "1-2")
    assert outcome.status == status and message in outcome.text, outcome.text
