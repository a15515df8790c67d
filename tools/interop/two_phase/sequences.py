"""Seeded operation sequences, mostly lawful and partly not, in the language of script_testkit.h."""

import itertools
from collections import defaultdict
from collections.abc import Callable
from random import Random

Run = Callable[[str], str]
STEPS = 120


def broker(random: Random, run: Run, *, is_served: bool = False) -> None:
    """A served broker has no consumer groups, and only it has DescribeProducers."""
    values = itertools.count(1)
    producers = {name: (99, 0) for name in "abc"}
    sequences: defaultdict[tuple[str, int], int] = defaultdict(int)
    sent: list[str] = []

    def init(name: str, timeout: int, rest: str = "") -> None:
        status, *fields = run(f"InitProducerId {name} {timeout} {rest}".strip()).split()
        if status == "OK":
            producers[name] = (int(fields[0]), int(fields[1]))

    def produce(who: str, partition: int) -> None:
        records = [f"k:{next(values)}" for _ in range(random.randint(1, 3))]
        first = sequences[who, partition] + (random.random() < 0.1)
        sent.append(f"Produce {who} t {partition} {first} {','.join(records)}")
        if run(sent[-1]).startswith("OK"):
            sequences[who, partition] = first + len(records)

    def time_out() -> None:
        init("short", 2000)
        who = "short {} {}".format(*producers["short"])
        run(f"AddPartitionsToTxn {who} t 0")
        produce(who, 0)
        run("wait 3500")
        run(f"EndTxn {who} 1")

    init("a", 600000)
    init("b", 600000)
    init("-", 1, "1")
    for _ in range(STEPS):
        name = random.choice("aaabbbc")
        producer, epoch = producers[name]
        who = f"{name} {producer} {max(0, epoch - (random.random() < 0.08))}"
        partition = 64 if random.random() < 0.02 else random.randrange(2)
        roll = random.random()
        if roll < 0.002:
            time_out()
        elif roll < 0.05:
            for _ in range(random.choice([1, 2, 2, 2])):
                init(name, random.choice([600000] * 5 + [900000, 900001]))
        elif roll < 0.07:
            for _ in range(random.randint(1, 2)):
                init(name, 600000, "0 " + who.split(maxsplit=1)[1])
        elif roll < 0.12:
            produce(f"- {producers['-'][0]} {random.choice('0001')}", partition)
        elif roll < 0.22:
            run(f"AddPartitionsToTxn {who} t {random.choice([str(partition), '0,1'])}")
        elif roll < 0.52:
            produce("- 0 0" if roll < 0.24 else who, partition)
        elif roll < 0.60 and sent:
            run(random.choice(sent[-12:]))
        elif roll < 0.79 and is_served:
            run(random.choice([f"DescribeProducers t {partition % 2}", f"AddPartitionsToTxn {who} t 0,1"]))
        elif roll < 0.66:
            run(f"AddOffsetsToTxn {who} g")
        elif roll < 0.73:
            run(f"TxnOffsetCommit {who} g {partition % 2}:{next(values)}")
        elif roll < 0.79:
            run(f"OffsetFetch g {partition % 2}")
        elif roll < 0.92:
            run(f"EndTxn {who} {random.choice('110')}")
        elif roll < 0.94:
            run(f"ListTransactions {random.randrange(2)}")
        else:
            run(f"read read_committed t/{partition % 2}")
    for isolation, partition in itertools.product(["committed", "uncommitted"], range(2)):
        run(f"read read_{isolation} t/{partition}")


def wire(random: Random, run: Run) -> None:
    broker(random, run, is_served=True)


def client(random: Random, run: Run) -> None:
    """In the language of librdkafka_driver.py. Some producers fence the one before them."""
    values = itertools.count(1)
    topic = f"topic-{random.getrandbits(48)}"

    def send(name: str) -> None:
        keys = random.choices("ab-", k=random.randint(1, 4))
        records = [f"{key}:{next(values) if random.random() < 0.9 else '-'}" for key in keys]
        run(f"send {name} {random.randrange(2)} {','.join(records)}")

    def open_producer(name: str, mode: str) -> None:
        compression = random.choice(["none", "gzip", "snappy", "lz4", "zstd"])
        run(f"open {name} {topic} {mode} {compression}")

    open_producer("other", random.choice(["plain", "idempotent"]))
    open_producer("0", topic)
    current = 0
    for _ in range(5):
        run(f"begin {current}")
        send(str(current))
        for name in random.choices([str(current), "other"], k=2):
            send(name)
        run(f"read read_committed {topic} {random.randrange(2)}")
        ending = random.choice(["commit", "commit", "abort", "fence"])
        if ending == "fence":
            open_producer(str(current + 1), topic)
            run(f"commit {current}")
            current += 1
        else:
            run(f"{ending} {current}")
    for isolation, partition in itertools.product(["committed", "uncommitted"], range(2)):
        run(f"read read_{isolation} {topic} {partition}")


def database(random: Random, run: Run) -> None:
    values = itertools.count(1)
    for _ in range(STEPS):
        xid = random.choice(["x1", "x2", "y1"])
        keys = random.choices("abcdefgh-", k=random.randint(1, 3))
        rows = ",".join(f"{key}:{next(values)}" for key in keys)
        weights = {
            f"Begin {xid}": 16,
            f"Upsert {xid} t {rows}": 26,
            f"Upsert - t {rows}": 5,
            f"Prepare {xid}": 12,
            f"Commit {xid} 0": 12,
            f"Commit {xid} 1": 3,
            f"Rollback {xid}": 5,
            f"Recover {random.choice('-xy')}": 5,
            f"Select t {keys[0]}": 5,
            "restart": 3,
            "read read_committed": 8,
        }
        run(random.choices(list(weights), list(weights.values()))[0])
    run("read read_committed")


def files(random: Random, run: Run) -> None:
    values = itertools.count(1)
    for _ in range(STEPS):
        path, other = random.sample([".a", ".b", ".c", "a", "b", "_c"], 2)
        lines = int([*run(f"Stat {path}").split(), "0"][1])
        weights = {
            f"Create {path}": 5,
            f"Write {path} {random.randint(0, lines)} {next(values)},{next(values)}": 8,
            f"Sync {path}": 1,
            f"Rename {path} {other} {random.randrange(2)}": 4,
            f"Copy {path} {other} {random.randrange(2)}": 2,
            f"Delete {path}": 2,
            f"List {random.choice('-.a')}": 1,
            f"read {random.choice(['final_names', 'all_paths'])}": 3,
        }
        run(random.choices(list(weights), list(weights.values()))[0])
