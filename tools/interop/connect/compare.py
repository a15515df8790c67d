"""Require that a task sees the same calls from sinkproof's host as from a real standalone worker.

usage: compare.py FOLDER SCHEDULES

FOLDER has plugins/ with the Recorder. A seeded schedule runs on the real side first, where Kafka
decides which partitions move. Which records share a poll is Kafka's choice too, so neighbouring
records are compared in the order of their partitions. Run it with `make connect-conformance`.
"""

import difflib
import itertools
import json
import random
import sys
from pathlib import Path

import cluster
from sides import PARTITIONS, Host, HostSide, RealSide

ACTIONS = ["", "commit", "commit_less", "commit_nothing", "commit_throws", "retry", "rewind"]
ACTIONS += ["retry_and_commit_throws"]
STEPS = [*ACTIONS, "hold", "release", "stall", "pause", "rebalance", "rebalance", "elsewhere"]
STEP_COUNT = 14


def follow(seed: int, real: RealSide, ours: HostSide) -> None:
    draw = random.Random(seed)
    held: set[int] = set()
    for step in draw.choices(STEPS, k=STEP_COUNT):
        free = sorted(real.owned - held)
        if step == "rebalance":
            ours.move_to(real.toggle_guest())
            held = held & real.owned if real.rebalance == "cooperative" else set()
            continue
        if (step == "hold" and len(free) == 1) or (step == "stall" and real.guest) or not free:
            continue
        partition = draw.choice(sorted(PARTITIONS) if step == "elsewhere" else free)
        actions = [*[""] * draw.randrange(3), step]
        values = [json.dumps({"id": "row", "action": action}) for action in actions]
        for side in (real, ours):
            (side.pause_while_producing if step == "pause" else side.produce)(partition, values)
            if step == "stall":
                side.expire()
        held = set() if step in ("release", "stall") else held
        held |= {partition} if step == "hold" else set()
    real.stop()
    ours.stop()


def in_order(lines: list[str]) -> list[str]:
    result: list[str] = []
    for is_put, group in itertools.groupby(lines, lambda line: line.startswith("put")):
        batch = list(group)
        result += sorted(batch, key=lambda line: line.split(":")[0]) if is_put else batch
    return result


def main(folder: Path, schedules: int) -> int:
    calls = differing = 0
    with cluster.start(folder, folder / "plugins") as servers:
        host = Host(folder, folder / "plugins", folder / "host.calls")
        for seed in range(1, schedules + 1):
            rebalance = "cooperative" if seed % 2 == 0 else "eager"
            real = RealSide(servers, f"seed-{seed}", folder / "real.calls", rebalance)
            ours = HostSide(host, seed, folder / "host.calls", rebalance)
            follow(seed, real, ours)
            expected, seen = in_order(real.lines()), in_order(ours.lines())
            calls += len(expected)
            differing += expected != seen
            for line in difflib.unified_diff(expected, seen, f"worker, seed {seed}", "host"):
                print(line.rstrip(), flush=True)
    print(f"{schedules} schedules, {calls} calls and records: {differing} schedules differ")
    return 1 if differing else 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(Path(sys.argv[1]).resolve(), int(sys.argv[2])))
