"""Seeded calls for compare.py: writes, reads, queries and transactions.

For every third seed the model is called over REST. The client cannot read the emulator's REST streams.
Update times are compared by the order in which they first appear, and errors by their code.
models/firestore/firestore.h lists where the two differ on purpose; no call here goes there.
"""

import math
import random
from collections.abc import Callable, Iterator
from typing import Any

import grpc
from compare import MODEL_PORT
from google.api_core.exceptions import GoogleAPICallError
from google.auth.credentials import AnonymousCredentials
from google.cloud.firestore_v1.services.firestore import FirestoreClient, transports
from google.protobuf.json_format import MessageToDict

EMULATOR = ["java", "-XX:TieredStopAtLevel=1", "-Duser.language=en", "-cp",
            "{sdk}/platform/cloud-firestore-emulator/cloud-firestore-emulator.jar",
            "com.google.cloud.datastore.emulator.firestore.CloudFirestore", "--host", "127.0.0.1", "--port", "{port}"]
STEPS = 80
DOCUMENTS = ["c/a", "c/a-", "c/ab", "c/b", "c/é", "c/a/c/a", "c/a/d/x", "c/z/c/b", "d/a"]
PATHS = ["x", "x", "y", "y", "m", "m.x", "m.`a b`", "m.m.x"]
NUMBERS: list[dict[str, Any]] = [
    *({"integer_value": n} for n in (0, 1, 3, -2, 2**53 + 1, 2**63 - 1, -(2**63))),
    *({"double_value": n} for n in (0.0, -0.0, 1.0, 3.0, 2.5, 2.0**53, math.nan, math.inf, -math.inf))]
Message = dict[str, Any]


