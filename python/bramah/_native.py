"""Loads libbramah-c, and declares what bramah/c.h declares."""
import ctypes
import enum
import functools
import os
from ctypes import POINTER, c_char_p, c_int, c_int64, c_size_t, c_uint64, c_void_p
from typing import Any

FOREVER = 2**63 - 1
LAST = 2**64 - 1

PENDING, OK = -1, 0
CACHE, ONLY_STALE, FORMER_IS_GONE, SHARED, TRY, EPHEMERAL, PARENTS, STALE, COMPARE, BOUNDED = (1 << bit for bit in range(10))
FORCE, FENCED, REPLACE_SHARED, KEEP_RESTRICTED, SKIP_DENIED = (1 << bit for bit in range(10, 15))
FOLLOW_FILE, FOLLOW_DIRECTORY, FOLLOW_LEADER, FOLLOW_STATE, FOLLOW_CHANGES = range(1, 6)
(STEP_IF_HELD, STEP_IF_ABSENT, STEP_IF_UNCHANGED, STEP_IF_CONTAINS, STEP_CREATE, STEP_CREATE_DIRECTORY, STEP_WRITE, STEP_ADD,
 STEP_REMOVE, STEP_OTHERWISE) = range(1, 11)

FIELDS = {name: number for number, name in enumerate(start=1, iterable="""
    contents generation checksum name directory ephemeral size instance children holder_count waiter_count shared fence permit
    permits acl_read acl_write acl_change acl_generation written_at value otherwise sequencer address state left why late lease
    session token cell_id path delay principal waits age process_id added skipped""".split())}


class Code(enum.IntEnum):
    """The status of a failed call."""
    CANCELLED = 1
    INVALID_ARGUMENT = 3
    DEADLINE_EXCEEDED = 4
    NOT_FOUND = 5
    ALREADY_EXISTS = 6
    PERMISSION_DENIED = 7
    FAILED_PRECONDITION = 9
    UNAVAILABLE = 14


def _fields(kind: Any, names: str) -> list[tuple[str, Any]]:
    return [(name, kind) for name in names.split()]


_HEAD = [*_fields(c_size_t, "size"), *_fields(c_uint64, "flags")]


class Options(ctypes.Structure):
    _fields_ = [*_HEAD, *_fields(c_char_p, "endpoints proxies principal tls cell cell_id takes_over"),
                *_fields(c_int64, "timeout open_timeout lease")]


class LockOptions(ctypes.Structure):
    _fields_ = [*_HEAD, ("permits", c_uint64), *_fields(c_int64, "lock_delay timeout")]


class WriteOptions(ctypes.Structure):
    _fields_ = [*_HEAD, ("generation", c_uint64)]


class TreeAcl(ctypes.Structure):
    _fields_ = [*_HEAD, *_fields(c_char_p, "read write change"), ("generation", c_uint64)]


class Step(ctypes.Structure):
    _fields_ = [*_HEAD, ("kind", c_uint64), *_fields(c_char_p, "path contents"), ("length", c_size_t), ("generation", c_uint64),
                *_fields(c_int64, "delta least most"), ("lock", c_void_p), ("sequencer", c_char_p)]


def _load() -> ctypes.PyDLL:
    bundled = os.path.join(os.path.dirname(__file__), "lib", "libbramah-c.so.1")
    # The library would crash if it bound to another Protocol Buffers. Sanitizers reject RTLD_DEEPBIND, so it is not the default.
    clashes = hasattr(ctypes.CDLL(None), "_ZN6google8protobuf23ShutdownProtobufLibraryEv")
    try:
        return ctypes.PyDLL(bundled if os.path.exists(bundled) else "libbramah-c.so.1", os.RTLD_DEEPBIND if clashes else 0)
    except OSError as error:
        raise ImportError(f"cannot load Bramah's C library: {error}; install the wheel or libbramah-c1") from None


# Its functions keep the GIL, because they do not block. Only `wait` releases it.
lib = _load()
lib.bramah_call_clear.argtypes = [POINTER(c_void_p)]
lib.bramah_call_clear.restype = None


class Handle(c_void_p):
    """Owns a bramah_call, and with it the call's result.

    ctypes creates it, and its finalizer runs no Python code, so a KeyboardInterrupt can neither leak the call nor get lost.
    """
    __del__ = property(functools.partial(functools.partial, lib.bramah_call_clear))


wait = ctypes.CFUNCTYPE(c_int, c_void_p, c_int64)(("bramah_call_wait", lib))

_OBJECT, _TEXT, _BYTES = [c_void_p], [c_void_p, c_char_p], [c_char_p, c_size_t]
_PROTOTYPES: list[tuple[Any, str, list[Any]]] = [
    (c_int, "call_wait", [c_void_p, c_int64]),
    (c_int, "call_notify", [c_void_p, c_void_p, c_uint64]),
    (c_int, "call_outcome_unknown queue_fd", _OBJECT),
    (c_char_p, "call_word call_cause call_remedy", _OBJECT),
    (c_size_t, "call_rows", _OBJECT),
    (c_uint64, "call_version queue_next", _OBJECT),
    (c_uint64, "call_number", [c_void_p, c_size_t, c_int]),
    (POINTER(ctypes.c_char), "call_bytes", [c_void_p, c_size_t, c_int, POINTER(c_size_t)]),
    (None, "call_numbers", [c_void_p, c_int, POINTER(c_uint64)]),
    (c_size_t, "call_texts", [c_void_p, c_int, c_char_p, c_size_t]),
    (c_void_p, "call_session call_lock call_member call_watch call_keeper", _OBJECT),
    (c_void_p, "queue_new", []),
    (None, "queue_free watch_stop", _OBJECT),
    (c_int64, "lock_certain_for", _OBJECT),
    (Handle, "open keeper_start", [POINTER(Options)]),
    (Handle, "close abandon status keeper_session keeper_stop member_leave", _OBJECT),
    (Handle, "lock_sequencer lock_release lock_abandon", _OBJECT),
    (Handle, "check list_locks make_directories", _TEXT),
    (Handle, "read stat list", [*_TEXT, c_uint64]),
    (Handle, "remove_with", [*_TEXT, c_uint64, c_uint64]),
    (Handle, "remove_tree_with", [*_TEXT, c_uint64, c_char_p]),
    (Handle, "set_tree_acl", [*_TEXT, POINTER(TreeAcl)]),
    (Handle, "acquire", [*_TEXT, POINTER(LockOptions)]),
    (Handle, "lead", [*_TEXT, c_char_p, POINTER(LockOptions)]),
    (Handle, "lock_warn_before", [c_void_p, c_int64]),
    (Handle, "lock_write", [c_void_p, *_BYTES]),
    (Handle, "write", [*_TEXT, *_BYTES, POINTER(WriteOptions)]),
    (Handle, "add", [*_TEXT, c_int64, c_int64, c_int64]),
    (Handle, "commit", [c_void_p, POINTER(Step), c_size_t]),
    (Handle, "follow keeper_follow", [c_void_p, c_int, c_char_p]),
    (Handle, "watch_next", [c_void_p, c_uint64]),
    (Handle, "join keeper_join", [*_TEXT, c_char_p, *_BYTES]),
]
for _result, _names, _arguments in _PROTOTYPES:
    for _name in _names.split():
        _function = getattr(lib, "bramah_" + _name)
        _function.restype, _function.argtypes = _result, _arguments
