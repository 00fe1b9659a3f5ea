"""Sessions, locks and subscriptions for asyncio. They have the methods of their blocking namesakes, as coroutines.

    async with bramah.aio.Session() as session, session.lock("/ls/local/primary") as lock:
        await serve(lock.fence)

Cancelling a task cancels its call. A request for a lock then leaves the queue, but a change may still take effect.
"""
import asyncio
import functools
import inspect
import logging
from collections.abc import Awaitable, Callable, Coroutine, Generator
from typing import Any, Concatenate, Generic, NoReturn, ParamSpec, Self, TypeVar, cast

from bramah import _arguments as check
from bramah import _operations as operations
from bramah._call import Call, when_ended
from bramah._clients import CLOSE_TIMEOUT, Attempts, BaseKeeper, BaseSession
from bramah._errors import Error, WrongType
from bramah._native import lib
from bramah._owned import BaseLock, BaseMember, Local, Owned, warn_of_drop
from bramah._scope import Scope
from bramah._values import State
from bramah._watch import Over, Retry, Watch

__all__ = ["Keeper", "Lock", "Member", "Request", "Session", "Subscription"]

S = TypeVar("S")
T = TypeVar("T")
P = ParamSpec("P")
Managed = TypeVar("Managed", bound="_Block")

_MARGIN_MAX = 3.0  # A lock's block is cancelled a quarter of the lease before the lock can be lost, but at most so many seconds.
_INSIST_EVERY = 0.1  # A block that has not ended in that time is cancelled again at this interval, in seconds.

_log = logging.getLogger("bramah")


def _waiting(operation: Callable[Concatenate[S, P], Call[T]]) -> Callable[Concatenate[S, P], Coroutine[Any, Any, T]]:
    @functools.wraps(operation)
    async def method(self: S, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return await operation(self, *args, **kwargs)
    return method


def _making(kind: Callable[[Owned], Managed],
            operation: Callable[Concatenate[S, P], Call[Owned]]) -> Callable[Concatenate[S, P], "Request[Managed]"]:
    @functools.wraps(operation)
    def method(self: S, /, *args: P.args, **kwargs: P.kwargs) -> "Request[Managed]":
        async def make() -> Managed:
            return kind(await operation(self, *args, **kwargs))
        return Request(make)
    return method


def _following(operation: Callable[Concatenate[S, P], Watch[T]]) -> Callable[Concatenate[S, P], "Subscription[T]"]:
    @functools.wraps(operation)
    def method(self: S, /, *args: P.args, **kwargs: P.kwargs) -> "Subscription[T]":
        return Subscription(operation(self, *args, **kwargs))
    return method


async def _close(client: BaseSession | BaseKeeper) -> None:
    """Ends `client`. Other tasks of this event loop that hold its locks are cancelled first, and get their time to stop."""
    client._closed = True
    try:
        others = [lock for lock in client._locks() if isinstance(lock, Lock) and lock._task is not None and
                  lock._task.get_loop() is asyncio.get_running_loop() and lock._task is not asyncio.current_task()]
        for lock in others:
            lock._interrupt()
        if others:
            await asyncio.wait([lock._exited for lock in others], timeout=_MARGIN_MAX)
    finally:
        closing = client._close()
    await closing.ended(CLOSE_TIMEOUT)


class _Block:
    """An asynchronous context manager."""

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *failure: Any) -> None:
        raise NotImplementedError

    def __enter__(self) -> NoReturn:
        raise WrongType("wrong_type", "the objects of bramah.aio do not support `with`", "write `async with`")

    __exit__ = __enter__


class _Closing(_Block):
    async def close(self) -> None:
        raise NotImplementedError

    async def __aexit__(self, *failure: Any) -> None:
        await self.close()


