"""Usage: python3 -m sinkproof.host.reader FILE.py[:CLASS], with a socket as descriptor 0.

Each line that arrives asks for a method such as `prepare` or `read`. The reply has rows, or an
exception.
"""

import json
import os
import sys

from sinkproof.host import decoder, failures, randomness, servers
from sinkproof.host.roles import Message
from sinkproof.sink import DestinationReader, Sink


def reply(sink: Sink, line: bytes) -> Message:
    command = json.loads(line)
    randomness.seed(int(command["seed"]))
    if servers.describe(type(sink)) is not None:
        try:
            return decoder.rows_reply(servers.call(type(sink), command))
        except Exception as error:
            return {"exception": failures.summary(error)}
    fresh = type(sink)()
    assert isinstance(fresh, DestinationReader)
    try:
        if command["op"] == "prepare":
            fresh.prepare(command["endpoint"], command["destination"])
            return {"rows": []}
        return decoder.rows_reply(fresh.read(command["endpoint"], command["destination"]))
    except Exception as error:
        return {"exception": failures.summary(error)}


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    randomness.install()
    decoder.serve(sys.argv[1], reply)
    os._exit(0)  # without waiting for the sink's threads
