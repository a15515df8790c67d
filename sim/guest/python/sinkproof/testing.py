"""Runs `sinkproof check` from a test, with pytest or unittest."""

import inspect
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

from sinkproof import _progress
from sinkproof.sink import Sink

_BUNDLED = Path(__file__).parent / "_prefix/bin/sinkproof"
_CONFIG = "sinkproof.yaml"
_VIOLATION = 1
_VERDICT = re.compile(r"^check/.*: ", re.MULTILINE)
_Word = str | os.PathLike[str]


def program() -> str:
    """Return the path of the sinkproof binary: $SINKPROOF, this package's, or the one on PATH."""
    name = os.environ.get("SINKPROOF") or (str(_BUNDLED) if _BUNDLED.exists() else "sinkproof")
    path = shutil.which(name)
    if path is None:
        raise FileNotFoundError(f"cannot run {name}: put sinkproof on PATH, or set SINKPROOF to it")
    return path


def _behind_launcher(path: str) -> str:
    """The wheel's launcher may use another Python, which cannot start with our PYTHONPATH."""
    with open(path, "rb") as file:
        start = file.read(4096)
    if not start.startswith(b"#!") or b"sinkproof_launcher" not in start:
        return path
    asked = subprocess.run([path, "--print-program"], capture_output=True, text=True)
    return asked.stdout.rstrip("\n") if asked.returncode == 0 else path


def _value_of(flag: str, words: list[str]) -> str | None:
    for word, following in zip(words, [*words[1:], ""], strict=False):
        if word == flag or word.startswith(f"{flag}="):
            return following if word == flag else word.partition("=")[2]
    return None


def _run(command: list[str], environment: dict[str, str]) -> tuple[int, str]:
    report = []
    with subprocess.Popen(
        command,
        # The log of a build may be all that its reader has.
        env={"SINKPROOF_REPORT": "long", **environment, "SINKPROOF_PROGRESS": "1"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
    ) as process:
        try:
            for line in process.stdout or ():
                if line.startswith(_progress.PREFIX):
                    _progress.show(line.rstrip())
                else:
                    report.append(line)
            return process.wait(), "".join(report)
        finally:
            process.kill()


def _check(
    name: str,
    sink: list[str],
    flags: Sequence[_Word],
    command: list[str],
    env: Mapping[str, str] | None = None,
) -> str:
    __tracebackhide__ = True
    # Test runners extend sys.path, and the sink's imports may rely on that.
    search_path = os.pathsep.join(entry for entry in sys.path if entry)
    words = [os.fspath(flag) for flag in flags]
    if _value_of("--html", words) is None:
        words.append(f"--html={_value_of('--out', words) or 'sinkproof-failures'}/{name}.html")
    # Another interpreter must not get this one's standard library.
    own = {"PYTHONPATH": search_path} if sink or sys.executable in command else {}
    return _judge([*sink, *words, *command], " ".join(sink + command), {**own, **(env or {})})


def _judge(arguments: list[str], subject: str, env: Mapping[str, str]) -> str:
    __tracebackhide__ = True
    status, report = _run(
        [_behind_launcher(program()), "check", *arguments],
        {"SINKPROOF_PYTHON": sys.executable, **os.environ, **env},
    )
    # A wrapper that crashes has this status too, but writes no verdict.
    if status == _VIOLATION and _VERDICT.search(report):
        raise AssertionError(f"sinkproof check {subject} failed:\n{report}")
    if status != 0:
        raise RuntimeError(f"sinkproof check ended with status {status}:\n{report}")
    return report


def check(sink: type[Sink] | str | os.PathLike[str], *flags: str | os.PathLike[str]) -> str:
    """Check a sink, given as its class or as FILE.py[:CLASS], and return the report.

    `flags` are those of `sinkproof check`. The sink runs in this interpreter's environment. Raises
    AssertionError with the report unless the guarantee holds, and RuntimeError if the check could
    not be made. The report of a violation links to its diagram.
    """
    __tracebackhide__ = True
    if isinstance(sink, type):
        if sink.__qualname__ != sink.__name__:
            raise ValueError(f"{sink.__qualname__} must be defined at the top level of its file")
        sink = f"{inspect.getfile(sink)}:{sink.__name__}"
    name = Path(sink).name.replace(".py", "").replace(":", "-")
    return _check(name, [os.fspath(sink)], flags, [])


def check_worker(
    worker: _Word | Sequence[_Word],
    *flags: _Word,
    records: _Word,
    env: Mapping[str, str] | None = None,
) -> str:
    """Check a worker, given as a Python file or as the words of its command, and return the report.

    `records` is its file of sample messages, and `env` adds to its variables. A file runs with this
    interpreter. The flags and exceptions are those of `check`.
    """
    __tracebackhide__ = True
    words = [sys.executable, worker] if isinstance(worker, str | os.PathLike) else worker
    command = [os.fspath(word) for word in words]
    if not command:
        raise ValueError("the worker's command is empty")
    name = Path(next((word for word in command if word.endswith(".py")), command[0])).stem
    return _check(name, [], ["--records", records, *flags], ["--", *command], env)


def _nearest_config() -> Path:
    for folder in [Path.cwd(), *Path.cwd().parents]:
        if (folder / _CONFIG).exists():
            return folder / _CONFIG
    raise FileNotFoundError(f"there is no {_CONFIG} here or above: run sinkproof init")


def check_project(*arguments: _Word) -> str:
    """Run checks of sinkproof.yaml with their variables and accepted findings; return the report.

    `arguments` are names of checks and flags; without a name, all checks run. The file is that of
    `--config`, or else the nearest one from the current folder upwards. The programs beside this
    interpreter come first on PATH. The exceptions are those of `check`.
    """
    __tracebackhide__ = True
    words = [os.fspath(argument) for argument in arguments]
    config = _value_of("--config", words)
    if config is None:
        config = os.path.relpath(_nearest_config())
        words.append(f"--config={config}")
    path = os.pathsep.join([os.path.dirname(sys.executable), *os.get_exec_path()])
    return _judge(words, f"of {config}", {"PATH": path})
