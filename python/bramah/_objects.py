"""What the blocking classes and those for asyncio have in common: everything that does not wait.

Each object keeps the call that owns its C object, and its parent, so that the garbage collector ends no session that is in use.
"""
import ctypes
import inspect
import logging
import os
import sys
import time
import warnings
import weakref
from collections.abc import Callable, Sequence
from typing import Any, Generic, NamedTuple, NoReturn, Self, TypeVar

from bramah import _arguments as check
from bramah import _native as c
from bramah import _values as values
from bramah._call import Call, ignore, itself, nothing
from bramah._errors import (Error, InvalidArgument, LockLost, LockTimeout, NotFound, OutcomeUnknown, PermissionDenied,
                            SessionEnded, Unavailable, WrongType)
from bramah._native import Handle, lib

T = TypeVar("T")
AnyLock = TypeVar("AnyLock", bound="BaseLock")

CLOSE_TIMEOUT = 1.0  # The end of a block waits so many seconds for the cell. The library goes on trying afterwards.

log = logging.getLogger("bramah")


def warn_of_drop(what: str) -> None:
    """Warns from a finalizer, at the line that has dropped the object."""
    warnings.warn(what, RuntimeWarning, stacklevel=3)


class Local:
    """An object that works only in the process that has created it."""

    def __init_subclass__(cls) -> None:
        """Gives wrapped operations their public names in help(), and hides the type that they return before the wait."""
        for name, method in vars(cls).items():
            if inspect.isfunction(method) and hasattr(method, "__wrapped__"):
                method.__name__, method.__qualname__ = name, f"{cls.__name__}.{name}"
                setattr(method, "__signature__", inspect.signature(method).replace(return_annotation=inspect.Signature.empty))

    def __reduce__(self) -> NoReturn:
        raise WrongType("wrong_type", f"a {type(self).__name__} cannot be copied or sent to another process",
                        "open a session there, and send it lock.sequencer()")


class Client(Local):
    """A session or a keeper."""
    _handle: Handle | None = None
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
        if timeout == 0 or lease == 0:
            raise InvalidArgument("bad_option", "the timeout or the lease is zero", "pass a few seconds, or leave it out")
        self._options = c.Options(
            ctypes.sizeof(c.Options),
            check.flag(cache, "cache", c.CACHE) | check.flag(only_stale, "only_stale", c.ONLY_STALE) |
            check.flag(former_is_gone, "former_is_gone", c.FORMER_IS_GONE),
            check.texts(endpoints, "endpoints"), check.texts(proxies, "proxies"), check.text(principal, "principal"),
            None if tls is None else check.text(os.fspath(tls) if isinstance(tls, os.PathLike) else tls, "tls"),
            check.text(cell, "cell"), check.text(cell_id, "cell_id"), check.text(takes_over, "takes_over"),
            check.nanoseconds(timeout, "timeout"), 0, 0 if lease is None else check.nanoseconds(lease, "lease"))
        # A keeper shares these with its sessions. The key of a member is its session's id and its path.
        self._members: weakref.WeakValueDictionary[tuple[str, str], BaseMember] = weakref.WeakValueDictionary()
        self._blocks: set[Any] = set()  # The `async with` blocks of these locks are running.
        self._begin()

    def _begin(self) -> None:
        """Does the part of connecting that belongs into the constructor."""

    def _reason_of(self, error: Error) -> Error:
        """The end of a session cancels the waits for locks and for changes. This says so."""
        why = self._why_ended() if error.code in ["cancelled", "failed"] else ""
        return SessionEnded("no_session" if self._closed else "session_expired", why, "open another") if why else error

    def _why_ended(self) -> str:
        return "this program closed the session" if self._closed else ""

    def _follow(self, subject: int, path: bytes, decode: Callable[[Handle], T], absent: T) -> "Watch[T]":
        raise NotImplementedError


