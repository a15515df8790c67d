"""Builds the subject of a command, and runs the command with only loopback."""

import json
import os
import resource
import shlex
import shutil
import subprocess
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from .dependencies import Provided, Provider, SetupError, compile_java, matches, must
from .table import Command, fill

OFFLINE = "tools/interop/offline"
NO_NAMESPACE = 77
TIME_LIMIT = "3h"
WITH_RESULT = {"check", "fuzz", "run", "timing", "explore", "explain", "serve", "judge", "merge"}
WITH_FAILURES = {"check", "fuzz", "run", "timing", "explore"}


@dataclass(frozen=True)
class Observation:
    folder: Path
    status: int
    cpu_seconds: float
    output: str
    result: dict[str, Any]

    @property
    def runs(self) -> list[dict[str, Any]]:
        runs = self.result.get("runs")
        return runs if isinstance(runs, list) else []

    @property
    def violations(self) -> list[dict[str, Any]]:
        return [each for run in self.runs for each in run.get("violations", [])]

    def ids(self, key: str) -> list[str]:
        """Of `violations`, `questions` or `accepted`. Oracles stand for a missing id."""
        return sorted(
            (f"{run['table']}: " if "table" in run else "")
            + (each.get("finding") or each.get("question") or "+".join(each["oracles"]))
            for run in self.runs
            for each in run.get(key, [])
            if each.get("runs") != 0 or key == "violations"
        )


def binary() -> str:
    return os.path.abspath(os.environ.get("SINKPROOF", "build/sinkproof"))


def edit(files: list[Path], old: str, new: str) -> None:
    places = [file for file in files if file.is_file() for _ in range(file.read_text().count(old))]
    if len(places) != 1:
        raise SetupError(f"the text of an edit must occur once, not {len(places)} times: {old!r}")
    places[0].write_text(places[0].read_text().replace(old, new))


def changed_copies(command: Command, folder: Path) -> tuple[str, list[Path]]:
    """Returns the subject and the sources, with the patches and edits applied."""
    subject, sources = command.subject, matches(command.sources)
    if not command.patches and not command.edits:
        return subject, sources
    folder.mkdir()
    sources = [each if each.is_dir() else Path(shutil.copy(each, folder)) for each in sources]
    name, colon, member = subject.partition(":")
    if (file := Path(name)).is_file():
        for each in file.parent.glob("*.py") if file.suffix == ".py" else [file]:
            shutil.copy(each, folder)
        subject = f"{folder / file.name}{colon}{member}"
    for patch in matches(command.patches):
        must("patch", "--force", "--fuzz=0", "--no-backup-if-mismatch", "-d", folder, "-i", patch)
    for old, new in command.edits:
        edit(list({*sources, folder / file.name}), old, new)
    return subject, sources


def build_subject(command: Command, provided: Provided, folder: Path) -> str:
    """Adds compiled Java to `provided`."""
    subject, sources = changed_copies(command, folder / "src")
    if any(each.suffix == ".java" for each in sources):
        classes = folder / ("plugins/own" if command.plugin else "classes")
        compile_java(sources, provided.classpath, classes)
        if command.plugin:
            provided.plugin_path.insert(0, str(classes.parent))
        else:
            provided.classpath.insert(0, str(classes))
    if subject.endswith(".c"):
        plugin = folder / f"{Path(subject).stem}.so"
        flags = ["-std=c11", "-O1", "-g", "-shared", "-fPIC", "-I.", "-DCHECK_SLOW_ON=0"]
        must("cc", *flags, subject, *sources, "build/libsinkproof.a", "-o", plugin)
        return str(plugin)
    return subject


def listed(entries: list[str], file: Path) -> str:
    if not entries:
        return ""
    file.write_text(":".join(entries))
    return f"@{file}"


def default_flags(command: Command, folder: Path, jobs: int) -> dict[str, str]:
    flags = {"--seeds": command.seeds, "--stop-at": command.oracle}
    if command.command in WITH_RESULT:
        flags["--json"] = str(folder / "result.json")
    if command.command in WITH_FAILURES:
        flags["--out"] = str(folder / "failures")
    if command.is_check:
        flags |= {"--jobs": str(jobs), "--shrink-for": "0s"}
        flags["--repeat"] = "0" if command.oracle else "1"
    return flags


