"""Show two ways in which a real Connect worker commits offsets too early. It needs no sinkproof.

usage: redelivery.py FOLDER

Both need a batch that waits for its redelivery after a RetriableException. The status is 0 if both
happen. FOLDER has plugins/ with the Recorder. Run it with `make known-bug-connect`.
"""

import json
import sys
from pathlib import Path

import cluster
from sides import RealSide


def commits_rewound_offsets(worker: RealSide) -> bool:
    """When preCommit throws, the worker rewinds, so a task may drop its buffers. But the redelivery
    moves the current offsets to the end of its batch again, and a commit that is due covers them.
    """
    for action in ("", "retry_and_commit_throws"):
        worker.produce(0, [json.dumps({"action": action})])
    calls = [line.split()[:2] for line in worker.lines()[2:]]
    print(*map(" ".join, calls), sep="\n")
    failed = calls.index(["preCommit", "0:1"])
    return calls[failed + 1 : failed + 3] == [["put", "0:1"], ["preCommit", "0:2"]]


def commits_refused_offsets(worker: RealSide) -> bool:
    """A rebalance drops the batch but not its offsets. If the same poll gives the partition back
    and has none of its records, a commit covers a record that put has never accepted. Here the
    task makes sure of that by pausing the partition.
    """
    worker.produce(0, [json.dumps({"action": "refuse"})])
    worker.toggle_guest()
    worker.produce(1, [json.dumps({"action": ""})])
    worker.stop()
    calls = worker.lines()
    print(*calls, sep="\n")
    return "put 0:0" not in calls and "preCommit 0:1 1:1" in calls


def main(folder: Path) -> int:
    with cluster.start(folder, folder / "plugins") as servers:
        shown = [
            show(RealSide(servers, show.__name__, folder / f"{show.__name__}.calls", "eager"))
            for show in (commits_rewound_offsets, commits_refused_offsets)
        ]
    return 0 if all(shown) else 1


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    sys.exit(main(Path(sys.argv[1]).resolve()))
