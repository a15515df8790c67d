"""Each row of the table is a test."""

import os

import pytest
from runner.results import State


def test(case, run_case):
    result = run_case(case)
    must_run = os.environ.get("CI") and case.labels.tier in ("test", "ci")
    if result.state is State.NOT_RUN and not must_run:
        pytest.skip(result.remarks[0])
    if result.state is not State.PASSED:
        pytest.fail("\n".join(result.remarks), pytrace=False)
