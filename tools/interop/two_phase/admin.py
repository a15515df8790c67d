"""Sends the same seeded requests to `sinkproof serve` and to a real broker, and compares the
responses: the administration of topics, and offsets in transactions.

No TxnOffsetCommit has an old epoch while offsets are pending. When Kafka 3.9.1 refuses one, it also
forgets the offset that the same producer id has pending (GroupMetadata.failPendingTxnOffsetCommit),
and calls the group's offset stable although the transaction is open. The model keeps it."""

import random
import struct
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from groups import TOPIC, Consumer, Response, await_coordinator, number, text

STEPS = 30
SETTLE_SECONDS = 0.5  # A broker applies metadata and markers after it has responded.
PASSING_ERRORS = (14, 15, 16, 51)  # The coordinator is loading or busy.
SETTINGS = {
    b"cleanup.policy": [b"compact", b"compact,delete"],
    b"retention.bytes": [b"-1", b"60000"],  # The real broker is given its own retention.ms.
    b"max.message.bytes": [b"500", b"many"],
}
DEFAULTS = b"""compression.type delete.retention.ms max.compaction.lag.ms message.timestamp.type
    min.cleanable.dirty.ratio min.compaction.lag.ms min.insync.replicas
    segment.bytes segment.ms unclean.leader.election.enable""".split()
Seen = tuple[str, int, object]


def compact(value: bytes) -> bytes:
    return bytes([len(value) + 1]) + value


def array(items: list[bytes]) -> bytes:
    return number(len(items)) + b"".join(items)


def call(client: Consumer, key: int, version: int, body: bytes, skipped: int = 0) -> Response:
    client.write(key, version, body)
    response = client.read()
    response.read(skipped)
    return response


def describe(client: Consumer, topic: bytes, version: int) -> Seen:
    names = array([text(name) for name in [*SETTINGS, *DEFAULTS]])
    response = call(client, 32, version, array([b"\2" + text(topic) + names]) + b"\0", 8)
    error, *_ = response.number(2), response.text(), response.read(1), response.text()
    found = [(response.text(), response.text(), response.read(7)) for _ in range(response.number(4))]
    return "describe", error, sorted(found)


def topic_steps(client: Consumer, seed: int) -> Iterator[Seen]:
    """Only CreateTopics names a missing topic, because any other request makes it in the model."""
    rng, topic, exists = random.Random(seed), b"admin-%d" % seed, False
    for _ in range(STEPS):
        api = rng.choice(["create", "grow", "alter", "change", "describe"] if exists else ["create"])
        chosen = [(name, rng.choice(SETTINGS[name])) for name in SETTINGS if rng.random() < 0.3]
        settings = array([text(name) + text(value) for name, value in chosen])
        only_validates = bytes([rng.random() < 0.2])
        count, tail = number(rng.randint(-2, 5)), number(30_000) + only_validates
        if api == "describe":
            time.sleep(2 * SETTLE_SECONDS)
            yield describe(client, topic, rng.randint(1, 2))
        elif api in ("create", "grow"):
            name = text(topic + b"!" * (rng.random() < 0.1))
            replicas = struct.pack(">h", rng.choice([1, 1, -1, 0]))
            key, version, rest = (
                (19, 4, replicas + number(0) + settings) if api == "create" else (37, 1, number(-1))
            )
            response = call(client, key, version, array([name + count + rest]) + tail, 8)
            named, error = response.text(), response.number(2)
            exists |= error == 0 and only_validates == b"\0"
            yield api, error, (named, count, rest)
        else:
            changes = array([text(k) + rng.choice([b"\0", b"\1"]) + text(v) for k, v in chosen])
            key, rest = (33, settings) if api == "alter" else (44, changes)
            response = call(client, key, 0, array([b"\2" + text(topic) + rest]) + only_validates, 8)
            yield api, response.number(2), rest


