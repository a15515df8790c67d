"""Measure `sinkproof serve` and Google's emulators under the same load.

Each server gets distinct 100-byte records on one connection with 32 calls in flight: first one
record per request, then, in a new process, 100 per request. Each load has ten rounds. A rate is
that of the median round, which leaves out a JVM's warm-up. Every record must be acknowledged.
The servers take turns at going first, because a virtual machine is slow to provide unused memory.
Run it under tools/interop/offline. Exit status: 0 all targets are met, 1 not, 77 no emulator.
"""

import argparse
import statistics
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import bigtable_calls
import pubsub_calls
from compare import EMULATOR_PORT, MODEL_PORT, emulator_command, require_loopback, server_process
from google.cloud.bigtable_v2 import MutateRowsResponse
from google.pubsub_v1 import PublishResponse
from load import call_all, field, messages_of

ROUNDS = 10
BATCH = 100
TOPIC = b"projects/p/topics/topic"
INSTANCE = b"projects/p/instances/i"


@dataclass
class Service:
    emulator: list[str]
    setup: dict[str, bytes]
    method: str
    destination: bytes
    record: Callable[[int], bytes]
    acknowledged: Callable[[bytes], int]


@dataclass
class Result:
    ready_ms: float
    rate: float  # requests per second
    cpu_us: float  # of the server, per request
    memory: list[float]  # resident MiB when idle, and after each round
    idle_private: float  # MiB, without the pages of the program and its libraries


def row(number: int) -> bytes:
    key = b"%08x" % (number * 2654435761 % 2**32)  # distinct, and not in key order
    set_cell = field(1, b"f") + field(2, b"c") + field(4, b"%0100d" % number)
    return field(1, key) + field(2, field(1, set_cell))


SERVICES = {
    "pubsub": Service(
        # With the JVM's defaults, as gcloud starts it.
        emulator=[word for word in pubsub_calls.EMULATOR if not word.startswith("-XX")],
        setup={
            "/google.pubsub.v1.Publisher/CreateTopic": field(1, TOPIC),
            "/google.pubsub.v1.Subscriber/CreateSubscription": field(1, b"projects/p/subscriptions/all") + field(2, TOPIC),
        },
        method="/google.pubsub.v1.Publisher/Publish",
        destination=TOPIC,
        record=lambda number: field(1, b"%0100d" % number),
        acknowledged=lambda message: len(PublishResponse.pb().FromString(message).message_ids),
    ),
    "bigtable": Service(
        emulator=bigtable_calls.EMULATOR,
        setup={
            "/google.bigtable.admin.v2.BigtableTableAdmin/CreateTable": field(1, INSTANCE) + field(2, b"t") + field(3, field(3, field(1, b"f") + field(2, b""))),
        },
        method="/google.bigtable.v2.Bigtable/MutateRows",
        destination=INSTANCE + b"/tables/t",
        record=row,
        acknowledged=lambda message: sum(entry.status.code == 0 for entry in MutateRowsResponse.pb().FromString(message).entries),
    ),
}


def resident_mib(pid: int, kind: str = "VmRSS") -> float:
    return int(Path(f"/proc/{pid}/status").read_text().split(f"{kind}:")[1].split()[0]) / 1024


def cpu_us(pid: int) -> int:
    user, system = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[11:13]
    return (int(user) + int(system)) * 10_000


def measure(service: Service, command: list[str], port: int, records: int, batch: int) -> Result:
    calls = max(1, records // batch // ROUNDS)
    start = time.monotonic()
    with server_process(command, port) as pid:
        for method, request in service.setup.items():
            if not call_all(port, method, [request])[0]:
                sys.exit(f"{command[0]}: {method} failed")
        ready_ms = (time.monotonic() - start) * 1000
        memory, rates, idle_cpu = [resident_mib(pid)], [], cpu_us(pid)
        idle_private = resident_mib(pid, "RssAnon")
        for first in range(0, calls * ROUNDS, calls):
            requests = [
                field(1, service.destination) + b"".join(field(2, service.record(call * batch + i)) for i in range(batch))
                for call in range(first, first + calls)
            ]
            start = time.monotonic()
            bodies = call_all(port, service.method, requests)
            rates.append(calls / (time.monotonic() - start))
            memory.append(resident_mib(pid))
            if any(sum(map(service.acknowledged, messages_of(body))) != batch for body in bodies):
                sys.exit(f"{command[0]}: {service.method} did not acknowledge every record")
        return Result(ready_ms, statistics.median(rates), (cpu_us(pid) - idle_cpu) / (calls * ROUNDS), memory, idle_private)


def missed_targets(ours: Result, theirs: Result) -> list[str]:
    idle, half, full = ours.memory[:: ROUNDS // 2]
    targets = {
        "at least the emulator's rate": ours.rate >= theirs.rate,
        "at most half its idle memory": idle <= theirs.memory[0] / 2,
        "ready in 100 ms": ours.ready_ms < 100,
        "twice the records in at most 2.2 times the memory": full - idle <= 2.2 * (half - idle),
    }
    return [name for name, is_met in targets.items() if not is_met]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", choices=SERVICES)
    parser.add_argument("--records", type=int, default=1_000_000, help="in batches; a fifth as many are sent singly")
    parser.add_argument("--repetitions", type=int, default=3, help="the median by rate is shown")
    parser.add_argument("--sinkproof", default="build/sinkproof")
    parser.add_argument("--baseline", help="another build of sinkproof, to measure instead of the emulators")
    arguments = parser.parse_args()
    require_loopback(parser)
    serve = [arguments.sinkproof, "serve", "--faults", "none", "--port", str(MODEL_PORT)]
    status = 0
    for name in [arguments.only] if arguments.only else SERVICES:
        service = SERVICES[name]
        baseline = [arguments.baseline, *serve[1:-1], str(EMULATOR_PORT)]
        emulator = baseline if arguments.baseline else emulator_command(service.emulator)
        if emulator is None:
            print(f"{name}: NOT RUN: no emulator; set CLOUDSDK_ROOT_DIR")
            return 77
        for records, batch in ((arguments.records // 5, 1), (arguments.records, BATCH)):
            print(f"{name}: {records:,} records, {batch} per request")
            print("             ready ms  requests/s  CPU us/request  MiB idle  (private)  halfway  at the end")
            servers = [("sinkproof", serve, MODEL_PORT), ("baseline" if arguments.baseline else "emulator", emulator, EMULATOR_PORT)]
            measured: dict[str, list[Result]] = {label: [] for label, _, _ in servers}
            for repetition in range(arguments.repetitions):
                for label, command, port in reversed(servers) if repetition % 2 else servers:
                    measured[label].append(measure(service, command, port, records, batch))
            results = []
            for label, repeated in measured.items():
                result = sorted(repeated, key=lambda one: one.rate)[len(repeated) // 2]
                idle, half, full = result.memory[:: ROUNDS // 2]
                print(f"  {label:9} {result.ready_ms:9.0f} {result.rate:11,.0f} {result.cpu_us:15.1f}"
                      f" {idle:9.1f} {result.idle_private:10.1f} {half:8.0f} {full:11.0f}", flush=True)
                results.append(result)
            for target in [] if arguments.baseline else missed_targets(*results):
                print(f"  MISSED: {target}")
                status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
