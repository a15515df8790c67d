"""Sends the same seeded requests to `sinkproof serve` and to a broker of Kafka 4, and compares the
responses: groups under KIP-848, and transactions version 2.

All members of a group read the same single topic. Otherwise the broker's assignor breaks ties by
random ids or by another algorithm, and the model picks another balanced assignment. Members have
ids of one letter, which the broker's hash tables keep in alphabetical order.
"""

import argparse
import random
import socket
import struct
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from compare_served import PORT, serve
from groups import PATIENCE, Response, await_coordinator, number, text

sys.path.append(str(Path(__file__).parent.parent / "connect"))
import cluster

STEPS = 60
PARTITIONS = 5
LONG_MS = 600_000
PASSING_ERRORS = (3, 6, 14, 15, 16, 51)  # A leader or a coordinator is loading or busy.
SETTLE_SECONDS = 4  # The group coordinator learns of a topic after Metadata shows it.
NO_TAGS = b"\0"
Seen = tuple[str, int, object]


def compact(value: bytes | None) -> bytes:
    """Lengths stay below 127, so each takes one byte."""
    return b"\0" if value is None else bytes([len(value) + 1]) + value


def array(items: list[bytes] | None) -> bytes:
    return b"\0" if items is None else bytes([len(items) + 1]) + b"".join(items)


def read_compact(response: Response) -> bytes:
    return response.read(max(0, response.number(1) - 1))


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


def batch_of(producer: int, epoch: int, sequence: int) -> bytes:
    """A transactional batch with one record."""
    now = int(time.time() * 1000)
    head = struct.pack(">hiqqqhii", 0x10, 0, now, now, producer, epoch, sequence, 1)
    checked = head + b"\x0e\0\0\0\x01\x02v\0"
    rest = struct.pack(">ibI", -1, 2, crc32c(checked)) + checked
    return struct.pack(">qi", 0, len(rest)) + rest


