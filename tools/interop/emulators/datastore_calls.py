"""Seeded calls of Datastore mode for compare.py: commits, lookups, queries with cursors, and counts.

Versions, times and cursors are left out, and errors are compared by their code. A property has values of
one type, and a commit of several mutations is transactional; see models/firestore/firestore.h.
"""

import json
import random
from collections.abc import Iterator
from typing import Any

import firestore_calls
import grpc
from google.api_core.exceptions import GoogleAPICallError
from google.cloud.datastore_v1.services.datastore import DatastoreClient, transports
from google.protobuf.json_format import MessageToDict

EMULATOR = [*firestore_calls.EMULATOR, "--database-mode", "datastore-mode"]
STEPS = 80
PATHS: list[list[str | int]] = [["K", "a"], ["K", "a/b"], ["K", "ab"], ["K", 9], ["K", 10], ["K", "a", "K", 1], ["K", "a", "L", "x"], ["L", "a"]]
OPERATORS = ["EQUAL", "EQUAL", "LESS_THAN", "GREATER_THAN_OR_EQUAL", "NOT_EQUAL", "IN", "NOT_IN"]
Message = dict[str, Any]


class Sequence:
    """The calls of one seed, in a project of their own."""

    def __init__(self, address: str, seed: int) -> None:
        self.rng = random.Random(seed)
        self.project = f"p{seed}"
        self.partition = {"project_id": self.project, "namespace_id": "tenant" if seed % 2 else ""}
        self.client = DatastoreClient(transport=transports.DatastoreGrpcTransport(channel=grpc.insecure_channel(address)))

    def call(self, method: str, **request: Any) -> Any:
        """The response, or the name of an error's code."""
        try:
            return getattr(self.client, method)(request={"project_id": self.project, **request}, retry=None, timeout=60)
        except GoogleAPICallError as error:
            return error.response.code().name

    def key(self) -> Message:
        path = self.rng.choice(PATHS)
        elements = [{"kind": kind, "id" if isinstance(name, int) else "name": name} for kind, name in zip(path[::2], path[1::2], strict=True)]
        return {"partition_id": self.partition, "path": elements}

    def number(self) -> Message:
        return {"integer_value": self.rng.randrange(4)}

    def properties(self) -> Message:
        def marked(value: Message) -> Message:
            return value | {"exclude_from_indexes": self.rng.random() < 0.2}

        every = {
            "n": marked(self.number()),
            "list": {"array_value": {"values": [self.number() for _ in range(self.rng.randrange(1, 3))]}},
            "inner": {"entity_value": {"properties": {"n": marked(self.number()), "owner": {"key_value": self.key()}}}},
            "text": marked({"string_value": self.rng.choice(["", "é", "x" * 1501 if self.rng.random() < 0.1 else "x"])}),
        }
        return {name: value for name, value in every.items() if self.rng.random() < 0.8}

    def mutation(self, key: Message) -> Message:
        operation = self.rng.choice(["upsert", "upsert", "upsert", "insert", "update", "delete"])
        if operation == "delete":
            return {"delete": key}
        mutation: Message = {operation: {"key": key, "properties": self.properties()}}
        if self.rng.random() < 0.3:
            mutation["property_mask"] = {"paths": self.rng.sample(["n", "list", "`text`"], 2)}
        return mutation

    def commit(self) -> Iterator[str]:
        keys = list({str(key): key for key in (self.key(), self.key())}.values())[: self.rng.randint(1, 2)]
        mutations = [self.mutation(key) for key in keys]
        mode = {"mode": "NON_TRANSACTIONAL"} if len(keys) == 1 else {"mode": "TRANSACTIONAL", "single_use_transaction": {"read_write": {}}}
        response = self.call("commit", mutations=mutations, **mode)
        # Of two faults in one commit, either may be reported.
        result = "OK" if not isinstance(response, str) else response if len(keys) == 1 else "refused"
        yield f"commit {mutations}: {result}"

    def lookup(self) -> Iterator[str]:
        key = self.key()
        mask = {"paths": ["n", "inner.n"]} if self.rng.random() < 0.3 else None
        response = self.call("lookup", keys=[key], property_mask=mask)
        yield f"lookup {key} {mask}: {entities_of(response.found)} {entities_of(response.missing)}"

    def query_at_random(self) -> Message:
        query: Message = {"kind": [{"name": "K"}]}
        name, operator, draw = self.rng.choice(["n", "list", "inner.n"]), self.rng.choice(OPERATORS), self.rng.random()
        if draw < 0.2:
            ancestor = {"property": {"name": "__key__"}, "op": "HAS_ANCESTOR", "value": {"key_value": self.key()}}
            query["filter"] = {"property_filter": ancestor}
        elif draw < 0.8:
            operand = {"array_value": {"values": [self.number()]}} if operator.endswith("IN") else self.number()
            query["filter"] = {"property_filter": {"property": {"name": name}, "op": operator, "value": operand}}
        if draw >= 0.2 and self.rng.random() < 0.5:
            query["order"] = [{"property": {"name": name}, "direction": self.rng.choice(["ASCENDING", "DESCENDING"])}]
        return query

    def query(self) -> Iterator[str]:
        """Two pages, of which the second starts at the cursor of the first."""
        query = self.query_at_random()
        if scans_array(query):
            found = self.call("run_query", partition_id=self.partition, query=query).batch.entity_results
            yield f"query {query}: {entities_of({str(one.entity.key): one for one in found}.values())}"
            return
        page = {"limit": self.rng.randint(1, 3), "offset": self.rng.randrange(2)}
        first = self.call("run_query", partition_id=self.partition, query=query | page).batch
        yield f"query {query} {page}: {first.skipped_results} {entities_of(first.entity_results)}"
        if first.entity_results and "'list'" not in str(query):
            rest = self.call("run_query", partition_id=self.partition, query=query | {"start_cursor": first.end_cursor}).batch
            yield f"the rest of {query}: {entities_of(rest.entity_results)}"

    def count(self) -> Iterator[str]:
        query = self.query_at_random()
        if scans_array(query):
            return
        counted = {"nested_query": query, "aggregations": [{"count": {}}]}
        response = self.call("run_aggregation_query", partition_id=self.partition, aggregation_query=counted)
        results = response.batch.aggregation_results[0].aggregate_properties
        yield f"count {query}: {[(name, value.integer_value) for name, value in results.items()]}"


def scans_array(query: Message) -> bool:
    """The emulator then gives an entity once for each of its values. Google documents that one retrieval has it once."""
    operator = query.get("filter", {}).get("property_filter", {}).get("op")
    return "'list'" in str(query) and ("order" in query or operator not in ("EQUAL", "IN"))


def entities_of(results: Any) -> str:
    return json.dumps([MessageToDict(type(one.entity).pb(one.entity)) for one in results], sort_keys=True)


def run(address: str, seed: int) -> Iterator[str]:
    sequence = Sequence(address, seed)
    for _ in range(STEPS):
        yield from sequence.rng.choices([sequence.commit, sequence.lookup, sequence.query, sequence.count], [45, 15, 35, 5])[0]()
