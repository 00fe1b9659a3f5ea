"""Upgrades real cells one replica at a time, as docs/upgrades.md describes, while a lock is held and a client writes."""
import contextlib
import itertools
import shutil
import socket
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cell import PATIENCE, Cell, Failure, require, sequencer_of, wait_for

LOCK = "/ls/local/held"
COMPARED_EVERY = 256  # Replicas compare the digests of their states at each multiple of this index.


class Upgrade:
    """The holder, its rival and the writer are of the former release, because users upgrade their replicas first."""

    def __init__(self, cell: Cell, former: str, current: str, started: list[int]) -> None:
        self.cell, self.former, self.current = cell, former, current
        for member in started:
            cell.start_replica(former, member)
        cell.run(former, "create", "--dir", "/ls/local/writes")
        self.holder = cell.start_holder("holder", former, LOCK)
        self.sequencer = sequencer_of("holder")
        self.rival = cell.start_holder("rival", former, LOCK)
        wait_for("the rival waits", lambda: cell.ask(former, "stat", LOCK)["lock_waiters"] == 1)

    def run(self, master_first: bool) -> None:
        stop = threading.Event()
        with ThreadPoolExecutor() as pool:
            self.writer = pool.submit(self.write, stop)
            try:
                self.restart_all(master_first)
                refusals = [refusal for program in (self.former, self.current) for refusal in self.refusals(program)]
                if 3 not in self.cell.replicas:
                    self.start_upgraded(3)
            finally:
                stop.set()
        for number in range(self.writer.result()):
            require(self.cell.run(self.current, "cat", f"/ls/local/writes/{number}") == str(number), f"write {number} is there")
        self.hand_over()
        require(not refusals, "\n  ".join(["the upgraded cell serves every call", *refusals]))

    def write(self, stop: threading.Event) -> int:
        """Returns the number of writes, all of which were acknowledged."""
        count = 0
        while not stop.is_set():
            self.cell.run(self.former, "put", f"/ls/local/writes/{count}", str(count))
            count += 1
        return count

    def restart_all(self, master_first: bool) -> None:
        remaining = list(self.cell.replicas)
        while remaining:
            master: int = self.cell.wait_for_master(self.former)["id"]
            member = min(remaining, key=lambda each: (each == master) != master_first)
            remaining.remove(member)
            self.stop(member)
            self.start_upgraded(member)
            if member == master and remaining:
                self.lead_former_replicas(member)

    def stop(self, member: int) -> None:
        self.cell.replicas[member].terminate()
        require(self.cell.replicas[member].wait(PATIENCE) == 0, f"replica {member} stops cleanly")

    def lead_former_replicas(self, member: int) -> None:
        """Makes the upgraded member the master again, which the order of the restarts alone may never do."""
        self.cell.run(self.former, "members", "transfer", str(member))
        self.let_replicas_compare()
        self.require_held()

    def start_upgraded(self, member: int) -> None:
        self.cell.start_replica(self.current, member)
        replica = self.cell.wait_until_caught_up(self.former, member)
        version = self.cell.run(self.current, "--version").split()[1]
        require(replica["version"] == version, f"replica {member} reports {version}, not {replica['version']}")
        self.let_replicas_compare()
        self.require_held()

    def let_replicas_compare(self) -> None:
        """A replica halts if the two others agree on another state."""
        def applied() -> int:
            if self.writer.done():
                self.writer.result()  # raises its failure
            return int(self.cell.wait_for_master(self.former)["applied_index"])

        goal = (applied() // COMPARED_EVERY + 1) * COMPARED_EVERY + 16  # a little later, so that the digests have arrived
        wait_for("the writes go on", lambda: applied() >= goal)
        for member in self.cell.replicas:
            self.cell.wait_until_caught_up(self.former, member)

    def require_held(self) -> None:
        require(self.holder.poll() is None, "the holder keeps its lock")
        require(self.rival.poll() is None and not Path("rival.sequencer").exists(), "the rival still waits")
        self.cell.run(self.former, "check", self.sequencer)

    def refusals(self, program: str) -> list[str]:
        """Makes calls that need a feature of the cell, and describes those that fail."""
        found = []
        for line, expected in (("locks list", LOCK), ("lock --lease 30s /ls/local/leased -- echo held", "held"),
                               (f"put /ls/local/client {program == self.current}", ""),
                               ("cat /ls/local/client", str(program == self.current)), ("znode ls /", "zookeeper")):
            done = self.cell.attempt(program, "--timeout", "20s", *line.split())
            if done.returncode != 0 or expected not in done.stdout:
                found.append(f"{Path(program).name} {line}: exit {done.returncode}: {(done.stderr or done.stdout).strip()}")
        return found

    def hand_over(self) -> None:
        self.require_held()
        self.holder.communicate(timeout=PATIENCE)
        require(self.holder.returncode == 0, "the holder releases its lock, and has never lost it")
        self.cell.run(self.current, "check", sequencer_of("rival"))
        require(self.cell.attempt(self.current, "check", self.sequencer).returncode == 76, "the old sequencer is invalid")
        require(all(replica.poll() is None for replica in self.cell.replicas.values()), "no replica has halted")


def reserve_port(stack: contextlib.ExitStack) -> int:
    """A socket that is bound and does not listen leaves its port to a replica, and keeps it from others during a restart."""
    reservation = stack.enter_context(socket.socket())
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(("127.0.0.1", 0))
    return int(reservation.getsockname()[1])


def passes(former: str, current: str, started: list[int], master_first: bool) -> bool:
    name = f"{len(started)} of 3 members, the master {'first' if master_first else 'last'}"
    with contextlib.ExitStack() as stack:
        stack.enter_context(contextlib.chdir(stack.enter_context(tempfile.TemporaryDirectory(prefix="bramah-upgrade."))))
        cell = stack.enter_context(Cell([reserve_port(stack) for _ in range(6)], "--found-with", "majority"))
        try:
            Upgrade(cell, former, current, started).run(master_first)
        except Failure as failure:
            for log in sorted(Path().glob("*.log")):
                print(f"== {log}", *log.read_text(errors="replace").splitlines()[-8:], sep="\n")
            print(f"FAIL  {name}: {failure}", flush=True)
            return False
    print(f"ok    {name}", flush=True)
    return True


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit("usage: upgrade.py FORMER_BRAMAH CURRENT_BRAMAH")
    old, new = (str(Path(program).resolve()) for program in sys.argv[1:])
    for program in old, new:
        if not shutil.which(program):
            sys.exit(f"upgrade.py: {program} is no program; pass the path of a `bramah`")
    results = [passes(old, new, started, first) for started, first in itertools.product(([1, 2, 3], [1, 2]), (True, False))]
    sys.exit(0 if all(results) else 1)
