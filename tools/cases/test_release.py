"""The release gate has a case for everything that the product offers. Nothing is run."""

import pytest
from runner import release, table

ROWS = """
[defaults]
subject = "sink.py"
status = 1
[case.dear]
findings = ["loss/flush/not-flushed"]
[case.cheap]
findings = ["loss/flush/not-flushed"]
[case.alone]
tier = "soak"
findings = ["loss/write/never-sent"]
[case.in-ci]
tier = "ci"
findings = ["loss/Put/error-ignored"]
[case.like-ci]
findings = ["loss/Get/error-ignored"]
[case.guard]
guard = true
[case.short]
"""


@pytest.fixture
def small(tmp_path):
    (tmp_path / "t.toml").write_text(ROWS)
    return table.load(tmp_path)


def test_the_list_covers_everything():
    whole = table.load()
    assert not release.uncovered(whole, release.listed(whole)), "add a case for each of these"


def test_each_topic_gets_its_cheapest_case_however_dear(small):
    seconds = {case.id: 500 for case in small.cases} | {"t/cheap": 20, "t/short": 1}
    assert release.choose(small, seconds) == {
        "t/cheap": ["diagnosis not-flushed"],
        "t/alone": ["diagnosis never-sent"],
        "t/guard": ["guard t/guard"],
    }


def test_a_topic_without_a_case_is_named(small):
    everything = {case.id for case in small.cases}
    assert "a pass on Flink 2.1" in release.uncovered(small, everything)
    lost = release.uncovered(small, everything - {"t/alone"}) - release.uncovered(small, everything)
    assert lost == {"diagnosis never-sent"}
