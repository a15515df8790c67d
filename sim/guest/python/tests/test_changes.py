"""Which lines a change of a module touches, and whether they are measured."""

import pytest

from sinkproof.host.changes import compare

OLD = '''"""A module."""
import helper


def store(rows):
    if not rows:
        log("empty")
        return
    try:
        send(rows)
    except OSError:
        retry(rows)
'''


def changes(folder, opened, **files):
    """Takes a pair of texts for each module. Two underscores in its name stand for a slash."""
    for side in (0, 1):
        for name, texts in files.items():
            path = folder / str(side) / f"{name.replace('__', '/')}.py"
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(texts[side])
    return compare(folder / "0", folder / "1", opened)


@pytest.mark.parametrize(
    ("old", "new", "lines"),
    [
        ('"""A module."""', '"""Other words."""\n# and a comment', []),
        ("send(rows)", "send(\n            rows,\n        )", []),
        ("retry(rows)", "retry(rows[1:])", [12]),
        ("except OSError", "except Exception", [11]),
        ("if not rows", "if rows is None", [6, 7]),
        ("        return\n", "", [7]),
        ('        log("empty")\n', "", [7]),
        ("        return\n", "    return\n", [8]),
    ],
)
def test_only_what_runs_differently_has_changed(tmp_path, old, new, lines):
    found = changes(tmp_path, ["app.py"], app=(OLD, OLD.replace(old, new)))
    assert [line for method in found["methods"] for line in method["lines"]] == lines


def test_a_module_counts_if_it_is_opened_or_imported(tmp_path):
    edit = ("a = 1\n", "a = 2\n")
    files = {"app": (OLD, OLD), "helper": edit, "named": edit, "other": edit}
    found = changes(tmp_path, ["app.py", "named.py"], **files)
    counted = {each["file"]: each["is_measured"] for each in found["methods"]}
    assert counted == {"helper.py": True, "named.py": False}


@pytest.mark.parametrize(
    "statement",
    ["from . import refunds", "from .refunds import a", "import shop.refunds", "import refunds"],
)
def test_an_import_that_never_runs_counts(tmp_path, statement):
    app = f"def rare():\n    {statement}\n"
    edit = ("a = 1\n", "a = 2\n")
    found = changes(tmp_path, ["shop/app.py"], shop__app=(app, app), shop__refunds=edit)
    assert [(x["file"], x["is_measured"]) for x in found["methods"]] == [("shop/refunds.py", True)]


def test_a_function_reads_the_parameters_from_which_its_attributes_come(tmp_path):
    old = (
        "class Writer:\n"
        "    def __init__(self, fast, lossy):\n"
        "        self.small = fast\n"
        "        self.must_arrive = not lossy\n"
        "    def flush(self):\n"
        "        return self.must_arrive\n"
    )
    found = changes(tmp_path, ["app.py"], app=(old, old.replace("return self.must_arrive", "pass")))
    assert [x["reads"] for x in found["methods"]] == [["lossy", "must_arrive", "self"]]


def test_a_module_that_cannot_be_parsed_has_changed(tmp_path):
    assert changes(tmp_path, ["app.py"], app=(OLD, "def ("))["others"] == ["app.py"]
