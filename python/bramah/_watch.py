"""The reader's side of a bramah_watch, for the subscriptions of both interfaces."""
import logging
from collections.abc import Callable
from typing import Generic, TypeVar

from bramah import _native as c
from bramah._call import Call
from bramah._errors import Error, NotFound
from bramah._native import Handle, lib

T = TypeVar("T")


class Over(Exception):
    """A subscription has no more values."""


class Retry(Exception):
    """A keeper has reported a failure that it will retry."""


class Watch(Generic[T]):
    """`absent` is the value for a missing node, and if `lenient` for any failure.

    `source` is the session or the keeper, which the watch keeps alive.
    """

    def __init__(self, handle: Handle, source: object, decode: Callable[[Handle], T], absent: T, lenient: bool = False) -> None:
        self._handle, self._source, self._decode, self._absent, self._lenient = handle, source, decode, absent, lenient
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
            raise Over() if lib.bramah_call_wait(call, 0) == c.Code.CANCELLED else error
        self._version = max(self._version, version)
        if isinstance(error, NotFound):
            return self._absent
        logging.getLogger("bramah").warning("the keeper will retry: %s", error)
        if self._lenient:
            return self._absent
        raise Retry
