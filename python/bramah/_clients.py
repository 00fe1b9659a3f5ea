"""What the sessions and keepers of both interfaces have in common: everything that does not wait."""
import ctypes
import logging
import os
import sys
import time
import warnings
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Self, TypeVar

from bramah import _arguments as check
from bramah import _native as c
from bramah import _values as values
from bramah._call import Call, ignore, itself, nothing
from bramah._errors import (Error, InvalidArgument, LockLost, NotFound, OutcomeUnknown, PermissionDenied, SessionEnded,
                            Unavailable, WrongType)
from bramah._native import Handle, lib
from bramah._owned import BaseLock, Local, Owned, unreleased_locks
from bramah._watch import Watch

T = TypeVar("T")
AnyLock = TypeVar("AnyLock", bound=BaseLock)

CLOSE_TIMEOUT = 1.0  # The end of a block waits so many seconds for the cell. The library goes on trying afterwards.


def _warn_under_gevent() -> None:
    monkey = sys.modules.get("gevent.monkey")
    if monkey is not None and monkey.is_anything_patched():
        warnings.warn("bramah does not support gevent: a call blocks all greenlets of its thread, even the holder of the lock "
                      "that it waits for; use threads or asyncio", RuntimeWarning, stacklevel=3)


def _absolute(tls: bytes) -> bytes:
    """A session may be opened after the program has changed its working directory, as in the child of a fork."""
    given = tls or os.environb.get(b"BRAMAH_TLS", b"")
    return given if os.path.isabs(given) or not given else os.path.join(os.getcwdb(), given)


class Client(Local):
    """A session or a keeper."""
    _closed = False

    def __init__(self, endpoints: str | Sequence[str] | None = None, *, proxies: str | Sequence[str] | None = None,
                 principal: str = "", tls: str | os.PathLike[str] | None = None, timeout: float | None = 10,
                 lease: float | None = None, cache: bool = False, only_stale: bool = False, cell: str = "", cell_id: str = "",
                 takes_over: str = "", former_is_gone: bool = False) -> None:
        """Connects to a cell.

        endpoints: host:port of its replicas, as a list or separated by commas. The default is $BRAMAH_ENDPOINTS.
        proxies: the same of its proxies, which are tried first.
        principal: the unverified name that ACLs are checked against.
        tls: a certificate directory, which authenticates the client instead. The default is $BRAMAH_TLS.
        timeout: how long each call may take, except the wait for a lock. None means no limit.
        lease: from 2 to 60 s; how long the locks of a dead process stay taken. The default is the cell's, usually 12 s.
        cache: whether to cache reads. The master invalidates an entry before it changes [Chubby §2.7].
        only_stale: connect without a session, for stale reads alone.
        cell, cell_id: the name and the id that the cell must have.
        takes_over: the Session.token of an earlier run. That session ends first, when its lease expires.
        former_is_gone: end that session at once. This is safe only if its process is certainly dead.
        """
        _warn_under_gevent()
        if timeout == 0 or lease == 0:
            raise InvalidArgument("bad_option", "the timeout or the lease is zero", "pass a few seconds, or leave it out")
        self._options = c.Options(
            ctypes.sizeof(c.Options),
            check.flag(cache, "cache", c.CACHE) | check.flag(only_stale, "only_stale", c.ONLY_STALE) |
            check.flag(former_is_gone, "former_is_gone", c.FORMER_IS_GONE),
            check.texts(endpoints, "endpoints"), check.texts(proxies, "proxies"), check.text(principal, "principal"),
            _absolute(check.text(os.fspath(tls) if isinstance(tls, os.PathLike) else "" if tls is None else tls, "tls")),
            check.text(cell, "cell"), check.text(cell_id, "cell_id"), check.text(takes_over, "takes_over"),
            check.nanoseconds(timeout, "timeout"), 0, 0 if lease is None else check.nanoseconds(lease, "lease"))
        self._begin()

    def _begin(self) -> None:
        """Does the part of connecting that belongs into the constructor."""

    def _is_closed(self) -> bool:
        return self._closed

    def _why_ended(self) -> str:
        return "this program closed the session" if self._is_closed() else ""

    def _locks(self) -> list[BaseLock]:
        return [lock for lock in unreleased_locks() if (lock._session._keeper or lock._session) is self]

    def _close(self) -> Call[None]:
        """Nothing tells whether work still runs under a lock, so each stays taken."""
        self._closed = True
        for lock in self._locks():
            lib.bramah_lock_abandon(lock._pointer())
        return Call(self._end(), nothing, ignore)

    def _end(self) -> Any:
        raise NotImplementedError

    def _follow(self, subject: int, path: bytes, decode: Callable[[Handle], T], absent: T) -> Watch[T]:
        raise NotImplementedError


