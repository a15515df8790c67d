"""One attempt of a writer or committer: a thread that makes calls until it is stopped."""

import contextlib
import threading
from collections.abc import Callable

from sinkproof.host import failures, local_steps, machine
from sinkproof.host.interrupts import InterruptibleThread
from sinkproof.host.mailbox import Command
from sinkproof.host.roles import Message, Role
from sinkproof.sink import Interrupted

INTERRUPT_INTERVAL_SECONDS = 30  # Flink's task.cancellation.interval


class Operator:
    def __init__(self, number: int, role: Role, send: Callable[[Message], None]) -> None:
        self._number = number
        self._role = role
        self._send = send
        self._open: Command = {}
        self._thread = InterruptibleThread(self._run, f"operator-{number}")
        self._stopped = threading.Event()
        self._closed = threading.Event()
        self._canceler: threading.Thread | None = None
        self._lock = threading.Lock()  # for the next three
        self._is_in_call = False
        self._is_closing = False
        self._has_crashed = False

    def start(self, command: Command) -> None:
        self._open = command
        self.submit(command)
        self._thread.start()

    def submit(self, command: Command) -> None:
        self._role.mailbox.submit(command)

    def stop(self, is_crash: bool) -> None:
        """Interrupt a call in progress, then close the writer or committer."""
        with self._lock:
            self._has_crashed |= is_crash
            if self._is_in_call:
                self._thread.interrupt()
            self._stopped.set()
            self._role.mailbox.stop()
            if self._canceler is None and (self._is_in_call or is_crash):
                self._canceler = threading.Thread(target=self._keep_interrupting)
                self._canceler.start()

    def instance(self) -> object:
        return self._role.instance

    def stack(self) -> str:
        """Return where the thread is, if it is in the sink's code."""
        return (
            failures.stack_of_thread(self._thread) if self._is_in_call or self._is_closing else ""
        )

    def _keep_interrupting(self) -> None:
        while not self._closed.wait(INTERRUPT_INTERVAL_SECONDS):
            with self._lock:
                if self._is_in_call or (self._is_closing and self._has_crashed):
                    self._thread.interrupt_anywhere()

    def _reply(self, op: str, keys: Message) -> None:
        if op in ("closed", "local_step") or not self._stopped.is_set():
            self._send({"op": op, "operator": self._number, **keys})

    def _run(self) -> None:
        if self._open.get("local_steps"):
            local_steps.enter(self._reply)
        if skew := self._open.get("committer_skew"):
            machine.skew_clock(skew)
        if (error := self._attempt(self._work)) is not None:
            self._reply("failed", {"call": self._role.call, **failures.describe(error)})
        self._stopped.wait()
        error = self._attempt(self._close)
        self._closed.set()
        self._reply("closed", {} if error is None else failures.describe(error))

    def _attempt(self, action: Callable[[], None]) -> BaseException | None:
        """Return what the action raises."""
        failure = None
        try:
            try:
                action()
            except BaseException as error:
                failure = error
            self._leave_sink()
        except Interrupted:  # it was still pending when a call in C raised its own exception
            self._leave_sink()
        return failure

    def _close(self) -> None:
        self._is_closing = True
        self._role.close()

    def _work(self) -> None:
        continues = False
        while (work := self._role.mailbox.take(only_commands=continues)) is not None:
            with self._lock:
                if self._stopped.is_set():
                    return
                self._is_in_call = True
            if callable(work):
                self._role.call = "callback"
                work()
                self._leave_sink()
            else:
                keys = self._role.perform(work)
                self._leave_sink()
                continues = work.get("continues", False)
                self._reply("returned", keys)

    def _leave_sink(self) -> None:
        """Make sure that no interrupt reaches the host's own code."""
        while self._is_in_call or self._is_closing:
            with contextlib.suppress(Interrupted), self._lock:
                self._thread.clear_interrupt()
                self._is_in_call = self._is_closing = False
