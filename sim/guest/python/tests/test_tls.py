"""--tls, with clients that know only Google's host names."""

import http.client
import json
import os
import re
import socket
import ssl
import subprocess
import sys
import urllib.request
from contextlib import closing
from pathlib import Path

import pytest
from test_check import TOPIC, RestSink, RestWriter

import sinkproof
from sinkproof.testing import check


class HttpsWriter(RestWriter):
    def publish(self) -> bool:
        with closing(http.client.HTTPSConnection("pubsub.googleapis.com", timeout=10)) as client:
            client.request("POST", f"/v1/{TOPIC}:publish", json.dumps({"messages": self.messages}))
            return client.getresponse().status == 200


class HttpsSink(RestSink):
    def create_writer(self, context: sinkproof.Context) -> RestWriter:
        with pytest.raises(OSError, match="unreachable"):
            socket.create_connection(("127.0.0.1", 443))
        return HttpsWriter("")


def test_under_check_each_request_has_the_same_sender_as_in_plaintext() -> None:
    def digest(sink: type[sinkproof.Sink], *flags: str) -> list[str]:
        report = check(sink, "--seeds", "1-8", "--jobs", "1", "--verbose", *flags)
        return re.findall(r"0 with a violation, digest (\w+)", report)

    assert digest(HttpsSink, "--tls") == digest(RestSink) != []


def fetch(method: str, url: str, body: bytes | None = None) -> http.client.HTTPResponse:
    return urllib.request.urlopen(urllib.request.Request(url, body, method=method), timeout=60)


def client() -> None:
    """Runs under `serve --tls`."""
    assert "PUBSUB_EMULATOR_HOST" not in os.environ
    key_file = Path(os.environ["GOOGLE_APPLICATION_CREDENTIALS"])
    account = json.loads(key_file.read_text())
    assert "BEGIN PRIVATE KEY" in account["private_key"]
    assert json.load(fetch("POST", account["token_uri"], b"assertion=secret"))["access_token"]

    content = os.urandom(3 << 20)  # more than the sockets hold, in both directions
    storage = "https://storage.googleapis.com"
    start = fetch("POST", f"{storage}/upload/storage/v1/b/b/o?uploadType=resumable&name=o", b"")
    assert start.headers["Location"].startswith(f"{storage}/")
    fetch("PUT", start.headers["Location"], content)
    assert fetch("GET", f"{storage}/storage/v1/b/b/o/o?alt=media").read() == content

    fetch("POST", f"{storage}/upload/storage/v1/b/shop/o?uploadType=media&name=a/b", b"xml")
    assert fetch("GET", f"{storage}/shop/a/b").read() == b"xml"
    with pytest.raises(OSError, match="404"):
        fetch("GET", f"{storage}/shop/a%2Fb?generation=99")
    stale = {"x-goog-if-generation-match": "99"}
    with pytest.raises(OSError, match="412"):
        urllib.request.urlopen(urllib.request.Request(f"{storage}/shop/a/b", headers=stale))

    trusts_nobody = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    with pytest.raises(OSError, match="CERTIFICATE_VERIFY_FAILED"):
        urllib.request.urlopen(storage, context=trusts_nobody)

    topic = f"https://pubsub.googleapis.com/v1/{TOPIC}"
    fetch("PUT", topic, b"{}")
    fetch("POST", f"{topic}:publish", b'{"messages": [{"data": "eA=="}]}')
    print(f"key in {key_file.parent}")


def test_under_serve_a_client_needs_no_endpoint_and_leaves_no_key(tmp_path: Path) -> None:
    history = tmp_path / "history"
    command = [os.environ["SINKPROOF"], "serve", "--tls", "--history", history, "--"]
    run = subprocess.run(
        [*command, sys.executable, __file__], capture_output=True, text=True, check=False
    )
    if "cannot create a network namespace" in run.stderr:
        pytest.skip(run.stderr)
    folder = re.search("key in (.*)", run.stdout)
    assert folder, run.stdout + run.stderr
    assert not Path(folder[1]).exists()
    assert "a TLS handshake failed" in run.stdout
    assert b"secret" not in history.read_bytes()


if __name__ == "__main__":
    client()
