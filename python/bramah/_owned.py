"""What the locks and members of both interfaces have in common: everything that does not wait.

Each keeps the call that owns its C object, and its session, so that the garbage collector ends no session that is in use.
"""
import atexit
import inspect
import sys
import threading
import warnings
import weakref
from collections.abc import Callable
from typing import Any, NamedTuple, NoReturn

from bramah import _arguments as check
from bramah import _values as values
from bramah._call import Call, ignore, nothing
from bramah._errors import Error, LockLost, SessionEnded, WrongType
from bramah._native import Handle, lib

_LOOK_EVERY = 0.05  # A wait for the loss of a lock notices a sudden one, as by a removal, within so many seconds.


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


class Owned(NamedTuple):
    """What a call has created in a session or a keeper."""
    handle: Handle
    parent: Any
    path: str = ""


_locks: "weakref.WeakValueDictionary[int, BaseLock]" = weakref.WeakValueDictionary()


def unreleased_locks() -> list["BaseLock"]:
    """Returns those of this process that the program has neither released, abandoned nor dropped."""
    return [lock for reference in _locks.valuerefs() if (lock := reference()) is not None and not lock._released]


@atexit.register
def _abandon_locks_of_threads() -> None:
    """The interpreter frees all locks when it exits, although daemon threads may run to the very end."""
    if threading.active_count() > 1:
        for lock in unreleased_locks():
            lib.bramah_lock_abandon(lock._pointer())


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
        # Closing sets its flag before it looks for locks, so either it finds this one, or this one sees the flag.
        _locks[id(self)] = self
        if self._session._is_closed():
            self._lost = True
            lib.bramah_lock_release(self._pointer())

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
        """Whether this process certainly holds the lock now. False is final, unless the session is only in jeopardy.

        A lock from `lead` is not held in the last 3 s of an overdue lease, or in its last quarter if that is less.
        """
        return self.certain_for > 0

    def _pause_before_loss(self, before: float) -> float:
        """Returns the seconds until wait_for_loss looks at the lock again, or 0 if its wait is over."""
        check.nanoseconds(before, "before", most=60)
        return max(0.0, min(self.certain_for - before, _LOOK_EVERY))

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

    def _explain_loss(self) -> LockLost:
        why = "this program released it" if self._released else self._session._why_ended()
        status = self._session.status
        why = why or status.why.partition("; ")[0]
        why = why or ("the cell has not responded in time" if status.late or lib.bramah_lock_certain_for(self._pointer()) else
                      "its file was removed, or its lease lapsed")
        return self._loss(why)

    def abandon(self) -> None:
        """Gives the lock up while work under it may still run. Others get it only after `certain_for` and the lock-delay."""
        self._released = True
        lib.bramah_lock_abandon(self._pointer())

    def _give_up(self) -> LockLost:
        """Ends a block whose lock is lost or in doubt, without waiting for the cell. Returns the error that says so."""
        error = self._explain_loss()
        self._lost = True
        self.abandon()
        return error

    def _enter(self) -> None:
        if self._entered:
            raise WrongType("wrong_type", f"this lock on {self.path} was used in a block before", "call session.lock again")
        self._entered = True
        if self._session._is_closed() or not self.held:
            error = self._explain_loss()
            self._lost = True
            self._release()  # No work has begun, so the lock-delay is not needed.
            raise error


class BaseMember(Local):
    _left = True

    def __init__(self, owned: Owned) -> None:
        """Session.join creates members."""
        self._handle, self._session, self.path = owned
        self._left = False

    def __del__(self, exits: Callable[[], bool] = sys.is_finalizing) -> None:
        if not self._left and not exits() and not self._session._why_ended():
            warn_of_drop(f"{self.path} is removed because its Member was dropped; use a block, or keep it")

    def _leave(self) -> Call[None]:
        self._left = True
        return Call(lib.bramah_member_leave(lib.bramah_call_member(self._handle)), nothing, ignore)
