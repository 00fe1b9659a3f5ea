"""A cell, a proxy and their clients. It needs network and mount namespaces of its own, which no packet leaves."""
import json
import re
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterable
from pathlib import Path

PATIENCE = 60  # Only a failure takes so many seconds.
# This command gives a testbed its namespaces. All of its processes end with it.
ISOLATED = "setpriv --pdeathsig KILL unshare --map-root-user --net --mount --pid --mount-proc --kill-child".split()
PROXY = "10.0.2.2:7100"
AT_PROXY = "nsenter --net=proxy.net"
ROUTES = ("direct", "proxy", "ZooKeeper")  # These are the ways in which a holder reaches the cell.


class Process(subprocess.Popen[bytes]):
    """Appends its output to NAME.log in the current folder."""

    def __init__(self, name: str, command: list[str]) -> None:
        self.log = Path(f"{name}.log")
        with self.log.open("a") as log:
            super().__init__(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def has_said(self, pattern: str) -> bool:
        """Returns whether a line of its log begins with that regular expression."""
        return re.search(f"^{pattern}", self.log.read_text(errors="replace"), re.M) is not None

    def held_after(self, began: float) -> float | None:
        """Returns the seconds from the wall time `began` until it got its lock, if it has."""
        held = re.search(r"^held (\S+)$", self.log.read_text(errors="replace"), re.M)
        return float(held[1]) - began if held else None

    def wait_for(self, pattern: str) -> None:
        wait_until(lambda: self.has_said(pattern) or self.poll() is not None, PATIENCE)
        if not self.has_said(pattern):
            raise TimeoutError(f"{self.log} never says '{pattern}'")


def wait_until(condition: Callable[[], bool], seconds: float) -> None:
    deadline = time.monotonic() + seconds
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.05)


def pause(processes: Iterable[Process], seconds: float) -> None:
    paused = list(processes)
    for process in paused:
        process.send_signal(signal.SIGSTOP)
    time.sleep(seconds)
    for process in paused:
        process.send_signal(signal.SIGCONT)


def system(*lines: str) -> None:
    for line in lines:
        subprocess.run(line.split(), check=True)


class Testbed:
    """The replicas have names, default settings, and volumes of 64 MiB in memory. All holders have a lease of `lease` seconds."""

    def __init__(self, program: str, replicas: int, lease: int) -> None:
        self.program, self.lease = program, lease
        self.members = {number: f"r{number}.test:7000" for number in range(1, replicas + 1)}
        self.client = [program, "--plaintext", "--endpoints", ",".join(self.members.values())]
        self.replicas: dict[int, Process] = {}
        self.holders: dict[str, list[Process]] = {route: [] for route in ROUTES}
        self._set_up_network()
        for number in self.members:
            Path(f"r{number}").mkdir()
            system(f"mount -t tmpfs -o size=64m,mode=700 none r{number}")
            self.start_replica(number)
        subprocess.run([*self.client, "--timeout", f"{PATIENCE}s", "ls", "/ls/local"], check=True, stdout=subprocess.DEVNULL)
        self.proxy = Process("proxy", [*AT_PROXY.split(), *self.client, "proxy", "--plaintext", "--listen", PROXY])
        self.proxy.wait_for("serving")

    def _set_up_network(self) -> None:
        """The proxy has a network of its own. A name that the file `hosts` lacks goes to a name server that never answers."""
        system("ip link set lo up", "ip address add 10.0.1.0/24 dev lo", "touch proxy.net", "unshare --net=proxy.net true",
               "ip link add name near up type veth peer name far netns ./proxy.net", "ip address add 10.0.2.1/24 dev near")
        for order in "address add 10.0.2.2/24 dev far", "link set far up", "route add default via 10.0.2.1":
            system(f"{AT_PROXY} ip {order}")
        self._name_server = socket.socket(type=socket.SOCK_DGRAM)
        self._name_server.bind(("10.0.2.1", 53))
        files = {"hosts": "".join(f"10.0.1.{number} r{number}.test\n" for number in self.members),
                 "resolv.conf": "nameserver 10.0.2.1\n", "nsswitch.conf": "passwd: files\nhosts: files dns\n"}
        for name, text in files.items():
            Path(name).write_text(text)
            system(f"mount --bind {name} /etc/{name}")

    def start_replica(self, number: int) -> None:
        members = ",".join(f"{member}={at}" for member, at in self.members.items())
        options = (f"--cell demo --id {number} --dir r{number} --members {members} --plaintext "
                   f"--zookeeper 10.0.1.{number}:2181 --zookeeper-timeout-min 2s --zookeeper-timeout-max 60s")
        self.replicas[number] = Process(f"r{number}", [self.program, "server", *options.split()])

    def master(self) -> int:
        return int(json.loads(subprocess.run([*self.client, "status", "-o", "json"], stdout=subprocess.PIPE).stdout)["master"])

    def lock(self, name: str, path: str, route: str, lease: int) -> Process:
        """Starts a process that prints `held` and the wall time once it has the lock, and exits if it may lose it."""
        if route == "ZooKeeper":
            hosts = ",".join(f"10.0.1.{number}:2181" for number in self.members)
            return Process(name, [sys.executable, str(Path(__file__).with_name("zookeeper_holder.py")), hosts, path, str(lease)])
        # Only a session with the cell's own lease is parked at a proxy.
        options = ([] if lease == 12 else ["--lease", f"{lease}s"]) + (["--proxies", PROXY] if route == "proxy" else [])
        return Process(name, [*self.client, "lock", *options, "--lock-delay", "0s", f"/ls/local{path}", "--",
                              "sh", "-c", "date '+held %s.%N'; exec sleep infinity"])
