"""Releases the lock of a `with` block even if a signal's exception interrupts the Python code of __exit__.

A `with` statement looks up __exit__ before it calls __enter__, and keeps the result until the block is left in any way. That
result carries a guard here, whose finalizer releases the lock. The finalizer runs no Python code, so nothing can interrupt it.
"""
import ctypes
import functools
import weakref
from collections.abc import Callable
from typing import Any

from bramah._native import Handle, lib


class Guard(ctypes.c_void_p):
    """Points to the lock of a block that has begun, or is NULL. Releasing a lock whose hold has ended does nothing."""
    __del__ = property(functools.partial(functools.partial, lib.bramah_lock_release))
    owner: Handle


class GuardedExit:
    """A descriptor that wraps the __exit__ of a lock. The lock's __enter__ has to call `arm`."""

    def __init__(self, method: Callable[..., None]) -> None:
        self._method = method

    def __get__(self, lock: Any, kind: object = None) -> Callable[..., None]:
        if lock is None:
            return self._method
        # The guard is no argument, because the traceback of the exception would keep it.
        bound, guard = functools.partial(self._method, lock), Guard()
        setattr(bound, "guard", guard)
        lock._guard = weakref.ref(guard)
        return bound


def arm(lock: Any) -> None:
    """Hands the lock to the guard of the `with` statement that is entering it, if there is one."""
    guard = lock._guard and lock._guard()
    if guard is not None:
        guard.owner = lock._handle
        guard.value = lock._pointer()
