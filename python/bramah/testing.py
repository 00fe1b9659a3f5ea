"""A real cell of local processes for tests, with faults. It needs the `bramah` program, which the wheel does not contain."""
import json
import os
import shlex
import shutil
import subprocess
import tempfile
import weakref
from collections.abc import Iterable, Sequence
from typing import Any, Self

from bramah._errors import Error, Unavailable, WrongType

__all__ = ["Cell"]


def _run(program: str, *arguments: object) -> str:
    # The user's own cell, certificate and output format must not reach this one.
    environment = {name: value for name, value in os.environ.items() if not name.startswith("BRAMAH_")}
    done = subprocess.run([program, "--timeout", "60s", *map(str, arguments)], env=environment, stdin=subprocess.DEVNULL,
                          capture_output=True, text=True)
    if done.returncode != 0:
        code, _, rest = (done.stderr.strip().splitlines() or [""])[-1].removeprefix("bramah: ").partition(": ")
        cause, _, remedy = rest.partition("; ")
        raise Error(code or "failed", cause or f"{program} exited with {done.returncode}", remedy)
    return done.stdout


# Waits for a line or for the end of its input, which comes with the end of this process, however that ends.
_REMOVER = 'read -r line; "$0" cell down --dir "$1"; rm -rf "$1"'


def _remove(remover: "subprocess.Popen[bytes]", owner: int) -> None:
    if os.getpid() == owner:  # The child of a fork leaves its parent's cell alone.
        remover.communicate(b"\n")


class Cell:
    """Starts a cell with `bramah cell up`, and returns once it has a master. Its block, `close` or the end of this process
    stops it and deletes its data.

        with bramah.testing.Cell() as cell, bramah.Session(cell.endpoints) as session:
            cell.kill(cell.master())

    Replicas are numbered from 1. `program` is the name or the path of `bramah`, and `options` go to every `bramah server`.
    `endpoints` is for Session, and `environment` has the variables for other processes.
    """

    def __init__(self, replicas: int = 3, *, program: str | os.PathLike[str] = "bramah", options: Sequence[str] = ()) -> None:
        if isinstance(options, str):
            raise WrongType("wrong_type", "`options` is a str", "pass a list of words")
        found = shutil.which(program)
        if found is None:
            raise Error("no_program", f"there is no program '{program}'", "install the package bramah, or pass `program`")
        self._program, self._replicas = os.path.abspath(found), replicas
        self._directory = tempfile.mkdtemp(prefix="bramah-cell-")
        remover = subprocess.Popen(["/bin/sh", "-c", _REMOVER, self._program, self._directory], stdin=subprocess.PIPE,
                                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, start_new_session=True)
        self._remove = weakref.finalize(self, _remove, remover, os.getpid())
        lines = self._control("up", "--detach", "-n", replicas, *(["--", *options] if options else []))
        self.environment = dict(word.split("=", 1) for word in shlex.split(lines) if "=" in word)
        self.endpoints = self.environment["BRAMAH_ENDPOINTS"]

    def _control(self, command: str, *arguments: object) -> str:
        if not self._remove.alive:
            raise Error("closed", "the cell was closed", "start another")
        return _run(self._program, "cell", command, "--dir", self._directory, *arguments)

    def _status(self) -> Any:
        return json.loads(self._control("status", "-o", "json"))

    def master(self) -> int:
        """Returns the number of the replica that is the master now. Raises Unavailable if there is none."""
        if master := self._status()["master"]:
            return int(master)
        raise Unavailable("unavailable", "the cell has no master now", "wait for one, for example by opening a session")

    def kill(self, *replicas: int) -> None:
        """Kills these replicas, or all of them. They stay down until `resume`."""
        self._control_each("kill", replicas, ["running", "paused"])

    def pause(self, *replicas: int) -> None:
        """Suspends these replicas, or all that run."""
        self._control_each("pause", replicas, ["running"])

    def resume(self, *replicas: int) -> None:
        """Resumes or restarts these replicas, or all that do not run."""
        self._control_each("resume", replicas, ["paused", "down"])

    def _control_each(self, command: str, replicas: Sequence[int], states: list[str]) -> None:
        for replica in replicas or [each["id"] for each in self._status()["replicas"] if each["state"] in states]:
            self._control(command, replica)

    def partition(self, *groups: Iterable[int]) -> None:
        """Isolates groups of replicas, such as [1] and [2, 3]; by default each from all others. Clients still reach them."""
        isolated = groups or [[replica] for replica in range(1, self._replicas + 1)]
        self._control("partition", *(",".join(map(str, group)) for group in isolated))

    def heal(self) -> None:
        """Ends the partition."""
        self._control("heal")

    def close(self) -> None:
        """Stops the cell and deletes its data."""
        self._remove()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *failure: object) -> None:
        self.close()
