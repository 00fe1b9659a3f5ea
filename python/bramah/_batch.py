"""Batch: several changes that are applied atomically."""
import ctypes
from typing import Any, Self

from bramah import _arguments as check
from bramah import _native as c
from bramah._owned import BaseLock


class Batch:
    """Up to 64 conditions and 64 changes, which Session.commit applies atomically [PML §5.6]. Each method returns the batch.

        session.commit(bramah.Batch().if_held(lock).remove("/ls/local/todo/42").create("/ls/local/done/42"))

    All conditions are evaluated first. If one is false, commit changes nothing and raises Conflict. A file may be changed once.
    """

    def __init__(self) -> None:
        self._steps: list[dict[str, Any]] = []
        self._locks: dict[int, BaseLock] = {}  # The keys are the places of their steps.

    def _step(self, kind: int, path: str = "", contents: check.Bytes = b"", **fields: Any) -> Self:
        data = check.data(contents)
        self._steps.append(dict(fields, kind=kind, path=check.text(path), contents=data, length=len(data)))
        return self

    def _array(self) -> "ctypes.Array[c.Step]":
        steps = (c.Step * len(self._steps))(*[c.Step(ctypes.sizeof(c.Step), **step) for step in self._steps])
        for place, lock in self._locks.items():
            steps[place].lock = lock._pointer()
        return steps

    def if_held(self, lock: BaseLock | str) -> Self:
        """Fences the batch with a Lock or a sequencer. If that is no longer held, commit changes nothing and raises LockLost."""
        if isinstance(lock, str):
            return self._step(c.STEP_IF_HELD, sequencer=check.text(lock, "if_held"))
        if not isinstance(lock, BaseLock):
            raise check.wrong_type("if_held", lock, "pass an acquired Lock or its sequencer, not its fencing token")
        self._locks[len(self._steps)] = lock
        return self._step(c.STEP_IF_HELD)

    def if_absent(self, path: str) -> Self:
        """Requires that the node does not exist."""
        return self._step(c.STEP_IF_ABSENT, path)

    def if_unchanged(self, path: str, generation: int) -> Self:
        """Requires that the file has this generation. If it is missing, commit raises NotFound."""
        return self._step(c.STEP_IF_UNCHANGED, path, generation=check.generation(generation))

    def if_contains(self, path: str, contents: check.Bytes) -> Self:
        """Requires that the file has exactly these contents. If it is missing, commit raises NotFound."""
        return self._step(c.STEP_IF_CONTAINS, path, contents)

    def create(self, path: str, contents: check.Bytes = b"") -> Self:
        """Creates a file, which must not exist."""
        return self._step(c.STEP_CREATE, path, contents)

    def create_directory(self, path: str) -> Self:
        """Creates a directory, which must not exist."""
        return self._step(c.STEP_CREATE_DIRECTORY, path)

    def write(self, path: str, contents: check.Bytes, *, generation: int | None = None) -> Self:
        """Replaces a file's contents, as Session.write does."""
        if generation is None:
            return self._step(c.STEP_WRITE, path, contents)
        return self._step(c.STEP_WRITE, path, contents, flags=c.COMPARE, generation=check.generation(generation))

    def add(self, path: str, delta: int, *, least: int = -2**63, most: int = 2**63 - 1) -> Self:
        """Adds to the decimal integer in a file, as Session.add does."""
        return self._step(c.STEP_ADD, path, flags=c.BOUNDED, delta=check.integer(delta, "delta"),
                          least=check.integer(least, "least"), most=check.integer(most, "most"))

    def remove(self, path: str, *, force: bool = False) -> Self:
        """Removes a file or an empty directory, as Session.remove does. A hold that `if_held` names does not prevent that."""
        return self._step(c.STEP_REMOVE, path, flags=check.flag(force, "force", c.FORCE))

    def otherwise(self) -> Self:
        """Starts the changes that are applied instead if a condition is false. A lost lock refuses these too."""
        return self._step(c.STEP_OTHERWISE)
