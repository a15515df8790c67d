"""Calls to `sinkproof serve` with hand-encoded protobuf, so that a writer starts in a moment."""

import http.client
import json
import os
import time
from collections.abc import Callable, Iterator
from typing import Any, TypeVar

import grpc

Code = grpc.StatusCode
Result = TypeVar("Result")
Fields = dict[int, list[Any]]
CODES = {code.value[0]: code for code in Code}
TRANSIENT = {
    Code.UNAVAILABLE,
    Code.DEADLINE_EXCEEDED,
    Code.RESOURCE_EXHAUSTED,
    Code.ABORTED,
    Code.INTERNAL,
    Code.UNKNOWN,
    Code.CANCELLED,
}
ATTEMPTS = 12
DEADLINE_S = 20
ENDPOINT = os.environ["SINKPROOF_ENDPOINT"]
CHANNEL = grpc.insecure_channel(ENDPOINT)


class Failure(Exception):
    def __init__(self, code: grpc.StatusCode, details: str = "") -> None:
        super().__init__(f"{code.name}: {details}")
        self.code = code


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number: int, value: int | str | bytes) -> bytes:
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    data = value.encode() if isinstance(value, str) else value
    return varint(number << 3 | 2) + varint(len(data)) + data


def read_varint(data: bytes, at: int) -> tuple[int, int]:
    number = shift = 0
    while True:
        number |= (data[at] & 127) << shift
        at, shift = at + 1, shift + 7
        if data[at - 1] < 128:
            return number, at


def parse(data: bytes) -> Fields:
    """Only varints and length-delimited fields occur in the responses that are read."""
    fields: Fields = {}
    at = 0
    while at < len(data):
        tag, at = read_varint(data, at)
        number, at = read_varint(data, at)
        is_delimited = tag & 7 == 2
        fields.setdefault(tag >> 3, []).append(data[at : at + number] if is_delimited else number)
        at += number if is_delimited else 0
    return fields


def code_in(message: Fields, number: int) -> grpc.StatusCode:
    """The code of the google.rpc.Status in a field."""
    return CODES[parse(message.get(number, [b""])[0]).get(1, [0])[0]]


def stream(path: str, request: bytes) -> Iterator[Fields]:
    try:
        yield from map(parse, CHANNEL.unary_stream(path)(request, timeout=DEADLINE_S))
    except grpc.RpcError as error:
        raise Failure(error.code(), error.details()) from None


def call(path: str, request: bytes) -> Fields:
    try:
        return parse(CHANNEL.unary_unary(path)(request, timeout=DEADLINE_S))
    except grpc.RpcError as error:
        raise Failure(error.code(), error.details()) from None


def post(path: str, body: object) -> tuple[int, bytes]:
    connection = http.client.HTTPConnection(ENDPOINT, timeout=DEADLINE_S)
    connection.request("POST", path, json.dumps(body))
    response = connection.getresponse()
    return response.status, response.read()


def retry(action: Callable[[], Result], attempts: int = ATTEMPTS) -> Result:
    """Raises a permanent error at once, and a transient one after the last attempt."""
    for attempt in range(attempts - 1):
        try:
            return action()
        except Failure as failure:
            if failure.code not in TRANSIENT:
                raise
        time.sleep(0.001 * attempt)
    return action()
