"""Compare the CPU cost of a run on a real PostgreSQL with that on the model, and with larger runs.

Each figure is the difference between a check with many seeds and one with few, which leaves out the
start. This process adopts the servers, so that they count. Run it with `make server-bench`.
"""

import contextlib
import ctypes
import os
import resource
import subprocess

SINK = "docs/examples/python/postgres_sink.py"
PR_SET_CHILD_SUBREAPER = 36
REAL = ["--server", "private"]


def seconds(runs: int, flags: list[str]) -> float:
    command = [os.environ.get("SINKPROOF", "build/sinkproof"), "check", SINK, *flags]
    command += ["--seeds", f"1-{runs}", "--jobs", "1", "--repeat", "0", "--out", "build/server-bench"]
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def milliseconds_per_run(few: int, many: int, flags: list[str]) -> float:
    return 1000 * (seconds(many, flags) - seconds(few, flags)) / (many - few)


def main() -> None:
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)
    model = milliseconds_per_run(10, 160, [])
    real = milliseconds_per_run(10, 160, REAL)
    print(f"CPU ms per run: model {model:.0f}, real server {real:.0f}; ratio {real / model:.1f}")
    small, large = (
        milliseconds_per_run(2, 12, [*REAL, "--set", f"workload.records={rows}"])
        for rows in (100, 1000)
    )
    print(f"with 100 rows {small:.0f}, with 1,000 rows {large:.0f}; ratio {large / small:.1f}")


if __name__ == "__main__":
    main()
