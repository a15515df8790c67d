"""The rows of table/*.toml, as checked values. ../README.md describes each key."""

import itertools
import json
import re
import tomllib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, fields
from pathlib import Path
from types import UnionType
from typing import Any, TypeVar, get_args, get_origin

FOLDER = Path("tools/cases/table")
TIERS = ("test", "ci", "full", "soak")
Row = dict[str, Any]
T = TypeVar("T")


class TableError(Exception):
    pass


@dataclass(frozen=True)
class Dependency:
    needs: list[str] = field(default_factory=list)
    maven: list[str] = field(default_factory=list)
    boms: list[str] = field(default_factory=list)
    exclude: list[str] = field(default_factory=list)
    pom: str = ""
    maven_flags: str = ""
    variable: str = ""
    classpath: list[str] = field(default_factory=list)
    sources: list[str] = field(default_factory=list)
    compile_with: list[str] = field(default_factory=list)
    jar: bool = False
    plugin: bool = False
    flags: str = ""
    pypi: list[str] = field(default_factory=list)
    requirements: str = ""
    interpreter: str = ""
    python: str = ""
    debian: list[str] = field(default_factory=list)
    programs: list[str] = field(default_factory=list)
    make: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Command:
    command: str = "check"
    program: str = ""
    subject: str = ""
    worker: str = ""
    wrapper: str = ""
    needs: list[str] = field(default_factory=list)
    upgrade_needs: list[str] = field(default_factory=list)
    sources: list[str] = field(default_factory=list)
    plugin: bool = False
    patches: list[str] = field(default_factory=list)
    edits: list[list[str]] = field(default_factory=list)
    files: dict[str, str] = field(default_factory=dict)
    setup: list[str] = field(default_factory=list)
    env: dict[str, str] = field(default_factory=dict)
    flags: str = ""
    seeds: str = ""
    oracle: str = ""

    @property
    def is_check(self) -> bool:
        return self.command == "check" and not self.program