class Client:
    """One connection, with a topic of its own."""

    def __init__(self, port: int, name: bytes) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE)
        self.name = name
        self.producer_id = -1
        topic = text(name) + struct.pack(">ih", PARTITIONS, 1) + number(0) + number(0)
        self.ask(19, 2, number(1) + topic + number(30_000) + b"\0", is_flexible=False)
        self.topic_id = bytes(16)
        while self.topic_id == bytes(16):
            time.sleep(0.5)
            asked = array([bytes(16) + compact(name) + NO_TAGS]) + b"\0\0"
            found = self.ask(3, 12, asked).read().partition(compact(name))[2]
            self.topic_id = found[:16]

    def ask(self, key: int, version: int, body: bytes, is_flexible: bool = True) -> Response:
        tags = NO_TAGS * is_flexible
        request = struct.pack(">hhi", key, version, 0) + text(b"client") + tags + body + tags
        self.socket.sendall(number(len(request)) + request)
        with self.socket.makefile("rb") as stream:
            return Response(stream.read(int.from_bytes(stream.read(4), "big"))[4 + len(tags) :])

    def settled(self, attempt: Callable[[], Seen]) -> Seen:
        """A broker loads coordinators and writes markers in the background. The model does not."""
        deadline = time.monotonic() + PATIENCE
        while (seen := attempt())[1] in PASSING_ERRORS and time.monotonic() < deadline:
            time.sleep(0.05)
        return seen

    def of_partition(self, index: int, fields: bytes) -> bytes:
        return array([compact(self.name) + array([number(index) + fields + NO_TAGS]) + NO_TAGS])

    def at_partition(self, response: Response) -> Response:
        return Response(response.read().partition(compact(self.name))[2][1 + 4 :])

    def offset(self, value: int) -> bytes:
        return self.of_partition(0, struct.pack(">qi", value, -1) + compact(b""))

    def heartbeat(
        self,
        who: tuple[bytes, int, bytes | None],
        topics: list[bytes] | None,
        owned: list[int] | None,
        timeout_ms: int,
    ) -> Seen:
        member, epoch, instance = who
        held = [self.topic_id + array([number(i) for i in owned]) + NO_TAGS] if owned else []
        body = compact(self.name) + compact(member) + number(epoch) + compact(instance) + b"\0"
        body += number(timeout_ms) + array(topics and [compact(each) for each in topics])
        response = self.ask(68, 1, body + b"\0\0" + array(None if owned is None else held))
        response.read(4)
        if error := response.number(2):
            return "heartbeat", error, None
        read_compact(response)
        fields = read_compact(response), response.number(4), response.number(4)
        if response.number(1) < 0:
            return "heartbeat", 0, (*fields, None)
        assigned: list[int] = []
        for _ in range(response.number(1) - 1):
            assert response.read(16) == self.topic_id
            assigned += [response.number(4) for _ in range(response.number(1) - 1)]
            response.read(1)
        return "heartbeat", 0, (*fields, sorted(assigned))

    def commit(self, member: bytes, epoch: int) -> Seen:
        body = compact(self.name) + number(epoch) + compact(member) + b"\0" + self.offset(1)
        return "commit", self.at_partition(self.ask(8, 9, body)).number(2), None

    def committed(self) -> Seen:
        asked = array([compact(self.name) + array([number(0)]) + NO_TAGS])
        response = self.at_partition(self.ask(9, 7, compact(self.name) + asked + b"\1"))
        offset, _, _ = response.number(8), response.number(4), read_compact(response)
        return "committed", response.number(2), offset

    def producer(self, kind: str, response: Response) -> Seen:
        response.read(4)
        error, given, epoch = response.number(2), response.number(8), response.number(2)
        self.producer_id = given if error == 0 else self.producer_id
        return kind, error, epoch

    def init(self, epoch: int) -> Seen:
        claim = struct.pack(">qh", self.producer_id if epoch >= 0 else -1, epoch)
        return self.producer("init", self.ask(22, 4, compact(self.name) + number(LONG_MS) + claim))

    def end(self, epoch: int, commits: bool) -> Seen:
        body = compact(self.name) + struct.pack(">qh?", self.producer_id, epoch, commits)
        seen = self.producer("commit" if commits else "abort", self.ask(26, 5, body))
        self.await_markers()
        return seen

    def await_markers(self) -> None:
        states = array([compact(b"PrepareCommit"), compact(b"PrepareAbort")])
        own = array([struct.pack(">q", self.producer_id)])
        while self.name in self.ask(66, 0, states + own).read():
            time.sleep(0.02)

    def produce(self, epoch: int, index: int, sequence: int) -> Seen:
        data = self.of_partition(index, compact(batch_of(self.producer_id, epoch, sequence)))
        body = compact(self.name) + struct.pack(">hi", -1, 30_000) + data
        response = self.at_partition(self.ask(0, 12, body))
        return "produce", response.number(2), response.number(8)

    def stage(self, epoch: int, value: int) -> Seen:
        body = 2 * compact(self.name) + struct.pack(">qhi", self.producer_id, epoch, -1)
        response = self.ask(28, 5, body + compact(b"") + b"\0" + self.offset(value))
        return "stage", self.at_partition(response).number(2), None


def group(client: Client, rng: random.Random) -> Iterator[Seen]:
    """Three consumers, which sometimes use an earlier epoch or keep what they must give up. The
    last is static, and has a new id at each start."""
    ids = [b"a", b"b", b"c"]
    epochs, earlier = [0, 0, 0], [0, 0, 0]
    owned: list[list[int]] = [[], [], []]
    assigned: list[list[int]] = [[], [], []]
    for step in range(STEPS):
        i, roll = rng.randrange(3), rng.random()
        instance = b"pod" if i == 2 else None
        epoch = rng.choices([epochs[i], earlier[i], epochs[i] + 1], [20, 3, 1])[0]
        if roll < 0.15 and step > 0:
            yield client.commit(ids[i], epoch)
            continue
        if roll < 0.22:
            epoch = rng.choice([-1, -2 if instance else -1, 0])
        epoch = epoch if step > 0 else 0
        owned[i] = [] if epoch == 0 else assigned[i] if rng.random() < 0.7 else owned[i]
        if epoch == 0 and instance:
            ids[i] = rng.choice([b"c", b"d"])
        is_whole = epoch == 0 or rng.random() < 0.2
        seen = client.heartbeat(
            (ids[i], epoch, instance),
            [client.name] if is_whole else None,
            owned[i] if is_whole or rng.random() < 0.7 else None,
            LONG_MS if is_whole else -1,
        )
        yield seen
        if isinstance(seen[2], tuple):
            earlier[i] = epochs[i] if seen[2][1] != epochs[i] else earlier[i]
            epochs[i] = max(0, seen[2][1])
            assigned[i] = assigned[i] if seen[2][3] is None else seen[2][3]
        elif rng.random() < 0.6:
            epochs[i] = 0


