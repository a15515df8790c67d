"""Adapts the libraries that no variable can point at sinkproof.

The clients of Spanner and Cloud Logging have the metadata server's name built in, and certifi has
its own trust store. `check` calls `install` itself; a program under `serve` calls it before it
imports a client.
"""

import os
import sys
from collections.abc import Callable, Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from types import ModuleType


def _patch_detector(module: ModuleType) -> None:
    def get_metadata() -> None:
        raise module.MetadataAccessException

    vars(module).update(get_metadata=get_metadata, is_available=lambda: False)


def _patch_logging(module: ModuleType) -> None:
    vars(module).update(retrieve_metadata_server=lambda *_, **__: None)


def _patch_certifi(module: ModuleType) -> None:
    bundled = module.where
    vars(module).update(where=lambda: os.environ.get("SSL_CERT_FILE") or bundled())


_PATCHES: dict[str, Callable[[ModuleType], None]] = {
    "opentelemetry.resourcedetector.gcp_resource_detector._metadata": _patch_detector,
    "google.cloud.logging_v2._helpers": _patch_logging,
    "certifi.core": _patch_certifi,
}


class _Loader(SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        super().exec_module(module)
        _PATCHES[self.name](module)


class _Finder:
    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path, target) if name in _PATCHES else None
        if spec is not None and spec.origin is not None:
            spec.loader = _Loader(name, spec.origin)
        return spec


def install() -> None:
    """Patch each of the modules when it is imported."""
    sys.meta_path.insert(0, _Finder())
