"""The answers that one target gave, as a file, and the comparison of two such records."""

import json
from dataclasses import dataclass, field
from pathlib import Path

from sinkproof.probes.readings import setting_for

SCHEMA = 1


@dataclass
class Record:
    target: str
    clauses: dict[str, dict[str, str]] = field(default_factory=dict)
    """The answer to each question of each clause whose probe ran to its end."""

    def write(self, path: Path) -> None:
        content = {"schema": SCHEMA, "target": self.target, "clauses": self.clauses}
        path.write_text(json.dumps(content, indent=2) + "\n", encoding="utf-8")

    @staticmethod
    def read(path: Path) -> "Record":
        try:
            content = json.loads(path.read_bytes())
        except (ValueError, RecursionError) as error:
            raise ValueError(f"{path}: {error}") from None
        match content:
            case {"schema": schema, "target": str(target), "clauses": dict(clauses)} if (
                schema == SCHEMA
            ):
                for clause, answers in clauses.items():
                    if not isinstance(answers, dict) or not all(
                        isinstance(answer, str) for answer in answers.values()
                    ):
                        raise ValueError(f"{path}: {clause!r}: allowed: an object of texts")
                return Record(target, clauses)
        raise ValueError(f"{path}: this is not a record of probes with schema {SCHEMA}")


def differing(first: Record, second: Record) -> list[str]:
    shared = [clause for clause in first.clauses if clause in second.clauses]
    if not shared:
        raise ValueError("the records have no clause in common")
    return [clause for clause in shared if first.clauses[clause] != second.clauses[clause]]


def comparison(first: Record, second: Record) -> str:
    lines = []
    clauses = differing(first, second)
    for clause in clauses:
        one, other = first.clauses[clause], second.clauses[clause]
        lines.append(f"{clause} differs")
        for question in one | other:
            if one.get(question) != other.get(question):
                lines.append(f"  {question}:")
                lines.append(f"    {first.target}: {one.get(question, 'not asked')}")
                lines.append(f"    {second.target}: {other.get(question, 'not asked')}")
        settings = [setting_for(clause, list(answers.values())) for answers in (one, other)]
        for record, setting in zip((first, second), settings, strict=True):
            if any(settings):
                option = f"--set {setting}" if setting else "no model option"
                lines.append(f"  {record.target} matches {option}")
        if not any(settings):
            lines.append("  No model option changes this answer.")
    shared = len(first.clauses.keys() & second.clauses.keys())
    alone = len(first.clauses.keys() ^ second.clauses.keys())
    lines.append(
        f"clauses: {shared - len(clauses)} equal, {len(clauses)} different, "
        f"{alone} in only one record"
    )
    return "\n".join(line if line.isprintable() else ascii(line) for line in lines)
