"""Runs the writers of writer.py under `sinkproof serve`, and prints which search finds which bug.

--explore must find every bug, the seeds 90 % of them, and neither may blame a correct writer.
"""

import argparse
import json
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

TOPIC = "projects/p/topics/orders"
QUEUE = "projects/p/locations/l/queues/orders"
BIGTABLE = "projects/p/instances/i/tables/orders=f"
DATABASE = (
    "projects/p/instances/i/databases/shop="
    "CREATE TABLE orders (k STRING(MAX), id STRING(MAX)) PRIMARY KEY (k)"
)
TABLE = 'projects/p/datasets/shop/tables/orders=[{"name": "id", "type": "STRING"}]'
SEARCHES = {"explore": ["--explore"], "seeds": ["--seeds", "1-20"]}


@dataclass
class Writer:
    name: str
    destination: str
    guarantee: str
    bugs: str


WRITERS = [
    Writer(
        "pubsub",
        TOPIC,
        "at-least-once",
        "timeout-is-success last-error-ignored gives-up-silently throttled-is-dropped",
    ),
    Writer("pubsub_rest", TOPIC, "at-least-once", "broken-connection-is-success error-needs-json"),
    Writer(
        "tasks",
        QUEUE,
        "exactly-once",
        "new-name-per-attempt last-error-ignored permanent-error-is-dropped",
    ),
    Writer(
        "bigtable",
        BIGTABLE,
        "effectively-once",
        "entry-errors-ignored broken-stream-is-complete new-timestamp-per-attempt "
        "timeout-is-success",
    ),
    Writer("spanner", DATABASE, "effectively-once", "new-key-per-attempt internal-is-success"),
    Writer("spanner_groups", DATABASE, "effectively-once", "group-errors-ignored"),
    Writer("bigquery", TABLE, "at-least-once", "response-errors-ignored gives-up-silently"),
    Writer("bigquery_buffered", TABLE, "exactly-once", "no-offsets flush-errors-ignored"),
]


def serve(command: list[str], writer: Writer, variant: str, records: Path) -> tuple[str, str]:
    """The verdict and the output. A search for a bug is ended at its first failing run."""
    arguments = ["--create", writer.destination, "--guarantee", writer.guarantee, "--no-reduce"]
    arguments += ["--expect", str(records), "--key", "id", "--", sys.executable]
    arguments += [str(Path(__file__).with_name("writer.py")), variant, str(records)]
    lines = []
    with subprocess.Popen(
        command + arguments, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as server:
        assert server.stdout is not None
        for line in server.stdout:
            lines.append(line)
            if found := re.match(r"(seed \d+|\S+=\S+|without faults): fails \(", line):
                server.terminate()
                server.stdout.read()
                return f"fails at {found[1]}", "".join(lines)
    return "passes" if server.returncode == 0 else "inconclusive", "".join(lines)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sinkproof")
    parser.add_argument("--records", type=int, nargs="+", default=[3, 100, 5000])
    parser.add_argument("--searches", nargs="+", choices=SEARCHES, default=list(SEARCHES))
    parser.add_argument("--only", default="", help="a pattern for WRITER or WRITER/BUG")
    parser.add_argument("--virtual-time", action="store_true")
    options = parser.parse_args()
    is_good = True
    with tempfile.TemporaryDirectory() as folder:
        records = Path(folder, "orders.jsonl")
        for count, search in ((c, s) for c in options.records for s in options.searches):
            records.write_text("".join(json.dumps({"id": f"o{n}"}) + "\n" for n in range(count)))
            command = [options.sinkproof, "serve", *SEARCHES[search]]
            command += ["--virtual-time"] if options.virtual_time else []
            bugs = found = 0
            for writer in WRITERS:
                for variant in [writer.name] + [f"{writer.name}/{b}" for b in writer.bugs.split()]:
                    if not re.search(options.only, variant):
                        continue
                    verdict, output = serve(command, writer, variant, records)
                    print(f"{count:5} records  {search:8} {variant:45} {verdict}", flush=True)
                    bugs += "/" in variant
                    found += "/" in variant and verdict.startswith("fails")
                    if "/" not in variant and verdict != "passes" or "without faults" in verdict:
                        print(output)
                        is_good = False
            print(f"{count} records, {search}: {found} of {bugs} bugs found", flush=True)
            is_good &= found >= bugs * (1 if search == "explore" else 0.9)
    return 0 if is_good else 1


if __name__ == "__main__":
    sys.exit(main())
