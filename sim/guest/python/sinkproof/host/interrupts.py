"""Thread.interrupt for Python: a waiting thread wakes and raises Interrupted.

Two waits are replaced: time.sleep, and Condition.wait, on which events, futures, queues and
semaphores are built. Raising only there leaves the locks of libraries intact.

Thread.start waits too, but is never interrupted, as in Java. gRPC calls it from C to get a call's
credentials; an exception there makes gRPC free the request that the new thread then answers.
"""

import contextlib
import ctypes
import threading
import time
from _thread import LockType
from collections.abc import Callable
from typing import Any

from sinkproof.sink import Interrupted


class InterruptibleThread(threading.Thread):
    def __init__(self, target: Callable[[], None], name: str) -> None:
        super().__init__(target=target, name=name)
        self._is_interrupted = False
        self.is_starting_thread = False
        self._may_raise_anywhere = False
        self._waiter: LockType | None = None

    def interrupt(self) -> None:
        """End the thread's current or next wait."""
        self._is_interrupted = True
        if (waiter := self._waiter) is not None:
            with contextlib.suppress(RuntimeError):  # it was released already
                waiter.release()

    def interrupt_anywhere(self) -> None:
        """Raise at the thread's next instruction, for a loop that has no interruptible wait."""
        self.interrupt()
        if self.is_starting_thread or not self.is_alive():  # another thread may have its ident
            return
        self._may_raise_anywhere = True
        ident = ctypes.c_ulong(self.ident or 0)
        ctypes.pythonapi.PyThreadState_SetAsyncExc(ident, ctypes.py_object(Interrupted))

    def clear_interrupt(self) -> None:
        """Discard a pending interrupt. Only the thread itself calls this."""
        if self._may_raise_anywhere:
            # Withdrawing the exception instead would make CPython 3.11 loop under a debugger.
            with contextlib.suppress(Interrupted):
                self.interrupt_anywhere()
                while True:
                    pass
        self._is_interrupted = self._may_raise_anywhere = False

    def wait_for(self, waiter: LockType, timeout: float | None) -> bool:
        """Acquire a lock that another thread releases. Only the thread itself calls this."""
        self._waiter = waiter
        try:
            limit = -1 if timeout is None else max(timeout, 0)
            is_released = self._is_interrupted or waiter.acquire(timeout=limit)
        finally:
            self._waiter = None
        if self._is_interrupted:
            self._is_interrupted = False
            raise Interrupted
        return is_released


def _held_lock() -> LockType:
    lock = threading.Lock()
    lock.acquire()
    return lock


def _interruptible_thread() -> InterruptibleThread | None:
    # threading.current_thread would register a foreign thread, which itself takes a Condition.
    thread = vars(threading)["_active"].get(threading.get_ident())
    if isinstance(thread, InterruptibleThread) and not thread.is_starting_thread:
        return thread
    return None


def install() -> None:
    """Call before the sink is imported, since modules bind `time.sleep` when they load."""
    plain_sleep, plain_wait = time.sleep, threading.Condition.wait
    plain_start = threading.Thread.start

    def sleep(seconds: Any, /) -> None:
        thread = _interruptible_thread()
        if thread is None or seconds < 0:
            plain_sleep(seconds)
        elif seconds > 0:
            thread.wait_for(_held_lock(), seconds)
        else:
            thread.wait_for(_held_lock(), 0)
            plain_sleep(0)

    def wait(self: Any, timeout: float | None = None) -> bool:
        thread = _interruptible_thread()
        if thread is None or not self._is_owned():
            return plain_wait(self, timeout)
        waiter = _held_lock()
        self._waiters.append(waiter)
        state = self._release_save()
        try:
            return thread.wait_for(waiter, timeout)
        finally:
            self._acquire_restore(state)
            if waiter in self._waiters:  # unless notify has removed it
                self._waiters.remove(waiter)

    def start(self: threading.Thread) -> None:
        thread = _interruptible_thread()
        if thread is None:
            return plain_start(self)
        try:
            thread.is_starting_thread = True
            return plain_start(self)
        finally:
            thread.is_starting_thread = False

    time.sleep = sleep
    setattr(threading.Thread, "start", start)  # noqa: B010
    setattr(threading.Condition, "wait", wait)  # noqa: B010
