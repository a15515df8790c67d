"""Which uses of a collection leave it without a bound."""

import pytest

from sinkproof.host.uses import Uses

SOURCE = """
class Writer:
    def __init__(self):
        self.kept = {}
    def write(self, row):
        %s
    def close(self):
        self.kept.clear()
"""


def uses_of(folder, statement):
    (folder / "sink.py").write_text(SOURCE % statement)
    return Uses([str(folder / "sink.py")])


@pytest.mark.parametrize(
    ("statement", "nesting", "only_grows"),
    [
        ("self.kept.append(row)", 0, True),
        ("self.kept += [row]", 0, True),
        ("if row not in self.kept: self.kept[row] = 1", 0, True),
        ("self.kept.setdefault('a', []).append(row)", 1, True),
        ("self.kept['a'].pop()", 1, False),
        ("self.kept = self.kept[-9:]", 0, False),
        ("self.kept[:] = []", 0, False),
        ("del self.kept[row]", 0, False),
        ("trim(self.kept)", 0, False),
        ("self.kept.get()", 0, False),
        ("assert self.count < 9; self.kept.add(row)", 0, False),
        ("pass\n    def create_writer(self, shared): self.kept = shared", 0, False),
        ("alias = self.kept", 0, False),
        ("if len(self.kept) != 9: self.kept.add(row)", 0, False),
        ("if self.count < 9: self.kept.add(row)", 0, False),
        ("self.kept[self.count % 9] = row", 0, False),
        ("self.kept.add(row); self.close()", 0, False),
    ],
)
def test_any_possible_bound_is_lawful(tmp_path, statement, nesting, only_grows):
    assert uses_of(tmp_path, statement).only_grows("kept", nesting, True) == only_grows


@pytest.mark.parametrize(
    ("statement", "fills_freely"),
    [
        ("self.kept.append(json.dumps(row))", True),
        ("self.room.acquire(); self.kept.append(row)", False),
        ("self.size += 1; self.kept.append(row)", False),
    ],
)
def test_a_write_that_does_more_than_add_may_wait(tmp_path, statement, fills_freely):
    assert uses_of(tmp_path, statement).fills_freely("kept") == fills_freely
