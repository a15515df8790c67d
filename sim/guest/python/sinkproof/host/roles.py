"""Turns commands into calls of a writer or a committer."""

import base64
import json
from abc import ABC, abstractmethod
from collections.abc import Iterable
from typing import Any

from sinkproof.contract import Duration
from sinkproof.host import code_settings
from sinkproof.host.mailbox import Command, Mailbox
from sinkproof.sink import Committer, Context, Sink, Writer

Message = dict[str, Any]


def has_committer(sink_class: type[Sink]) -> bool:
    return sink_class.create_committer is not Sink.create_committer


def _decode(command: Command) -> list[bytes]:
    return [base64.b64decode(text) for text in command.get("data", ())]


def _encode(call: str, result: object) -> Message:
    if isinstance(result, bytes | str) or not isinstance(result, Iterable):
        raise TypeError(f"{call} returned {type(result).__name__}; expected a list of bytes")
    items = list(result)
    for item in items:
        if not isinstance(item, bytes):
            raise TypeError(f"{call} returned a list with {type(item).__name__}; expected bytes")
    return {"data": [base64.b64encode(item).decode() for item in items]}


class Role(ABC):
    def __init__(self, sink_class: type[Sink]) -> None:
        self.sink_class = sink_class
        self.mailbox = Mailbox()
        self.call = ""  # the method in progress, for the report of a failure
        self.instance: object = None  # the writer or committer

    @abstractmethod
    def perform(self, command: Command) -> Message:
        """Make the call, and return the further keys of its reply."""

    @abstractmethod
    def close(self) -> None: ...

    def _context(self, command: Command) -> Context:
        code_settings.enter(command["options"].get(code_settings.OPTION))
        options = {}
        for name, option in self.sink_class.contract.options.items():
            value = command["options"].get(name)
            if value is not None and isinstance(option, Duration):
                value /= 1000
            options[name] = option.default if value is None else value
        return Context(
            endpoint=command["endpoint"],
            options=options,
            subtask=command["subtask"],
            parallelism=command["parallelism"],
            attempt=command["attempt"],
            job_id=command["job_id"],
            restored_checkpoint=command["restored"],
            is_batch=command["batch"],
            mailbox=self.mailbox,
        )


class WriterRole(Role):
    _writer: Writer | None = None

    def perform(self, command: Command) -> Message:
        self.call = command["op"]
        if self._writer is None:
            self._open(command)
        elif self.call == "write" and self.sink_class.contract.changelog is not None:
            self._writer.write_change(command["kind"], json.loads(command["row"]))
        elif self.call == "write":
            self._writer.write(json.loads(command["row"]))
        elif self.call == "flush":
            self._writer.flush(command["end_of_input"])
            if command["end_of_input"]:
                self.mailbox.end_timers()
        elif self.call == "prepare_commit":
            reply = _encode(self.call, self._writer.prepare_commit())
            if reply["data"] and not has_committer(self.sink_class):
                raise TypeError("the writer has committables, but the sink has no create_committer")
            return reply
        elif self.call == "snapshot_state":
            return _encode(self.call, self._writer.snapshot_state(command["checkpoint"]))
        else:
            raise ValueError(f"a writer has no command {self.call}")
        return {}

    def _open(self, command: Command) -> None:
        context = self._context(command)
        if context.restored_checkpoint is None:
            self.call = "create_writer"
            writer = self.sink_class().create_writer(context)
        else:
            self.call = "restore_writer"
            writer = self.sink_class().restore_writer(context, _decode(command))
        if not isinstance(writer, Writer):
            raise TypeError(f"{self.call} returned {writer!r}; expected a sinkproof.Writer")
        self.instance = self._writer = writer

    def close(self) -> None:
        if self._writer is not None:
            self._writer.close()


class _Request:
    """The last signal counts, and no signal means success."""

    def __init__(self, original: bytes) -> None:
        self.original = self.committable = original
        self.retries = 0
        self.signal = "committed"

    def retry_later(self, replacement: bytes | None = None) -> None:
        self.committable = self.committable if replacement is None else replacement
        self.retries += 1
        self.signal = "retry_later"

    def signal_already_committed(self) -> None:
        self.signal = "already_committed"

    def signal_failed(self) -> None:
        self.signal = "failed"


class CommitterRole(Role):
    def __init__(self, sink_class: type[Sink]) -> None:
        super().__init__(sink_class)
        self._committer: Committer | None = None
        self._to_retry: list[_Request] = []

    def perform(self, command: Command) -> Message:
        if self._committer is None:
            self.call = "create_committer"
            committer = self.sink_class().create_committer(self._context(command))
            if not isinstance(committer, Committer):
                raise TypeError(
                    f"{self.call} returned {committer!r}; expected a sinkproof.Committer"
                )
            self.instance = self._committer = committer
            return {}
        self.call = "commit"
        requests = tuple(self._request_for(data) for data in _decode(command))
        if requests:
            self._committer.commit(requests)
        self._to_retry += [request for request in requests if request.signal == "retry_later"]
        return {"signals": [request.signal for request in requests]}

    def _request_for(self, data: bytes) -> _Request:
        for request in self._to_retry:
            if request.original == data:
                self._to_retry.remove(request)
                request.signal = "committed"
                return request
        return _Request(data)

    def close(self) -> None:
        if self._committer is not None:
            self._committer.close()
