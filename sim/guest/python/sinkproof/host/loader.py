"""Finds the user's sink in a file and describes it."""

import importlib.util
import inspect
import json
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from types import ModuleType
from typing import Any

from sinkproof.contract import Bytes, Choice, Contract, Duration, Flag, Option
from sinkproof.host import code_settings, failures, servers
from sinkproof.host.own_code import OwnCode
from sinkproof.host.roles import Message, has_committer
from sinkproof.sink import DestinationReader, Sink

PROTOCOL = 1


class Refusal(Exception):
    """The sink cannot be tested. The text is for the user."""


def _import(path: Path, own: OwnCode) -> ModuleType:
    # A file named like a module that is already in use must not replace it.
    name = f"{path.stem}_under_test" if path.stem in sys.modules else path.stem
    spec = importlib.util.spec_from_file_location(name, path)
    if spec is None or spec.loader is None or not path.is_file():
        raise Refusal(f"{path}: there is no such Python file")
    module = sys.modules[name] = importlib.util.module_from_spec(own.adopt(spec))
    try:
        spec.loader.exec_module(module)
    except BaseException as error:
        hint = ""
        if isinstance(error, ModuleNotFoundError):
            hint = f"The interpreter is {sys.executable}; SINKPROOF_PYTHON names another."
        raise Refusal(f"importing {path} failed:\n{failures.stack(error)}{hint}".strip()) from error
    return module


def _choose(path: Path, module: ModuleType, name: str) -> type[Sink]:
    sinks = {
        key: value
        for key, value in vars(module).items()
        if inspect.isclass(value) and issubclass(value, Sink) and value is not Sink
    }
    if name in sinks:
        return sinks[name]
    own = [key for key, sink in sinks.items() if sink.__module__ == module.__name__]
    names = [key for key in own if hasattr(sinks[key], "contract")] or own
    if not names:
        raise Refusal(f"{path} defines no subclass of sinkproof.Sink")
    if name:
        raise Refusal(f"{path} has no sink {name}; it has {', '.join(names)}")
    if len(names) > 1:
        raise Refusal(f"{path} has the sinks {', '.join(names)}; name one, as in {path}:{names[0]}")
    return sinks[names[0]]


class Subject:
    """The sink class of FILE.py or FILE.py:CLASS."""

    def __init__(self, argument: str) -> None:
        file, _, name = (argument, "", "") if argument.endswith(".py") else argument.rpartition(":")
        path = Path(file or argument)
        self._path, self._name = path.absolute(), name
        self.own = OwnCode(path)
        self.own.install()
        sys.path.insert(0, str(path.resolve().parent))
        self.sink_class = _load(path, name, self.own)
        self.obstacle = ""  # why it cannot be loaded again

    def reload(self, hash_seed: int) -> None:
        """Give later operators fresh module variables. Those that are running keep theirs."""
        if self.obstacle:
            return
        loaded = self.own.forget(hash_seed)
        try:
            self.sink_class = _load(self._path, self._name, self.own)
        except Refusal as refusal:
            self.own.forget(hash_seed)
            sys.modules.update(loaded)
            self.obstacle = failures.summary(refusal.__cause__ or refusal)


def _load(path: Path, name: str, own: OwnCode) -> type[Sink]:
    sink_class = _choose(path, _import(path, own), name)
    if not isinstance(getattr(sink_class, "contract", None), Contract):
        raise Refusal(f"{sink_class.__name__} needs a class attribute `contract = Contract(...)`")
    if sink_class.contract.global_committer and not has_committer(sink_class):
        raise Refusal(f"{sink_class.__name__} has global_committer, but no create_committer")
    try:
        sink_class()
    except BaseException as error:
        raise Refusal(
            f"{sink_class.__name__}() failed:\n{failures.stack(error)}".strip()
        ) from error
    return sink_class


def _describe_option(option: Option) -> Message:
    if isinstance(option, Flag):
        return {"type": "bool", "default": option.default}
    if isinstance(option, Choice):
        return {"type": "enum", "default": option.default, "values": list(option.values)}
    if isinstance(option, Duration):
        return {"type": "duration", **{key: round(1000 * s) for key, s in vars(option).items()}}
    return {"type": "bytes" if isinstance(option, Bytes) else "count", **vars(option)}


def _as_json(name: str, row: Mapping[str, Any]) -> str:
    try:
        return json.dumps(dict(row), allow_nan=False)
    except (TypeError, ValueError) as error:
        raise Refusal(f"the contract's {name} must be JSON objects: {error}") from error


def _describe_rows(name: str, rows: Sequence[Mapping[str, Any]] | None) -> list[str] | None:
    return [_as_json(name, row) for row in rows or ()] or None


def describe(sink_class: type[Sink]) -> Message:
    contract = sink_class.contract
    committer = "global" if contract.global_committer else "subtask"
    added, widened = contract.new_fields, contract.widened_fields
    delay, patience = contract.output_delay, contract.gives_up_after
    window = contract.recovery_window
    hello = {
        "op": "hello",
        "protocol": PROTOCOL,
        "reload": True,
        "stacks": True,
        "census": True,
        "memory": True,
        "name": sink_class.__name__,
        "service": contract.service,
        "guarantee": contract.guarantee,
        "destination": contract.destination,
        "key": contract.key,
        "committer": committer if has_committer(sink_class) else "none",
        "fields": contract.fields and list(contract.fields),
        "added": list(contract.added) or None,
        "decodes": sink_class.decode is not Sink.decode or None,
        "reads": issubclass(sink_class, DestinationReader) or None,
        "server": servers.describe(sink_class),
        "schema": contract.schema,
        "rows": _describe_rows("rows", contract.rows),
        "padding": contract.padding,
        "changelog": contract.changelog,
        "version": contract.version,
        "order_by": contract.order_by,
        "shared_rows": contract.shared_rows,
        "totals": list(contract.totals) or None,
        "route_by": contract.route_by,
        "routes": contract.routes and dict(contract.routes),
        "on_failure": contract.on_failure,
        "dead_letters": contract.dead_letters,
        "bad_rows": _describe_rows("bad_rows", contract.bad_rows),
        "fails_on_rejected_rows": contract.fails_on_rejected_rows or None,
        "skipped_rows": _describe_rows("skipped_rows", contract.skipped_rows),
        "creates_destination": contract.creates_destination or None,
        "new_fields": None if added is None else _as_json("new_fields", added),
        "widened_fields": None if widened is None else _as_json("widened_fields", widened),
        "dropped_fields": list(contract.dropped_fields) or None,
        "attempts": contract.attempts,
        "retries": list(contract.retries) or None,
        "recovery_window_ms": None if window is None else round(1000 * window),
        "output_delay_ms": None if delay is None else round(1000 * delay),
        "gives_up_after_ms": None if patience is None else round(1000 * patience),
        "options": [
            *({"name": name, **_describe_option(it)} for name, it in contract.options.items()),
            *code_settings.describe(),
        ],
    }
    return {key: value for key, value in hello.items() if value is not None}
