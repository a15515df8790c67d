"""Makes the calls of a `DestinationServer` or an `HttpHandler`."""

import base64
import http.client
from collections.abc import Iterable

from sinkproof.host.roles import Message
from sinkproof.servers import DestinationServer, HttpHandler, HttpRequest

_instance: list[object] = []  # of this run


def describe(sink_class: type) -> Message | None:
    if issubclass(sink_class, DestinationServer):
        command = getattr(sink_class, "command", [])
        protocol = getattr(sink_class, "protocol", "")
        return {"protocol": protocol, "command": [str(word) for word in command]}
    return {"protocol": "http"} if issubclass(sink_class, HttpHandler) else None


def _handle(handler: HttpHandler, command: Message) -> bytes:
    headers: dict[str, str] = {}
    for name, value in command["headers"]:
        known = headers.get(name.lower())
        headers[name.lower()] = value if known is None else f"{known}, {value}"
    body = base64.b64decode(command["body"])
    response = handler.handle(HttpRequest(command["method"], command["target"], headers, body))
    lines = [f"HTTP/1.1 {response.status} {http.client.responses.get(response.status, 'Unknown')}"]
    lines += [f"{k}: {v}" for k, v in response.headers.items() if k.lower() != "content-length"]
    lines += [f"Content-Length: {len(response.body)}", "", ""]
    return "\r\n".join(lines).encode() + (b"" if command["method"] == "HEAD" else response.body)


def call(sink_class: type, command: Message) -> Iterable[object]:
    if command["op"] == "reset":
        _instance[:] = [sink_class()]
    (user,) = _instance
    if isinstance(user, DestinationServer):
        if command["op"] == "read":
            return user.read(command["endpoint"], command["destination"])
        if command["op"] == "reset":
            user.reset(command["endpoint"])
        else:
            user.prepare(command["endpoint"], command["destination"])
    elif isinstance(user, HttpHandler):
        if command["op"] == "read":
            return user.read(command["destination"])
        if command["op"] == "handle":
            return [{"response": _handle(user, command)}]
    return []
