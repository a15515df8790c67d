"""Watches the imports of a worker's first run, to learn which ones a fork server may make early.

An import can be shared if it has no effect outside the process, and would do the same in each
attempt. The worker's own code is never shared.
"""

import _lsprof
import builtins
import os
import re
import site
import sys
import threading
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from importlib.machinery import ExtensionFileLoader, ModuleSpec
from pathlib import Path
from typing import Any

from sinkproof.worker import import_log
from sinkproof.worker.import_log import package_of

# Built-in functions, as the profiler names them.
_VARYING_CALL = re.compile(
    r"<built-in method (time\.(time|monotonic|sleep|clock_gettime|strftime|localtime|gmtime)(_ns)?"
    r"|now|utcnow|today|posix\.(urandom|getrandom|getpid)|_uuid\..*|_socket\.gethostname"
    r"|_signal\.(alarm|setitimer)|_thread\.start_.*)>"
    r"|<method '(random|getrandbits|seed)' of '_random\.Random' objects>|<function Random\.seed"
)
_OUTWARD_EVENTS = {
    "os.chdir",
    "os.fork",
    "os.posix_spawn",
    "os.system",
    "socket.connect",
    "socket.sendto",
    "sqlite3.connect",
    "subprocess.Popen",
}
_FILE_EVENTS = {"open", "os.listdir", "os.mkdir", "os.remove", "os.rename", "os.scandir"}
_SYSTEM_FOLDERS = ("/etc/", "/proc/", "/sys/", "/usr/lib/", "/usr/share/", os.devnull)


def _held() -> int:
    """Count threads and descriptors, which native code may also make."""
    return len(os.listdir("/proc/self/task")) + len(os.listdir("/proc/self/fd"))


def _locally_installed(folders: Collection[str]) -> set[str]:
    """Return the packages that were installed from a folder, file or repository (PEP 610)."""
    notes = [
        note for folder in folders for note in Path(folder).glob("*.dist-info/direct_url.json")
    ]
    return {
        re.split(r"[/.,]", line)[0]
        for note in notes
        for record in note.parent.glob("RECORD")
        for line in record.read_text(errors="replace").splitlines()
    }


@dataclass
class _Import:
    """The import of a module, with the modules of the same package that it imports."""

    package: str
    is_trusted: bool
    profile: _lsprof.Profiler = field(default_factory=lambda: _lsprof.Profiler(subcalls=False))
    held: int = field(default_factory=_held)
    uses: set[str] = field(default_factory=set)
    reason: str = ""


