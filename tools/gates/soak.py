#!/usr/bin/env -S python3 -B
"""Work through the jobs of soak_jobs.py for some time, and print what they have covered.

usage: soak.py TIME    seconds, or with a unit: 90s, 20m, 8h. 0 only prints the coverage.

It tests the last commit in a clone of its own, so the checkout can be edited meanwhile. The job that
has waited longest goes first, after those that failed on another commit. Results are kept in the
cache, so the next soak goes on from there.
"""

import fcntl
import json
import os
import re
import signal
import subprocess
import sys
import time
from collections import Counter
from dataclasses import asdict, dataclass
from enum import StrEnum
from pathlib import Path

import inputs
from soak_jobs import Job, all_jobs, lines_of

# The development of sinkproof has used the seeds below this.
FIRST_SEED = 10_000_001
NOT_RUN_STATUS = 77  # as for a case whose connector has not been built here
UNIT_SECONDS = {"": 1, "s": 1, "m": 60, "h": 3600}


class Outcome(StrEnum):
    NEVER_RUN = "never run"
    PASSED = "passed"
    FAILED = "failed"
    CUT_OFF = "cut off"
    SKIPPED = "skipped"


@dataclass
class Record:
    outcome: str = Outcome.NEVER_RUN
    commit: str = ""
    ended: float = 0
    next_seed: int = FIRST_SEED


def in_order(jobs: list[Job], records: dict[str, Record]) -> list[Job]:
    """Longest wait first. Among jobs that have never run, the kinds advance at the same rate."""
    sizes = Counter(job.kind for job in jobs)
    seen: Counter[str] = Counter()
    places = {}
    for job in jobs:
        places[job] = seen[job.kind] / sizes[job.kind]
        seen[job.kind] += 1
    return sorted(jobs, key=lambda job: (records[job.id].ended, places[job]))


def execute(command: str, log: Path, deadline: float) -> Outcome:
    with log.open("w") as output:
        # In a session of its own, the job would get a full share of the CPU despite its niceness.
        process = subprocess.Popen(
            ["sh", "-xc", command],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            process_group=0,
        )
        try:
            status = process.wait(max(0, deadline - time.monotonic()))
            return {0: Outcome.PASSED, NOT_RUN_STATUS: Outcome.SKIPPED}.get(status, Outcome.FAILED)
        except subprocess.TimeoutExpired:
            return Outcome.CUT_OFF
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGTERM)
                process.wait()


def log_of(folder: Path, job: Job) -> Path:
    return folder / "logs" / (re.sub(r"\W+", "-", job.id) + ".log")


def load(folder: Path, jobs: list[Job]) -> dict[str, Record]:
    path = folder / "records.json"
    kept = json.loads(path.read_text()) if path.exists() else {}
    return {job.id: Record() for job in jobs} | {id: Record(**kept[id]) for id in kept}


def work(folder: Path, jobs: list[Job], commit: str, deadline: float) -> None:
    records = load(folder, jobs)
    (folder / "logs").mkdir(exist_ok=True)
    for record in records.values():
        # A new commit may have fixed it, and every soak fails until it has passed.
        if record.outcome == Outcome.FAILED and record.commit != commit:
            record.ended, record.commit = -1, commit
    for index, job in enumerate(in_order(jobs, records)):
        if time.monotonic() >= deadline:
            return
        record = records[job.id]
        seeds = f"{record.next_seed}-{record.next_seed + job.seed_count - 1}"
        command = re.sub(r"\bSEEDS\b", seeds, job.command)
        outcome = execute(f"{job.needs} && {command}", log_of(folder, job), deadline)
        print(f"{outcome:8} {job.id}{f', seeds {seeds}' if job.seed_count else ''}", flush=True)
        # A job that is longer than a whole soak must not keep the others waiting.
        if outcome != Outcome.CUT_OFF or index == 0:
            record.ended = time.time()
        # A failure stands, with its seeds, until the job passes.
        if outcome in (Outcome.PASSED, Outcome.FAILED) or record.outcome != Outcome.FAILED:
            record.outcome, record.commit = outcome, commit
        if outcome == Outcome.PASSED:
            record.next_seed += job.seed_count
        kept = {id: asdict(each) for id, each in records.items()}
        inputs.write_whole(folder / "records.json", json.dumps(kept))


def report(folder: Path, jobs: list[Job], commit: str) -> bool:
    """Returns whether no job has failed."""
    records = load(folder, jobs)
    earlier = "passed before"
    columns = [Outcome.PASSED, earlier, Outcome.FAILED]
    columns += [Outcome.CUT_OFF, Outcome.SKIPPED, Outcome.NEVER_RUN]
    counts: dict[str, Counter[str]] = {}
    for job in jobs:
        record = records[job.id]
        is_earlier = record.outcome == Outcome.PASSED and record.commit != commit
        counts.setdefault(job.kind, Counter())[earlier if is_earlier else record.outcome] += 1
    print(f"\n{'jobs, on commit ' + commit[:8]:36}" + "  ".join(columns))
    for kind, count in counts.items():
        print(f"{kind:36}" + "  ".join(f"{count[column]:{len(column)}}" for column in columns))
    failed = [job for job in jobs if records[job.id].outcome == Outcome.FAILED]
    for job in failed:
        print(f"failed: {job.id}; see {log_of(folder, job)}")
    return not failed


def enter_clone(clone: Path, commit: str) -> None:
    source = Path.cwd()
    subprocess.run(["git", "init", "-q", clone], check=True)
    os.chdir(clone)
    subprocess.run(["git", "fetch", "-q", source, "HEAD"], check=True)
    subprocess.run(["git", "checkout", "-qf", "--detach", commit], check=True)


def main(duration: str) -> int:
    match = re.fullmatch(r"(\d+)([smh]?)", duration)
    if match is None:
        print(f"soak: TIME is {duration!r}; allowed: seconds, or 90s, 20m, 8h", file=sys.stderr)
        return 2
    deadline = time.monotonic() + int(match[1]) * UNIT_SECONDS[match[2]]
    folder = ((inputs.cache_folder() or Path("build")) / "soak").resolve()
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / "lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print(f"soak: another one is running in {folder}", file=sys.stderr)
            return 2
        # The variables of the calling make, such as TIME, are not meant for the jobs.
        os.environ["MAKEFLAGS"] = f"-j{len(os.sched_getaffinity(0))} --no-print-directory"
        os.environ.pop("TIME", None)
        os.environ.pop("MAKEOVERRIDES", None)
        os.nice(10)
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        [commit] = lines_of("git", "rev-parse", "HEAD")
        enter_clone(folder / "clone", commit)
        subprocess.run(["make", "-s", "release"], check=True)
        jobs = all_jobs()
        try:
            work(folder, jobs, commit, deadline)
        except KeyboardInterrupt:
            print("soak: interrupted")
        return 0 if report(folder, jobs, commit) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
