"""One bug keeps its id when a request is between two retries, or loses its response."""

import re

from test_reports import run

RETRIES_IN_BACKGROUND = """\
import base64, http.client, json, threading, time, sinkproof
class Orders(sinkproof.Sink):
    contract = sinkproof.Contract(service="pubsub", guarantee="at-least-once", key="id",
        destination="projects/p/topics/orders")
    def create_writer(self, context):
        return Writer(context.endpoint)
class Writer(sinkproof.Writer):
    def __init__(self, endpoint):
        self.endpoint, self.closed = endpoint, threading.Event()
    def write(self, row):
        threading.Thread(target=self.publish, args=[row]).start()
    def publish(self, row):
        data = base64.b64encode(json.dumps(row).encode()).decode()
        backoff = 0.02
        while not self.post(json.dumps({"messages": [{"data": data}]})):
            backoff *= 1.5
            if self.closed.wait(backoff):
                return
    def post(self, body):
        connection = http.client.HTTPConnection(self.endpoint, timeout=180)
        try:
            connection.request("POST", "/v1/projects/p/topics/orders:publish", body)
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
    def flush(self, end_of_input):
        time.sleep(3)
    def close(self):
        self.closed.set()
"""
REUSES_TARGET = """\
import http.client, json, time, uuid, sinkproof
def call(endpoint, method, path, body=None):
    while True:
        connection = http.client.HTTPConnection(endpoint, timeout=180)
        try:
            connection.request(method, path, body)
            if connection.getresponse().status in (200, 204, 404, 412):
                return
        except (OSError, http.client.HTTPException):
            pass
        time.sleep(1)
class Orders(sinkproof.Sink):
    contract = sinkproof.Contract(service="storage", guarantee="at-least-once", key="id",
        destination="gs://b/out")
    def create_writer(self, context):
        return Writer(context.endpoint)
    def create_committer(self, context):
        return Committer(context.endpoint)
class Writer(sinkproof.Writer):
    def __init__(self, endpoint):
        self.endpoint, self.parts = endpoint, []
    def write(self, row):
        self.parts.append(f"out/_parts/{uuid.uuid4()}".encode())
        path = "/upload/storage/v1/b/b/o?uploadType=media&name=" + self.parts[-1].decode()
        call(self.endpoint, "POST", path, json.dumps(row) + "\\n")
    def flush(self, end_of_input):
        pass
    def prepare_commit(self):
        parts, self.parts = self.parts, []
        return parts
class Committer(sinkproof.Committer):
    def __init__(self, endpoint):
        self.endpoint = endpoint
    def commit(self, requests):
        for part in (request.committable.decode() for request in requests):
            target = "/storage/v1/b/b/o/out%2Fall/compose?ifGenerationMatch=0"
            body = json.dumps({"sourceObjects": [{"name": part}], "destination": {}})
            call(self.endpoint, "POST", target, body)
            call(self.endpoint, "DELETE", "/storage/v1/b/b/o/" + part.replace("/", "%2F"))
"""


def findings(folder, source, *settings):
    (folder / "sink.py").write_text(source)
    flags = ["--seeds", "1-20", "--jobs", "1", "--repeat", "0", "--shrink-for", "0s"]
    flags += [word for each in settings for word in ("--set", each)]
    return set(re.findall(r"finding: (\S+),", run(folder, 1, "check", "sink.py", *flags)))


def test_a_writer_that_ends_between_two_retries_has_not_given_up(tmp_path):
    outages = ["faults.outage_calls=1000", "faults.error_code=UNAVAILABLE"]
    ids = findings(tmp_path, RETRIES_IN_BACKGROUND, "workload.poison.service=0/1", *outages)
    assert ids == {"loss/flush/not-flushed"}


def test_a_deletion_whose_response_is_lost_still_discards_the_rows(tmp_path):
    assert findings(tmp_path, REUSES_TARGET) == {"loss/DeleteObject/discarded-after-conflict"}


def test_the_trace_of_an_upload_has_no_binary_fields(tmp_path):
    findings(tmp_path, REUSES_TARGET)
    trace = next(tmp_path.glob("*/*.trace")).read_text()
    assert re.search(r"WriteObject name=.* -> OK generation=\d+ size=\d+\n", trace)
    assert "\\x" not in trace
