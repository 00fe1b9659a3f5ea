"""The methods of sessions, locks and keepers. Each starts its call, and leaves the waiting to the public classes."""
import ctypes
import enum

from bramah import _arguments as check
from bramah import _native as c
from bramah import _values as values
from bramah._batch import Batch
from bramah._call import Call, itself, nothing
from bramah._clients import BaseKeeper, BaseSession, Client
from bramah._errors import Error, InvalidArgument
from bramah._native import Handle, lib
from bramah._owned import BaseLock, Owned
from bramah._watch import Watch


class _Unfenced(enum.Enum):
    """The default of `if_held`. It is not None, so that os.environ.get("BRAMAH_SEQUENCER") cannot give an unfenced write."""
    UNFENCED = 0


_Fence = BaseLock | str | _Unfenced


def _lock_options(flags: int, permits: int, lock_delay: float, timeout: float | None, ephemeral: bool,
                  parents: bool) -> c.LockOptions:
    wait = check.nanoseconds(timeout, "timeout")
    flags |= check.flag(ephemeral, "ephemeral", c.EPHEMERAL) | check.flag(parents, "parents", c.PARENTS)
    return c.LockOptions(ctypes.sizeof(c.LockOptions), flags | (0 if wait else c.TRY), check.integer(permits, "permits", 1, 1024),
                         check.nanoseconds(lock_delay, "lock_delay", most=60), wait)


def lock(self: BaseSession, path: str, *, timeout: float | None = None, shared: bool = False, permits: int = 1,
         lock_delay: float = 0, ephemeral: bool = False, parents: bool = False) -> Call[Owned]:
    """Acquires the lock on `path`, creating its file if needed. Waiters are served in order. Locks are not re-entrant.

    timeout: how long to wait before raising LockTimeout. None means no limit, and 0 succeeds only if the lock is free.
        Any other value includes two round trips to the cell.
    shared: acquire it as one of any number of readers.
    permits: the number of simultaneous holders of a semaphore. It is fixed when the file is created.
    lock_delay: how long the lock stays unavailable after this session is lost; at most 60 s [Chubby §2.4].
    ephemeral: let the cell remove a new file when nobody uses it.
    parents: create missing parent directories.
    """
    options = _lock_options(check.flag(shared, "shared", c.SHARED), permits, lock_delay, timeout, ephemeral, parents)
    return Call(lib.bramah_acquire(self._pointer(), check.text(path), options), lambda call: Owned(call, self, path))


def lead(self: BaseSession, path: str, address: str, *, timeout: float | None = None, lock_delay: float = 0,
         ephemeral: bool = False, parents: bool = False) -> Call[Owned]:
    """Acquires an exclusive lock as `lock` does, and writes `address` to its file, where `follow_leader` finds it.

    The lock stops being `held` a little before it can be lost, so that the leader has time to stop.
    """
    options = _lock_options(0, 1, lock_delay, timeout, ephemeral, parents)
    handle = lib.bramah_lead(self._pointer(), check.text(path), check.text(address, "address"), options)
    return Call(handle, lambda call: Owned(call, self, path))


def check_sequencer(self: BaseSession, sequencer: str) -> Call[None]:
    """Raises LockLost unless the lock is still held as the sequencer states, and InvalidArgument if that is forged."""
    return Call(lib.bramah_check(self._pointer(), check.text(sequencer, "sequencer")), nothing)


def list_locks(self: BaseSession, path: str = "/ls/local") -> Call[list[values.LockInfo]]:
    """Lists the locks at or below `path` that are held, waited for or delayed."""
    return Call(lib.bramah_list_locks(self._pointer(), check.text(path)), values.locks)


def read(self: BaseSession, path: str, *, stale: bool = False) -> Call[values.File]:
    """Reads a file, or raises NotFound. With `stale`, any replica may respond, with a result that may be out of date."""
    return Call(lib.bramah_read(self._pointer(), check.text(path), check.flag(stale, "stale", c.STALE)), values.file)


def stat(self: BaseSession, path: str, *, stale: bool = False) -> Call[values.Stat]:
    """Returns a node's metadata, or raises NotFound."""
    return Call(lib.bramah_stat(self._pointer(), check.text(path), check.flag(stale, "stale", c.STALE)), values.stat)


def exists(self: BaseSession, path: str, *, stale: bool = False) -> Call[bool]:
    """Returns whether there is a file or a directory at `path`."""
    def absent(call: Handle, error: Error) -> bool:
        if error.code not in ["not_found", "not_a_directory"]:
            raise error
        return False
    return Call(lib.bramah_stat(self._pointer(), check.text(path), check.flag(stale, "stale", c.STALE)), lambda _: True, absent)


