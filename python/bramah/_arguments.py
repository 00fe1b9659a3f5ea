"""Converts the arguments of programs. ctypes alone would wrap a large number, and cut a string at its first NUL."""
import inspect
import math
from collections.abc import Sequence

from bramah._errors import InvalidArgument, WrongType
from bramah._native import FOREVER

Bytes = bytes | bytearray | memoryview


def wrong_type(name: str, value: object, remedy: str) -> WrongType:
    if inspect.isawaitable(value) and name != "work":
        remedy = "await it first"
    return WrongType("wrong_type", f"`{name}` is {'None' if value is None else 'of type ' + type(value).__name__}", remedy)


def text(value: object, name: str = "path") -> bytes:
    if not isinstance(value, str):
        raise wrong_type(name, value, "pass a str")
    try:
        if "\0" not in value:
            return value.encode()
    except UnicodeEncodeError:
        pass
    raise InvalidArgument("bad_path" if name == "path" else "bad_option", f"`{name}` has a NUL or a lone surrogate", "remove it")


def texts(value: object, name: str) -> bytes | None:
    """Joins a list with commas. None stands for the default."""
    if value is None:
        return None
    if isinstance(value, (bytes, bytearray)) or not isinstance(value, Sequence):
        raise wrong_type(name, value, "pass a str, or a list of them")
    joined = text(value, name) if isinstance(value, str) else b",".join(text(item, name) for item in value)
    if not joined and name == "endpoints":  # An empty setting must not select the cell of the environment.
        raise InvalidArgument("no_endpoints", "`endpoints` is empty", "pass host:port, or None for $BRAMAH_ENDPOINTS")
    return joined


def data(value: object) -> bytes:
    if not isinstance(value, (bytes, bytearray, memoryview)):
        raise wrong_type("contents", value, "pass bytes, such as text.encode()")
    return bytes(value)


def integer(value: object, name: str, least: int = -2**63, most: int = 2**63 - 1) -> int:
    if not isinstance(value, int) or isinstance(value, bool):
        raise wrong_type(name, value, "pass an int")
    if not least <= value <= most:
        raise InvalidArgument("bad_option", f"`{name}` is out of range", f"pass a number from {least} to {most}")
    return value


def generation(value: object) -> int:
    return integer(value, "generation", 0, 2**64 - 1)


def flag(value: object, name: str, bit: int) -> int:
    if not isinstance(value, bool):
        raise wrong_type(name, value, "pass True or False")
    return bit if value else 0


def nanoseconds(seconds: object, name: str, most: float = math.inf) -> int:
    """None means no limit, unless there is a `most`. Only zero gives zero."""
    if seconds is None and most == math.inf:
        return FOREVER
    if not isinstance(seconds, (int, float)) or isinstance(seconds, bool):
        raise wrong_type(name, seconds, "pass a number of seconds")
    if not 0 <= seconds <= most:
        remedy = "pass zero or more seconds" if most == math.inf else f"pass 0 to {most} seconds"
        raise InvalidArgument("bad_option", f"`{name}` is {seconds}", remedy)
    return FOREVER if seconds > 9e9 else max(int(seconds * 1e9), int(seconds > 0))
