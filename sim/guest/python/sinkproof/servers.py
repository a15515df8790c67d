"""Second base classes for a `Sink` whose service is "custom".

Their methods run in a process of their own, while the job stands still. An exception in one ends
the check with status 4.
"""

from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import ClassVar, Literal

from sinkproof.sink import Row


class DestinationServer(ABC):
    """A server that sinkproof starts. The endpoint that the methods get has no faults."""

    protocol: ClassVar[Literal["http", "mongodb", "mysql", "opensearch", "postgres", "resp"]]
    command: ClassVar[Sequence[str]]
    """It runs in the empty folder {folder}, and listens on 127.0.0.1:{port} once it is ready."""

    @abstractmethod
    def reset(self, endpoint: str) -> None:
        """Remove all that an earlier run has left."""

    def prepare(self, endpoint: str, destination: str) -> None:
        """Create what must exist before the job starts, such as an empty table."""
        return

    @abstractmethod
    def read(self, endpoint: str, destination: str) -> Iterable[Row]:
        """Return all rows that a reader sees now, in any order."""


@dataclass(frozen=True)
class HttpRequest:
    method: str
    target: str
    """The path and the query."""
    headers: Mapping[str, str]
    """By their names in lower case."""
    body: bytes


@dataclass(frozen=True)
class HttpResponse:
    status: int
    body: bytes = b""
    headers: Mapping[str, str] = field(default_factory=dict)


class HttpHandler(ABC):
    """An HTTP service without a server. Each run has a new instance, which is not the sink's."""

    @abstractmethod
    def handle(self, request: HttpRequest) -> HttpResponse:
        """Carry out a request as the real service would."""

    @abstractmethod
    def read(self, destination: str) -> Iterable[Row]:
        """Return all rows that are stored now, in any order."""
