"""Stand-ins for Google's modules exit where the real ones would send a request."""

import subprocess
import sys

import pytest

DETECTOR = """
class MetadataAccessException(Exception): pass
def is_available(): raise SystemExit("asked")
def get_metadata(): raise SystemExit("asked")
"""
CLIENT = """
from opentelemetry.resourcedetector.gcp_resource_detector import _metadata
try:
    _metadata.get_metadata()
except _metadata.MetadataAccessException:
    print(_metadata.is_available())
"""
LOGGING = 'def retrieve_metadata_server(key, timeout=5): raise SystemExit("asked")'
LOGGER = """
from google.cloud.logging_v2._helpers import retrieve_metadata_server
print(retrieve_metadata_server("zone", timeout=1) is not None)
"""


@pytest.mark.parametrize(
    ("path", "module", "client"),
    [
        ("opentelemetry/resourcedetector/gcp_resource_detector/_metadata.py", DETECTOR, CLIENT),
        ("google/cloud/logging_v2/_helpers.py", LOGGING, LOGGER),
    ],
)
def test_a_client_does_not_ask_the_metadata_server(tmp_path, path, module, client):
    (tmp_path / path).parent.mkdir(parents=True)
    (tmp_path / path).write_text(module)

    def run(program):
        command = [sys.executable, "-S", "-c", program]
        return subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)

    assert run(client).stderr == "asked\n"
    assert run("from sinkproof import offline; offline.install()" + client).stdout == "False\n"


def test_certifi_names_the_trust_store_of_the_environment(tmp_path, monkeypatch):
    (tmp_path / "certifi").mkdir()
    (tmp_path / "certifi/__init__.py").write_text("from .core import where")
    (tmp_path / "certifi/core.py").write_text("def where(): return 'bundled.pem'")
    program = (
        "from sinkproof import offline; offline.install(); import certifi as c; print(c.where())"
    )
    command = [sys.executable, "-S", "-c", program]
    monkeypatch.delenv("SSL_CERT_FILE", raising=False)
    assert subprocess.check_output(command, cwd=tmp_path) == b"bundled.pem\n"
    monkeypatch.setenv("SSL_CERT_FILE", "ours.pem")
    assert subprocess.check_output(command, cwd=tmp_path) == b"ours.pem\n"