def variables_of(provided: Provided, folder: Path) -> dict[str, str]:
    variables = {"SINKPROOF": binary(), "SINKPROOF_REFUSALS": str(folder / "refusals")}
    variables["SINKPROOF_REPORT"] = "long"
    if provided.python:
        # Without a cache, each start compiles the client libraries again.
        cache = Path(provided.python).parent.parent / "cache"
        variables |= {"PYTHONPYCACHEPREFIX": str(cache), "PYTHONDONTWRITEBYTECODE": ""}
        variables["SINKPROOF_PYTHON"] = provided.python
    return variables


def prepare(
    command: Command, provider: Provider, folder: Path, words: dict[str, str], jobs: int
) -> list[str]:
    """Returns the command line. Lines are split before they are filled, since paths have spaces."""
    provided = provider.provide(command.needs)
    if command.worker and provided.python:
        # Only an interpreter itself is forked after its imports, not a script that starts one.
        provided.python = must(provided.python, "-c", "import sys; print(sys.executable)").strip()
    words = words | {"sinkproof": binary(), "python": provided.python}
    own = Command(**fill(asdict(command), words))
    for name, text in own.files.items():
        file = Path(words["work"], name)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, encoding="utf-8")
    words["classpath"] = ":".join(provided.classpath)
    for line in command.setup:
        must("sh", "-ec", fill(line, {key: shlex.quote(word) for key, word in words.items()}))
    subject = build_subject(own, provided, folder)
    words |= {"classpath": ":".join(provided.classpath), "subject": subject}
    flags = fill(shlex.split(f"{provided.flags} {command.flags}"), words)
    variables = variables_of(provided, folder) | own.env
    start = [OFFLINE, "env", *(f"{name}={value}" for name, value in variables.items())]
    start += fill(shlex.split(command.wrapper), words)
    if command.program:
        return [*start, *fill(shlex.split(command.program), words), *flags]
    defaults = default_flags(own, folder, jobs) | {
        "--plugin-path": ",".join(provided.plugin_path),
        "--upgrade-classpath": listed(
            provider.provide(own.upgrade_needs).classpath, folder / "old"
        ),
    }
    if "--flink-home" not in flags and not command.worker:
        defaults["--classpath"] = listed(provided.classpath, folder / "classpath")
    added = [word for pair in defaults.items() if pair[1] and pair[0] not in flags for word in pair]
    if command.worker:
        subject, flags = "", [*flags, "--", *fill(shlex.split(command.worker), words)]
    return [*start, binary(), command.command, *filter(None, [subject]), *added, *flags]


def children_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def execute(line: list[str], folder: Path) -> None:
    (folder / "command").write_text(f"{shlex.join(line)}\n")
    start = children_cpu_seconds()
    with (folder / "output").open("w") as output:
        limited = ["timeout", "--foreground", "--kill-after=1m", TIME_LIMIT, *line]
        done = subprocess.run(limited, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    (folder / "ended").write_text(json.dumps([done.returncode, children_cpu_seconds() - start]))


def read_result(folder: Path) -> dict[str, Any]:
    """A SQL job with several sinks writes a file for each. Their lists are joined."""
    whole = folder / "result.json"
    result: dict[str, Any] = json.loads(whole.read_text() or "{}") if whole.exists() else {}
    for file in sorted(folder.glob("result.*.json")):
        table, own = file.stem.removeprefix("result."), json.loads(file.read_text() or "{}")
        result.setdefault("tables", {})[table] = own
        for key in ("runs", "evidence"):
            result.setdefault(key, []).extend(each | {"table": table} for each in own.get(key, []))
    return result


def observe(folder: Path) -> Observation:
    status, cpu_seconds = json.loads((folder / "ended").read_text())
    output = (folder / "output").read_text(errors="replace")
    return Observation(folder, status, cpu_seconds, output, read_result(folder))