class _Watch(threading.local):
    def __init__(self, log: Path, trusted: Collection[str], environment: dict[str, str]) -> None:
        self.log = log
        self.trusted = trusted
        self.environment = environment
        self.stack: list[_Import] = []
        folders = [*site.getsitepackages(), site.getusersitepackages()]
        self.own = _locally_installed(folders)
        folders.append(os.path.dirname(os.__file__))
        # With a command such as ../venv/bin/python, only sys.path has the plain form of these.
        self.folders = tuple(
            f"{form}/" for each in folders for form in (each, os.path.abspath(each))
        )

    def audit(self, event: str, arguments: tuple[Any, ...]) -> None:
        if self.stack and (event in _OUTWARD_EVENTS or self._may_change(arguments[0])):
            self.stack[-1].reason = event

    def _may_change(self, file: object) -> bool:
        if not isinstance(file, str | bytes | os.PathLike):
            return False
        path = os.fsdecode(file)
        fixed = (*self.folders, *_SYSTEM_FOLDERS, str(self.log), sys.pycache_prefix or os.devnull)
        return not path.startswith(fixed) and path not in (*sys.path, ".")

    def is_library(self, spec: ModuleSpec) -> bool:
        places = [spec.origin] if spec.has_location else spec.submodule_search_locations or []
        return package_of(spec.name) not in self.own and all(
            str(place).startswith(self.folders) for place in places
        )

    def begin(self, spec: ModuleSpec) -> bool:
        """Return whether this import is of another package than the one that causes it."""
        package = package_of(spec.name)
        import_log.append(self.log, "begins", spec.name, str(spec.origin))
        is_other = not self.stack or self.stack[-1].package != package
        if is_other:
            self._profile(False)
            is_trusted = package in self.trusted or package in sys.stdlib_module_names
            self.stack.append(_Import(package, is_trusted or any(i.is_trusted for i in self.stack)))
            self._profile(True)
        if isinstance(spec.loader, ExtensionFileLoader) and self.environment != os.environ:
            self.stack[-1].reason = "variables"
        return is_other

    def end_package(self) -> None:
        self._profile(False)
        ended = self.stack.pop()
        for package in sorted(ended.uses - {ended.package}):
            import_log.append(self.log, "uses", ended.package, package)
        if reason := self._reason(ended):
            import_log.append(self.log, "differs", ended.package, reason)
        self._profile(True)

    def _profile(self, is_on: bool) -> None:
        if self.stack and not self.stack[-1].is_trusted:
            try:
                (self.stack[-1].profile.enable if is_on else self.stack[-1].profile.disable)()
            except ValueError:
                self.stack[-1].reason = "another profiler"

    def _reason(self, ended: _Import) -> str:
        if ended.is_trusted:
            return ""
        calls = [entry.code for entry in ended.profile.getstats()]
        if type(os.environ).__getitem__.__code__ in calls and self.environment != os.environ:
            return "variables"
        if _held() > ended.held or "__main__" in ended.uses:
            return "a thread, a descriptor or the main module"
        varying = (call for call in calls if isinstance(call, str) and _VARYING_CALL.match(call))
        return next(varying, ended.reason)


def _hide_frame(error: BaseException) -> None:
    error.__traceback__ = error.__traceback__ and error.__traceback__.tb_next


def _watched_load(watch: _Watch, load: Callable[[ModuleSpec], Any]) -> Callable[[ModuleSpec], Any]:
    def watched(spec: ModuleSpec) -> Any:
        if watch.stack:
            watch.stack[-1].uses.add(package_of(spec.name))
        if not (is_library := watch.is_library(spec)):
            import_log.append(watch.log, "differs", spec.name, "the worker's own code")
        is_other = is_library and watch.begin(spec)
        outcome: import_log.Event = "ends"
        try:
            return load(spec)
        except BaseException as error:
            outcome = "fails" if isinstance(error, ImportError) else "differs"
            _hide_frame(error)
            raise
        finally:
            if is_other:
                watch.end_package()
            import_log.append(watch.log, outcome, spec.name)

    return watched


def _watched_import(watch: _Watch, statement: Callable[..., Any]) -> Callable[..., Any]:
    """An import statement also uses modules that are loaded already."""

    def watched(*arguments: Any, **keywords: Any) -> Any:
        try:
            module = statement(*arguments, **keywords)
        except BaseException as error:
            _hide_frame(error)
            raise
        if watch.stack:
            watch.stack[-1].uses.add(package_of(str(getattr(module, "__name__", ""))))
        return module

    return watched


def install(log: Path, trusted: Collection[str]) -> None:
    """The trusted packages, and what they import, are shared whatever they do."""
    machinery: Any = sys.modules["_frozen_importlib"]
    if not hasattr(machinery, "_load_unlocked"):
        return
    watch = _Watch(log, trusted, dict(os.environ))

    def audit(event: str, arguments: tuple[Any, ...]) -> None:
        if event in _OUTWARD_EVENTS or event in _FILE_EVENTS:
            watch.audit(event, arguments)

    machinery._load_unlocked = _watched_load(watch, machinery._load_unlocked)
    builtins.__import__ = _watched_import(watch, builtins.__import__)
    sys.addaudithook(audit)