class BaseSession(Client):
    _keeper: "BaseKeeper | None" = None

    @classmethod
    def _of_keeper(cls, owned: "Owned") -> Self:
        session = cls.__new__(cls)
        session._handle, session._keeper, _ = owned
        session._members, session._blocks = owned.parent._members, owned.parent._blocks
        return session

    def _open(self) -> Call[Handle]:
        return Call(lib.bramah_open(self._options), itself)

    def _pointer(self) -> Any:
        if self._handle is None:
            raise SessionEnded("no_session", "the session is not open yet", "use `async with`, or await it first")
        return lib.bramah_call_session(self._handle)

    def _close(self) -> Call[None]:
        self._closed = True
        return Call(lib.bramah_close(self._pointer()), nothing, ignore)

    def _why_ended(self) -> str:
        status = self.status
        why = status.why.partition("; ")[0] if status.state == values.State.ENDED else ""
        return (self._keeper and self._keeper._why_ended()) or super()._why_ended() or why

    def _acquiring(self, handle: Handle, path: str) -> Call["Owned"]:
        def explain(call: Handle, error: Error) -> NoReturn:
            if error.code == "timed_out" and self.status.state == values.State.ACTIVE:
                raise LockTimeout("lock_timeout", f"the lock on {path} was not granted in time", "allow more time")
            raise self._reason_of(error)
        return Call(handle, lambda call: Owned(call, self, path), explain)

    def _follow(self, subject: int, path: bytes, decode: Callable[[Handle], T], absent: T) -> "Watch[T]":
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
        self._handle = Call(lib.bramah_keeper_start(self._options), itself).wait()

    def _pointer(self) -> Any:
        if self._closed:
            raise SessionEnded("no_session", "the keeper was closed", "start another")
        return lib.bramah_call_keeper(self._handle)

    def _close(self) -> Call[None]:
        self._closed = True
        return Call(lib.bramah_keeper_stop(lib.bramah_call_keeper(self._handle)), nothing, ignore)

    def _follow(self, subject: int, path: bytes, decode: Callable[[Handle], T], absent: T) -> "Watch[T]":
        return Watch(Call(lib.bramah_keeper_follow(self._pointer(), subject, path), itself).wait(), self, decode, absent)


class Attempts:
    """What Keeper.lead does between two attempts to lead."""

    def __init__(self, keeper: BaseKeeper) -> None:
        self._keeper, self._pause, self._failed_at = keeper, 0.0, 0.0
        self._lock: BaseLock | None = None

    def elected(self, lock: "AnyLock") -> "AnyLock":
        """A leader that has once seen its lock in doubt has begun to stop, so the lock stays lost."""
        self._lock, lock._doubt_is_final = lock, True
        return lock

    def pause_after(self, error: Error) -> float:
        """Returns the seconds until the next attempt. Raises `error` if that would fail again, or is the work's own."""
        lock, self._lock = self._lock, None
        if lock is None:
            final = isinstance(error, (InvalidArgument, WrongType, PermissionDenied, NotFound)) or error.code == "other_permits"
        else:
            final = not lock._lost and not isinstance(error, (LockLost, OutcomeUnknown, Unavailable))
        if final or self._keeper._closed or error.code == "inherited":
            raise error
        log.warning("not the leader: %s", error)
        closely = time.monotonic() - self._failed_at < 3 * max(self._pause, 1)
        self._pause, self._failed_at = min(2 * self._pause, 10) if closely and self._pause else 0.05, time.monotonic()
        return self._pause


class Owned(NamedTuple):
    """What a call has created in a session or a keeper."""
    handle: Handle
    parent: Any
    path: str = ""