class Transactions:
    """A producer that sends the offsets of a group with at most one member."""

    def __init__(self, client: Consumer) -> None:
        self.client = client
        self.producer = self.epoch = 0

    def claim(self, is_odd: bool) -> bytes:
        return struct.pack(">qh", self.producer, max(0, self.epoch - is_odd))

    def send(self, api: str, step: int, is_odd: bool) -> Seen:
        """An odd request has an old epoch or generation."""
        client, name = self.client, self.client.group
        offset = number(0) + struct.pack(">q", step) + number(-1)
        if api == "init":
            call(client, 10, 1, text(name) + b"\1")
            response = call(client, 22, 1, text(name) + number(600_000), 4)
            error, self.producer, self.epoch = (response.number(size) for size in (2, 8, 2))
            return api, error, self.epoch
        if api in ("commit", "join", "sync"):
            client.send(api, step)
            return client.receive(30) or (api, -1, None)
        member = number(client.generation - is_odd) + compact(client.member) + b"\0"
        topic = b"\2" + compact(TOPIC) + b"\2"
        key, version, body, after_error = {
            "add": (25, 2, text(name) + self.claim(is_odd) + text(name), 0),
            "end": (26, 2, text(name) + self.claim(is_odd) + bytes([step % 3 > 0]), 0),
            "stage": (28, 2, 2 * text(name) + self.claim(is_odd)
                      + array([text(TOPIC) + array([offset + text(b"old")])]), 0),
            "stage as member": (28, 3, b"\0" + 2 * compact(name) + self.claim(False) + member
                                + topic + offset + compact(b"new") + b"\0\0\0", 3),
            "fetch": (9, 7, b"\0" + compact(name) + topic + number(0)
                      + bytes([0, not is_odd, 0]), 5),
        }[api]
        whole = call(client, key, version, body).read()
        return api, int.from_bytes(whole[: len(whole) - after_error][-2:], "big"), whole


def offset_steps(client: Consumer, seed: int) -> Iterator[Seen]:
    rng, transactions = random.Random(seed), Transactions(client)
    apis = ["init", "add", "stage", "stage as member", "end", "fetch", "commit"]
    start = ["init", "commit", *["join", "join", "sync"][: seed % 2 * rng.randint(2, 3)]]
    is_pending = False
    for step, api in enumerate(start + rng.choices(apis, [1, 5, 3, 4, 3, 6, 1], k=STEPS)):
        is_odd = rng.random() < 0.15 and not (api == "stage" and is_pending)
        for _ in range(60):
            seen = transactions.send(api, step, is_odd)
            if seen[1] not in PASSING_ERRORS:
                break
            time.sleep(SETTLE_SECONDS)
        if seen[1] == 0 and api in ("init", "end", "stage", "stage as member"):
            is_pending = api.startswith("stage")
        yield seen


def run(ports: tuple[int, int], seed: int) -> Counter[tuple[str, int]] | str:
    ours, real = (Consumer(port, 1_000_000 + seed, 0) for port in ports)
    log: list[Seen] = []
    with ours.socket, real.socket:
        for steps in topic_steps, offset_steps:
            for got, wanted in zip(steps(ours, seed), steps(real, seed), strict=True):
                log.append(got)
                if got != wanted:
                    return "\n".join([f"seed {seed}:", *map(str, log[-8:]), f"Kafka: {wanted}"])
                time.sleep(SETTLE_SECONDS)
    return Counter(seen[:2] for seen in log)


def compare_all(served_port: int, real_port: int, seeds: range) -> bool:
    await_coordinator(real_port)
    with ThreadPoolExecutor(20) as pool:
        results = list(pool.map(lambda seed: run((served_port, real_port), seed), seeds))
    differences = sorted((r for r in results if isinstance(r, str)), key=len)
    seen = sum((r for r in results if isinstance(r, Counter)), Counter[tuple[str, int]]())
    for difference in differences[:8]:
        print(difference)
    print(
        f"topics and transactional offsets: {len(seeds) - len(differences)} of {len(seeds)}",
        f"sequences agree, with {seen.total()} responses of {len(seen)} kinds",
    )
    return not differences