@dataclass(frozen=True)
class Expectation:
    status: int = 0
    findings: list[str] | None = None
    questions: list[str] = field(default_factory=list)
    harm: str = ""
    same_findings: bool = False
    json: dict[str, object] = field(default_factory=dict)
    output: list[str] = field(default_factory=list)
    not_output: list[str] = field(default_factory=list)
    written: dict[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Labels:
    about: str = ""
    tier: str = "full"
    groups: list[str] = field(default_factory=list)
    evidence: str = ""
    guard: bool = False
    not_run: str = ""


@dataclass(frozen=True)
class Step:
    command: Command
    expected: Expectation


@dataclass(frozen=True)
class Case:
    id: str
    file: Path
    row: str  # its name in the file, which the cases of one `each` share
    labels: Labels
    steps: list[Step]
    short_steps: list[Step] | None = None  # if the row says how --short changes it


@dataclass(frozen=True)
class Table:
    cases: list[Case]
    dependencies: dict[str, Dependency]

    def closure(self, names: list[str], users: tuple[str, ...] = ()) -> list[str]:
        """The named dependencies, each followed by those that it needs."""
        found = []
        for name in names:
            if name in users:
                raise TableError(f"the dependency {name!r} needs itself")
            if name not in self.dependencies:
                raise TableError(f"there is no dependency {name!r}")
            found += [name, *self.closure(self.dependencies[name].needs, (*users, name))]
        return list(dict.fromkeys(found))

    def needs_of(self, case: Case) -> list[Dependency]:
        commands = [step.command for step in case.steps]
        names = [name for each in commands for name in each.needs + each.upgrade_needs]
        names += [
            one for name in self.closure(names) for one in self.dependencies[name].compile_with
        ]
        return [self.dependencies[name] for name in self.closure(names)]


def fill(value: Any, words: Mapping[str, str]) -> Any:
    """Replaces {NAME} in every text. Other braces stay, since flags and patterns have them too."""
    if isinstance(value, str):
        return re.sub(r"\{(\w+)\}", lambda match: words.get(match[1], match[0]), value)
    if isinstance(value, list):
        return [fill(item, words) for item in value]
    if isinstance(value, dict):
        return {fill(key, words): fill(item, words) for key, item in value.items()}
    return value


def has_type(value: object, wanted: Any) -> bool:
    origin, arguments = get_origin(wanted), get_args(wanted)
    if origin is UnionType:
        return any(has_type(value, each) for each in arguments)
    if origin is None:
        return wanted is object or type(value) is wanted
    items: Any = value.values() if isinstance(value, dict) else value
    return isinstance(value, origin) and all(has_type(item, arguments[-1]) for item in items)


def types_of(*kinds: Any) -> dict[str, Any]:
    return {each.name: each.type for kind in kinds for each in fields(kind)}


EACH = {"each": dict[str, list[str]]}
STEP_KEYS = types_of(Command, Expectation)
SHORT_KEYS = STEP_KEYS | {"then": list[dict]}
CASE_KEYS = SHORT_KEYS | types_of(Labels) | EACH | {"like": str}
CASE_KEYS |= {"tier_of": dict[str, str], "rotate": bool, "short": dict}
FILE_KEYS = {"defaults": dict, "case": dict[str, dict], "dependency": dict[str, dict]}


def validate(row: Row, keys: Mapping[str, Any]) -> Row:
    for key, value in row.items():
        if key not in keys:
            raise TableError(f"unknown key {key!r}; allowed: {', '.join(keys)}")
        if not has_type(value, keys[key]):
            raise TableError(f"{key} is {value!r}; allowed: {keys[key]}")
    return row


def part(row: Row, *kinds: type) -> Row:
    keys = types_of(*kinds)
    return {key: value for key, value in row.items() if key in keys}


def build(kind: type[T], row: Row) -> T:
    return kind(**part(row, kind))


def expand(name: str, row: Row) -> Iterator[tuple[str, Row]]:
    each = row.get("each", {})
    if not all(each.values()):
        raise TableError("a list in `each` is empty")
    tiers = row.get("tier_of", {})
    if unknown := set(tiers).difference(*each.values()):
        raise TableError(f"tier_of has {min(unknown)!r}, which is no value of `each`")
    for values in itertools.product(*each.values()):
        full_name = "-".join([name, *values])
        if not re.fullmatch(r"\w[\w.+-]*", full_name):
            raise TableError(f"the name {full_name!r} may have only letters, digits and _.+-")
        named = [tiers[value] for value in values if value in tiers]
        tier = {"tier": named[-1]} if named else {}
        yield full_name, fill(row, dict(zip(each, values, strict=True))) | tier


def step_of(row: Row) -> Step:
    usual = {"status": 2 if row.get("questions") else 0}
    step = Step(build(Command, row), build(Expectation, usual | row))
    if step.expected.status == 2 and not (step.expected.output or step.expected.questions):
        raise TableError("status 2 needs `output`, or any mistake in the row would pass")
    if any(len(edit) != 2 for edit in step.command.edits):
        raise TableError("an edit is [OLD, NEW]")
    return step


def steps_of(row: Row) -> list[Step]:
    kept = part(row, Command) | {"flags": "", "seeds": "", "oracle": "", "setup": []}
    later = [kept | validate(step, STEP_KEYS) for step in row.get("then", [])]
    return [step_of(step) for step in (row, *later)]


def overlaid(base: Row, row: Row) -> Row:
    return base | row | {"flags": f"{base.get('flags', '')} {row.get('flags', '')}".strip()}


def rotated(cases: list[Case], turn: int) -> list[Case]:
    """Of the cases in the full tier, only one stays."""
    full = [case for case in cases if case.labels.tier == "full"]
    return [case for case in cases if case not in full or case == full[turn % len(full)]]


def cases_of(file: Path, name: str, row: Row) -> Iterator[Case]:
    for full_name, own in expand(name, fill(row, {"name": name})):
        labels = build(Labels, own)
        if labels.tier not in TIERS:
            raise TableError(f"tier is {labels.tier!r}; allowed: {', '.join(TIERS)}")
        short = None
        if "short" in own:
            short = steps_of(overlaid(own, validate(own["short"], SHORT_KEYS)))
        yield Case(f"{file.stem}/{full_name}", file, name, labels, steps_of(own), short)


def read_file(file: Path, table: Table) -> None:
    place = ""
    try:
        content = validate(tomllib.loads(file.read_text(encoding="utf-8")), FILE_KEYS)
        for name, row in content.get("dependency", {}).items():
            place = f"dependency.{name}: "
            for full_name, own in expand(name, validate(row, types_of(Dependency) | EACH)):
                if full_name in table.dependencies:
                    raise TableError("another file has a dependency of this name")
                table.dependencies[full_name] = build(Dependency, own)
        place = "defaults: "
        defaults = validate(content.get("defaults", {}), CASE_KEYS)
        rows: dict[str, Row] = {}
        for turn, (name, row) in enumerate(content.get("case", {}).items()):
            place = f"case.{name}: "
            base = defaults
            if like := validate(row, CASE_KEYS).get("like"):
                if like not in rows:
                    raise TableError(f"no earlier case of this file is called {like!r}")
                base = defaults | part(rows[like], Command)
            rows[name] = overlaid(base, row)
            cases = list(cases_of(file, name, rows[name]))
            table.cases.extend(rotated(cases, turn) if rows[name].get("rotate") else cases)
    except (TableError, tomllib.TOMLDecodeError, UnicodeDecodeError) as error:
        raise TableError(f"{file}: {place}{error}") from None


def load(folder: Path = FOLDER) -> Table:
    table = Table([], {})
    for file in sorted(folder.glob("*.toml")):
        read_file(file, table)
    ids = set()
    for case in table.cases:
        try:
            table.needs_of(case)
            if case.id in ids:
                raise TableError(f"another case has the id {case.id}")
            ids.add(case.id)
        except TableError as error:
            raise TableError(f"{case.file}: case.{case.row}: {error}") from None
    return table


def pin(case: Case, key: str, ids: list[str]) -> None:
    """Writes the ids of `findings` or `questions` into the row of the case, and leaves the rest of its file as it is."""
    text = case.file.read_text(encoding="utf-8")
    header = rf'^\[case\."?{re.escape(case.row)}"?\].*?\n'
    row = re.search(rf"{header}(.*?)(?=^\[+(?:case|dependency)\.|\Z)", text, re.MULTILINE | re.DOTALL)
    if row is None:
        raise TableError(f"{case.file}: no line [case.{case.row}]")
    line = f"{key} = {json.dumps(ids, indent=4 if len(ids) > 1 else None)}\n"
    old = re.search(rf'^{key} = \[(?:"[^"]*"|[^]"])*\].*\n?', row[1], re.MULTILINE)
    after = re.search(r"(?:^(?:status|oracle) = .*\n)+", row[1], re.MULTILINE)
    start, end = old.span() if old else (after.end(),) * 2 if after else (0, 0)
    at = row.start(1)
    case.file.write_text(text[: at + start] + line + text[at + end :], encoding="utf-8")
