"""What an attempt leaves in a shared library is still finalized if that can write anything."""

import subprocess
import sys
from pathlib import Path

import pytest

LIBRARY = """
import os

class Own:
    def __del__(self, write=os.write):
        write(1, b"library ")

own = Own()
registry = []
"""

SERVER = """
import atexit, gc, os
from sinkproof.worker import teardown
import library
atexit.register(teardown.spare, {"library"})
gc.freeze()

class Batch:
    def __del__(self, write=os.write):
        write(1, b"batch ")
"""


@pytest.mark.parametrize(
    ("worker", "printed", "stored"),
    [
        ("pass", [], ""),
        ("library.registry.append(Batch())", ["batch", "library"], ""),
        (
            "library.registry.append(open('out', 'w')); library.registry[0].write('row')",
            ["library"],
            "row",
        ),
    ],
)
def test_a_library_is_spared_unless_a_finalizer_may_write(tmp_path: Path, worker, printed, stored):
    (tmp_path / "library.py").write_text(LIBRARY)
    (tmp_path / "out").touch()
    (tmp_path / "main.py").write_text(SERVER + worker)
    output = subprocess.check_output([sys.executable, "main.py"], cwd=tmp_path, text=True)
    assert sorted(output.split()) == printed
    assert (tmp_path / "out").read_text() == stored
