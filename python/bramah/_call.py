"""A call in flight, and the two ways to wait for it. No Python code runs on the library's thread, which renews the leases."""
import asyncio
import itertools
import os
import time
import weakref
from collections.abc import Callable, Generator
from typing import Any, Generic, TypeVar

from bramah import _native
from bramah._errors import Error, error_of
from bramah._native import OK, PENDING, Handle, lib

T = TypeVar("T")

_SLICE = 50_000_000  # Python handles signals only between two waits, which take so many nanoseconds.


class Call(Generic[T]):
    """`decode` turns the call into its result if it has succeeded. `recover` may return a result instead of an error."""
    __slots__ = ("handle", "_decode", "_recover")

    def __init__(self, handle: Handle, decode: Callable[[Handle], T],
                 recover: Callable[[Handle, Error], T] | None = None) -> None:
        self.handle, self._decode, self._recover = handle, decode, recover

    def _result(self, code: int) -> T:
        if code == OK:
            return self._decode(self.handle)
        if self._recover is None:
            raise error_of(self.handle, code)
        return self._recover(self.handle, error_of(self.handle, code))

    def wait(self, deadline: float | None = None) -> T:
        """Blocks. Raises TimeoutError when time.monotonic() passes `deadline`. Any exception cancels the call."""
        try:
            code = lib.bramah_call_wait(self.handle, 0)
            while code == PENDING:
                left = _SLICE if deadline is None else int(min(_SLICE, (deadline - time.monotonic()) * 1e9))
                if left <= 0:
                    raise TimeoutError("nothing has changed in time")
                code = _native.wait(self.handle, left)
            return self._result(code)
        except BaseException:
            lib.bramah_call_clear(self.handle)  # The traceback would keep it, and a lock that is granted later.
            raise

    async def ended(self, timeout: float | None = None) -> None:
        """Waits for the end, at most `timeout` seconds. asyncio.timeout would fail in a cancelled task before Python 3.11.3."""
        if lib.bramah_call_wait(self.handle, 0) != PENDING:
            return
        loop = asyncio.get_running_loop()
        over: asyncio.Future[None] = loop.create_future()

        def wake() -> None:
            if not over.done():
                over.set_result(None)

        withdraw = when_ended(self.handle, wake)
        timer = None if timeout is None else loop.call_later(timeout, wake)
        try:
            await over
        finally:
            withdraw()
            if timer is not None:
                timer.cancel()

    def __await__(self) -> Generator[Any, None, T]:
        try:
            yield from self.ended().__await__()
            return self._result(lib.bramah_call_wait(self.handle, 0))
        except BaseException:
            lib.bramah_call_clear(self.handle)
            raise


class _Queue:
    """The bramah_queue of one event loop, with the callback for each tag."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.address = lib.bramah_queue_new()
        if self.address is None:
            raise Error("no_resources", "the event loop needs another file descriptor", "raise the limit, or close some")
        weakref.finalize(self, lib.bramah_queue_free, self.address).atexit = False
        self.callbacks: dict[int, Callable[[], None]] = {}
        self.tags = itertools.count(1)
        loop.add_reader(lib.bramah_queue_fd(self.address), self._drain)

    def _drain(self) -> None:
        while tag := lib.bramah_queue_next(self.address):
            if callback := self.callbacks.pop(tag, None):
                callback()


# Each loop's reader owns its queue, so closing the loop frees it.
_queues: weakref.WeakKeyDictionary[asyncio.AbstractEventLoop, weakref.ref[_Queue]] = weakref.WeakKeyDictionary()
os.register_at_fork(after_in_child=_queues.clear)


def when_ended(handle: Handle, callback: Callable[[], None]) -> Callable[[], object]:
    """Has the running event loop call `callback` after the call has ended. Returns a function that withdraws the request."""
    loop = asyncio.get_running_loop()
    queue = _queues[loop]() if loop in _queues else None
    if queue is None:
        queue = _Queue(loop)
        _queues[loop] = weakref.ref(queue)
    tag, callbacks = next(queue.tags), queue.callbacks
    callbacks[tag] = callback
    lib.bramah_call_notify(handle, queue.address, tag)
    return lambda: callbacks.pop(tag, None)


def nothing(call: Handle) -> None:
    """Decodes a call that has no result."""


def itself(call: Handle) -> Handle:
    """Decodes a call that owns an object."""
    return call


def ignore(call: Handle, error: Error) -> None:
    """Recovers from any error."""