class Request(Generic[Managed]):
    """A request for a lock, a membership or a keeper's session. It begins when it is awaited, or entered with `async with`.

    It is not a coroutine, so pass it to asyncio.ensure_future instead of create_task.
    """

    def __init__(self, make: Callable[[], Coroutine[Any, Any, Managed]]) -> None:
        self._make, self._begun = make, False
        self._entered: dict[object, list[Managed]] = {}  # Several tasks may share a request.

    def __del__(self) -> None:
        if not self._begun:
            warn_of_drop("a request of bramah.aio was never awaited, and has done nothing; write `async with` or `await`")

    def __await__(self) -> Generator[Any, None, Managed]:
        self._begun = True
        return self._make().__await__()

    async def __aenter__(self) -> Managed:
        made = await self
        await made.__aenter__()
        self._entered.setdefault(asyncio.current_task(), []).append(made)
        return made

    async def __aexit__(self, *failure: Any) -> None:
        # A test fixture or an asynchronous generator may leave a block in another task than it has entered it.
        task = asyncio.current_task() if asyncio.current_task() in self._entered else next(iter(self._entered))
        made = self._entered[task].pop()
        if not self._entered[task]:
            del self._entered[task]
        await made.__aexit__(*failure)

    __enter__ = __exit__ = _Block.__enter__


class Subscription(_Closing, Local, Generic[T]):
    """An asynchronous iterator over the current value and later ones. A slow or cancelled reader skips to the latest.

    It ends with an Error if its session ends, or if the cell refuses the read. A keeper's subscription goes on instead, and logs
    the cause.
    """

    def __init__(self, watch: Watch[T]) -> None:
        self._watch = watch

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> T:
        while True:
            try:
                return await self._watch.next()
            except Over:
                raise StopAsyncIteration from None
            except Retry:
                pass

    async def close(self) -> None:
        """Unsubscribes. This ends the iteration, also in another task."""
        self._watch.stop()


class Lock(_Block, BaseLock):
    """An acquired lock. It is released at the end of its block, by `release`, or when the last reference to it is dropped.

    Its block is cancelled, as by asyncio.timeout, before the lock can be lost, and then raises LockLost. The body has a quarter
    of the lease to stop, at most 3 s. After that, it and every task that it has created are cancelled until they end. A block
    that may have left work behind abandons its lock. `fence` is the fencing token, and `permit` the number of a permit.
    """
    write = _waiting(operations.write_lock_file)
    sequencer = _waiting(operations.sequencer)
    release = _waiting(operations.release)
    _task: "asyncio.Task[Any] | None" = None  # It has entered the block.
    _cancelled = False  # That task was still there to be cancelled.

    async def wait_for_loss(self, *, before: float = 0) -> None:
        """Returns once the lock is certain for at most `before` seconds, which includes its loss and its release."""
        while pause := self._pause_before_loss(before):
            await asyncio.sleep(pause)

    async def __aenter__(self) -> Self:
        task = asyncio.current_task()
        assert task is not None
        self._enter()
        self._task, self._cancelling, self._scope = task, task.cancelling(), Scope()
        self._exited: asyncio.Future[None] = task.get_loop().create_future()
        self._margin = min(self._session.status.lease / 4, _MARGIN_MAX)
        self._warning = lib.bramah_lock_warn_before(self._pointer(), int(self._margin * 1e9))
        self._withdraw = when_ended(self._warning, self._interrupt)
        task.add_done_callback(self._tell_of_ended_task)
        return self

    def _tell_of_ended_task(self, task: object) -> None:
        if not self._released and not self._exited.done():
            _log.error("the block of the lock on %s cannot be cancelled, because the task that entered it has ended; "
                       "enter it in the task that does the work, or stop the work after lock.wait_for_loss()", self.path)

    def _interrupt(self) -> None:
        assert self._task is not None
        if self._released or self._scope.is_interrupted:
            return
        self._scope.is_interrupted = True
        for scope in self._scope.outer:
            scope.inner_is_interrupted = True
        fate = "its block cannot be cancelled" if self._task.done() else f"its block in {self._task.get_name()} is cancelled"
        _log.warning("%s, and %s; stop any other task or thread that works under it", self._explain_loss().cause, fate)
        self._cancelled = self._task.cancel()
        # After a suspension, less than the margin may be left.
        status = self._session.status
        left = status.left if status.state == State.ACTIVE else 0
        self._scope.loop.call_later(max(min(self._margin, left), _INSIST_EVERY), self._insist, True)

    def _insist(self, is_first: bool = False) -> None:
        """Code may swallow a cancellation, as asyncio.wait_for does in Python 3.11, and a TaskGroup passes on only its first."""
        assert self._task is not None
        tasks = self._scope.unfinished_tasks()
        if self._scope.is_open and not self._task.done():
            self._task.uncancel()  # All cancellations by this lock count as one.
            tasks.append(self._task)
        if tasks and is_first:
            _log.error("the block of the lock on %s, or a task that it has created, outlives that lock and is cancelled until it "
                       "ends; let it end when it is cancelled", self.path)
        for task in tasks:
            task.cancel()
        if tasks:
            self._scope.loop.call_later(_INSIST_EVERY, self._insist)

    async def _end_hold(self, raised: type[BaseException] | None) -> None:
        """Releases the lock, unless the block may have left work behind. asyncio.gather ends before its other tasks do."""
        scope, has_ended = self._scope, False
        try:
            if stopping := scope.stopping_tasks():
                await asyncio.wait(stopping, timeout=self._margin)
            has_failed = raised is not None and issubclass(raised, Exception)
            # The interruption of another lock's block cuts the work of this one short too, if either block contains the other.
            is_cut_short = scope.inner_is_interrupted or any(outer.is_interrupted for outer in scope.outer)
            has_ended = not (scope.may_run_in_executor() or scope.stopping_tasks() or (has_failed and scope.unfinished_tasks()) or
                             (raised is not None and is_cut_short))
        finally:
            if not has_ended:
                self.abandon()
        if has_ended:
            await self._release().ended(CLOSE_TIMEOUT)

    async def __aexit__(self, *failure: Any) -> None:
        assert self._task is not None
        scope = self._scope
        scope.close()
        self._withdraw()
        self._exited.set_result(None)
        self._task.remove_done_callback(self._tell_of_ended_task)
        # A cancellation from elsewhere takes precedence.
        only_ours = self._cancelled and self._task.uncancel() <= self._cancelling and failure[0] is asyncio.CancelledError
        if not scope.is_interrupted and self._released:
            return
        if not scope.is_interrupted and self.held:
            return await self._end_hold(failure[0])
        error = self._give_up()
        if failure[0] is None or only_ours:
            raise error from failure[1]


