"""Send the same seeded, fault-free calls to a model and to Google's emulator, and compare.

SERVICE_calls.py in this folder provides EMULATOR, the command that starts the emulator, and
run(address, seed), which yields a line for everything that both sides must agree on.
Run it under tools/interop/offline. Exit status: 0 they agree, 1 they differ, 77 no emulator.
"""

import argparse
import importlib
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import zip_longest
from pathlib import Path

# The network namespace is private, so these are free.
MODEL_PORT = 9001
EMULATOR_PORT = 9002
START_SECONDS = 180


def sdk_root() -> Path:
    if root := os.environ.get("CLOUDSDK_ROOT_DIR"):
        return Path(root)
    gcloud = shutil.which("gcloud")
    return (
        Path(gcloud).resolve().parents[1]
        if gcloud
        else Path("/usr/lib/google-cloud-sdk")
    )


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def emulator_command(template: list[str]) -> list[str] | None:
    """Fill in {port} and the paths that begin with {sdk}/, which may be patterns."""
    command = []
    for word in template:
        if not word.startswith("{sdk}/"):
            command.append(word.format(port=EMULATOR_PORT))
        elif found := sorted(sdk_root().glob(word.removeprefix("{sdk}/"))):
            command.append(str(found[-1]))
        else:
            return None
    return command if shutil.which(command[0]) else None


@contextmanager
def server_process(command: list[str], port: int) -> Iterator[int]:
    """Yield the process ID once the server listens."""
    with tempfile.TemporaryFile("w+") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log)
        try:
            deadline = time.monotonic() + START_SECONDS
            while not is_listening(port):
                if process.poll() is not None or time.monotonic() > deadline:
                    log.seek(0)
                    sys.exit(f"{command[0]} did not start:\n{log.read()}")
                time.sleep(0.002)
            yield process.pid
        finally:
            process.kill()
            process.wait()


def require_loopback(parser: argparse.ArgumentParser) -> None:
    if [name for _, name in socket.if_nameindex() if name.startswith(("e", "w"))]:
        parser.error(
            "this network has more than loopback; run under tools/interop/offline"
        )


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("service")
    parser.add_argument("--seeds", type=int, default=50)
    parser.add_argument("--sinkproof", default="build/sinkproof")
    arguments = parser.parse_args()
    require_loopback(parser)
    calls = importlib.import_module(f"{arguments.service}_calls")
    command = emulator_command(calls.EMULATOR)
    if command is None:
        print(
            f"{arguments.service}: NOT RUN: {calls.EMULATOR[0]} is missing; Google's emulators are looked for in {sdk_root()}, or CLOUDSDK_ROOT_DIR"
        )
        return 77
    serve = [
        arguments.sinkproof,
        "serve",
        "--faults",
        "none",
        "--port",
        str(MODEL_PORT),
    ]
    agreed = differing = 0
    model, emulator = f"127.0.0.1:{MODEL_PORT}", f"127.0.0.1:{EMULATOR_PORT}"
    with server_process(serve, MODEL_PORT), server_process(command, EMULATOR_PORT):
        for seed in range(1, arguments.seeds + 1):
            for ours, theirs in zip_longest(
                calls.run(model, seed), calls.run(emulator, seed)
            ):
                if ours != theirs:
                    print(f"seed {seed}\n  model:    {ours}\n  emulator: {theirs}")
                    differing += 1
                    break
                agreed += 1
    print(
        f"{arguments.service}: {arguments.seeds} sequences, {agreed} results agree, {differing} sequences differ"
    )
    return 1 if differing or not agreed else 0


if __name__ == "__main__":
    sys.exit(main())
