"""What a command costs, with all the processes that it starts."""

import ctypes
import os
import re
import resource
import subprocess
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import rows

PR_SET_CHILD_SUBREAPER = 36


@dataclass(frozen=True)
class Run:
    """A line of SINKPROOF_RUN_LOG."""

    milliseconds: int
    events: int
    digest: str
    name: str


@dataclass(frozen=True)
class Cost:
    status: int
    runs: int
    findings: list[str]
    cpu_seconds: float
    wall_seconds: float
    peak_mebibytes: int
    log: list[Run]

    def __str__(self) -> str:
        return (
            f"status {self.status}, {self.runs} runs, {self.cpu_seconds:.0f} CPU s, "
            f"{self.wall_seconds:.0f} s, {self.peak_mebibytes} MiB {' '.join(self.findings)}"
        ).strip()


def mebibytes_of_descendants() -> int:
    """A shared page counts once."""
    kibibytes = 0
    for process in rows.descendants(os.getpid()):
        with suppress(OSError):
            sizes = re.findall(r"\nPss: +(\d+)", Path(f"/proc/{process}/smaps_rollup").read_text())
            kibibytes += sum(map(int, sizes))
    return kibibytes // 1024


def read_log(path: Path) -> list[Run]:
    lines = path.read_text(errors="replace").splitlines() if path.exists() else []
    fields = [line.split("\t", 3) for line in lines]
    return [Run(int(spent), int(events), digest, name) for spent, events, digest, name in fields]


def measure(line: list[str], folder: Path) -> Cost:
    """Needs a process of its own, which adopts the check's orphans to count their time."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    output, log = folder / "output", folder / "runs"
    line = ["env", f"SINKPROOF_RUN_LOG={log}", *line]
    before, started, peak = resource.getrusage(resource.RUSAGE_CHILDREN), time.monotonic(), 0
    with output.open("w") as file, subprocess.Popen(line, stdout=file, stderr=file) as check:
        while check.returncode is None:
            peak = max(peak, mebibytes_of_descendants())
            with suppress(subprocess.TimeoutExpired):
                check.wait(timeout=3)
    wall = time.monotonic() - started
    with suppress(ChildProcessError):
        while os.wait():
            pass
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    cpu = usage.ru_utime + usage.ru_stime - before.ru_utime - before.ru_stime
    # A short command ends before the first sample.
    peak = max(peak, usage.ru_maxrss // 1024)
    text = output.read_text(errors="replace")
    counts = re.findall(r"^(?:check/|  declares ).*?([\d,]+) runs?\b", text, re.MULTILINE)
    runs = sum(int(count.replace(",", "")) for count in counts)
    findings = sorted(re.findall(r"^ +finding: ([^\s,]+)", text, re.MULTILINE))
    return Cost(check.returncode, runs, findings, cpu, wall, peak, read_log(log))
