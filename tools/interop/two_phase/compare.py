"""Runs seeded operation sequences on a model and on the real system, and compares every result."""

import argparse
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from random import Random

import posix_files
import sequences
from sequences import Run

UNORDERED = {"read", "List", "ListTransactions", "DescribeProducers", "Recover"}


class Difference(Exception):
    """The model and the real system gave different results."""


@contextmanager
def driver(*command: str) -> Iterator[Run]:
    """A process that answers each line with a line, and ends with its input."""
    with subprocess.Popen(
        command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as process:

        def run(line: str) -> str:
            assert process.stdin and process.stdout
            print(line, file=process.stdin, flush=True)
            result = str(process.stdout.readline()).strip()
            if not result:
                raise RuntimeError(f"{command[0]} ended at: {line}")
            return result

        yield run


def java_driver(name: str, jars: str, argument: str) -> AbstractContextManager[Run]:
    source = str(Path(__file__).with_name(name))
    return driver("java", "-XX:TieredStopAtLevel=1", "-cp", f"{jars}/*", source, argument)


def start_real(model: str, folder: Path, jars: str) -> AbstractContextManager[Run]:
    if model == "broker":
        return java_driver("KafkaDriver.java", jars, str(folder))
    if model == "files":
        return posix_files.start(folder)
    import postgres

    return postgres.start(folder)


def compare(name: str, seed: int, model: Run, real: Run, outcomes: Counter[str]) -> bool:
    history = []

    def run(line: str) -> str:
        expected, actual = model(line), real(line)
        history.append(f"  {line} -> {expected}")
        verb = line.split()[0]
        is_unordered = verb in UNORDERED and name != "client"
        is_reordered = is_unordered and sorted(expected.split()) == sorted(actual.split())
        if expected != actual and not is_reordered:
            raise Difference(actual)
        outcomes[f"{verb} {actual.split()[0]}"] += 1
        return actual

    try:
        run("reset")
        getattr(sequences, name)(Random(seed), run)
    except Difference as difference:
        print(*history, f"seed {seed}: the real system returned {difference}", sep="\n")
        return False
    return True


def compare_all(name: str, title: str, seeds: range, model: Run, real: Run) -> bool:
    outcomes: Counter[str] = Counter()
    equal = sum(compare(name, seed, model, real, outcomes) for seed in seeds)
    for outcome, count in sorted(outcomes.items()):
        print(f"{count:8} {outcome}")
    summary = f"{equal} of {len(seeds)} sequences agree; {outcomes.total()} operations"
    print(f"{title}: {summary}", flush=True)
    return equal == len(seeds)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("model", choices=["broker", "database", "files"])
    parser.add_argument("--driver", required=True, help="the program built from model_driver.c")
    parser.add_argument("--jars", default="", help="the folder with Kafka's jars")
    parser.add_argument("--seeds", type=int, required=True)
    options = parser.parse_args()
    if options.seeds < 1:
        parser.error("--seeds must be at least 1")
    with (
        tempfile.TemporaryDirectory() as folder,
        driver(options.driver, options.model) as model,
        start_real(options.model, Path(folder), options.jars) as real,
    ):
        agrees = compare_all(options.model, options.model, range(options.seeds), model, real)
    return 0 if agrees else 1


if __name__ == "__main__":
    sys.exit(main())
