"""Imports a command's libraries in its fork server.

Well-known ones are found in its source, without running any of it. The first run shows the others.
"""

import ast
import contextlib
import importlib.machinery
import importlib.util
import json
import os
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from sinkproof.worker import import_log, service_models

# These are slow to import, and start no thread and open no connection when they are imported.
_PRELOADED = {
    "aiohttp",
    "aiokafka",
    "asyncio",
    "avro",
    "boto3",
    "botocore",
    "cloudevents",
    "confluent_kafka",
    "dateutil",  # Its import reads the year, but only to choose the century of two-digit years.
    "fastapi",
    "fastavro",
    "flask",
    "functions_framework",
    "google",
    "googleapiclient",
    "grpc",
    "gunicorn",
    "http",
    "httpx",
    "json",
    "kafka",
    "numpy",
    "pandas",
    "pandas_gbq",
    "pyarrow",
    "pydantic",
    "requests",
    "sqlalchemy",
    "uvicorn",
}
# These must be imported before the libraries that they patch.
_PATCHERS = {"ddtrace", "eventlet", "gevent"}
# What libraries import only when they are used.
_LATE = {
    "google": [
        "google.auth.transport.requests",
        "google.oauth2.credentials",
        "google.oauth2.service_account",
        "encodings.idna",
        "netrc",
    ],
    "functions_framework": ["functions_framework._http.gunicorn"],
    "gunicorn": ["gunicorn.glogging", "gunicorn.workers.gthread", "gunicorn.workers.sync"],
    "grpc": ["grpc._channel", "grpc._interceptor", "grpc._plugin_wrapping"],
}


def _imports_of(path: Path) -> Iterator[tuple[int, str]]:
    """Yield the level and the name of whatever may be a module."""
    with contextlib.suppress(OSError, SyntaxError, ValueError):
        for node in ast.walk(ast.parse(path.read_bytes())):
            if isinstance(node, ast.Import):
                yield from ((0, alias.name) for alias in node.names)
            elif isinstance(node, ast.ImportFrom):
                for alias in node.names:
                    yield node.level, ".".join(filter(None, [node.module, alias.name]))


def _files_of(name: str, folders: Sequence[Path]) -> Iterator[Path]:
    for path in folders:
        for part in name.split("."):
            path /= part
            yield from filter(os.path.isfile, [Path(f"{path}.py"), path / "__init__.py"])


def find(arguments: Sequence[str]) -> tuple[list[Path], list[str]]:
    """Return the folders of the command's own code, and the libraries to import."""
    words = [word.split("=")[-1].split(":")[0] for word in arguments]
    scripts = [Path(word).resolve() for word in words if os.path.isfile(word)]
    folders = [*(script.parent for script in scripts), Path.cwd()]
    names = [word for word in words if word.replace(".", "_").isidentifier()]
    if any("functions_framework" in word.replace("-", "_") for word in words):
        names.append("main")
    files = scripts + [file for name in names for file in _files_of(f"{name}.__main__", folders)]
    for file in files:  # The list grows.
        for level, name in _imports_of(file):
            bases = list(file.parents)[level - 1 : level] if level else folders
            files += [found for found in _files_of(name, bases) if found not in files]
            names += [] if level else [name]
    roots = {name.partition(".")[0] for name in names}
    wanted = set() if roots & _PATCHERS else _PRELOADED
    return folders, [name for name in dict.fromkeys(names) if name.partition(".")[0] in wanted]


def _import(name: str) -> None:
    with contextlib.suppress(Exception):  # The worker's own import reports it.
        importlib.import_module(name)


def _keep_bytecode(imports: import_log.Imports) -> None:
    """An attempt's writes are undone, so each would compile a library that has no bytecode."""
    for name, origin in imports.origins.items():
        if origin.endswith(".py") and not os.path.exists(importlib.util.cache_from_source(origin)):
            with contextlib.suppress(OSError, SyntaxError):  # The worker's own import reports it.
                importlib.machinery.SourceFileLoader(name, origin).get_code(name)


def _import_learnt(imports: import_log.Imports) -> None:
    _keep_bytecode(imports)
    if _PATCHERS & imports.origins.keys():
        return
    for name in imports.shared():  # The worker may have changed sys.path.
        if "." not in name and name not in sys.modules:
            spec = importlib.util.find_spec(name)
            if spec is None or str(spec.origin) != imports.origins[name]:
                imports.exclude(name)
    before = set(sys.modules)
    for name in imports.shared():
        _import(name)
    if imports.unshared & (sys.modules.keys() - before):  # Through importlib, which the log misses.
        os._exit(0)


def _load_key() -> None:
    """Validate sinkproof's own RSA key once. Each client would spend 100 ms on that."""
    module: Any = sys.modules.get("cryptography.hazmat.primitives.serialization")
    with contextlib.suppress(Exception):
        account = json.loads(Path(os.environ["GOOGLE_APPLICATION_CREDENTIALS"]).read_text())
        text, load = account["private_key"].encode(), module.load_pem_private_key
        key = load(text, None)

        def load_pem_private_key(data: bytes, *arguments: Any, **keywords: Any) -> Any:
            return key if data == text else load(data, *arguments, **keywords)

        module.load_pem_private_key = load_pem_private_key


def preload(arguments: Sequence[str]) -> None:
    """Exit if a file of the worker would hide a loaded module. It is then started without forks."""
    folders, names = find(arguments)
    for name in names:
        _import(name)
    for library, modules in _LATE.items():
        for name in modules if names and library in sys.modules else []:
            _import(name)
    imports = import_log.read()
    _import_learnt(imports)
    service_models.share(sorted(imports.loads))
    _load_key()
    if "ssl" in sys.modules:  # OpenSSL builds its tables of algorithms for its first context.
        sys.modules["ssl"].create_default_context()
    for name, module in list(sys.modules.items()):
        loaded = "." not in name and getattr(module, "__file__", None)
        if loaded and any(str(file) != loaded for file in _files_of(name, folders)):
            os._exit(0)
    if log := import_log.growing():
        from sinkproof.worker import import_watch

        import_watch.install(log, _PRELOADED)
