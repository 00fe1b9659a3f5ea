"""The cases: which interface holds the lock, how the hold ends, and what a job runs below."""
import os
import shlex
import sys
from pathlib import Path
from typing import NamedTuple

from protocol import KILL_AFTER, PATH, timing_of

HERE = Path(__file__).resolve().parent

NATIVE = ["cpp", "cpp-keeper", "c"]
BLOCKING = ["python", "python-keeper"]
ASYNCIO = ["aio", "aio-keeper"]
COMMANDS = ["lock", "elect"]
INTERFACES = [*NATIVE, *BLOCKING, *ASYNCIO, *COMMANDS]

# The ways in which a hold ends, each with the interfaces that have it.
ENDS = {
    "return": INTERFACES,
    "exception": ["cpp", *BLOCKING, *ASYNCIO, *COMMANDS],
    "background": COMMANDS,
    "crash": COMMANDS,
    "cancellation": ASYNCIO,
    "cancelled-thread": ASYNCIO,
    "signal": INTERFACES,
    "group-signal": COMMANDS,
    "signal-to-all": COMMANDS,
    "close": [*NATIVE, *BLOCKING, *ASYNCIO],
    "removal": BLOCKING,
    "borrow": ["python-keeper", "aio-keeper"],
    "outage": INTERFACES,
    "cut-off": INTERFACES,
    "suspension": INTERFACES,
    "closed-output": [*ASYNCIO, *COMMANDS],
    "blocked-output": COMMANDS,
    "sigkill": INTERFACES,
    "group-sigkill": COMMANDS,
    "watchdog-sigkill": COMMANDS,
}
# After these, a job has to finish its cleanup. They also run under flock(1).
STOPS = ["signal", "group-signal", "signal-to-all", "closed-output", "blocked-output"]
JOBS = ["sh", "timeout", "setsid", *(["runuser"] if os.geteuid() == 0 else []), "pool"]


class Case(NamedTuple):
    interface: str  # One of INTERFACES, or "flock".
    end: str
    job: str = ""  # One of JOBS, for a command.
    python: str = sys.executable  # The interpreter of a holder in Python.

    @property
    def releases(self) -> bool:
        """Whether the work ends in an orderly way, so that the lock is released. Otherwise it is lost."""
        if self.interface in COMMANDS and self.end in STOPS:
            return True
        if self.end == "signal":
            return self.interface not in NATIVE  # Those holders have no handler.
        return self.end in ["return", "exception", "background", "crash", "cancellation", "borrow"]

    def command_line(self) -> list[str]:
        if self.interface in NATIVE:
            return ["native_holder", self.interface, self.end]
        if self.interface in BLOCKING + ASYNCIO:
            return [self.python, str(HERE / "python_holder.py"), self.interface, self.end]
        if self.interface == "flock":
            return ["flock", "file", *self._job()]
        timing = timing_of(self.end)
        return ["bramah", self.interface, PATH, "--lease", f"{timing.lease}s", "--lock-delay", f"{timing.lock_delay}s",
                "--kill-after", f"{KILL_AFTER}s", *(["--value", "me"] if self.interface == "elect" else []), "--", *self._job()]

    def _job(self) -> list[str]:
        """The command is a shell, which a signal ends at once while its worker goes on."""
        worker = [sys.executable, str(HERE / "command.py"), self.end]
        below = {"sh": worker, "timeout": ["timeout", "600", *worker], "setsid": ["setsid", "--wait", *worker],
                 "runuser": ["runuser", "--command", shlex.join(["exec", *worker]), "root"], "pool": [*worker, "pool"]}[self.job]
        rest = "until [ -e end ]; do sleep 0.01; done" if self.end == "background" else "wait $!"
        return ["sh", "-c", f'echo $PPID > parent; echo $$ > command; "$@" >> log 2>&1 & {rest}', "sh", *below]
