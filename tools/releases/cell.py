"""A cell of three members on loopback, each of which may run another release. Its data and logs are in the current folder."""
import json
import os
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

PATIENCE = 60  # Only a failure takes so many seconds.


class Failure(Exception):
    pass


def require(holds: object, promise: str) -> None:
    if not holds:
        raise Failure(f"not true: {promise}")


def wait_for(what: str, condition: Callable[[], Any]) -> Any:
    """Returns the first true value of `condition`."""
    deadline = time.monotonic() + PATIENCE
    while not (value := condition()):
        require(time.monotonic() < deadline, what)
        time.sleep(0.05)
    return value


class Cell:
    """`ports` has three for the members and three for ZooKeeper's clients. The end of its block kills all processes."""

    def __init__(self, ports: list[int], *options: str, ids: tuple[int, int, int] = (1, 2, 3)) -> None:
        self.endpoints = {member: f"127.0.0.1:{port}" for member, port in zip(ids, ports)}
        self.zookeeper = {member: f"127.0.0.1:{port}" for member, port in zip(ids, ports[3:])}
        self.members = ",".join(f"{member}={endpoint}" for member, endpoint in self.endpoints.items())
        self.replicas: dict[int, subprocess.Popen[bytes]] = {}
        self._options = options
        self._processes: list[subprocess.Popen[bytes]] = []
        # The user's own cell, certificate and output format must not reach this one.
        self._environment = {name: value for name, value in os.environ.items() if not name.startswith("BRAMAH_")}
        self._environment["BRAMAH_ENDPOINTS"] = ",".join(self.endpoints.values())
        Path("cell").mkdir(exist_ok=True)

    def __enter__(self) -> "Cell":
        return self

    def __exit__(self, *failure: object) -> None:
        for process in self._processes:
            process.kill()
        for process in self._processes:
            process.wait()

    def start(self, name: str, *command: str) -> subprocess.Popen[bytes]:
        """Starts a process that appends its output to NAME.log."""
        with open(f"{name}.log", "a") as log:
            process = subprocess.Popen(command, env=self._environment, stdin=subprocess.PIPE, stdout=log, stderr=log)
        self._processes.append(process)
        return process

    def start_replica(self, program: str, member: int) -> None:
        self.replicas[member] = self.start(
            f"r{member}", program, "server", "--cell", "demo", "--id", str(member), "--dir", f"cell/r{member}",
            "--members", self.members, "--zookeeper", self.zookeeper[member], *self._options)

    def start_holder(self, name: str, program: str, *arguments: str) -> subprocess.Popen[bytes]:
        """Starts `bramah lock`, whose command writes NAME.sequencer and runs until the standard input is closed."""
        return self.start(name, program, "lock", *arguments, "--", "sh", "-c",
                          'printf %s "$BRAMAH_SEQUENCER" > "$0.new" && mv "$0.new" "$0.sequencer" && exec cat', name)

    def attempt(self, program: str, *arguments: str, text: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run([program, *arguments], env=self._environment, input=text, capture_output=True, text=True,
                              timeout=2 * PATIENCE)

    def run(self, program: str, *arguments: str, text: str = "") -> str:
        """Returns the output of a command that must succeed."""
        done = self.attempt(program, "--timeout", f"{PATIENCE}s", *arguments, text=text)
        require(done.returncode == 0, f"`{' '.join(arguments)}` succeeds; it exits with {done.returncode}: {done.stderr.strip()}")
        return done.stdout

    def ask(self, program: str, *arguments: str) -> Any:
        return json.loads(self.run(program, "-o", "json", *arguments))

    def _status_of(self, program: str, member: int | None) -> Any:
        """Returns the part of the status for that member, or else for the master. None: it is silent, or no master serves."""
        done = self.attempt(program, "-o", "json", "status")
        if done.returncode != 0:
            return None
        status = json.loads(done.stdout)
        return {each["id"]: each for each in status["replicas"] if each["reachable"]}.get(member or status["master"])

    def wait_for_master(self, program: str) -> Any:
        """Returns its part of the status."""
        return wait_for("a master serves", lambda: self._status_of(program, None))

    def wait_until_caught_up(self, program: str, member: int) -> Any:
        """Waits until the member has applied all that the master has now. Returns its part of the status."""
        def caught_up() -> Any:
            require(self.replicas[member].poll() is None, f"replica {member} runs")
            replica = self._status_of(program, member)
            return replica if replica and replica["applied_index"] >= goal else None

        goal = self.wait_for_master(program)["applied_index"]
        return wait_for(f"replica {member} catches up", caught_up)


def sequencer_of(name: str) -> str:
    """Waits until that holder has its lock."""
    file = Path(f"{name}.sequencer")
    wait_for(f"{name} gets its lock", file.exists)
    return file.read_text()
