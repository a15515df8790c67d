"""forks.py NAME[/BUG] RECORDS: runs writer.py once for each endpoint on standard input.

It prints the exit status of each run. Forking saves the import of gRPC, which is most of a run.
"""

import importlib
import os
import runpy
import sys
import traceback


def run_writer(endpoint: str) -> int:
    os.environ["SINKPROOF_ENDPOINT"] = endpoint
    try:
        runpy.run_module("writer", run_name="__main__")
    except Exception:  # noqa: BLE001 - any failure of the writer is its exit status
        traceback.print_exc()
        return 1
    return 0


def main() -> None:
    for library in ("grpc", "http.client", "json", "pathlib", "pkgutil", "uuid"):
        importlib.import_module(library)
    for line in sys.stdin:
        child = os.fork()
        if child == 0:
            os._exit(run_writer(line.strip()))
        print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) % 256, flush=True)


if __name__ == "__main__":
    main()
