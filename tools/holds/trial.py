"""One trial: a holder works under a lock in a cell of its own, its hold ends in some way, and a rival records when it gets in."""
import contextlib
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bramah
import bramah.testing
from protocol import LEASE, LOCK_DELAY, PATH, STEP, TICK
from verdict import Record

HERE = Path(__file__).resolve().parent
PATIENCE = 60

NATIVE = ["cpp", "cpp-keeper", "c"]
BLOCKING = ["python", "python-keeper"]
ASYNCIO = ["aio", "aio-keeper"]
COMMANDS = ["lock", "elect"]
INTERFACES = [*NATIVE, *BLOCKING, *ASYNCIO, *COMMANDS]

# The ways in which a hold ends, each with the interfaces that have it.
ENDS = {
    "return": INTERFACES,
    "exception": ["cpp", *BLOCKING, *ASYNCIO, *COMMANDS],
    "cancellation": ASYNCIO,
    "signal": INTERFACES,
    "close": [*NATIVE, *BLOCKING, *ASYNCIO],
    "borrow": ["python-keeper", "aio-keeper"],
    "outage": INTERFACES,
    "suspension": INTERFACES,
    "closed-output": [*ASYNCIO, *COMMANDS],
    "sigkill": INTERFACES,
    "group-sigkill": COMMANDS,
    "watchdog-sigkill": COMMANDS,
}


def releases(interface: str, end: str) -> bool:
    """Whether the work ends in an orderly way, so that the lock is released. Otherwise it is lost."""
    if end == "signal":
        return interface not in NATIVE  # Those holders have no handler.
    if end == "closed-output":
        return interface in COMMANDS  # The others have nothing to say before an outage.
    return end in ["return", "exception", "cancellation", "borrow"]


def command_line(interface: str, end: str) -> list[str]:
    if interface in NATIVE:
        return ["native_holder", interface, end]
    if interface not in COMMANDS:
        return [sys.executable, str(HERE / "python_holder.py"), interface, end]
    options = ["--lease", f"{LEASE}s", "--lock-delay", f"{LOCK_DELAY}s", *(["--value", "me"] if interface == "elect" else [])]
    # A signal ends the shell at once, while its worker goes on.
    shell = ["sh", "-c", 'echo $PPID > parent; "$@" & wait $!', "sh", sys.executable, str(HERE / "command.py"), end]
    return ["bramah", interface, PATH, *options, "--", *shell]


def await_that(condition: Callable[[], object], failure: str) -> None:
    deadline = time.monotonic() + PATIENCE
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(failure)
        time.sleep(TICK)


class Trial:
    def __init__(self, interface: str, end: str, folder: Path, cell: bramah.testing.Cell) -> None:
        self._interface, self._end, self._folder, self._cell = interface, end, folder, cell
        with open(folder / "log", "w") as log:
            output = subprocess.PIPE if end == "closed-output" else log.fileno()
            self._holder = subprocess.Popen(command_line(interface, end), cwd=folder, env={**os.environ, **cell.environment},
                                            stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT,
                                            start_new_session=True)

    def kill_holder(self) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self._holder.pid, signal.SIGKILL)
        self._holder.wait()

    def run(self) -> Record:
        await_that((self._folder / "work").exists, "the holder has not begun to work")
        with ThreadPoolExecutor(1) as pool, bramah.Session(self._cell.endpoints, lease=60, timeout=PATIENCE) as rival:
            granted = pool.submit(lambda: (rival.lock(PATH, timeout=PATIENCE), time.monotonic()))
            await_that(lambda: granted.done() or rival.stat(PATH).waiter_count, "the rival does not wait")
            self._end_hold()
            cell_up_at = time.monotonic()
            lock, granted_at = granted.result()
            if self._end == "suspension":
                os.killpg(self._holder.pid, signal.SIGCONT)
            time.sleep(STEP)  # Work that overlaps shows itself meanwhile.
            lock.release()
        (self._folder / "over").touch()
        await_that(lambda: self._holder.poll() is not None, "the holder has not stopped")
        worked_until = max(map(float, (self._folder / "work").read_text().split()))
        return Record(releases(self._interface, self._end), worked_until, cell_up_at, granted_at)

    def _end_hold(self) -> None:
        end, holder = self._end, self._holder
        (self._folder / "end").touch()
        if end == "closed-output":
            assert holder.stdout is not None
            holder.stdout.close()
            end = "signal" if self._interface in COMMANDS else "outage"
        if end == "signal":
            holder.send_signal(signal.SIGINT if self._interface in BLOCKING + ASYNCIO else signal.SIGTERM)
        elif end == "outage":
            # The cell is back as soon as the holder has noticed, so its session may survive.
            self._cell.pause()
            await_that(lambda: (self._folder / "left").exists() or holder.poll() is not None, "the holder has not noticed")
            self._cell.resume()
        elif end == "suspension":
            os.killpg(holder.pid, signal.SIGSTOP)
        elif end == "sigkill":
            holder.kill()
        elif end == "group-sigkill":
            os.killpg(holder.pid, signal.SIGKILL)
        elif end == "watchdog-sigkill":
            os.kill(int((self._folder / "parent").read_text()), signal.SIGKILL)


def run_trial(interface: str, end: str, folder: Path) -> Record:
    """Raises TimeoutError if the holder or the rival does not get on."""
    with bramah.testing.Cell(1) as cell:
        trial = Trial(interface, end, folder, cell)
        try:
            return trial.run()
        finally:
            trial.kill_holder()
