"""Compare the CPU cost of a run under `check` with that of a job on a warm worker and broker.

usage: bench.py FOLDER CONNECTOR_JSON

FOLDER has plugins/ with the example connector. Both sides give it 40 small records and 2 tasks. A real job
makes a topic, starts the connector, waits for its messages and deletes it, without faults; its stub of
Pub/Sub and this script are not counted. `check` is measured with few and with many runs, which leaves
out its start. Run it with `make connect-bench`.
"""

import json
import resource
import statistics
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import cluster

RECORDS = 40
TASKS = 2
WARM_UP_JOBS = 40
JOBS = 40
ROUNDS = 5
published: list[object] = []


class PubSub(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        published.extend(json.loads(body)["messages"])
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_: object, **__: object) -> None:
        pass


def real_job(servers: cluster.Cluster, name: str, config: dict[str, object]) -> None:
    published.clear()
    servers.create_topic(name, TASKS)
    for partition in range(TASKS):
        rows = [json.dumps({"id": f"{partition}-{at}"}) for at in range(RECORDS // TASKS)]
        servers.produce(name, partition, rows)
    cluster.rest("POST", "/connectors", {"name": name, "config": config | {"topics": name}})
    cluster.wait_until(lambda: len(published) >= RECORDS, "the messages")
    cluster.rest("DELETE", f"/connectors/{name}")


def real_rate(folder: Path, plugins: Path, file: Path) -> float:
    stub = ThreadingHTTPServer(("127.0.0.1", 0), PubSub)
    threading.Thread(target=stub.serve_forever, daemon=True).start()
    config = json.loads(file.read_text())["config"] | {
        "tasks.max": TASKS,
        "pubsub.url": f"http://127.0.0.1:{stub.server_port}",
        "errors.deadletterqueue.topic.replication.factor": 1,
    }
    with cluster.start(folder, plugins, commit_interval_ms=500) as servers:
        for job in range(WARM_UP_JOBS):
            real_job(servers, f"warm-{job}", config)
        before = servers.cpu_seconds()
        for job in range(JOBS):
            real_job(servers, f"job-{job}", config)
        return JOBS / (servers.cpu_seconds() - before)


def check_seconds(folder: Path, file: Path, runs: int) -> float:
    command = ["build/sinkproof", "check", str(file), "--plugin-path", str(folder / "plugins")]
    command += ["--service", "pubsub", "--destination", "projects/shop/topics/orders"]
    command += ["--endpoint-option", "pubsub.url=http://{host}:{port}", "--out", str(folder)]
    command += ["--set", f"workload.records={RECORDS}", "--set", f"engine.subtasks={TASKS}"]
    command += ["--set", "workload.padding_bytes=0"]
    command += ["--seeds", f"1-{runs}", "--jobs", "1", "--repeat", "1"]
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def ratio(folder: Path, file: Path, number: int) -> float:
    few, many = 300, 1500
    seconds: dict[int, float] = {}
    for runs in (few, many):
        seconds[runs] = check_seconds(folder, file, runs)
        print(f"{runs} runs: {seconds[runs]:.1f} CPU s")
    ours = (many - few) / (seconds[many] - seconds[few])
    data = folder / f"round-{number}"
    data.mkdir()
    theirs = real_rate(data, folder / "plugins", file)
    print(f"runs per CPU second: check {ours:.1f}, a worker and broker {theirs:.1f}")
    return ours / theirs


def main(folder: Path, file: Path) -> None:
    ratios = sorted(ratio(folder, file, number) for number in range(ROUNDS))
    print(
        f"check makes {statistics.median(ratios):.1f} times as many",
        f"(median of {ROUNDS}, from {ratios[0]:.1f} to {ratios[-1]:.1f})",
    )


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]))
