"""Compare .def message tables with Google's protobuf descriptors, or generate them.

The descriptors come from the pinned Python client libraries. A .def names the gRPC services
that it stands for in comment lines " * api: SERVICE". Differences that the server translates
are listed in ports.allow; an entry that matches nothing is an error too. Each field of a request
that a table lacks must be in models/wire/unread_fields.def.
"""

import argparse
import importlib
import inspect
import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
MODULES = {
    "google.bigtable.admin.v2": "bigtable_admin_v2",
    "google.bigtable.v2": "bigtable_v2",
    "google.cloud.bigquery.storage.v1": "bigquery_storage_v1",
    "google.cloud.tasks.v2": "tasks_v2",
    "google.cloud.tasks.v2beta3": "tasks_v2beta3",
    "google.datastore.v1": "datastore_v1",
    "google.firestore.v1": "firestore_v1",
    "google.spanner.admin.database.v1": "spanner_admin_database_v1",
    "google.spanner.admin.instance.v1": "spanner_admin_instance_v1",
    "google.spanner.v1": "spanner_v1",
}
WELL_KNOWN = {
    "google.protobuf.Any": "proto_any",
    "google.protobuf.Duration": "proto_duration",
    "google.protobuf.FieldMask": "proto_field_mask",
    "google.protobuf.Timestamp": "proto_timestamp",
    "google.rpc.Status": "rpc_status",
}
# By FieldDescriptorProto.Type.
TYPES = [
    *("", "DOUBLE", "FLOAT", "I64", "U64", "I32", "FIXED64", "FIXED32", "BOOL", "TEXT", "GROUP"),
    *("MESSAGE", "BYTES", "U32", "ENUM", "FIXED32", "FIXED64", "SINT32", "SINT64"),
]
KINDS = {
    "unary_unary": "PORT_UNARY",
    "unary_stream": "PORT_SERVER_STREAM",
    "stream_stream": "PORT_BIDI",
}


@dataclass
class Field:
    number: int
    name: str
    type: str
    label: str = "single"  # or repeated, map, optional, oneof
    message: str = ""
    oneof: int = 0


@dataclass
class Method:
    kind: str
    request: Any
    response: Any


def snake_case(name: str) -> str:
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])|\.", "_", name).lower()


def google_methods(service: str) -> dict[str, Method]:
    """The libraries embed message descriptors only, so methods are read from their stubs."""
    package, name = service.rsplit(".", 1)
    if package == "google.longrunning":
        file = importlib.import_module("google.longrunning.operations_proto_pb2").DESCRIPTOR
        methods = file.services_by_name[name].methods
        return {m.name: Method("PORT_UNARY", m.input_type, m.output_type) for m in methods}
    base = "pubsub_v1" if package == "google.pubsub.v1" else f"cloud.{MODULES[package]}"
    stubs = importlib.import_module(f"google.{base}.services.{snake_case(name)}.transports.grpc")

    def descriptor(path: str) -> Any:
        module, message = path.split(".")
        cls = getattr(getattr(stubs, module), message)
        return (cls.pb() if hasattr(cls, "pb") else cls).DESCRIPTOR

    pattern = (
        rf'\.(\w+)\(\s*"/{service}/(\w+)",\s*request_serializer=(\w+\.\w+)\.\w+,'
        r"\s*response_deserializer=(\w+\.\w+)"
    )
    return {
        method: Method(KINDS[kind], descriptor(request), descriptor(response))
        for kind, method, request, response in re.findall(pattern, inspect.getsource(stubs))
    }


def google_field(real: Any) -> Field:
    # The libraries append "_" to names that Python reserves.
    field = Field(real.number, real.name.rstrip("_"), TYPES[real.type])
    oneof = real.containing_oneof
    if real.is_repeated:
        is_map = real.message_type and real.message_type.GetOptions().map_entry
        field.label = "map" if is_map else "repeated"
    elif oneof and len(oneof.fields) > 1:
        field.label, field.oneof = "oneof", oneof.index + 1
    elif oneof and not real.message_type:
        field.label = "optional"
    return field


def read_field(macro: str, arguments: list[str]) -> Field:
    number, name, *rest = arguments
    plain = macro.removeprefix("FIELD_")
    if plain == "TEXTS":
        return Field(int(number), name, "TEXT", "repeated")
    if not rest:
        return Field(int(number), name, plain)
    labels = {"LIST": "repeated", "REPEATED": "repeated", "MAP": "map", "OPTIONAL": "optional"}
    oneof = int(rest[1]) if len(rest) > 1 else 0
    label = "oneof" if oneof else labels.get(macro.split("_")[-1], "single")
    if rest[0].isupper():
        return Field(int(number), name, rest[0], label, "", oneof)
    return Field(int(number), name, "MESSAGE", label, rest[0], oneof)