def list_directory(self: BaseSession, path: str, *, stale: bool = False) -> Call[list[values.Entry]]:
    """Lists a directory, sorted by name, or raises NotFound."""
    return Call(lib.bramah_list(self._pointer(), check.text(path), check.flag(stale, "stale", c.STALE)), values.entries)


def _commit(session: BaseSession, batch: Batch) -> Handle:
    steps = batch._array()
    handle: Handle = lib.bramah_commit(session._pointer(), steps, len(steps))
    return handle


def write(self: BaseSession, path: str, contents: check.Bytes, *, if_held: _Fence = _Unfenced.UNFENCED,
          generation: int | None = None, parents: bool = False) -> Call[int]:
    """Replaces a file's contents, at most 256 KiB, creating the file if needed. Returns its new generation.

    if_held: a Lock or a sequencer. If that is no longer held, the cell writes nothing, and LockLost is raised.
    generation: write only if the file has this generation, and raise Conflict otherwise.
    parents: create missing parent directories; not with `if_held`.
    """
    flags, data = check.flag(parents, "parents", c.PARENTS), check.data(contents)
    if if_held is not _Unfenced.UNFENCED:
        if parents:
            raise InvalidArgument("bad_option", "a fenced write cannot create parent directories", "call make_directories first")
        return Call(_commit(self, Batch().if_held(if_held).write(path, data, generation=generation)), values.generation)
    options = c.WriteOptions(ctypes.sizeof(c.WriteOptions), flags)
    if generation is not None:
        options.flags, options.generation = flags | c.COMPARE, check.generation(generation)
    return Call(lib.bramah_write(self._pointer(), check.text(path), data, len(data), options), values.generation)


def add(self: BaseSession, path: str, delta: int, *, if_held: _Fence = _Unfenced.UNFENCED, least: int = -2**63,
        most: int = 2**63 - 1) -> Call[int]:
    """Atomically adds to the decimal integer in a file, which starts at 0, and returns the sum. See `write` for `if_held`.

    If the sum would not be from `least` to `most`, it changes nothing and raises an Error with the code "out_of_bounds".
    """
    if if_held is not _Unfenced.UNFENCED:
        return Call(_commit(self, Batch().if_held(if_held).add(path, delta, least=least, most=most)), values.value)
    return Call(lib.bramah_add(self._pointer(), check.text(path), check.integer(delta, "delta"), check.integer(least, "least"),
                               check.integer(most, "most")), values.value)


def remove(self: BaseSession, path: str, *, if_held: _Fence = _Unfenced.UNFENCED, generation: int | None = None,
           force: bool = False) -> Call[None]:
    """Removes a file or an empty directory, or raises NotFound. See `write` for `if_held` and `generation`.

    force: remove it even if another session holds its lock. Otherwise that raises Conflict.

    The holder of a removed lock loses it, and the path cannot be locked for the holder's lease and the lock-delay.
    """
    if if_held is not _Unfenced.UNFENCED:
        batch = Batch().if_held(if_held).remove(path, force=force)
        return Call(_commit(self, batch if generation is None else batch.if_unchanged(path, generation)), nothing)
    flags = check.flag(force, "force", c.FORCE) | (0 if generation is None else c.COMPARE)
    expected = 0 if generation is None else check.generation(generation)
    return Call(lib.bramah_remove_with(self._pointer(), check.text(path), flags, expected), nothing)


def make_directories(self: BaseSession, path: str) -> Call[None]:
    """Creates a directory and its missing parents. It succeeds if the directory exists."""
    return Call(lib.bramah_make_directories(self._pointer(), check.text(path)), nothing)


def remove_tree(self: BaseSession, path: str, *, if_held: str | _Unfenced = _Unfenced.UNFENCED, force: bool = False) -> Call[int]:
    """Removes a directory other than the root and everything below it, one by one. Returns their number.

    if_held: a sequencer, which fences each removal.
    force: also remove nodes whose locks other sessions hold. Otherwise such a node raises Conflict.
    """
    flags = check.flag(force, "force", c.FORCE)
    if if_held is _Unfenced.UNFENCED:
        return Call(lib.bramah_remove_tree_with(self._pointer(), check.text(path), flags, None), values.value)
    if not isinstance(if_held, str):
        raise check.wrong_type("if_held", if_held, "pass lock.sequencer()")
    sequencer = check.text(if_held, "if_held")
    return Call(lib.bramah_remove_tree_with(self._pointer(), check.text(path), flags | c.FENCED, sequencer), values.value)


