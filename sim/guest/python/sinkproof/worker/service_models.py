"""Reads botocore's service models in the fork server, if the first run has read them.

Each new client lists hundreds of folders and parses megabytes of JSON, which takes longer than
the rest of an attempt.
"""

import json
import os
import sys
from collections.abc import Collection
from typing import Any

from sinkproof.worker import import_log


def _note(*call: str) -> None:
    if log := import_log.growing():
        import_log.append(log, "loads", "botocore", json.dumps(call))


def share(loads: Collection[str]) -> None:
    """Takes the details of the log's "loads" events."""
    loaders: Any = sys.modules.get("botocore.loaders")
    if loaders is None:
        return
    home = os.path.dirname(os.path.dirname(loaders.__file__))
    plain_load, plain_list = (
        loaders.JSONFileLoader.load_file,
        loaders.Loader.list_available_services,
    )
    results: dict[tuple[str, ...], Any] = {}

    # A result is given out once, because its owner may change it.
    def load_file(loader: Any, file_path: str) -> Any:
        if file_path.startswith((f"{home}/botocore/", f"{home}/boto3/")):
            _note("file", file_path)
        return results.pop(("file", file_path), None) or plain_load(loader, file_path)

    def list_available_services(loader: Any, type_name: str) -> Any:
        folders = [each for each in loader.search_paths if os.path.isdir(each)]
        call = ("services", type_name, *folders)
        is_plain = type(loader.file_loader) is loaders.JSONFileLoader
        if is_plain and all(each.startswith(f"{home}/") for each in folders):
            _note(*call)
        return (
            list(results[call]) if is_plain and call in results else plain_list(loader, type_name)
        )

    for call in map(json.loads, loads):
        kind, name, *folders = call
        loader = loaders.Loader(folders, include_default_search_paths=False)
        read = loader.file_loader.load_file if kind == "file" else loader.list_available_services
        results[tuple(call)] = read(name)
    loaders.JSONFileLoader.load_file = load_file
    loaders.Loader.list_available_services = list_available_services
