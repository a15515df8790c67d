"""Record one connection between a real client and what is behind an endpoint, for the framers' tests.

usage: record.py PROTOCOL HOST:PORT FILE COMMAND...

The command gets the endpoint to connect to in $ENDPOINT. FILE has the form that
sim/tests/fuzz/fuzz_frames.c reads. It holds the connection on which the client sent the most.
"""

import os
import socket
import subprocess
import sys
import threading
from pathlib import Path


def copy(source: socket.socket, target: socket.socket, kept: bytearray) -> None:
    try:
        while data := source.recv(1 << 16):
            kept += data
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)
    except OSError:
        target.close()


def accept(
    listener: socket.socket, endpoint: str, sides: list[tuple[bytearray, bytearray]]
) -> None:
    host, _, port = endpoint.partition(":")
    while True:
        client, _ = listener.accept()
        server = socket.create_connection((host, int(port)))
        sent, received = bytearray(), bytearray()
        sides.append((sent, received))
        threading.Thread(target=copy, args=(client, server, sent), daemon=True).start()
        threading.Thread(target=copy, args=(server, client, received), daemon=True).start()


def main(protocol: str, endpoint: str, file: str, *command: str) -> None:
    listener = socket.create_server(("127.0.0.1", 0))
    sides: list[tuple[bytearray, bytearray]] = []
    threading.Thread(target=accept, args=(listener, endpoint, sides), daemon=True).start()
    own = f"127.0.0.1:{listener.getsockname()[1]}"
    subprocess.run(command, env=os.environ | {"ENDPOINT": own}, check=True)
    sent, received = max(sides, key=lambda pair: len(pair[0]))
    Path(file).write_bytes(
        f"{protocol}\n".encode() + len(sent).to_bytes(4, "big") + sent + received
    )


if __name__ == "__main__":
    if len(sys.argv) < 5:
        sys.exit(__doc__)
    main(*sys.argv[1:])
