"""The interface between a Python sink and `sinkproof check`. It follows Flink's Sink V2."""

from sinkproof.contract import Bytes, Choice, Contract, Count, Duration, Flag
from sinkproof.servers import DestinationServer, HttpHandler, HttpRequest, HttpResponse
from sinkproof.sink import (
    CommitRequest,
    Committer,
    Context,
    DestinationReader,
    Interrupted,
    Row,
    RowKind,
    Sink,
    Timer,
    Writer,
)

__all__ = [
    "Bytes",
    "Choice",
    "CommitRequest",
    "Committer",
    "Context",
    "Contract",
    "Count",
    "DestinationReader",
    "DestinationServer",
    "Duration",
    "Flag",
    "HttpHandler",
    "HttpRequest",
    "HttpResponse",
    "Interrupted",
    "Row",
    "RowKind",
    "Sink",
    "Timer",
    "Writer",
]
