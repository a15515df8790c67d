"""Compares what a command did with what its row expects."""

import json
import re
import subprocess
from collections.abc import Iterator

from .execution import Observation
from .premises import false_premises
from .table import Step

REFUSAL = re.compile(r'sinkproof: refused [^\n"]*|a connection to [\w ]* loopback was refused')


def refusals(seen: Observation) -> list[str]:
    log = seen.folder / "refusals"
    logged = log.read_text(errors="replace").splitlines() if log.exists() else []
    return sorted({*logged, *REFUSAL.findall(seen.output + json.dumps(seen.result))})


def whole_findings(seen: Observation) -> Iterator[str]:
    """The texts that the report wraps or leaves out, so that a finding fits one screen."""
    yield from (each["message"] for each in seen.violations)
    for evidence in seen.result.get("evidence", []) if seen.violations else []:
        for detail in evidence.get("details", []):
            for key in ("why", "remedy", "logged", "call", "run", "settings"):
                yield detail.get(key, "")
            yield detail.get("outline", {}).get("timing", "")
            for key in ("chain", "exception", "stack", "notes", "known_bug"):
                yield from detail.get(key, [])


def wrong_values(wanted: dict[str, object], seen: Observation, first: Observation) -> Iterator[str]:
    for query, value in wanted.items():
        command = ["jq", "--compact-output", f".[0] as $first | .[1] | ({query})"]
        results = json.dumps([first.result, seen.result])
        done = subprocess.run(command, input=results, capture_output=True, text=True)
        values = [json.loads(line) for line in done.stdout.split("\n") if line]
        if done.returncode != 0 or values != [value]:
            got = (done.stdout + done.stderr).strip() or "nothing"
            yield f"{query} gives {got}, expected {json.dumps(value)}"


def wrong_findings(step: Step, seen: Observation, first: Observation) -> Iterator[str]:
    wanted, found = step.expected.findings, seen.ids("violations")
    if step.expected.same_findings:
        wanted = first.ids("violations")
    if step.command.is_check and step.expected.status in (0, 1) and not seen.result:
        if wanted != []:
            yield "there is no JSON result; if none is due, say findings = []"
    elif wanted is None:
        if found and step.command.is_check:
            yield f"the row pins no findings, and these occurred: {found}"
    elif sorted(wanted) != found:
        yield f"the findings are {found}, expected {sorted(wanted)}"
    harm = step.expected.harm
    if harm and not any(each.get("finding", "").startswith(f"{harm}/") for each in seen.violations):
        yield f"no finding has the harm {harm}"
    oracle = step.command.oracle
    if oracle not in ("", "any") and not any(oracle in each["oracles"] for each in seen.violations):
        yield f"no finding breaks the oracle {oracle}"


def differences(step: Step, seen: Observation, first: Observation) -> Iterator[str]:
    expected = step.expected
    for refusal in refusals(seen):
        yield f"a client aimed at another host: {refusal}"
    if seen.status != expected.status:
        yield f"the status is {seen.status}, expected {expected.status}"
    yield from wrong_findings(step, seen, first)
    # What a wrong program is asked beside its findings counts only if the row says so.
    asked = seen.ids("questions")
    if (expected.questions or expected.status != 1) and asked != sorted(expected.questions):
        yield f"the questions are {asked}, expected {sorted(expected.questions)}"
    yield from false_premises(seen.result, seen.folder)
    yield from wrong_values(expected.json, seen, first)
    whole = "\n".join([seen.output, *whole_findings(seen)])
    for pattern in expected.output:
        if not re.search(pattern, whole, re.MULTILINE):
            yield f"the output lacks /{pattern}/"
    for pattern in expected.not_output:
        if re.search(pattern, seen.output, re.MULTILINE):
            yield f"the output has /{pattern}/"
    for name, pattern in expected.written.items():
        file = first.folder / name
        if not file.is_file() or not re.search(pattern, file.read_text(), re.MULTILINE):
            yield f"the file {name} lacks /{pattern}/"
