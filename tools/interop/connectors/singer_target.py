"""Feed the records of a file to Singer's target-bigquery, as a tap does, followed by a STATE.

The target has no endpoint setting, so its two client factories are replaced. The rest is unmodified.
"""

import io
import json
import os
import sys
from pathlib import Path

import grpc
from google.auth.credentials import AnonymousCredentials
from google.cloud import bigquery, bigquery_storage_v1
from target_bigquery.target import TargetBigQuery

ENDPOINT = os.environ["SINKPROOF_ENDPOINT"]


def rest_client(_credentials: object) -> object:
    options = {"api_endpoint": f"http://{ENDPOINT}"}
    return bigquery.Client("p", AnonymousCredentials(), client_options=options)


def write_client(_credentials: object) -> object:
    client = bigquery_storage_v1.BigQueryWriteClient
    transport = client.get_transport_class("grpc")(channel=grpc.insecure_channel(ENDPOINT))
    return client(transport=transport)


FACTORIES = {"bigquery_client_factory": rest_client, "storage_client_factory": write_client}
for name, module in list(sys.modules.items()):
    if name.startswith("target_bigquery."):
        vars(module).update({key: new for key, new in FACTORIES.items() if hasattr(module, key)})

schema = {"type": "object", "properties": {"id": {"type": "string"}}}
messages: list[object] = [
    {"type": "SCHEMA", "stream": "orders", "key_properties": ["id"], "schema": schema}
]
for line in Path(sys.argv[1]).read_text().splitlines():
    messages.append({"type": "RECORD", "stream": "orders", "record": json.loads(line)})
messages.append({"type": "STATE", "value": {"orders": "delivered"}})
target = TargetBigQuery(config={"project": "p", "dataset": "shop", "denormalized": True})
target.listen(io.StringIO("".join(json.dumps(message) + "\n" for message in messages)))
