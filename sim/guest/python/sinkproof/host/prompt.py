"""pdb on the user's terminal. The clock stands still while it waits for a command."""

import pdb
from types import FrameType
from typing import IO, Any, cast

from sinkproof.host import debugger


class Prompt(pdb.Pdb):
    def __init__(self, watch: debugger.Watch) -> None:
        terminal = cast(IO[str], debugger.Terminal())
        super().__init__(stdin=terminal, stdout=terminal, skip=["sinkproof.*"], nosigint=True)
        self._watch = watch

    def interaction(self, *arguments: Any) -> None:
        with debugger.time_stopped():
            super().interaction(*arguments)

    def trace_dispatch(self, frame: FrameType, event: str, arg: Any) -> Any:
        """After a breakpoint() of the program's, this thread's part of the watch is pdb's."""
        if event == "line" and self._watch.takes_stop(frame):
            self.set_step()
        following = super().trace_dispatch(frame, event, arg)
        return self.trace_dispatch if self._watch.follows(frame) else following

    def set_continue(self) -> None:
        if self._watch.is_waiting:
            self.set_until(cast(FrameType, self.botframe), -1)  # It goes on tracing.
        else:
            super().set_continue()

    def do_quit(self, arg: str) -> bool:
        """Leave the debugger, and let the run go on."""
        self.clear_all_breaks()
        self.set_continue()
        return True

    do_q = do_exit = do_EOF = do_quit