class Member(_Closing, BaseMember):
    """A file in a group. It is removed at the end of its block or its session, by `close`, or with the last reference."""

    async def close(self) -> None:
        """Leaves the group."""
        await self._leave().ended(CLOSE_TIMEOUT)


class Session(_Closing, BaseSession):
    """A session with a cell [Chubby §2.8]. `async with` or `await` opens it. A thread of its own renews it."""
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

    async def __aenter__(self) -> Self:
        if self._handle is None:
            opened = await self._open()
            self._handle = self._handle or opened  # Another task may have been faster.
        return self

    def __await__(self) -> Generator[Any, None, Self]:
        return self.__aenter__().__await__()

    async def close(self) -> None:
        """Ends the session. It may be repeated. A keeper's session stays open.

        Locks that are still held are abandoned. If other tasks are in their blocks, it cancels those first.
        """
        if self._handle is not None and self._keeper is None:
            await _close(self)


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

    async def lead(self, path: str, address: str, work: Callable[[Lock], Awaitable[T]], *, lock_delay: float = 0,
                   parents: bool = False) -> T:
        """Runs for leader, and awaits `work` after each election. Returns its result once it has ended with the lock held.

        `work` is cancelled before the lock can be lost. That is logged, and `lead` runs for leader again. So it does after an
        outage, and if `work` raises LockLost, OutcomeUnknown or Unavailable, or a group of only these.
        """
        remedy = "pass a coroutine function that takes the lock"
        if not callable(work):
            raise check.wrong_type("work", work, remedy)
        attempts = Attempts(self)
        while True:
            try:
                session = await self.session()
                async with attempts.elected(await session.lead(path, address, lock_delay=lock_delay, parents=parents)) as lock:
                    if not inspect.isawaitable(working := work(lock)):
                        raise WrongType("wrong_type", "`work` returns nothing that can be awaited", remedy)
                    return await cast(Awaitable[T], working)
            except (Error, ExceptionGroup) as error:
                pause = attempts.pause_after(error)
            await asyncio.sleep(pause)

    async def close(self) -> None:
        """Ends the keeper with its subscriptions, and its session as Session.close does. It may be repeated."""
        await _close(self)
