"""Tracebacks are cached, and each must still be that of its own exception."""

import itertools
import traceback

from sinkproof.host import failures


def fail(message, link, inner):
    try:
        raise KeyError(inner)
    except KeyError as cause:
        error = OSError(message)
        if link != "context":
            error.__cause__ = cause if link == "cause" else None
        if link == "note":
            error.add_note(inner)
        if link == "other line":
            raise error  # noqa: B904
        raise error  # noqa: B904


def test_exceptions_that_differ_get_their_own_text():
    links = ["context", "cause", "none", "note", "other line"]
    for arguments in 2 * list(itertools.product("ab", links, "xy")):
        try:
            fail(*arguments)
        except OSError as error:
            assert failures.stack(error) == "".join(traceback.format_exception(error))
