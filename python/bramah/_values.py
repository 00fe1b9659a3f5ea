"""The results of calls. Each attribute is read from the field of bramah/c.h that has its name."""
import ctypes
import enum
from collections.abc import Callable
from typing import Any, NamedTuple, Protocol, TypeVar, cast

from bramah._native import FIELDS, Handle, lib


class File(NamedTuple):
    """A file's contents. The generation increases with every write, and never repeats; the checksum is XXH3-64."""
    contents: bytes
    generation: int
    checksum: int


class Entry(NamedTuple):
    """One child in a directory listing. The instance distinguishes a node from earlier ones with the same path."""
    name: str
    directory: bool
    ephemeral: bool
    size: int
    generation: int
    instance: int


class DirectoryChanges(NamedTuple):
    """How a directory's listing differs from the one before. A child counts as changed if it was written or replaced."""
    added: list[Entry]
    changed: list[Entry]
    removed: list[str]


class Stat(NamedTuple):
    """A node's metadata, with its lock's state and its ACL names. `written_at` is the log position of the last write."""
    directory: bool
    ephemeral: bool
    size: int
    generation: int
    instance: int
    checksum: int
    children: int
    written_at: int
    holder_count: int
    waiter_count: int
    shared: bool
    fence: int
    permits: int
    acl_read: str
    acl_write: str
    acl_change: str
    acl_generation: int


class Leader(NamedTuple):
    """The address that a lock's holder has published, and its fencing token."""
    address: str
    fence: int


class State(enum.Enum):
    """In JEOPARDY the lease has expired: locks are not held and calls wait, but the session may recover [Chubby §2.8]."""
    ENDED = 0
    ACTIVE = 1
    JEOPARDY = 2


class Status(NamedTuple):
    """A session's state, the seconds for which it stays active or may recover, the cause of any trouble, and its lease."""
    state: State
    left: float
    why: str
    late: bool
    lease: float


class LockParty(NamedTuple):
    """A session that holds a lock or waits for it, since `age` seconds. The age is negative if it is unknown."""
    session: str
    principal: str
    shared: bool
    fence: int
    permit: int
    age: float
    address: str
    process_id: int


class LockInfo(NamedTuple):
    """A lock with its remaining lock-delay, and its first 100 holders and waiters."""
    path: str
    permits: int
    holder_count: int
    waiter_count: int
    delay: float
    holders: list[LockParty]
    waiters: list[LockParty]


class Change(NamedTuple):
    """The result of one change of a batch: the generation that it wrote, and the sum if it was an addition."""
    generation: int
    value: int
    instance: int


class BatchResult(NamedTuple):
    """The changes that a batch has applied, in order. `otherwise` is true if they are those after Batch.otherwise."""
    otherwise: bool
    changes: list[Change]


class TreeAclResult(NamedTuple):
    """The numbers of nodes below the top that were changed and left out, and the top's new ACL generation."""
    changed: int
    skipped: int
    acl_generation: int


Record = TypeVar("Record", covariant=True)
Reader = Callable[[Handle, int, int], Any]


class Decoder(Protocol[Record]):
    def __call__(self, call: Handle, row: int = 0) -> Record: ...


def _bytes(call: Handle, row: int, field: int) -> bytes:
    length = ctypes.c_size_t()
    contents: bytes = lib.bramah_call_bytes(call, row, field, length)[:length.value]
    return contents


def _signed(call: Handle, row: int, field: int) -> int:
    return ctypes.c_int64(lib.bramah_call_number(call, row, field)).value


_READERS: dict[object, Reader] = {
    int: lib.bramah_call_number,
    bytes: _bytes,
    str: lambda *place: _bytes(*place).decode(errors="replace"),
    bool: lambda *place: lib.bramah_call_number(*place) != 0,
    float: lambda *place: _signed(*place) / 1e9,
    State: lambda *place: State(lib.bramah_call_number(*place)),
    list[LockParty]: lambda *place: [],
}


def _reader(name: str, kind: object) -> tuple[Reader, int]:
    return _signed if name == "value" else _READERS[kind], FIELDS.get(name, 0)


def one(record: Callable[..., Record]) -> Decoder[Record]:
    """Returns the decoder of a row that has the attributes of `record`."""
    readers = [_reader(name, kind) for name, kind in record.__annotations__.items()]
    return lambda call, row=0: record(*[read(call, row, number) for read, number in readers])


def every(decode: Decoder[Record]) -> Callable[[Handle], list[Record]]:
    return lambda call: [decode(call, row) for row in range(lib.bramah_call_rows(call))]


def field(kind: type[Record], name: str) -> Decoder[Record]:
    """Returns the decoder of a single field."""
    read, number = _reader(name, kind)
    return lambda call, row=0: cast(Record, read(call, row, number))


file, stat, leader, status = one(File), one(Stat), one(Leader), one(Status)
generation, value, fence, permit = (field(int, name) for name in ["generation", "value", "fence", "permit"])


def _numbers(call: Handle, name: str) -> list[int]:
    column = (ctypes.c_uint64 * lib.bramah_call_rows(call))()
    lib.bramah_call_numbers(call, FIELDS[name], column)
    return list(column[:])


def _texts(call: Handle, name: str) -> list[str]:
    column = ctypes.create_string_buffer(lib.bramah_call_texts(call, FIELDS[name], None, 0))
    lib.bramah_call_texts(call, FIELDS[name], column, len(column))
    return column.raw.decode(errors="replace").split("\0")[:-1]


def entries(call: Handle) -> list[Entry]:
    """Decodes by columns, because a directory may be large."""
    flags = [map(bool, _numbers(call, name)) for name in ["directory", "ephemeral"]]
    numbers = [_numbers(call, name) for name in ["size", "generation", "instance"]]
    return list(map(Entry._make, zip(_texts(call, "name"), *flags, *numbers)))


def directory_changes(call: Handle) -> DirectoryChanges:
    changes = DirectoryChanges([], [], [])
    for entry, is_added in zip(entries(call), _numbers(call, "added")):
        if entry.instance == 0:
            changes.removed.append(entry.name)
        else:
            (changes.added if is_added else changes.changed).append(entry)
    return changes


def locks(call: Handle) -> list[LockInfo]:
    found: list[LockInfo] = []
    path, waits, info, party = field(str, "path"), field(bool, "waits"), one(LockInfo), one(LockParty)
    for row in range(lib.bramah_call_rows(call)):
        if path(call, row):
            found.append(info(call, row))
        else:
            (found[-1].waiters if waits(call, row) else found[-1].holders).append(party(call, row))
    return found


def batch_result(call: Handle) -> BatchResult:
    return BatchResult(field(bool, "otherwise")(call), every(one(Change))(call))


def tree_acl_result(call: Handle) -> TreeAclResult:
    return TreeAclResult(*(field(int, name)(call) for name in ["value", "skipped", "acl_generation"]))
