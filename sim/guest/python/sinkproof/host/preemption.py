"""Lets the shim switch threads between the statements of the sink's own functions."""

import ast
import ctypes
from types import ModuleType

from sinkproof.host import probes

_POINT = "__sinkproof_preempt__"

# The call releases the interpreter's lock. Without the shim there are no points.
_preempt = getattr(ctypes.CDLL(None), "sinkproof_shim_preempt", None)


def _with_points(block: list[ast.stmt]) -> list[ast.stmt]:
    result: list[ast.stmt] = []
    for statement in block:
        if probes.has_probe(statement) and not probes.is_probe(statement):
            call = ast.Call(ast.Name(_POINT, ast.Load()), [], [])
            result.append(ast.copy_location(ast.Expr(call), statement))
        result.append(statement)
    return result


def add_points(node: ast.AST, is_in_function: bool = False) -> None:
    is_in_function |= isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef)
    for child in ast.iter_child_nodes(node):
        if not isinstance(child, ast.expr):
            add_points(child, is_in_function)
    if is_in_function and _preempt is not None:
        for field in ("body", "orelse", "finalbody"):
            if isinstance(block := getattr(node, field, None), list):
                setattr(node, field, _with_points(block))


def attach(module: ModuleType) -> None:
    vars(module)[_POINT] = _preempt
