"""Reads the sink's source to tell a collection that can only grow from one that may have a bound.

No run is long enough to fill a large cache, so growth alone proves no leak. Variables are matched
by name, and every use that is not known to be harmless counts as a possible bound.
"""

import ast
from collections.abc import Iterable, Iterator
from pathlib import Path

_ADDS = {"add", "append", "appendleft", "extend", "insert", "update", "put", "put_nowait"}
_LOOKS_UP = {"get", "setdefault"}
_LIFE_CYCLE = {"create_writer", "restore_writer", "create_committer", "close"}
_WRITES = {"write", "write_change"}
_CONVERSIONS = {"dumps", "encode", "dict", "str", "copy"}


def _name_of(node: ast.AST) -> str:
    return node.attr if isinstance(node, ast.Attribute) else getattr(node, "id", "")


class Uses:
    def __init__(self, paths: Iterable[str]) -> None:
        trees = [ast.parse(Path(path).read_bytes()) for path in paths]
        self._parents = {
            child: node
            for tree in trees
            for node in ast.walk(tree)
            for child in ast.iter_child_nodes(node)
        }
        self._by_name: dict[str, list[ast.Attribute | ast.Name]] = {}
        for node in self._parents:
            if isinstance(node, ast.Attribute | ast.Name):
                self._by_name.setdefault(_name_of(node), []).append(node)

    def _around(self, node: ast.AST) -> Iterator[ast.AST]:
        while node in self._parents:
            node = self._parents[node]
            yield node

    def _function(self, node: ast.AST) -> ast.AST | None:
        kinds = ast.FunctionDef | ast.AsyncFunctionDef | ast.Lambda
        return next((each for each in self._around(node) if isinstance(each, kinds)), None)

    def _runs_once(self, node: ast.AST, is_of_operator: bool, depth: int = 3) -> bool:
        """Whether the node runs only while its object is made, or its operator opens or closes."""
        function = self._function(node)
        name = getattr(function, "name", "")
        if function is None or (is_of_operator and name == "__init__"):
            return True
        if not is_of_operator:
            return name == "__init__" and isinstance(getattr(node, "ctx", None), ast.Store)
        calls = self._by_name.get(name, [])
        if name in _LIFE_CYCLE:
            calls = [call for call in calls if _name_of(getattr(call, "value", call)) == "self"]
        elif not calls or not all(map(self._is_called, calls)):
            return False
        return depth > 0 and all(
            self._runs_once(call, True, depth - 1)
            for call in calls
            if getattr(self._function(call), "name", "") != name
        )

    def _is_called(self, node: ast.AST) -> bool:
        return getattr(self._parents[node], "func", None) is node

    def _is_harmless(self, node: ast.AST, nesting: int) -> bool:
        """`nesting` counts the collections between this one and the one that grows."""
        parent = self._parents[node]
        if isinstance(parent, ast.Attribute) and self._is_called(parent):
            if parent.attr in _LOOKS_UP:
                call = self._parents[parent]
                has_key = bool(getattr(call, "args", ()))  # without one, it empties a queue
                return has_key and (nesting == 0 or self._is_harmless(call, nesting - 1))
            return parent.attr in _ADDS
        if isinstance(parent, ast.Subscript) and parent.value is node:
            if nesting > 0:
                return self._is_harmless(parent, nesting - 1)
            return not isinstance(parent.ctx, ast.Del) and not isinstance(parent.slice, ast.Slice)
        if isinstance(parent, ast.Compare):
            return node is not parent.left and isinstance(parent.ops[0], ast.In | ast.NotIn)
        if isinstance(parent, ast.AugAssign):
            return parent.target is node and isinstance(parent.op, ast.Add | ast.BitOr)
        return nesting == 0 and getattr(parent, "iter", None) is node

    def _is_rationed(self, node: ast.expr) -> bool:
        """Whether a counter may stop the additions, or a remainder limit their keys."""
        limits = ast.Lt | ast.LtE | ast.Gt | ast.GtE | ast.Mod | ast.BitAnd
        return any(
            isinstance(operator, limits)
            for part in ast.walk(self._function(node) or node)
            if getattr(part, "lineno", 0) <= node.lineno
            for operator in ast.iter_child_nodes(part)
        )

    def only_grows(self, name: str, nesting: int, is_of_operator: bool) -> bool:
        def is_fine(node: ast.Attribute | ast.Name) -> bool:
            if self._is_harmless(node, nesting):
                return not self._is_rationed(node)
            # A collection that has another name may be emptied under that one.
            is_alias = bool(_name_of(getattr(self._parents[node], "value", node)))
            is_set = isinstance(node.ctx, ast.Store) and not is_alias
            in_close = getattr(self._function(node), "name", "") == "close"
            return (is_set or in_close) and self._runs_once(node, is_of_operator)

        return name in self._by_name and all(map(is_fine, self._by_name[name]))

    def is_never_replaced(self, name: str, is_of_operator: bool) -> bool:
        return all(
            isinstance(node.ctx, ast.Load) or self._runs_once(node, is_of_operator)
            for node in self._by_name.get(name, ())
        )

    def fills_freely(self, name: str) -> bool:
        """Whether `write` does nothing but add to it, and nothing compares its length."""
        nodes = self._by_name.get(name, [])
        adders = [self._function(node) for node in nodes if _name_of(self._parents[node]) in _ADDS]
        is_measured = any(
            _name_of(getattr(self._parents[node], "func", node)) == "len" for node in nodes
        )
        return bool(adders) and not is_measured and all(map(_only_adds, adders))


def _only_adds(function: ast.AST | None) -> bool:
    if not isinstance(function, ast.FunctionDef) or function.name not in _WRITES:
        return False
    calls = {_name_of(node.func) for node in ast.walk(function) if isinstance(node, ast.Call)}
    return calls <= _ADDS | _CONVERSIONS and all(
        isinstance(statement, ast.Expr) for statement in function.body
    )