class Sequence:
    """The calls of one seed, in a project of their own."""

    def __init__(self, address: str, seed: int) -> None:
        self.rng = random.Random(seed)
        self.database = f"projects/p{seed}/databases/(default)"
        self.root = f"{self.database}/documents"
        self.times: dict[str, int] = {}
        self.update_times: dict[str, Any] = {}
        self.last: Any = None
        self.may_use_rest = seed % 3 == 0
        self.client = FirestoreClient(transport=(
            transports.FirestoreRestTransport(host=address, url_scheme="http", credentials=AnonymousCredentials())
            if self.may_use_rest and address.endswith(f":{MODEL_PORT}")
            else transports.FirestoreGrpcTransport(channel=grpc.insecure_channel(address))))

    def plain(self, value: Any, key: str = "") -> Any:
        if isinstance(value, list):
            return [self.plain(item) for item in value]
        if isinstance(value, dict):
            return {name: self.plain(item, name) for name, item in sorted(value.items())
                    if name not in ("read_time", "commit_time", "done", "skipped_results", "message")}
        if key in ("create_time", "update_time"):
            return self.times.setdefault(value, len(self.times))
        if key == "timestamp_value" and value > "2000":
            return "the server's time"
        return "opaque" if key in ("transaction", "next_page_token") else value

    def call(self, method: str, describe: Callable[[Any], Any] = lambda result: result, **request: Any) -> str:
        self.last = None
        try:
            # The emulator keeps some methods for its owner.
            response = getattr(self.client, method)(
                request=request, retry=None, timeout=60, metadata=[("authorization", "Bearer owner")])
            if method.startswith("list_"):
                response = next(iter(response.pages))
            self.last = list(response) if method.startswith(("run_", "batch_get")) else response
            messages = self.last if isinstance(self.last, list) else [] if response is None else [response]
            result = self.plain(describe(
                [MessageToDict(type(one).pb(one), preserving_proto_field_name=True) for one in messages]))
        except GoogleAPICallError as error:
            response = error.response
            result = response.json()["error"]["status"] if hasattr(response, "json") else response.code().name
        shown = {name: "opaque" if name in ("transaction", "page_token") else item for name, item in request.items()}
        return f"{method} {self.without_times(shown)}: {result}".replace(self.root, "")

    def without_times(self, value: Any) -> Any:
        if isinstance(value, dict):
            return {name: "seen" if name in ("update_time", "read_time") else self.without_times(item) for name, item in value.items()}
        return [self.without_times(item) for item in value] if isinstance(value, list) else value

    def name(self) -> str:
        return f"{self.root}/{self.rng.choice(DOCUMENTS)}"

    def value(self, depth: int = 0, in_array: bool = False) -> Message:
        rng, draw = self.rng, self.rng.random()
        if draw < 0.5:
            return rng.choice(NUMBERS)
        if draw < 0.6 and depth < 2:
            return {"map_value": {"fields": self.fields(["x", "a b", "m"], depth + 1)}}
        if draw < 0.75 and depth < 2 and not in_array:
            return {"array_value": self.array(depth)}
        scalars: list[Message] = [
            {"null_value": 0}, {"null_value": 0}, {"boolean_value": rng.random() < 0.5}, {"string_value": rng.choice(["", "a", "é", "😀", "\uffff"])},
            {"bytes_value": rng.choice([b"", b"a", b"\xff"])}, {"reference_value": self.name()},
            {"timestamp_value": {"seconds": rng.choice([-1, 5]), "nanos": rng.choice([0, 1500])}},
            {"geo_point_value": {"latitude": rng.choice([0, 1.5]), "longitude": rng.choice([-3, 3])}}]
        return rng.choice(scalars)

    def array(self, depth: int = 0, least: int = 0) -> Message:
        return {"values": [self.value(depth + 1, True) for _ in range(self.rng.randint(least, 3))]}

    def fields(self, names: list[str], depth: int = 0) -> Message:
        return {name: self.value(depth) for name in names if self.rng.random() < 0.75}

    def mask(self) -> Message:
        paths = sorted(set(self.rng.sample(PATHS, self.rng.randint(1, 3))))
        return {"field_paths": [path for path in paths if not any(path.startswith(f"{other}.") for other in paths)]}

    def transform(self, path: str) -> Message:
        operations: list[Message] = [
            {"set_to_server_value": 1, "field_path": "t"}, {"increment": self.rng.choice(NUMBERS)}, {"increment": self.rng.choice(NUMBERS)},
            {"maximum": self.rng.choice(NUMBERS)}, {"minimum": self.rng.choice(NUMBERS)},
            {"append_missing_elements": self.array()}, {"remove_all_from_array": self.array()}]
        return {"field_path": path, **self.rng.choice(operations)}

    def precondition(self, name: str) -> Message | None:
        draw = self.rng.random()
        if draw < 0.1 and name in self.update_times:
            return {"update_time": self.update_times[name]}
        return {"exists": self.rng.random() < 0.5} if draw < 0.25 else None

    def write(self, name: str) -> Message:
        write: Message = {"current_document": self.precondition(name)}
        if self.rng.random() < 0.1:
            return {**write, "delete": name}
        if self.rng.random() < 0.5:
            write["update_mask"] = self.mask()
        if self.rng.random() < 0.4:
            write["update_transforms"] = [self.transform(path) for path in self.mask()["field_paths"]]
        return {**write, "update": {"name": name, "fields": self.fields(["x", "y", "m"])}}

    def writes(self) -> list[Message]:
        return [self.write(f"{self.root}/{name}") for name in self.rng.sample(DOCUMENTS, self.rng.randint(1, 3))]

    def filter(self, operators: list[int]) -> Message:
        field, op = {"field_path": self.rng.choice(PATHS[:6])}, self.rng.choice(operators)
        if op < 0:
            return {"unary_filter": {"field": field, "op": -op}}
        value = {"array_value": self.array(least=1)} if op >= 8 else self.value()
        return {"field_filter": {"field": field, "op": op, "value": value}}

    def query(self, parent: str) -> Message:
        rng = self.rng
        query: Message = {"from_": [{"collection_id": "c", "all_descendants": parent == self.root and rng.random() < 0.6}]}
        draw = rng.random()
        if draw < 0.5:
            query["where"] = self.filter([*range(1, 11), -2, -3, -4, -5])
        elif draw < 0.75:
            query["where"] = {"composite_filter": {"op": rng.choice([1, 2]), "filters": [
                self.filter([1, 2, 3, 4, 5, 6, 7, 8]), self.filter([1, 2, 3, 4, 5, 8])]}}
        if rng.random() < 0.5:
            paths = rng.sample(["x", "y", "m.x"], rng.randint(1, 2))
            query["order_by"] = [{"field": {"field_path": path}, "direction": rng.choice([1, 2])} for path in paths]
            for cursor in ("start_at", "end_at"):
                if rng.random() < 0.3:
                    query[cursor] = {"values": [self.value() for _ in paths[:rng.randint(1, 2)]], "before": rng.random() < 0.5}
        if rng.random() < 0.3:
            query.update(offset=rng.randint(0, 2), limit=rng.randint(1, 3))
        return query

    def change(self) -> Iterator[str]:
        rng, name, draw = self.rng, self.name(), self.rng.random()
        if draw < 0.55:
            yield self.call("commit", database=self.database, writes=self.writes())
        elif draw < 0.75:
            # Several writes need not share an update time.
            yield self.call("batch_write", database=self.database, writes=[self.write(name)])
        elif draw < 0.85:
            yield self.call("update_document", document={"name": name, "fields": self.fields(["x", "y", "m"])},
                            update_mask=rng.choice([None, self.mask()]), current_document=self.precondition(name))
        elif draw < 0.95:
            # The client's REST transport cannot create a document at the root.
            parent, collection, document = (f"{self.root}/c/a/c/a" if self.may_use_rest else name).rsplit("/", 2)
            yield self.call("create_document", parent=parent, collection_id=collection, document_id=document,
                            document={"fields": self.fields(["x", "y"])})
        else:
            yield self.call("delete_document", name=name, current_document=self.precondition(name))

    def read(self, **selector: Any) -> Iterator[str]:
        rng, draw = self.rng, self.rng.random()
        parent = rng.choice([self.root] * 9 + [f"{self.root}/c/a"])
        if draw < 0.1 and "transaction" not in selector:
            name = self.name()
            yield self.call("get_document", name=name, mask=rng.choice([None, self.mask()]), **selector)
            if self.last is not None:
                self.update_times[name] = self.last.update_time
        elif draw < 0.2:
            yield self.call("batch_get_documents", lambda found: sorted(found, key=lambda one: str(one.get("missing") or one["found"]["name"])),
                            database=self.database, documents=sorted({self.name(), self.name()}), **selector)
        elif draw < 0.85:
            query = self.query(parent)
            if rng.random() < 0.2:
                query["select"] = {"fields": [{"field_path": path} for path in self.mask()["field_paths"]]}
            yield self.call("run_query", lambda found: [one for one in found if "document" in one],
                            parent=parent, structured_query=query, **selector)
        else:
            field = {"field": {"field_path": "y"}}
            aggregations: list[Message] = [{"count": {}}, {"count": {"up_to": 2}}, {"sum": field}, {"avg": field, "alias": "mean"}]
            yield self.call("run_aggregation_query", parent=parent, **selector, structured_aggregation_query={
                "structured_query": self.query(parent), "aggregations": rng.sample(aggregations, rng.randint(1, 3))})

    def lists(self) -> Iterator[str]:
        parent = self.rng.choice([self.root, f"{self.root}/c/a"])
        yield self.call("list_collection_ids", parent=parent)
        request = {"parent": parent, "collection_id": "c", "page_size": 2, "show_missing": self.rng.random() < 0.5}
        documents: list[Message] = []
        token = None
        while token != "":
            line = self.call("list_documents", lambda pages: documents.extend(pages[0].get("documents", [])), page_token=token, **request)
            if self.last is None:
                yield line
                return
            token = self.last.next_page_token
        # The emulator gives a missing document the time of its deletion, against firestore.proto.
        documents = [one if "create_time" in one else {"name": one["name"]} for one in documents]
        yield f"list_documents {request}: {self.plain(documents)}"

    def transaction(self) -> Iterator[str]:
        """Other writes come between its reads only if it has no locks."""
        is_read_only = self.rng.random() < 0.3
        yield self.call("begin_transaction", database=self.database, options={"read_only" if is_read_only else "read_write": {}})
        own = {"database": self.database, "transaction": self.last.transaction}
        yield from self.read(transaction=own["transaction"])
        if is_read_only:
            yield from self.change()
        yield from self.read(transaction=own["transaction"])
        if self.rng.random() < 0.8:
            yield self.call("commit", writes=self.writes(), **own)
        if self.rng.random() < 0.2 and not is_read_only:
            yield self.call("commit", **own)
        yield self.call("rollback", **own)


def run(address: str, seed: int) -> Iterator[str]:
    sequence = Sequence(address, seed)
    steps: list[Callable[[], Iterator[str]]] = [sequence.change, sequence.read, sequence.transaction, sequence.lists]
    for _ in range(STEPS):
        yield from sequence.rng.choices(steps, [45, 45, 7, 3])[0]()
