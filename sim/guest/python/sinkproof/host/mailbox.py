"""The queue of an operator's thread: commands from the parent, callbacks and timers."""

import heapq
import itertools
import threading
import time
from _thread import LockType
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

Callback = Callable[[], object]
Command = dict[str, Any]
NANOSECONDS = 1_000_000_000


@dataclass(order=True)
class Timer:
    due_ns: int
    number: int
    callback: Callback | None = field(compare=False)

    def cancel(self) -> None:
        self.callback = None


class Mailbox:
    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._changed = threading.Condition(self._lock)
        self._idle: LockType | None = None  # what `take` waits for
        self._commands: deque[Command] = deque()
        self._callbacks: deque[Callback] = deque()
        self._timers: list[Timer] = []
        self._numbers = itertools.count()
        self._has_timers = True
        self._is_stopped = False

    def call_soon(self, callback: Callback) -> None:
        with self._lock:
            self._callbacks.append(callback)
            self._wake()

    def call_later(self, seconds: float, callback: Callback) -> Timer:
        due_ns = time.monotonic_ns() + round(seconds * NANOSECONDS)
        timer = Timer(due_ns, next(self._numbers), callback)
        with self._lock:
            heapq.heappush(self._timers, timer)
            self._wake()
        return timer

    def run_next(self) -> None:
        with self._lock:
            while (callback := self._take_callback()) is None:
                self._changed.wait(self._seconds_to_timer())
        callback()

    def submit(self, command: Command) -> None:
        with self._lock:
            self._commands.append(command)
            self._wake()

    def stop(self) -> None:
        with self._lock:
            self._is_stopped = True
            self._wake()

    def end_timers(self) -> None:
        self._has_timers = False

    def take(self, only_commands: bool) -> Command | Callback | None:
        """Wait for the next piece of work, callbacks first. Return None once stopped."""
        while True:
            with self._lock:
                self._idle = None
                if self._is_stopped:
                    return None
                has_mail = not only_commands and (self._callbacks or self._timers)
                if has_mail and (callback := self._take_callback()) is not None:
                    return callback
                if self._commands:
                    return self._commands.popleft()
                seconds = self._seconds_to_timer() if has_mail else None
                # Every command passes here, and a lock costs far less than a condition.
                idle = self._idle = threading.Lock()
                idle.acquire()
            idle.acquire(True, -1 if seconds is None else seconds)

    def _wake(self) -> None:
        idle, self._idle = self._idle, None
        if idle is None:
            self._changed.notify()
        else:
            idle.release()

    def _take_callback(self) -> Callback | None:
        if self._callbacks:
            return self._callbacks.popleft()
        if self._seconds_to_timer() == 0:
            return heapq.heappop(self._timers).callback
        return None

    def _seconds_to_timer(self) -> float | None:
        while self._timers and self._timers[0].callback is None:
            heapq.heappop(self._timers)
        if not self._timers or not self._has_timers:
            return None
        return max(self._timers[0].due_ns - time.monotonic_ns(), 0) / NANOSECONDS