def macros(path: Path) -> Iterator[tuple[str, list[str]]]:
    text = re.sub(r"/\*.*?\*/", "", path.read_text(), flags=re.DOTALL)
    for macro, arguments in re.findall(r"\bPORT_(\w+)\(([^)]*)\)", text):
        yield macro, [argument.strip() for argument in arguments.split(",")]


def unread_fields() -> dict[str, set[str]]:
    """By table: each field as NUMBER:NAME, or a star."""
    listed: dict[str, set[str]] = {}
    text = (ROOT / "models/wire/unread_fields.def").read_text()
    for table, fields in re.findall(r'^\w+\((\w+), "([^"]*)"', text, flags=re.MULTILINE):
        listed.setdefault(table, set()).update(fields.split())
    return listed


class Comparison:
    def __init__(self, paths: list[Path]) -> None:
        self.tables: dict[str, list[Field]] = {}
        self.seen: set[tuple[str, str]] = set()
        self.differences: dict[str, str] = {}
        self.field_count = 0
        self.unread = unread_fields()
        self.seen_in_requests: set[tuple[str, str]] = set()
        for path in paths:
            for macro, (owner, *arguments) in macros(path):
                fields = self.tables.setdefault(owner, [])
                if arguments and macro != "METHOD":
                    fields.append(read_field(macro, arguments))

    def field(self, place: str, ours: Field, real: Any) -> None:
        theirs = google_field(real)
        if ours.label == "oneof" and real.containing_oneof:
            theirs.label = "oneof"
        if ours.label == "optional" and theirs.label == "single" and real.has_presence:
            # Every proto2 field has presence; a table tracks it only where it matters.
            theirs.label = "optional"
        if ours.type == "BYTES" and theirs.type == "MESSAGE":
            # A message that is carried in its encoded form.
            theirs.type = "BYTES"
        found, wanted = (f"{f.label} {f.type} {f.name.rstrip('_')}" for f in (ours, theirs))
        if found != wanted:
            self.differences[place] = f"is {found}; {real.full_name} is {wanted}"
        if ours.message and real.message_type and ours.name.rstrip("_") == theirs.name:
            self.message(ours.message, real.message_type)

    def message(self, name: str, descriptor: Any) -> None:
        if (name, descriptor.full_name) in self.seen:
            return
        self.seen.add((name, descriptor.full_name))
        oneofs = set()
        for ours in self.tables[name]:
            self.field_count += 1
            place = f"{name}.{ours.name}"
            real = descriptor.fields_by_number.get(ours.number)
            if real is None:
                self.differences[place] = f"{descriptor.full_name} has no field {ours.number}"
                continue
            self.field(place, ours, real)
            if ours.oneof and real.containing_oneof:
                oneofs.add((ours.oneof, real.containing_oneof.name))
        if any(len(set(side)) != len(oneofs) for side in zip(*oneofs, strict=True)):
            self.differences[name] = f"groups its oneofs differently: {sorted(oneofs)}"

    def request(self, name: str, descriptor: Any) -> None:
        if (name, descriptor.full_name) in self.seen_in_requests:
            return
        self.seen_in_requests.add((name, descriptor.full_name))
        by_number = {field.number: field for field in self.tables[name]}
        for real in descriptor.fields:
            ours = by_number.get(real.number)
            label = f"{real.number}:{real.name.rstrip('_')}"
            if ours is None and not self.unread.get(name, set()) & {label, "*"}:
                self.differences[f"{name}.{real.name}"] = f"unread_fields.def lacks {label}"
            elif ours and ours.message and real.message_type and ours.name.rstrip("_") == real.name.rstrip("_"):
                self.request(ours.message, real.message_type)

    def port(self, path: Path, services: list[str]) -> None:
        real = {k: v for service in reversed(services) for k, v in google_methods(service).items()}
        for arguments in (arguments for macro, arguments in macros(path) if macro == "METHOD"):
            service, _, _, text, kind, *tables = arguments
            place = f"{service}.{text[1:-1]}"
            method = real.get(text[1:-1])
            if method is None or method.kind != kind:
                self.differences[place] = f"no {kind} method of {', '.join(services)}"
                continue
            for table, descriptor in zip(tables, (method.request, method.response), strict=True):
                if table != "NULL":
                    self.message(table[1:].removesuffix("_message"), descriptor)
                elif descriptor.fields:
                    self.differences[place] = f"lacks {descriptor.full_name}"
            if tables[0] != "NULL":
                self.request(tables[0][1:].removesuffix("_message"), method.request)


