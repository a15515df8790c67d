"""Digests of what a result depends on: files, programs, settings and installed packages."""

import fnmatch
import hashlib
import os
import re
import shutil
import subprocess
import time
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

# What builds, editors and failed checks leave in a checkout.
NOT_SOURCES = ".git build target __pycache__ .*_cache sinkproof-failures *.swp *~".split()
# What only the checks of docs read.
PROSE = ["README.md", "docs/*.md", "tools/*.md", "tools/cases/results.jsonl"]
# Programs that need not come from a Debian package.
PROGRAMS = "make cc gcc clang-22 ld java javac mvn python3 node go".split()
SETTING_PREFIXES = ("SINKPROOF", "JAVA_", "PYTHON", "ASAN_", "UBSAN_")
SCRIPT_SETTINGS = {"CC", "SEEDS", "EVERY", "MIRROR", "JAVA_SEEDS", "SQL_SEEDS"}
NOT_SETTINGS = {"SINKPROOF_CACHE", "SINKPROOF_REFUSALS"}
LARGE_FILE_BYTES = 1 << 20
SETTLED_SECONDS = 1


def cache_folder() -> Path | None:
    """The cache is outside the checkout, so that clones share it. None: it is switched off."""
    chosen = os.environ.get("SINKPROOF_CACHE")
    if chosen:
        return None if chosen == "off" else Path(chosen)
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "sinkproof")


def write_whole(path: Path, text: str) -> None:
    """Other processes see the old file or the new one, never a part."""
    path.parent.mkdir(parents=True, exist_ok=True)
    partial = path.with_name(f"{path.name}.{os.getpid()}")
    partial.write_text(text)
    partial.replace(path)


def combine(parts: Iterable[str]) -> str:
    return hashlib.sha256("\0".join(parts).encode(errors="surrogateescape")).hexdigest()


def of_file(path: Path) -> str:
    try:
        mode = "x" if os.access(path, os.X_OK) else "-"
        return mode + hashlib.sha256(path.read_bytes()).hexdigest()
    except (FileNotFoundError, IsADirectoryError):
        return "missing"


def memoized(signature: Iterable[object], changed_at: float, compute: Callable[[], str]) -> str:
    """The signature has the files' times of change. Two changes within a tick of the clock get the
    same time, so nothing is kept for files that have just changed."""
    cache = cache_folder()
    if cache is None or changed_at > time.time() - SETTLED_SECONDS:
        return compute()
    note = cache / "files" / combine(map(str, signature))
    if not note.exists():
        write_whole(note, compute())
    return note.read_text()


def of_installed_file(path: Path) -> str:
    """Large files are read again only when their inode has changed."""
    if not path.exists() or (stat := path.stat()).st_size < LARGE_FILE_BYTES:
        return of_file(path)
    signature = (path.resolve(), stat.st_ino, stat.st_size, stat.st_ctime_ns)
    return memoized(signature, stat.st_ctime, lambda: of_file(path))


def of_tree(root: Path, unread: Sequence[str] = ()) -> str:
    """All sources below root, except those whose paths match a pattern of `unread`. They are read
    again only when an inode has changed."""
    pruned = [word for name in NOT_SOURCES for word in ("-name", name, "-prune", "-o")]
    listing = ["!", "-type", "d", "-printf", r"%C@ %i %s %P\0"]
    found = subprocess.run(
        ["find", ".", "-ignore_readdir_race", *pruned, *listing],
        cwd=root,
        stdout=subprocess.PIPE,
        check=True,
    )
    lines = os.fsdecode(found.stdout).split("\0")[:-1]

    def read() -> str:
        skip = re.compile("|".join(map(fnmatch.translate, unread)) or "(?!)")
        paths = sorted(line.split(" ", 3)[3] for line in lines)
        kept = (path for path in paths if not skip.match(path))
        return combine(f"{path} {of_file(root / path)}" for path in kept)

    changed_at = float(max(lines, default="0").split()[0])
    return memoized((root.resolve(), *unread, *lines), changed_at, read)


def of_libraries(program: Path) -> str:
    listed = subprocess.run(["ldd", program], capture_output=True, text=True).stdout
    return combine(of_installed_file(Path(path)) for path in re.findall(r"=> (/\S+)", listed))


def of_program(name: str, *, libraries: bool) -> str:
    found = shutil.which(name)
    if found is None:
        return "missing"
    path = Path(found).resolve()
    return of_installed_file(path) + (of_libraries(path) if libraries else "")


def of_settings() -> str:
    """make exports the variables of its command line, so the environment has them all."""
    makefiles = [*Path().glob("Makefile"), *Path().glob("tools/make/*.mk")]
    text = "".join(path.read_text() for path in makefiles)
    names = SCRIPT_SETTINGS | set(re.findall(r"^(\w+) \?=", text, re.MULTILINE))
    return combine(
        f"{name}={value}"
        for name, value in sorted(os.environ.items())
        if (name in names or name.startswith(SETTING_PREFIXES)) and name not in NOT_SETTINGS
    )


def of_machine() -> str:
    """What a command that starts other programs may depend on."""
    chosen = [
        os.environ[name]
        for name in ("GCC", "CLANG", "CLANG_FORMAT", "CLANG_TIDY")
        if name in os.environ
    ]
    programs = (of_program(name, libraries=False) for name in PROGRAMS + chosen)
    return combine([of_installed_file(Path("/var/lib/dpkg/status")), str(os.geteuid()), *programs])
