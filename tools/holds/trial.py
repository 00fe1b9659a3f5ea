"""One trial: a holder works under a lock in a cell of its own, its hold ends in some way, and a rival records when it gets in."""
import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bramah
import bramah.testing
from cases import ASYNCIO, BLOCKING, STOPS, Case
from protocol import PATH, TICK, USUAL
from relayed_cell import RelayedCell
from verdict import Record

PATIENCE = 60
FLOCK_PATIENCE = 5  # A job under flock that has not cleaned up by then has not been signalled, or was interrupted.


def await_that(condition: Callable[[], object], failure: str, patience: float = PATIENCE) -> None:
    deadline = time.monotonic() + patience
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(failure)
        time.sleep(TICK)


def fill(pipe: int) -> None:
    os.set_blocking(pipe, False)
    with contextlib.suppress(BlockingIOError):
        while True:
            os.write(pipe, b"x")
    os.set_blocking(pipe, True)


class Holder:
    """The processes that work in `folder`, which is how they are found."""

    def __init__(self, case: Case, folder: Path, environment: dict[str, str]) -> None:
        self._case, self._folder = case, folder
        self._reader, writer = os.pipe()
        if case.end == "blocked-output":
            fill(writer)
        with open(folder / "log", "w") as log:
            output = writer if case.end.endswith("-output") else log.fileno()
            self.process = subprocess.Popen(case.command_line(), cwd=folder, env={**os.environ, **environment},
                                            stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
        os.close(writer)

    def await_work(self) -> None:
        await_that((self._folder / "work").exists, "the holder has not begun to work")

    def signal_all(self, number: int) -> None:
        found = []
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                found += [int(process.name)] if (process / "cwd").readlink() == self._folder else []
        for pid in found:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def close_output(self) -> None:
        if self._reader >= 0:
            os.close(self._reader)
        self._reader = -1

    def end(self) -> None:
        """Does what the case does to the processes."""
        end, process = self._case.end, self.process
        (self._folder / "end").touch()
        if end == "closed-output":
            self.close_output()
        if end == "signal" and self._case.interface in BLOCKING + ASYNCIO:
            process.send_signal(signal.SIGINT)
        elif end == "signal" or (end.endswith("-output") and self._case.job):
            process.terminate()
        elif end == "signal-to-all":
            self.signal_all(signal.SIGTERM)
        elif end == "sigkill":
            process.kill()
        elif number := {"group-signal": signal.SIGTERM, "group-sigkill": signal.SIGKILL, "suspension": signal.SIGSTOP}.get(end):
            os.killpg(process.pid, number)
        elif name := {"watchdog-sigkill": "parent", "crash": "command"}.get(end):
            os.kill(int((self._folder / name).read_text()), signal.SIGKILL)

    def kill(self) -> None:
        self.signal_all(signal.SIGKILL)
        self.process.wait()
        self.close_output()


def disturb(case: Case, cell: bramah.testing.Cell | RelayedCell, has_noticed: Callable[[], object]) -> None:
    """Does what the case does to the cell. That is back as soon as the holder has noticed, so its session may survive."""
    if isinstance(cell, RelayedCell):
        cell.cut()
    elif case.end == "outage" or (case.end == "closed-output" and not case.job):
        cell.pause()
        await_that(has_noticed, "the holder has not noticed")
        cell.resume()


def contend(case: Case, folder: Path, cell: bramah.testing.Cell | RelayedCell, holder: Holder) -> Record:
    holder.await_work()
    with ThreadPoolExecutor(1) as pool, bramah.Session(cell.endpoints, lease=60, timeout=PATIENCE) as rival:
        def acquire() -> tuple[bramah.Lock, float]:
            if case.end == "removal":
                await_that(lambda: not rival.exists(PATH), "the holder has not removed its file")
            return rival.lock(PATH, timeout=PATIENCE), time.monotonic()

        granted = pool.submit(acquire)
        await_that(lambda: case.end == "removal" or granted.done() or rival.stat(PATH).waiter_count, "the rival does not wait")
        ended_at = time.monotonic()
        holder.end()
        disturb(case, cell, lambda: (folder / "left").exists() or holder.process.poll() is not None)
        cell_up_at = time.monotonic()
        lock, granted_at = granted.result()
        if case.end == "suspension":
            os.killpg(holder.process.pid, signal.SIGCONT)
        if isinstance(cell, RelayedCell):
            cell.heal()
        time.sleep(USUAL.step)  # Work that overlaps shows itself meanwhile.
        lock.release()
    (folder / "over").touch()
    await_that(lambda: holder.process.poll() is not None, "the holder has not stopped")
    worked_until = max(map(float, (folder / "work").read_text().split()))
    is_clean = (folder / "clean").exists() if case.job and case.end in STOPS else None
    return Record(case.end, case.releases, ended_at, worked_until, cell_up_at, granted_at, is_clean)


def run_trial(case: Case, folder: Path) -> Record:
    """Raises TimeoutError if the holder or the rival does not get on."""
    cell: bramah.testing.Cell | RelayedCell = RelayedCell(folder) if case.end == "cut-off" else bramah.testing.Cell(1)
    with cell:
        holder = Holder(case, folder, cell.environment)
        try:
            return contend(case, folder, cell, holder)
        finally:
            holder.kill()


def cleans_up_under_flock(case: Case, folder: Path) -> bool:
    holder = Holder(case._replace(interface="flock"), folder, {})
    try:
        holder.await_work()
        holder.end()
        with contextlib.suppress(TimeoutError):
            await_that((folder / "clean").exists, "", FLOCK_PATIENCE)
        return (folder / "clean").exists()
    finally:
        holder.kill()