class BaseLock(Local):
    _released = True  # The finalizer also runs if the constructor has failed.
    _doubt_is_final = False

    def __init__(self, owned: Owned, *others: object, **options: object) -> None:
        """Session.lock and Session.lead create locks."""
        if not isinstance(owned, Owned):
            raise WrongType("wrong_type", "a Lock cannot be created directly", "call session.lock(path)")
        self._handle, self._session, self.path = owned
        self.fence, self.permit = values.fence(self._handle), values.permit(self._handle)
        self._entered = self._released = self._lost = False

    def __del__(self, exits: Callable[[], bool] = sys.is_finalizing) -> None:
        if not self._released and not exits() and self.held:
            warn_of_drop(f"the lock on {self.path} is released because its Lock was dropped; use a block, or keep it")

    def __repr__(self) -> str:
        return f"<Lock {self.path} fence={self.fence} held={self.held}>"

    @property
    def certain_for(self) -> float:
        """For how many seconds no other session can get the lock, even if the cell stops responding; 0 if it is not held."""
        left: float = 0.0 if self._lost else lib.bramah_lock_certain_for(self._pointer()) / 1e9
        if left == 0 and self._doubt_is_final and not self._released:
            self._lost = True
        return left

    @property
    def held(self) -> bool:
        """Whether this process certainly holds the lock now. False is final, unless the session is only in jeopardy."""
        return self.certain_for > 0

    def _pointer(self) -> Any:
        return lib.bramah_call_lock(self._handle)

    def _release(self, recover: Callable[[Handle, Error], None] | None = None) -> Call[None]:
        self._released = True
        return Call(lib.bramah_lock_release(self._pointer()), nothing, recover)

    def _raise(self, call: Handle, error: Error) -> NoReturn:
        """To a holder, the end of its session and the removal of its file both mean that the lock is lost."""
        lost = (isinstance(error, SessionEnded) and error.code != "inherited") or error.code == "removed"
        raise self._loss(self._session._why_ended() or "its file was removed") if lost else error

    def _loss(self, why: str) -> LockLost:
        return LockLost("lock_lost", f"the lock on {self.path} is lost: {why}", "treat the work done under it as interrupted")

    def _give_up(self) -> LockLost:
        """Releases the lock without waiting, because the cell may be unreachable. Returns the error that says so."""
        why = "this program released it" if self._released else self._session._why_ended()
        why = why or self._session.status.why.partition("; ")[0]
        why = why or ("the cell has not responded in time" if lib.bramah_lock_certain_for(self._pointer()) else
                      "its file was removed, or its lease lapsed")
        self._lost = True
        self._release()
        return self._loss(why)

    def _enter(self) -> None:
        if self._entered:
            raise WrongType("wrong_type", f"this lock on {self.path} was used in a block before", "call session.lock again")
        self._entered = True
        if not self.held:
            raise self._give_up()


class BaseMember(Local):
    _left = True

    def __init__(self, owned: Owned) -> None:
        """Session.join creates members."""
        self._handle, self._session, self.path = owned
        self._left = False
        self._session._members[self._session.id, self.path] = self

    def __del__(self, exits: Callable[[], bool] = sys.is_finalizing) -> None:
        if not self._left and not exits() and not self._session._why_ended():
            warn_of_drop(f"{self.path} is removed because its Member was dropped; use a block, or keep it")

    def _leave(self) -> Call[None]:
        self._left = True
        return Call(lib.bramah_member_leave(lib.bramah_call_member(self._handle)), nothing, ignore)


class Over(Exception):
    """A subscription has no more values."""


class Retry(Exception):
    """A keeper has reported a failure that it will retry."""


class Watch(Generic[T]):
    """The reader's side of a bramah_watch. `absent` is the value for a missing node, and if `lenient` for any failure."""

    def __init__(self, handle: Handle, parent: Client, decode: Callable[[Handle], T], absent: T, lenient: bool = False) -> None:
        self._handle, self._parent, self._decode, self._absent, self._lenient = handle, parent, decode, absent, lenient
        self._version = 0

    def stop(self) -> None:
        self._version = c.LAST
        lib.bramah_watch_stop(lib.bramah_call_watch(self._handle))

    def next(self) -> Call[T]:
        if self._version == c.LAST:
            raise Over
        return Call(lib.bramah_watch_next(lib.bramah_call_watch(self._handle), self._version), self._take, self._recover)

    def _take(self, call: Handle) -> T:
        value = self._decode(call)
        self._version = max(self._version, lib.bramah_call_version(call))
        return value

    def _recover(self, call: Handle, error: Error) -> T:
        version = lib.bramah_call_version(call)
        if version == c.LAST:
            raise Over() if lib.bramah_call_wait(call, 0) == c.Code.CANCELLED else self._parent._reason_of(error)
        self._version = max(self._version, version)
        if isinstance(error, NotFound):
            return self._absent
        log.warning("the keeper will retry: %s", error)
        if self._lenient:
            return self._absent
        raise Retry
