"""What a worker imported in its first run, and which of that later attempts may share."""

import json
import os
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path
from typing import Literal

# The folder and these two files are those of start_cache.c.
_FOLDER_VARIABLE = "SINKPROOF_START_CACHE"
_GROWING = "imports.new"
_COMPLETE = "imports"

# The detail of "begins" is the module's file, that of "uses" a package, and that of "differs" says
# why the import must happen in each attempt. That of "loads" names data; see service_models.py.
Event = Literal["begins", "ends", "fails", "uses", "differs", "loads"]


def package_of(module: str) -> str:
    return module.partition(".")[0]


def _existing(name: str) -> Path | None:
    folder = os.environ.get(_FOLDER_VARIABLE)
    return Path(folder, name) if folder and Path(folder, name).exists() else None


def growing() -> Path | None:
    """Return the log during the first run."""
    return _existing(_GROWING)


def append(log: Path, event: Event, module: str, detail: str = "") -> None:
    """Write at once, since the process ends by SIGKILL."""
    with log.open("ab", buffering=0) as file:
        file.write(json.dumps([event, module, detail]).encode() + b"\n")


@dataclass
class Imports:
    origins: dict[str, str] = field(default_factory=dict)  # In the order of import.
    unshared: set[str] = field(default_factory=set)  # Packages.
    users: defaultdict[str, set[str]] = field(default_factory=lambda: defaultdict(set))
    loads: set[str] = field(default_factory=set)

    def exclude(self, package: str) -> None:
        """Leave out a package, and all that import it."""
        waiting = [package]
        for each in waiting:  # The list grows.
            if each not in self.unshared:
                self.unshared.add(each)
                waiting += self.users[each]

    def shared(self) -> list[str]:
        return [name for name in self.origins if package_of(name) not in self.unshared]


def read() -> Imports:
    """The result is empty until the first run has ended."""
    log = _existing(_COMPLETE)
    imports = Imports()
    unfinished: set[str] = set()
    differing: set[str] = set()
    for line in log.read_text().split("\n")[:-1] if log else []:
        event, module, detail = json.loads(line)
        if event == "begins":
            imports.origins[module] = detail
            unfinished.add(module)
        elif event == "uses":
            imports.users[detail].add(package_of(module))
        elif event == "differs":
            differing.add(module)
        elif event == "loads":
            imports.loads.add(detail)
        else:
            unfinished.discard(module)
            if event == "fails":
                imports.origins.pop(module, None)
    for module in unfinished | differing:
        imports.exclude(package_of(module))
    return imports
