"""Cloud Storage keeps what a client says about an object, and checks what it announces."""

import base64
import gzip
import hashlib
import http.client
import json
import os
import subprocess
import sys
from contextlib import closing
from typing import Any

UPLOAD = "/upload/storage/v1/b/b/o?uploadType="
OBJECTS = "/storage/v1/b/b/o/"
ROW = b'{"id": "a"}\n'


def call(verb: str, path: str, body: Any = b"", **headers: str) -> tuple[int, Any, bytes]:
    named = {name.replace("_", "-"): value for name, value in headers.items()}
    with closing(http.client.HTTPConnection(os.environ["SINKPROOF_ENDPOINT"])) as connection:
        connection.request(verb, path, body if isinstance(body, bytes) else json.dumps(body), named)
        response = connection.getresponse()
        return response.status, response.headers, response.read()


def md5(data: bytes) -> str:
    return base64.b64encode(hashlib.md5(data).digest()).decode()


def upload(data: bytes, resource: dict[str, Any], **headers: str) -> tuple[int, Any]:
    location = call("POST", UPLOAD + "resumable", resource, **headers)[1]["Location"]
    status, _, body = call("PUT", location[location.index("/upload") :], data)
    return status, json.loads(body)


def use_objects() -> None:
    for size in (0, 55, 56, 64, 1000):
        data = os.urandom(size)
        assert upload(data, {"name": f"s{size}"})[1]["md5Hash"] == md5(data)
    assert upload(ROW, {"name": "w", "md5Hash": md5(b"other")})[0] == 400
    assert upload(ROW, {"name": "w", "crc32c": "AAAAAA=="})[0] == 400
    assert upload(ROW, {"name": "w"}, X_Upload_Content_Length="1000")[0] == 400
    assert call("POST", UPLOAD + "media&name=w", ROW, X_Goog_Hash="md5=" + md5(b""))[0] == 400
    assert call("GET", OBJECTS + "w")[0] == 404

    packed = gzip.compress(ROW)
    resource = {"name": "z", "contentEncoding": "gzip", "metadata": {"checkpoint": 7}}
    upload(packed, resource, X_Upload_Content_Type="application/json")
    copy = json.loads(call("POST", OBJECTS + "z/copyTo/b/b/o/y", {})[2])
    assert (copy["metadata"], copy["contentType"]) == ({"checkpoint": "7"}, "application/json")
    assert call("GET", OBJECTS + "y?alt=media")[2] == ROW
    _, headers, body = call("GET", OBJECTS + "y?alt=media", Accept_Encoding="gzip")
    assert (headers["Content-Encoding"], body) == ("gzip", packed)

    parts = b'--p\r\n\r\n{"name": "m"}\r\n--p\r\ncontent-type: a/b\r\n\r\n' + ROW + b"\r\n--p--"
    stored = call("POST", UPLOAD + "multipart", parts, Content_Type="multipart/related; boundary=p")
    assert json.loads(stored[2])["contentType"] == "a/b"

    sources = {"sourceObjects": [{"name": "z"}] * 2, "destination": {"contentType": "a/b"}}
    joined = json.loads(call("POST", OBJECTS + "j/compose", sources)[2])
    assert (joined["componentCount"], joined["contentType"]) == (2, "a/b")
    assert "md5Hash" not in joined
    print("all is kept")


def test_objects_keep_metadata_and_check_checksums() -> None:
    command = [os.environ.get("SINKPROOF", "sinkproof"), "serve", "--", sys.executable, __file__]
    result = subprocess.run(command, capture_output=True, text=True, check=False, timeout=60)
    assert "all is kept" in result.stdout + result.stderr, result.stderr


if __name__ == "__main__":
    use_objects()
