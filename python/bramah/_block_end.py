"""Ends the hold of a `with` block before any Python code runs, so that the exception of a signal handler cannot prevent that.

A `with` statement looks up __exit__ before its block begins, and calls the result when the block is left in any way. That result
is a C function here. ctypes calls the lock's Python code only afterwards, as the function's `errcheck`.
"""
import ctypes
import functools
from collections.abc import Callable
from typing import Any

from bramah._native import Handle, lib


def _after_end(call: Any, function: object, arguments: tuple[Any, ...]) -> Any:
    _, lock, kind, *_ = arguments
    lock._after_block(call, has_raised=kind is not None)


# The C function takes only the pointer. The Lock and the three arguments of __exit__ are for `errcheck`.
_end = ctypes.PYFUNCTYPE(Handle, ctypes.c_void_p, *[ctypes.py_object] * 4)(("bramah_lock_end", lib))
_end.errcheck = _after_end


class BlockEnd:
    """The descriptor that is the __exit__ of a lock."""

    def __get__(self, lock: Any, kind: object = None) -> Callable[..., Any]:
        if lock is None:  # ExitStack looks it up in the class.
            return lambda lock, *failure: self.__get__(lock)(*failure)
        return functools.partial(_end, lock._pointer(), lock)