def check() -> int:
    paths = [*ROOT.glob("sinks/port/*.def"), *ROOT.glob("scenarios/read/services/**/*.def")]
    paths = sorted(path for path in paths if not re.search(r"^as_|_test", path.name))
    comparison = Comparison(paths)
    for path in paths:
        if services := re.findall(r"\* api: ([\w.]+)", path.read_text()):
            count_before = comparison.field_count
            comparison.port(path, services)
            print(f"{path.relative_to(ROOT)}: {comparison.field_count - count_before} fields")
    allowed = set(re.sub("#.*", "", Path(__file__).with_suffix(".allow").read_text()).split())
    errors = [f"{k}: {v}" for k, v in comparison.differences.items() if k not in allowed]
    errors += [f"{k}: allowed, but does not differ" for k in allowed - set(comparison.differences)]
    for error in sorted(errors):
        print(error)
    print(
        f"ports: {comparison.field_count} fields compared, "
        f"{len(allowed)} known differences, {len(errors)} errors"
    )
    return 1 if errors or comparison.field_count == 0 else 0


def field_line(owner: str, field: Field) -> str:
    if field.message:
        names = {"single": "FIELD_MESSAGE", "repeated": "FIELD_LIST", "oneof": "ONEOF_MESSAGE"}
    else:
        names = {"single": "FIELD"}
    arguments = [owner, field.number, field.name, field.message or field.type, field.oneof]
    macro = names.get(field.label, field.label.upper())
    return f"PORT_{macro}({', '.join(str(argument) for argument in arguments if argument)})"


def generate(prefix: str, paths: list[str], omitted: list[str]) -> None:
    names = dict(WELL_KNOWN)

    def is_omitted(descriptor: Any) -> bool:
        return bool(descriptor) and any(f".{descriptor.full_name}".endswith(f".{o}") for o in omitted)

    def table(descriptor: Any) -> str:
        if descriptor.full_name in names:
            return names[descriptor.full_name]
        name = prefix + snake_case(descriptor.full_name.removeprefix(descriptor.file.package))
        if name in names.values():
            name = f"{prefix}_{snake_case(descriptor.full_name)}"
        names[descriptor.full_name] = name
        lines = []
        for real in sorted(descriptor.fields, key=lambda real: int(real.number)):
            if not is_omitted(real) and not is_omitted(real.message_type):
                field = google_field(real)
                field.message = table(real.message_type) if real.message_type else ""
                lines.append(field_line(name, field))
        if not lines or len(lines) < len(descriptor.fields):
            lines.append(f"PORT_UNKNOWN({name})")
        print(f"PORT_MESSAGE_BEGIN({name})", *lines, f"PORT_MESSAGE_END({name})\n", sep="\n")
        return name

    print(f"/* Messages and methods of {prefix}.")
    print(*dict.fromkeys(f" * api: {path.split('/')[0]}" for path in paths), " */\n", sep="\n")
    methods = []
    for number, path in enumerate(paths, 1):
        service, name = path.split("/")
        method = google_methods(service)[name]
        request = f"&{table(method.request)}_message"
        response = f"&{table(method.response)}_message" if method.response.fields else "NULL"
        methods.append(
            f'PORT_METHOD({prefix}, {number}, {snake_case(name)}, "{name}", {method.kind},\n'
            f"            {request}, {response})"
        )
    print(*methods, sep="\n")


def main() -> int:
    parser = argparse.ArgumentParser(prog="tools/checks/ports", description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("check", help="compare every .def that names an API")
    generator = commands.add_parser("generate", help="print a .def")
    generator.add_argument("prefix")
    generator.add_argument("methods", nargs="+", metavar="SERVICE/METHOD")
    generator.add_argument("--omit", nargs="*", default=[], metavar="TYPE[.FIELD]")
    arguments = parser.parse_args()
    if arguments.command == "check":
        return check()
    generate(arguments.prefix, arguments.methods, arguments.omit)
    return 0


if __name__ == "__main__":
    sys.exit(main())
