"""What the tests with ZooKeeper's clients share: a cell of bin/bramah, sessions, Java, and waiting for a condition."""
import json
import logging
import os
import pathlib
import signal
import socket
import subprocess
import tempfile
import time
import unittest

from kazoo.client import KazooClient

ROOT = pathlib.Path(__file__).resolve().parents[2]
BRAMAH = str(ROOT / "bin/bramah")
PATIENCE = int(os.environ.get("PATIENCE", 180))  # seconds; only a failing test waits so long

logging.getLogger("kazoo").setLevel(logging.CRITICAL)  # lost connections are part of the tests
given_ports: set[int] = set()


def free_port():
    """Never returns a port twice, because its first user may not have bound it yet."""
    while True:
        with socket.create_server(("127.0.0.1", 0)) as server:
            port = server.getsockname()[1]
        if port not in given_ports:
            given_ports.add(port)
            return port


def word(host, letters):
    """The response to a four-letter word; empty if nobody listens."""
    address, port = host.rsplit(":", 1)
    try:
        with socket.create_connection((address, int(port)), PATIENCE) as connection:
            connection.sendall(letters.encode())
            return connection.makefile().read()
    except ConnectionError:
        return ""


class CellCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("BRAMAH_")}

    def until(self, what, condition):
        """Polls, and returns the first true value of `condition`."""
        deadline = time.monotonic() + PATIENCE
        while not (value := condition()):
            if time.monotonic() > deadline:
                logs = [f"== {log.name}\n{log.read_text(errors='replace')[-2000:]}" for log in self.folder.glob("*.log")]
                self.fail("\n".join([f"never happened: {what}", *logs]))
            time.sleep(0.05)
        return value

    def spawn(self, name, command, **options):
        """Starts a process that is stopped after the test. Its output goes to NAME.log."""
        with open(self.folder / f"{name}.log", "a") as log:
            process = subprocess.Popen(list(map(str, command)), stdin=subprocess.DEVNULL, stdout=log, stderr=log, **options)
        self.addCleanup(process.wait)
        self.addCleanup(process.send_signal, signal.SIGTERM)
        return process

    def log(self, name):
        return (self.folder / f"{name}.log").read_text(errors="replace")

    def bramah(self, *arguments, code=0):
        run = subprocess.run([BRAMAH, *map(str, arguments)], capture_output=True, text=True, env=self.environment)
        if code is not None:
            self.assertEqual(run.returncode, code, run.stderr)
        return run

    def bramah_json(self, *arguments):
        return json.loads(self.bramah(*arguments, "-o", "json").stdout)

    def start_cell(self, *flags):
        """Three replicas. Sets `hosts`, in the order of their ids."""
        self.spawn("cell", [BRAMAH, "cell", "up", "--zookeeper", "-n", "3", "--dir", self.folder / "cell", *flags])
        self.until("a master", lambda: "master: replica" in self.log("cell"))
        for line in self.log("cell").splitlines():
            if line.startswith("export "):
                name, value = line.removeprefix("export ").split("=", 1)
                self.environment[name] = value.strip("'")
        self.hosts = self.environment["ZOOKEEPER_HOSTS"].split(",")

    def start_zookeeper(self, *settings, properties=()):
        """Starts Debian's server with these lines of zoo.cfg, and its data in `zookeeper`. Returns its process and its host."""
        port, config = free_port(), self.folder / "zoo.cfg"
        config.write_text("\n".join([f"dataDir={self.folder / 'zookeeper'}", "clientPortAddress=127.0.0.1", f"clientPort={port}",
                                     "admin.enableServer=false", "tickTime=2000", "forceSync=no", *settings, ""]))
        command = self.java(*(f"-D{each}" for each in properties), "org.apache.zookeeper.server.ZooKeeperServerMain", config)
        return self.spawn("zookeeper", command), f"127.0.0.1:{port}"

    def master(self):
        return self.until("a master", lambda: json.loads(self.bramah("status", "-o", "json", code=None).stdout).get("master"))

    def kill_master(self):
        """SIGKILL. Starts the replica again once another one is master."""
        victim = self.master()
        self.bramah("cell", "kill", victim)
        self.until("another master", lambda: self.master() != victim)
        self.bramah("cell", "resume", victim)

    def session(self, hosts=None, timeout=40, **options):
        client = KazooClient(",".join(hosts or self.hosts), timeout=timeout, **options)
        client.start(PATIENCE)
        self.addCleanup(client.close)
        self.addCleanup(client.stop)
        return client

    def java(self, *arguments, jars=()):
        """A command line. The JVM looks up its own host name, so it gets a hosts file."""
        hosts = self.folder / "hosts"
        hosts.write_text(f"127.0.0.1 localhost {socket.gethostname()}\n")
        jars = ("slf4j-nop", "zookeeper", "netty-codec", "netty-resolver", *jars)  # Debian's class path lacks these two for TLS
        path = ":".join(f"/usr/share/java/{jar}.jar" for jar in jars)
        return ["java", "-XX:TieredStopAtLevel=1", "-Xmx256m", f"-Djdk.net.hosts.file={hosts}", "-cp", path, *map(str, arguments)]