def slow_member(client: Client, _: random.Random) -> Iterator[Seen]:
    """A member that keeps a revoked partition beyond its rebalance timeout is removed."""
    everything = list(range(PARTITIONS))
    yield client.heartbeat((b"a", 0, None), [client.name], [], 4000)
    yield client.heartbeat((b"b", 0, None), [client.name], [], LONG_MS)
    for pause in 0, 1, 6:
        time.sleep(pause)
        yield client.heartbeat((b"a", 1, None), None, everything, -1)
        yield client.heartbeat((b"b", 2, None), None, [], -1)


def transactions(client: Client, rng: random.Random) -> Iterator[Seen]:
    """One transactional id. Some requests are late or repeated, and so have an earlier epoch."""
    client.ask(10, 3, compact(client.name) + b"\1")  # FindCoordinator creates the broker's log.
    yield client.settled(lambda: client.init(-1))
    current = 0
    sequences: Counter[tuple[int, int]] = Counter()
    for step in range(STEPS):
        epoch = max(0, current - rng.choices([0, 1, 2], [16, 3, 1])[0])
        index = rng.randrange(2)
        sequence = max(0, sequences[epoch, index] + rng.choices([0, -1, 1], [10, 1, 1])[0])
        actions: list[Callable[[], Seen]] = [
            partial(client.produce, epoch, index, sequence),
            partial(client.stage, epoch, step),
            client.committed,
            partial(client.end, epoch, rng.random() < 0.65),
            partial(client.init, rng.choice([-1, epoch])),
        ]
        seen = client.settled(rng.choices(actions, [45, 10, 10, 28, 7])[0])
        yield seen
        if seen[:2] == ("produce", 0):
            sequences[epoch, index] = max(sequences[epoch, index], sequence + 1)
        elif seen[0] in ("init", "commit", "abort") and seen[1] == 0 and isinstance(seen[2], int):
            current = seen[2]


Sequence = Callable[[Client, random.Random], Iterator[Seen]]


def run(sequence: Sequence, clients: list[Client], seed: int) -> Counter[tuple[str, int]] | str:
    with clients[0].socket, clients[1].socket:
        history: list[Seen] = []
        sides = [sequence(client, random.Random(seed)) for client in clients]
        for ours, real in zip(*sides, strict=True):
            if ours != real:
                return "\n".join([f"seed {seed}", *map(str, history), f"{ours}, but Kafka {real}"])
            history.append(ours)
        return Counter(each[:2] for each in history)


def compare_all(sequence: Sequence, real_port: int, seeds: range) -> bool:
    def connect(seed: int) -> list[Client]:
        name = b"%s-%d" % (sequence.__name__.encode(), seed)
        return [Client(port, name) for port in (PORT, real_port)]

    with ThreadPoolExecutor(8) as pool:
        pairs = list(pool.map(connect, seeds))
        time.sleep(SETTLE_SECONDS)
        results = list(pool.map(partial(run, sequence), pairs, seeds))
    differences = sorted((r for r in results if isinstance(r, str)), key=len)
    seen = sum((r for r in results if isinstance(r, Counter)), Counter[tuple[str, int]]())
    print(*differences[:3], sorted(seen.items()), sep="\n")
    print(
        f"{sequence.__name__}: {len(seeds) - len(differences)} of {len(seeds)} sequences agree,",
        f"with {seen.total()} responses of {len(seen)} kinds",
    )
    return not differences


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--jars", required=True, help="the folder with the jars of Kafka 4")
    parser.add_argument("--seeds", type=int, required=True)
    options = parser.parse_args()
    with (
        tempfile.TemporaryDirectory() as folder,
        serve(Path(folder), transaction_version=2),
        cluster.broker(Path(folder), f"{options.jars}/*"),
    ):
        real_port = int(cluster.BROKER.rpartition(":")[2])
        cluster.wait_until(lambda: is_listening(real_port), "the broker")
        await_coordinator(real_port)
        seeds = range(options.seeds)
        results = [compare_all(each, real_port, seeds) for each in (group, transactions)]
        return 0 if compare_all(slow_member, real_port, range(1)) and all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
