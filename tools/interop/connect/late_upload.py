"""Show that Aiven's Cloud Storage sink loses rows to a late upload. It needs no sinkproof.

usage: late_upload.py FOLDER PLUGIN_PATH

The sink names an object after its first offset, and sets no precondition. A stub of Cloud Storage
delays the first upload until its task has lost the partition, and the next owner has stored more rows
under the same name and committed their offsets. The status is 0 if the late upload then replaces them.
PLUGIN_PATH has the connector. The worker and the broker are those of `make known-bug-connect`.
"""

import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import cluster
from confluent_kafka import ConsumerGroupTopicPartitions

objects: dict[str, bytes] = {}
is_held = threading.Event()
may_land = threading.Event()
has_landed = threading.Event()


class Storage(BaseHTTPRequestHandler):
    """Takes resumable uploads of one chunk, and refuses a precondition that does not hold."""

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"] or 0))
        self.reply(200, {"Location": f"http://{self.headers['Host']}{self.path}&upload_id=1"})

    def do_PUT(self) -> None:
        data = self.rfile.read(int(self.headers["Content-Length"]))
        query = parse_qs(urlsplit(self.path).query)
        name = query["name"][0]
        is_first = not is_held.is_set()
        if is_first:
            is_held.set()
            may_land.wait()
        is_refused = "ifGenerationMatch" in query and name in objects
        if not is_refused:
            objects[name] = data
        if is_first:
            has_landed.set()
        body = {"bucket": "shop", "name": name, "size": str(len(data))}
        self.reply(412 if is_refused else 200, {"Content-Type": "application/json"}, body)

    def reply(self, status: int, headers: dict[str, str], body: object = None) -> None:
        data = b"" if body is None else json.dumps(body).encode()
        self.send_response(status)
        for name, value in (headers | {"Content-Length": str(len(data))}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *_: object, **__: object) -> None:
        pass


def committed(servers: cluster.Cluster) -> int:
    group = "connect-orders"
    futures = servers.admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(group)])
    return max((int(it.offset) for it in futures[group].result().topic_partitions), default=0)


def stored_rows() -> int:
    return sum(len(data.splitlines()) for data in objects.values())


def main(folder: Path, plugins: Path) -> int:
    stub = ThreadingHTTPServer(("127.0.0.1", 0), Storage)
    threading.Thread(target=stub.serve_forever, daemon=True).start()
    config = {
        "connector.class": "io.aiven.kafka.connect.gcs.GcsSinkConnector",
        "tasks.max": 2,
        "topics": "orders",
        "gcs.bucket.name": "shop",
        "gcs.endpoint": f"http://127.0.0.1:{stub.server_port}",
        "format.output.type": "jsonl",
        "consumer.override.max.poll.interval.ms": 5000,
    }
    folder.mkdir(parents=True)
    with cluster.start(folder, plugins, commit_interval_ms=1000) as servers:
        servers.create_topic("orders", 1)
        servers.produce("orders", 0, ["a", "b"])
        cluster.rest("POST", "/connectors", {"name": "orders", "config": config})
        cluster.wait_until(is_held.is_set, "the first upload")
        servers.produce("orders", 0, ["c", "d", "e"])
        cluster.wait_until(lambda: committed(servers) == 5, "the commit of the next owner")
        before = stored_rows()
        may_land.set()
        cluster.wait_until(has_landed.is_set, "the late upload")
        servers.produce("orders", 0, ["f"])
        cluster.wait_until(lambda: committed(servers) == 6, "one more commit")
    print(f"5 offsets were committed with {before} rows stored, and later 6 with {stored_rows()}")
    return 0 if before == 5 and stored_rows() < 6 else 1


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve()))
