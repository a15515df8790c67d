"""The functions and lines of the sink's own modules, with what the probes have recorded."""

import ast
import importlib
import json
import sys
from collections.abc import Iterator
from pathlib import Path

from sinkproof.host import failures, probes
from sinkproof.host.roles import Message

_Function = ast.FunctionDef | ast.AsyncFunctionDef


def _merge(files: list[str]) -> dict[str, set[int]]:
    merged: dict[str, set[int]] = {}
    for part in [json.loads(Path(file).read_text()) for file in files] or [probes.lines_run()]:
        for path, lines in part.items():
            merged.setdefault(path, set()).update(lines)
    return merged


def _functions(parent: ast.AST, owner: str) -> Iterator[tuple[str, _Function]]:
    for node in ast.iter_child_nodes(parent):
        if isinstance(node, _Function):
            yield owner, node
        yield from _functions(node, node.name if isinstance(node, ast.ClassDef) else owner)


def _inside(parent: ast.AST) -> Iterator[ast.AST]:
    """Leaves out the bodies of nested functions, which are listed themselves."""
    for node in ast.iter_child_nodes(parent):
        yield node
        if not isinstance(node, _Function):
            yield from _inside(node)


def _describe(owner: str, function: _Function | ast.Module, ran: set[int]) -> Message:
    name = getattr(function, "name", "top level")
    handlers: dict[int, str] = {}
    names: set[str] = set()
    for node in _inside(function):
        if isinstance(node, ast.ExceptHandler):
            handlers[node.lineno] = f"except {ast.unparse(node.type)}" if node.type else "except"
        elif isinstance(node, ast.stmt) and probes.has_probe(node):
            handlers.setdefault(node.lineno, "")
        elif isinstance(node, ast.Name | ast.Attribute):
            names.add(node.id if isinstance(node, ast.Name) else node.attr)
    return {
        "class": owner,
        "name": name,
        "id": owner if name == "__init__" else name,
        "line": getattr(function, "lineno", 1),
        "calls": sorted(names),
        "lines": [[line, line in ran, handler] for line, handler in sorted(handlers.items())],
    }


def _methods(path: Path, ran: set[int]) -> list[Message]:
    shown = path.relative_to(Path.cwd()) if path.is_relative_to(Path.cwd()) else path
    return [
        {"file": str(shown), **_describe(owner, function, ran)}
        for owner, function in _functions(ast.parse(path.read_bytes()), "")
    ]


def of_program(tree: ast.Module, file: str) -> list[Message]:
    """Any function of a whole program may be called, and its top level may be the main loop."""
    parts: list[tuple[str, _Function | ast.Module]] = [("", tree), *_functions(tree, "")]
    return [{"file": file, "is_entry": True, **_describe(*part, set())} for part in parts]


def _write(ran: dict[str, set[int]], folder: Path) -> None:
    """Write .coverage and coverage.xml with coverage.py, which is needed for nothing else."""
    try:
        coverage = importlib.import_module("coverage.control")
    except ModuleNotFoundError as error:
        raise RuntimeError(
            f"it needs coverage.py: {sys.executable} -m pip install coverage"
        ) from error
    measurement = coverage.Coverage(data_file=str(folder / ".coverage"), config_file=False)
    data = measurement.get_data()
    data.erase()
    data.add_lines({str(Path(path).resolve()): lines for path, lines in ran.items()})
    measurement.xml_report(outfile=str(folder / "coverage.xml"))


def reply(command: Message) -> Message:
    message: Message = {"op": "code"}
    try:
        ran = _merge(command["files"].splitlines())
        message["methods"] = [
            each for path in sorted(ran) for each in _methods(Path(path), ran[path])
        ]
        if command["report"]:
            _write(ran, Path(command["report"]))
    except Exception as error:
        message["error"] = failures.summary(error)
    return message