class BaseSession(Client):
    _handle: Handle | None = None
    _keeper: "BaseKeeper | None" = None

    @classmethod
    def _of_keeper(cls, owned: Owned) -> Self:
        session = cls.__new__(cls)
        session._handle, session._keeper, _ = owned
        return session

    def _open(self) -> Call[Handle]:
        return Call(lib.bramah_open(self._options), itself)

    def _pointer(self) -> Any:
        if self._handle is None:
            raise SessionEnded("no_session", "the session is not open yet", "use `async with`, or await it first")
        return lib.bramah_call_session(self._handle)

    def _end(self) -> Any:
        return lib.bramah_close(self._pointer())

    def _is_closed(self) -> bool:
        return (self._keeper or self)._closed

    def _why_ended(self) -> str:
        status = self.status
        why = status.why.partition("; ")[0] if status.state == values.State.ENDED else ""
        return super()._why_ended() or why

    def _follow(self, subject: int, path: bytes, decode: Callable[[Handle], T], absent: T) -> Watch[T]:
        return Watch(Call(lib.bramah_follow(self._pointer(), subject, path), itself).wait(), self, decode, absent)

    def _fact(self, name: str) -> str:
        return Call(lib.bramah_status(self._pointer()), values.field(str, name)).wait()

    @property
    def status(self) -> values.Status:
        """The current state with its remaining time and cause. It does not contact the cell."""
        return Call(lib.bramah_status(self._pointer()), values.status,
                    lambda call, error: values.Status(values.State.ENDED, 0, str(error), False, 0)).wait()

    @property
    def id(self) -> str:
        """The session's id, as `bramah sessions list` prints it."""
        return self._fact("session")

    @property
    def token(self) -> str:
        """What a later run of this program can pass as `takes_over`. Whoever has it can end the session."""
        return self._fact("token")

    @property
    def cell_id(self) -> str:
        """The id that distinguishes the cell from others of the same name."""
        return self._fact("cell_id")

    def abandon(self) -> None:
        """Stops renewing the session, as if this process had been killed. Its lease and its lock-delays then apply."""
        Call(lib.bramah_abandon(self._pointer()), nothing).wait()


class BaseKeeper(Client):
    def _begin(self) -> None:
        self._started: dict[int, Handle] = {}  # The child of a fork starts a keeper of its own, so the key is a process id.
        self._pointer()

    def _pointer(self) -> Any:
        if self._closed:
            raise SessionEnded("no_session", "the keeper was closed", "start another")
        process = os.getpid()
        if process not in self._started:  # Of two threads that get here, setdefault keeps the keeper of the first.
            self._started.setdefault(process, Call(lib.bramah_keeper_start(self._options), itself).wait())
        return lib.bramah_call_keeper(self._started[process])

    def _end(self) -> Any:
        return lib.bramah_keeper_stop(lib.bramah_call_keeper(self._started.get(os.getpid())))

    def _follow(self, subject: int, path: bytes, decode: Callable[[Handle], T], absent: T) -> Watch[T]:
        handle = Call(lib.bramah_keeper_follow(self._pointer(), subject, path), itself).wait()
        return Watch(handle, self, decode, absent)


def _parts_of(error: BaseException) -> Iterator[BaseException]:
    if isinstance(error, BaseExceptionGroup):
        for part in error.exceptions:
            yield from _parts_of(part)
    else:
        yield error


def _is_final(error: BaseException, lock: BaseLock | None) -> bool:
    """Whether another attempt to lead would fail again, or the error is the work's own. `lock` is None before an election."""
    if not isinstance(error, Error) or error.code == "inherited":
        return True
    if lock is None:
        return isinstance(error, (InvalidArgument, WrongType, PermissionDenied, NotFound)) or error.code == "other_permits"
    return not lock._lost and not isinstance(error, (LockLost, OutcomeUnknown, Unavailable))


class Attempts:
    """What Keeper.lead does between two attempts to lead."""

    def __init__(self, keeper: BaseKeeper) -> None:
        self._keeper, self._pause, self._failed_at = keeper, 0.0, 0.0
        self._lock: BaseLock | None = None
        self._process = os.getpid()  # A child that the work has forked must not become another candidate.

    def elected(self, lock: AnyLock) -> AnyLock:
        """A leader that has once seen its lock in doubt has begun to stop, so the lock stays lost."""
        self._lock, lock._doubt_is_final = lock, True
        return lock

    def pause_after(self, error: Exception) -> float:
        """Returns the seconds until the next attempt. Raises `error`, which may be a group, if any part of it is final."""
        lock, self._lock = self._lock, None
        parts = list(_parts_of(error))
        if self._keeper._closed or os.getpid() != self._process or any(_is_final(part, lock) for part in parts):
            raise error
        logging.getLogger("bramah").warning("not the leader: %s", parts[0])
        closely = time.monotonic() - self._failed_at < 3 * max(self._pause, 1)
        self._pause, self._failed_at = min(2 * self._pause, 10) if closely and self._pause else 0.05, time.monotonic()
        return self._pause