def set_tree_acl(self: BaseSession, path: str, *, read: str | None = None, write: str | None = None, change: str | None = None,
                 replace_shared: bool = False, keep_restricted: bool = False, skip_denied: bool = False,
                 generation: int | None = None) -> Call[values.TreeAclResult]:
    """Gives ACL names to a node and to every node below it.

    After an error, the same call without `generation` finishes the work. Unlike `bramah acl`, it neither checks that the caller
    keeps its rights, nor that others cannot edit the lists in the directory `acl`.

    read, write, change: the new names. None leaves a name as it is.
    replace_shared, keep_restricted: a node below that has another name than "everyone" gets the new one, or keeps its own.
        Without either, such a node raises an Error with the code "shared_acl" before anything is changed.
    skip_denied: leave out the nodes below whose ACL this session may not change. Otherwise they raise PermissionDenied.
    generation: change nothing, and raise Conflict, unless the top has this ACL generation.
    """
    flags = (check.flag(replace_shared, "replace_shared", c.REPLACE_SHARED) |
             check.flag(keep_restricted, "keep_restricted", c.KEEP_RESTRICTED) |
             check.flag(skip_denied, "skip_denied", c.SKIP_DENIED))
    names = {right: None if name is None else check.text(name, right)
             for right, name in [("read", read), ("write", write), ("change", change)]}
    acl = c.TreeAcl(ctypes.sizeof(c.TreeAcl), flags, **names)
    if generation is not None:
        acl.flags, acl.generation = flags | c.COMPARE, check.generation(generation)
    return Call(lib.bramah_set_tree_acl(self._pointer(), check.text(path), acl), values.tree_acl_result)


def commit(self: BaseSession, batch: Batch) -> Call[values.BatchResult]:
    """Applies a Batch atomically. An error names the condition or the change that has failed."""
    if not isinstance(batch, Batch):
        raise check.wrong_type("batch", batch, "pass a bramah.Batch")
    return Call(_commit(self, batch), values.batch_result)


def _member(directory: str, name: str, contents: check.Bytes) -> tuple[bytes, bytes, bytes, int]:
    data = check.data(contents)
    return check.text(directory), check.text(name, "name"), data, len(data)


def join(self: BaseSession, directory: str, name: str, contents: check.Bytes = b"") -> Call[Owned]:
    """Joins a group by creating the file `name` in `directory`. Raises AlreadyExists if another member has that name."""
    arguments, path = _member(directory, name, contents), f"{directory}/{name}"
    return Call(lib.bramah_join(self._pointer(), *arguments), lambda call: Owned(call, self, path))


def keep_joining(self: BaseKeeper, directory: str, name: str, contents: check.Bytes = b"") -> Watch[bool]:
    """Joins a group in every session until the subscription is closed. Its values say whether the member's file exists."""
    handle = Call(lib.bramah_keeper_join(self._pointer(), *_member(directory, name, contents)), itself).wait()
    return Watch(handle, self, lambda call: True, False, lenient=True)


def current_session(self: BaseKeeper) -> Call[Owned]:
    """Returns the current session, which only the keeper closes. Without one, it raises Unavailable after `timeout`."""
    return Call(lib.bramah_keeper_session(self._pointer()), lambda call: Owned(call, self))


def follow(self: Client, path: str) -> Watch[values.File | None]:
    """Subscribes to a file. The values are its current contents and those after each change; None while it is missing."""
    return self._follow(c.FOLLOW_FILE, check.text(path), values.file, None)


def follow_directory(self: Client, path: str) -> Watch[list[values.Entry] | None]:
    """Subscribes to a directory's listing, such as the members of a group; None while it is missing."""
    return self._follow(c.FOLLOW_DIRECTORY, check.text(path), values.entries, None)


def follow_changes(self: Client, path: str) -> Watch[values.DirectoryChanges]:
    """Subscribes to the changes of a directory's listing. The first value adds all children; a missing directory has none."""
    return self._follow(c.FOLLOW_CHANGES, check.text(path), values.directory_changes, values.DirectoryChanges([], [], []))


def follow_leader(self: Client, path: str) -> Watch[values.Leader | None]:
    """Subscribes to an election's leader; None while there is none."""
    return self._follow(c.FOLLOW_LEADER, check.text(path), values.leader, None)


def follow_state(self: Client) -> Watch[values.Status]:
    """Subscribes to the session's status, which reports jeopardy and expiry."""
    ended = values.Status(values.State.ENDED, 0, "", False, 0)
    return self._follow(c.FOLLOW_STATE, b"", values.status, ended)


def write_lock_file(self: BaseLock, contents: check.Bytes) -> Call[None]:
    """Replaces the contents of the lock's own file. Fails if the lock was released or lost."""
    data = check.data(contents)
    return Call(lib.bramah_lock_write(self._pointer(), data, len(data)), nothing, self._raise)


def sequencer(self: BaseLock) -> Call[str]:
    """Returns a string that identifies this acquisition. Another process can pass it to `check`, or as `if_held`."""
    return Call(lib.bramah_lock_sequencer(self._pointer()), values.field(str, "sequencer"), self._raise)


def release(self: BaseLock) -> Call[None]:
    """Releases the lock and waits for the cell to confirm. Fails if it was already released or lost."""
    return self._release(self._raise)
