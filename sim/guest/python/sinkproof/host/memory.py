"""Counts the entries of the collections that the sink's own objects and modules hold.

Unlike bytes, these counts do not depend on earlier runs or on the garbage collector.
"""

import functools
import itertools
import queue
from collections import deque
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from types import MemberDescriptorType, ModuleType
from typing import Any

from sinkproof.host.roles import Message
from sinkproof.host.uses import Uses

_COLLECTIONS: tuple[Any, ...] = (list, set, dict, deque, bytearray)
_SCALARS = {str, bytes, int, float, bool, type(None)}
_JUDGED_SIZE_MIN = 8  # a smaller one shows no trend, so the source need not be read

_uses_in = functools.lru_cache(1)(Uses)


@dataclass(frozen=True)
class _Place:
    owner: str
    variable: str
    outer: "_Place | None"
    nesting: int = 0  # the collections between the variable and the value

    def name(self) -> str:
        return f"{self.owner}.{self.variable}" + ".entries" * self.nesting

    def only_grows(self, uses: Uses) -> bool:
        outer = self.outer
        while outer is not None:
            is_first = outer.outer is None
            if outer.nesting > 0 or not uses.is_never_replaced(outer.variable, is_first):
                return False
            outer = outer.outer
        return uses.only_grows(self.variable, self.nesting, self.outer is None)


def _variables(holder: Any, outer: _Place | None) -> Iterator[tuple[_Place, Any]]:
    is_static = isinstance(holder, ModuleType | type)
    owner = holder.__name__ if is_static else type(holder).__name__
    values = dict(vars(holder)) if type(holder).__dictoffset__ != 0 else {}
    for name, slot in () if is_static else vars(type(holder)).items():
        if isinstance(slot, MemberDescriptorType):
            values[name] = getattr(holder, name, None)
    for name, value in values.items():
        if not name.startswith("__"):
            yield _Place(owner, name, None if is_static else outer), value


def _is_unlimited_collection(value: Any) -> bool:
    kind = type(value)
    is_standard = kind.__module__ in ("builtins", "collections") and issubclass(kind, _COLLECTIONS)
    return is_standard and getattr(value, "maxlen", None) is None


def _sizes(modules: Mapping[str, ModuleType], operators: Iterable[Any]) -> dict[_Place, int]:
    roots = [*modules.values(), *(each for each in operators if type(each).__module__ in modules)]
    seen = set(map(id, roots))
    pending = deque(itertools.chain.from_iterable(_variables(root, None) for root in roots))
    sizes: dict[_Place, int] = {}
    while pending:
        place, value = pending.popleft()
        if type(value) is queue.Queue and value.maxsize <= 0:
            value = value.queue
        if id(value) in seen:
            continue
        seen.add(id(value))
        kind = type(value)
        if (value if issubclass(kind, type) else kind).__module__ in modules:
            pending.extend(_variables(value, place))
        elif _is_unlimited_collection(value):
            sizes[place] = sizes.get(place, 0) + len(value)
            inner = _Place(place.owner, place.variable, place.outer, place.nesting + 1)
            items = value.values() if isinstance(value, dict) else value
            items = () if kind is bytearray else list(items)
            pending.extend((inner, item) for item in items if type(item) not in _SCALARS)
    return sizes


def reply(modules: Mapping[str, ModuleType], operators: Iterable[Any]) -> Message:
    """Return the reply `memory`. A collection comes before those inside it."""
    collections: dict[str, Message] = {}
    for place, size in _sizes(modules, operators).items():
        entry: Message = {"name": place.name(), "size": size}
        if size >= _JUDGED_SIZE_MIN:
            uses = _uses_in(tuple(str(module.__file__) for module in modules.values()))
            entry["only_grows"] = place.only_grows(uses)
            entry["fills_freely"] = place.nesting == 0 and uses.fills_freely(place.variable)
        collections.setdefault(place.name(), entry)
    return {"op": "memory", "collections": list(collections.values())}
