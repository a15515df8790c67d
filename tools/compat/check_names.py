"""Fails if a word that stored files use is gone. README.md describes the lists in names/.

Usage: check_names.py KIND, or check_names.py KIND-json RESULT. $SINKPROOF is the program.
"""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

Line = list[str]
FAULTS_PER_COMMAND = 1000


def sinkproof(*arguments: str) -> subprocess.CompletedProcess[str]:
    command = [os.environ["SINKPROOF"], *arguments]
    return subprocess.run(
        command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    )


def listed(kind: str) -> list[Line]:
    return [line.split() for line in sinkproof("list", kind).stdout.splitlines()]


def pairs(lines: Iterable[Line], name_length: int) -> set[str]:
    """Each name, and each name with one of the words that follow it."""
    return {
        " ".join([*line[:name_length], word]).strip()
        for line in lines
        for word in ["", *line[name_length:]]
    }


def model_options() -> Iterator[Line]:
    for model, definition in json.loads(sinkproof("schema").stdout)[
        "definitions"
    ].items():
        for name, option in definition.get("properties", {}).items():
            yield [
                model.removeprefix("model-"),
                name,
                *filter(None, option.get("enum", ())),
            ]


def conditions(sink: str) -> Line:
    """The message for an unknown condition lists the known ones."""
    return [
        sink,
        *re.findall(r"[\w-]+", sinkproof("check", sink, "--without", "?").stdout),
    ]


def refused_faults(lines: list[Line]) -> Iterator[str]:
    """A client that sends nothing gets status 1, and an unknown fault status 2."""
    faults = [
        f"{name}={fault}"
        for names, *own in lines
        for name in names.split(",")
        for fault in own
    ]
    for start in range(0, len(faults), FAULTS_PER_COMMAND):
        some = ",".join(faults[start : start + FAULTS_PER_COMMAND])
        if (done := sinkproof("serve", "--faults", some, "--", "true")).returncode != 1:
            yield done.stdout


def key_paths(value: Any, prefix: str = "") -> Iterator[str]:
    if isinstance(value, dict):
        for key, member in value.items():
            yield prefix + key
            yield from key_paths(member, f"{prefix}{key}.")
    elif isinstance(value, list):
        for item in value:
            yield from key_paths(item, prefix)


def gone(kind: str, result: str = "") -> set[str]:
    text = (Path(__file__).parent / "names" / f"{kind}.txt").read_text()
    lines = [line.split() for line in text.splitlines()]
    match kind:
        case "claims":
            return pairs(lines, 1) - pairs(
                ([line[0], line[-1]] for line in listed(kind)), 1
            )
        case "sites":
            return pairs(lines, 1) - pairs(listed(kind), 1)
        case "model-options":
            return pairs(lines, 2) - pairs(model_options(), 2)
        case "conditions":
            return pairs(lines, 1) - pairs((conditions(line[0]) for line in lines), 1)
        case "faults":
            return set(refused_faults(lines))
        case _ if result:
            return set(text.split()) - set(
                key_paths(json.loads(Path(result).read_text()))
            )
        case _:
            return set(text.split()) - set(
                re.split(r"[\s`|,=]+", sinkproof("list", kind).stdout)
            )


if __name__ == "__main__":
    sys.exit("\n".join(f"gone: {each}" for each in sorted(gone(*sys.argv[1:]))) or 0)
