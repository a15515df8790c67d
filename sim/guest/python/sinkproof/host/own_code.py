"""Imports the sink's own modules again, as a new process would. Libraries stay loaded.

A module is the sink's own if its source lies in the folder of the sink's file or below it, outside
any installation of Python.
"""

import ast
import builtins
import importlib.machinery
import site
import sys
import sysconfig
from collections.abc import Callable, Sequence
from importlib.machinery import ModuleSpec
from pathlib import Path
from types import CodeType, FrameType, ModuleType

from sinkproof.host import preemption, probes, quirks

_LIBRARY_FOLDERS = {"site-packages", "dist-packages"}


def _salted_hash(salt: int) -> Callable[[object], int]:
    """Return `hash` for another PYTHONHASHSEED, which an interpreter reads only when it starts."""

    def has_text(value: object) -> bool:
        if isinstance(value, tuple | frozenset):
            return any(map(has_text, value))
        return isinstance(value, str | bytes) and len(value) > 0

    def salted(value: object, /) -> int:
        # A __hash__ must agree with that of an equal text, which dictionaries get without us.
        is_salted = has_text(value) and sys._getframe(1).f_code.co_name != "__hash__"
        return hash((salt, value)) if is_salted else hash(value)

    return salted


def runs_in(frame: FrameType) -> bool:
    """Whether the frame is one of the sink's own code."""
    return isinstance(frame.f_globals.get("__loader__"), _Loader)


def has_loaded(module: object) -> bool:
    """Whether the module is one of the sink's own. A lazy module of a library stays unloaded."""
    return type(module) is ModuleType and isinstance(vars(module).get("__loader__"), _Loader)


class OwnCode:
    """A finder for sys.meta_path."""

    def __init__(self, file: Path) -> None:
        self._folder = file.resolve().parent
        self._libraries = [
            Path(folder).resolve()
            for folder in (
                str(Path(__file__).parents[1]),
                sysconfig.get_path("stdlib"),
                *site.getsitepackages(),
            )
        ]
        self._names: set[str] = set()
        self.code: dict[str, CodeType | None] = {}  # by path; each file is compiled once
        self.hash: Callable[[object], int] = builtins.hash

    def _is_own(self, origin: str) -> bool:
        path = Path(origin).resolve()
        return (
            path.is_relative_to(self._folder)
            and _LIBRARY_FOLDERS.isdisjoint(path.relative_to(self._folder).parts)
            and not any(
                path.is_relative_to(library) and not self._folder.is_relative_to(library)
                for library in self._libraries
            )
        )

    def adopt(self, spec: ModuleSpec) -> ModuleSpec:
        self._names.add(spec.name)
        spec.loader = _Loader(spec.name, str(spec.origin), self)
        return spec

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        if quirks.is_loaded_once(name):
            return None
        spec = importlib.machinery.PathFinder.find_spec(name, path, target)
        if spec is None or type(spec.loader) is not importlib.machinery.SourceFileLoader:
            return spec
        return self.adopt(spec) if self._is_own(str(spec.origin)) else spec

    def install(self) -> None:
        sys.meta_path.insert(sys.meta_path.index(importlib.machinery.PathFinder), self)

    def modules(self) -> dict[str, ModuleType]:
        return {name: sys.modules[name] for name in sorted(self._names) if name in sys.modules}

    def forget(self, salt: int) -> dict[str, ModuleType]:
        """Make the next imports run the modules again. Return those that were loaded."""
        self.hash = _salted_hash(salt)
        return {name: sys.modules.pop(name) for name in self.modules()}


class _Loader(importlib.machinery.SourceFileLoader):
    def __init__(self, name: str, path: str, own: OwnCode) -> None:
        super().__init__(name, path)
        self._own = own

    def get_code(self, fullname: str) -> CodeType | None:
        if self.path not in self._own.code:
            source = self.get_data(self.path)
            tree = ast.parse(source, self.path)
            if probes.is_enabled():
                probes.add_probes(tree, source, self.path)
            preemption.add_points(tree)
            ast.fix_missing_locations(tree)
            self._own.code[self.path] = compile(tree, self.path, "exec", dont_inherit=True)
        return self._own.code[self.path]

    def exec_module(self, module: ModuleType) -> None:
        vars(module).setdefault("hash", self._own.hash)
        probes.attach(module, self.path)
        preemption.attach(module)
        super().exec_module(module)
