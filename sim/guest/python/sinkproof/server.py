"""Runs `sinkproof serve` for tests that call their own writer."""

import http.client
import json
import shlex
import subprocess
import threading
import traceback
from collections.abc import Iterable, Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import dataclass
from typing import Any

from sinkproof.testing import program


@dataclass(frozen=True)
class Verdict:
    verdict: str
    """no-violation-observed, fails or inconclusive."""
    acceptable: bool
    """Also true if the seed injected nothing, or the writer gave up on a fault that allows that."""
    report: str
    faults: list[str]


class Server:
    """A `sinkproof serve` process on a loopback port. Close it, or use it in a `with` statement."""

    def __init__(self, *flags: str) -> None:
        self._process = subprocess.Popen(
            [program(), "serve", *flags],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
            errors="replace",
        )
        assert self._process.stdout is not None
        self.environment: dict[str, str] = {}
        """The variables that point Google's clients at the server."""
        other_lines = []
        for line in self._process.stdout:
            if line.startswith("# Listening on "):
                break
            if line.startswith("export "):
                name, _, value = shlex.split(line)[1].partition("=")
                self.environment[name] = value
            else:
                other_lines.append(line)
        else:
            self._process.communicate()
            raise RuntimeError(f"sinkproof serve did not start:\n{''.join(other_lines)}")
        self.endpoint = self.environment["SINKPROOF_ENDPOINT"]
        """HOST:PORT, which takes gRPC and REST in plaintext, without credentials."""
        self.verdict: Verdict | None = None
        """The latest verdict since the last reset."""
        self._drain = threading.Thread(target=self._process.stdout.read, daemon=True)
        self._drain.start()

    def __enter__(self) -> "Server":
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def close(self) -> None:
        self._process.terminate()
        self._drain.join()
        self._process.communicate()

    def control(self, action: str, body: object) -> Any:
        """Post to a control route, such as `checkpoint` or `advance`, and return the response."""
        address = self.environment.get("SINKPROOF_CONTROL", self.endpoint)
        with closing(http.client.HTTPConnection(address)) as connection:
            connection.request("POST", f"/sinkproof/{action}", json.dumps(body).encode())
            response = connection.getresponse()
            answer = json.load(response)
        if response.status != http.HTTPStatus.OK:
            raise ValueError(answer["error"]["message"])
        return answer

    def reset(self, **settings: str | int | bool | list[dict[str, Any]] | None) -> None:
        """Empty the services. Settings are flags of `serve`: seed, faults, guarantee, key, ..."""
        self.verdict = None
        self.control("reset", {name.replace("_", "-"): value for name, value in settings.items()})

    def create(self, name: str, schema: object = None) -> None:
        """Create a queue, topic, table or database by its resource name, without faults."""
        body: dict[str, object] = {"name": name}
        self.control("create", body if schema is None else {**body, "schema": schema})

    @contextmanager
    def writing(self, rows: Iterable[Mapping[str, Any]]) -> Iterator[None]:
        """Expect the block to write these rows, and assert that the verdict is acceptable.

        The block may raise after a fault that no client has to survive. That exception is dropped.
        """
        __tracebackhide__ = True
        self.control("expect", [dict(row) for row in rows])
        try:
            yield
        except AssertionError:
            raise
        except Exception as error:
            self._judge({"error": traceback.format_exception_only(error)[-1].strip()})
        else:
            self._judge({})

    def _judge(self, body: object) -> None:
        __tracebackhide__ = True
        answer = self.control("verdict", body)
        self.verdict = Verdict(
            answer["verdict"], answer["acceptable"], answer["report"], answer["faults"]
        )
        if not self.verdict.acceptable:
            raise AssertionError(self.verdict.report)
