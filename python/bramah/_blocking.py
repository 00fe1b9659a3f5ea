"""The classes whose methods block. Any thread may use them, and Ctrl-C interrupts the main thread's wait."""
import contextlib
import functools
import inspect
import time
from collections.abc import Callable
from typing import TYPE_CHECKING, Concatenate, Generic, ParamSpec, Self, TypeVar

from bramah import _arguments as check
from bramah import _operations as operations
from bramah._block_end import BlockEnd
from bramah._call import Call, ignore, nothing
from bramah._clients import CLOSE_TIMEOUT, Attempts, BaseKeeper, BaseSession
from bramah._errors import Error, WrongType
from bramah._native import OK, PENDING, Handle, lib
from bramah._owned import BaseLock, BaseMember, Local, Owned
from bramah._watch import Over, Retry, Watch

S = TypeVar("S")
T = TypeVar("T")
P = ParamSpec("P")


def _waiting(operation: Callable[Concatenate[S, P], Call[T]]) -> Callable[Concatenate[S, P], T]:
    @functools.wraps(operation)
    def method(self: S, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return operation(self, *args, **kwargs).wait()
    return method


def _making(kind: Callable[[Owned], T], operation: Callable[Concatenate[S, P], Call[Owned]]) -> Callable[Concatenate[S, P], T]:
    @functools.wraps(operation)
    def method(self: S, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return kind(operation(self, *args, **kwargs).wait())
    return method


def _following(operation: Callable[Concatenate[S, P], Watch[T]]) -> Callable[Concatenate[S, P], "Subscription[T]"]:
    @functools.wraps(operation)
    def method(self: S, /, *args: P.args, **kwargs: P.kwargs) -> "Subscription[T]":
        return Subscription(operation(self, *args, **kwargs))
    return method


def _wait_briefly(call: Call[None]) -> None:
    with contextlib.suppress(TimeoutError):
        call.wait(time.monotonic() + CLOSE_TIMEOUT)


class _Blocking:
    if not TYPE_CHECKING:  # A type checker reports the mistake earlier.
        def __await__(self, *failure):
            raise WrongType("wrong_type", f"bramah.{type(self).__name__} blocks", "use bramah.aio with asyncio")

        __aenter__ = __aexit__ = __aiter__ = __await__


class _Closing(_Blocking):
    """A context manager that closes itself."""

    def close(self) -> None:
        raise NotImplementedError

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *failure: object) -> None:
        self.close()


class Subscription(_Closing, Local, Generic[T]):
    """An iterator over the current value and later ones. A slow reader skips to the latest.

    It ends with an Error if its session ends, or if the cell refuses the read. A keeper's subscription goes on instead, and logs
    the cause.
    """

    def __init__(self, watch: Watch[T]) -> None:
        self._watch = watch

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> T:
        return self.next()

    def next(self, timeout: float | None = None) -> T:
        """Returns the next value. Raises TimeoutError if there is none in time, and StopIteration after `close`."""
        deadline = time.monotonic() + check.nanoseconds(timeout, "timeout") / 1e9
        while True:
            try:
                return self._watch.next().wait(deadline)
            except Over:
                raise StopIteration from None
            except Retry:
                pass

    def close(self) -> None:
        """Unsubscribes. This ends the iteration, also in another thread."""
        self._watch.stop()


class Lock(_Blocking, BaseLock):
    """An acquired lock. It is released at the end of its block, by `release`, or when the last reference to it is dropped.

    A block cannot interrupt its body, so check `held` or `certain_for` between steps, and fence the writes. If the lock is not
    held at the end, the block raises LockLost. `fence` is the fencing token, and `permit` the number of a semaphore's permit.
    """
    write = _waiting(operations.write_lock_file)
    sequencer = _waiting(operations.sequencer)
    release = _waiting(operations.release)

    def wait_for_loss(self, *, before: float = 0, timeout: float | None = None) -> bool:
        """Waits until the lock is certain for at most `before` seconds, which includes its loss and its release.

        Returns True then, and False after `timeout`.
        """
        deadline = time.monotonic() + check.nanoseconds(timeout, "timeout") / 1e9
        while pause := self._pause_before_loss(before):
            left = deadline - time.monotonic()
            if left <= 0:
                return False
            time.sleep(min(pause, left))
        return True

    def __enter__(self) -> Self:
        self._enter()
        return self

    def _after_block(self, ending: Handle, has_raised: bool) -> None:
        """`ending` has released the lock, or has abandoned it and failed."""
        if self._released:
            return
        if not self._lost and lib.bramah_call_wait(ending, 0) in [PENDING, OK]:
            self._released = True
            return _wait_briefly(Call(ending, nothing, ignore))
        error = self._give_up()
        if not has_raised:
            raise error

    if TYPE_CHECKING:
        def __exit__(self, *failure: object) -> None: ...
    else:
        __exit__ = BlockEnd()


class Member(_Closing, BaseMember):
    """A file in a group. It is removed at the end of its block or its session, by `close`, or with the last reference."""

    def close(self) -> None:
        """Leaves the group."""
        _wait_briefly(self._leave())


class Session(_Closing, BaseSession):
    """A session with a cell [Chubby §2.8]. The constructor opens it, or raises Unavailable. A thread of its own renews it."""
    lock = _making(Lock, operations.lock)
    lead = _making(Lock, operations.lead)
    join = _making(Member, operations.join)
    check = _waiting(operations.check_sequencer)
    list_locks = _waiting(operations.list_locks)
    read = _waiting(operations.read)
    stat = _waiting(operations.stat)
    exists = _waiting(operations.exists)
    list = _waiting(operations.list_directory)
    write = _waiting(operations.write)
    add = _waiting(operations.add)
    remove = _waiting(operations.remove)
    make_directories = _waiting(operations.make_directories)
    remove_tree = _waiting(operations.remove_tree)
    set_tree_acl = _waiting(operations.set_tree_acl)
    commit = _waiting(operations.commit)
    follow = _following(operations.follow)
    follow_directory = _following(operations.follow_directory)
    follow_changes = _following(operations.follow_changes)
    follow_leader = _following(operations.follow_leader)
    follow_state = _following(operations.follow_state)

    def _begin(self) -> None:
        self._handle = self._open().wait()

    def close(self) -> None:
        """Ends the session. It waits at most a second for the cell, and may be repeated. A keeper's session stays open.

        Locks that are still held are abandoned, because work under them may still run.
        """
        if self._keeper is None:
            _wait_briefly(self._close())


class Keeper(_Closing, BaseKeeper):
    """Keeps a session open for a long-running service: whenever it ends, the keeper opens another and resumes subscriptions.

    The constructor takes the options of Session, and returns at once. In the child of a fork, the keeper opens another session.
    """
    session = _making(Session._of_keeper, operations.current_session)
    join = _following(operations.keep_joining)
    follow = _following(operations.follow)
    follow_directory = _following(operations.follow_directory)
    follow_changes = _following(operations.follow_changes)
    follow_leader = _following(operations.follow_leader)
    follow_state = _following(operations.follow_state)

    def lead(self, path: str, address: str, work: Callable[[Lock], T], *, lock_delay: float = 0, parents: bool = False) -> T:
        """Runs for leader, and calls `work` after each election. Returns its result once it has ended with the lock held.

        `work` has to return once the lock is not `held`, which is final here, and leaves it 3 s with the default lease. A lost
        lock is logged, and `lead` runs for leader again. So it does after an outage, and if `work` raises LockLost,
        OutcomeUnknown or Unavailable.
        """
        remedy = "pass a plain function that takes the lock; for a coroutine, use bramah.aio.Keeper"
        if not callable(work):
            raise check.wrong_type("work", work, remedy)
        attempts = Attempts(self)
        while True:
            try:
                with attempts.elected(self.session().lead(path, address, lock_delay=lock_delay, parents=parents)) as lock:
                    result = work(lock)
                    if inspect.iscoroutine(result) or inspect.isgenerator(result):
                        result.close()
                        raise WrongType("wrong_type", f"`work` returns a {type(result).__name__}", remedy)
                    return result
            except (Error, ExceptionGroup) as error:
                pause = attempts.pause_after(error)
            time.sleep(pause)

    def close(self) -> None:
        """Ends the keeper with its subscriptions, and its session as Session.close does. It may be repeated."""
        _wait_briefly(self._close())
