"""The classes that a sink extends, and what it is given."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, Literal, Protocol

from sinkproof.contract import Contract

Row = dict[str, Any]
RowKind = Literal["+I", "-U", "+U", "-D"]


class Interrupted(BaseException):
    """Raised in a call that is waiting when its operator is cancelled or crashes."""


class Timer(Protocol):
    def cancel(self) -> None:
        """Keep the callback from running, unless it has started."""


class Mailbox(Protocol):
    """Runs callbacks on the operator's thread, between calls. An exception fails the operator."""

    def call_soon(self, callback: Callable[[], object]) -> None:
        """Queue a callback. Any thread may call this."""

    def call_later(self, seconds: float, callback: Callable[[], object]) -> Timer:
        """Queue a callback after a delay. No timer fires after the end of the input."""

    def run_next(self) -> None:
        """Within a call, wait for the next callback and run it, like Flink's `yield`."""


@dataclass(frozen=True, kw_only=True)
class Context:
    """Describes one attempt of a writer or committer."""

    endpoint: str
    """HOST:PORT, which takes gRPC and REST in plaintext, without credentials."""
    options: Mapping[str, Any]
    """This run's value of each option in the contract. Durations are in seconds."""
    subtask: int
    parallelism: int
    attempt: int
    job_id: str
    restored_checkpoint: int | None
    is_batch: bool
    mailbox: Mailbox


class Writer(ABC):
    """At a checkpoint the calls are `flush`, `prepare_commit` and `snapshot_state`, in that order.

    An exception from any method fails the job, which restarts from its last checkpoint.
    """

    @abstractmethod
    def write(self, row: Row) -> None:
        """Accept a row. It may be buffered."""

    def delete(self, row: Row) -> None:
        """Accept the retraction or deletion of a row. Only a changelog has these."""
        raise NotImplementedError(f"{type(self).__name__} gets a changelog, but has no delete")

    def write_change(self, kind: RowKind, row: Row) -> None:
        """Pass +I and +U to `write`, and -U and -D to `delete`. Override it to see the kind."""
        if kind in ("+I", "+U"):
            self.write(row)
        else:
            self.delete(row)

    @abstractmethod
    def flush(self, end_of_input: bool) -> None:
        """Return once every accepted row is stored, or will be in a committable or in state."""

    def prepare_commit(self) -> Iterable[bytes]:
        """Return the committables for the rows since the last call."""
        return ()

    def snapshot_state(self, checkpoint: int) -> Iterable[bytes]:
        """Return the states for `Sink.restore_writer`. Rescaling deals them out among writers."""
        return ()

    def close(self) -> None:
        """Free threads and connections. This is also called after a failure."""
        return


class CommitRequest(Protocol):
    """One committable. It counts as committed unless the committer signals otherwise."""

    @property
    def committable(self) -> bytes: ...

    @property
    def retries(self) -> int:
        """How often this attempt of the committer has asked to retry it."""

    def retry_later(self, replacement: bytes | None = None) -> None:
        """Ask for another `commit` with this committable, or with its replacement."""

    def signal_already_committed(self) -> None:
        """Say that an earlier attempt committed it."""

    def signal_failed(self) -> None:
        """Drop it, for a known reason. To fail the job, raise an exception instead."""


class Committer(ABC):
    @abstractmethod
    def commit(self, requests: Sequence[CommitRequest]) -> None:
        """Commit after a checkpoint has completed. After a restore, committables come again."""

    def close(self) -> None:
        """Free threads and connections. This is also called after a failure."""
        return


class Sink(ABC):
    """Each attempt of a writer or committer makes its own instance, without arguments."""

    contract: ClassVar[Contract]

    @abstractmethod
    def create_writer(self, context: Context) -> Writer:
        """Create a writer that has no state."""

    def restore_writer(self, context: Context, states: Sequence[bytes]) -> Writer:
        """Create a writer after a restore. A sink whose writers have state must define this."""
        if states:
            raise NotImplementedError(
                f"the writer has state, but {type(self).__name__} does not define restore_writer"
            )
        return self.create_writer(context)

    def create_committer(self, context: Context) -> Committer:
        """Create a committer. Only a two-phase sink defines this."""
        raise NotImplementedError

    def decode(self, payload: bytes) -> Iterable[Row] | Row:
        """Return the rows in a stored message or task body.

        Define this for a format that sinkproof does not read by itself, such as protobuf. It runs
        in a process of its own. An exception means that the payload cannot be judged.
        """
        raise NotImplementedError


class DestinationReader(ABC):
    """A second base class for a `Sink` whose metadata decides which objects' rows are visible.

    Both methods run in a process of their own. Their endpoint has no faults, and the job stands
    still meanwhile.
    """

    def prepare(self, endpoint: str, destination: str) -> None:
        """Create what must exist before the job starts, such as an empty table."""
        return

    @abstractmethod
    def read(self, endpoint: str, destination: str) -> Iterable[Row]:
        """Return all rows that a reader sees now, in any order.

        It is called at the start, whenever something that it has read changes, and at the end. It
        must not write, nor keep anything between calls.
        """
