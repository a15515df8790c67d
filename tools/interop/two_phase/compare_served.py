"""Compares `sinkproof serve` with a real Kafka: raw requests, kafka-clients and librdkafka.

Run it under tools/interop/offline, where the port below is free.
"""

import argparse
import json
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path

import admin
import groups
from compare import compare_all, driver, java_driver
from sequences import Run

PORT = 9092
SEEDS_PER_CLIENT_SEQUENCE = 5  # A client's sequence takes about five times as long.


@contextmanager
def serve(folder: Path, transaction_version: int = 1) -> Iterator[None]:
    scenario = folder / "served.json"
    options = {"transaction_max_timeout_ms": 900_000}  # The real broker's default.
    options["transaction_version"] = transaction_version
    scenario.write_text(json.dumps({"models": [{"type": "kafka", "options": options}]}))
    command = ["build/sinkproof", "serve", str(scenario), "--port", str(PORT), "--faults", "none"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        assert process.stdout
        process.stdout.readline()  # It listens before it prints.
        try:
            yield
        finally:
            process.kill()


def settled(run: Run, broker: Run) -> Run:
    """The real broker writes markers in the background. Its driver waits for them."""

    def settle_and_run(line: str) -> str:
        broker("wait 0")
        return run(line)

    return settle_and_run


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--jars", required=True, help="the folder with Kafka's jars")
    parser.add_argument("--python", required=True, help="an interpreter with confluent-kafka")
    parser.add_argument("--seeds", type=int, required=True)
    options = parser.parse_args()
    if options.seeds < 1:
        parser.error("--seeds must be at least 1")

    def client(name: str, address: str) -> AbstractContextManager[Run]:
        if name == "kafka-clients":
            return java_driver("ClientDriver.java", options.jars, address)
        script = str(Path(__file__).with_name("librdkafka_driver.py"))
        return driver(options.python, "-B", script, address)

    with (
        tempfile.TemporaryDirectory() as folder,
        serve(Path(folder)),
        java_driver("KafkaDriver.java", options.jars, folder) as broker,
    ):
        with java_driver("KafkaDriver.java", options.jars, str(PORT)) as served:
            agrees = compare_all("wire", "raw requests", range(options.seeds), served, broker)
        real_port = int(broker("address").rpartition(":")[2])
        agrees &= groups.compare_all(PORT, real_port, range(options.seeds))
        agrees &= admin.compare_all(PORT, real_port, range(options.seeds))
        count = max(1, options.seeds // SEEDS_PER_CLIENT_SEQUENCE)
        for index, name in enumerate(["kafka-clients", "librdkafka"]):
            seeds = range(index * count, (index + 1) * count)  # A seed names its topic.
            with client(name, f"127.0.0.1:{PORT}") as ours, client(name, broker("address")) as real:
                agrees &= compare_all("client", name, seeds, ours, settled(real, broker))
    return 0 if agrees else 1


if __name__ == "__main__":
    sys.exit(main())
