"""What the SASL tests share: replicas with options of their own, the Java client of Sasl.java, and a client of raw tokens."""
import select
import socket
import struct
import subprocess
from typing import Any

from harness import BRAMAH, PATIENCE, ROOT, CellCase, free_port, word

AUTH_FAILED = -115
AUTHENTICATED = "SyncConnected SaslAuthenticated"


def sized(data: bytes) -> bytes:
    return struct.pack(">i", len(data)) + data


class RawClient:
    """A session whose requests the test writes itself."""

    def __init__(self, host: str) -> None:
        self.socket = socket.create_connection(("127.0.0.1", int(host.split(":")[1])), PATIENCE)
        self.input = self.socket.makefile("rb")
        self.socket.sendall(sized(struct.pack(">iqiq", 0, 0, 40_000, 0) + sized(bytes(16))))
        self.frame()

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def frame(self) -> bytes:
        return self.input.read(struct.unpack(">i", self.input.read(4))[0])

    def call(self, opcode: int, body: bytes) -> tuple[int, bytes]:
        """Returns the error code and the body of the response."""
        self.socket.sendall(sized(struct.pack(">ii", 1, opcode) + body))
        response = self.frame()
        return struct.unpack(">i", response[12:16])[0], response[16:]

    def sasl(self, token: bytes) -> tuple[int, bytes]:
        """Returns the error code and the server's token."""
        code, body = self.call(102, sized(token))
        return code, body[4:]

    def identity(self) -> str:
        """The `sasl` identity that whoAmI reports; empty if there is none."""
        rest = self.call(107, b"")[1].partition(sized(b"sasl"))[2]
        return rest[4:4 + int.from_bytes(rest[:4], "big")].decode()


class SaslCase(CellCase):
    def secret(self, name: str, text: str) -> str:
        """Replaces a file that only its owner can read, and returns its path."""
        new = self.folder / "new"
        new.write_bytes(text.encode())
        new.chmod(0o600)
        return str(new.rename(self.folder / name))

    def start_replicas(self, count: int, *flags: str) -> None:
        """Sets `hosts`. The logs are named 1, 2 and so on."""
        endpoints = [f"127.0.0.1:{free_port()}" for _ in range(count)]
        self.hosts = [f"127.0.0.1:{free_port()}" for _ in range(count)]
        self.environment["BRAMAH_ENDPOINTS"] = ",".join(endpoints)
        members = ",".join(f"{number}={endpoint}" for number, endpoint in enumerate(endpoints, 1))
        self.flags = ["--cell", "demo", "--members", members, "--founding-wait", "0s", *flags]
        self.replicas = {number: self.start_replica(number) for number in range(1, count + 1)}
        self.master()

    def start_replica(self, number: int) -> Any:
        host = self.hosts[number - 1]
        own = ["--id", number, "--dir", self.folder / f"r{number}", "--zookeeper", host]
        process = self.spawn(str(number), [BRAMAH, "server", *self.flags, *own], env=self.environment)
        self.until("the ZooKeeper port", lambda: word(host, "ruok"))
        return process

    def assert_no_start(self, flags: list[str], *phrases: str) -> str:
        """The replica must exit with 78 and one line that has the phrases, which is returned."""
        error = self.bramah("server", "--cell", "demo", "--id", 1, "--members", "1=127.0.0.1:0", "--dir", self.folder / "unused",
                            "--zookeeper", "127.0.0.1:1", *flags, code=78).stderr
        self.assertEqual(error.count("\n"), 1, error)
        for phrase in phrases:
            self.assertIn(phrase, error)
        return str(error)

    def assert_refused(self, client: RawClient, token: bytes, cause: str) -> None:
        """The token must end the connection, and replica 1 must log the cause."""
        self.assertEqual(client.sasl(token)[0], AUTH_FAILED)
        self.assertEqual(client.input.read(), b"")
        self.until(f"a line with {cause}", lambda: cause in self.log("1"))

    def raw(self) -> RawClient:
        client = RawClient(self.hosts[0])
        self.addCleanup(client.close)
        return client

    def start_java(self, host: str, sections: dict[str, str], *properties: str) -> None:
        """`sections` has the login module and options of each JAAS section."""
        jaas = self.secret("jaas.conf", "".join(f"{name} {{ {entry}; }};\n" for name, entry in sections.items()))
        command = self.java(f"-Djava.security.auth.login.config={jaas}", *properties, ROOT / "tools/zookeeper/Sasl.java", host)
        with open(self.folder / "java.log", "a") as log:
            self.client = self.enterContext(
                subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, bufsize=0))
        self.addCleanup(self.client.kill)

    def ask(self, command: str) -> str:
        """Runs a command of Sasl.java."""
        assert self.client.stdin and self.client.stdout
        self.client.stdin.write(command.encode() + b"\n")
        self.until(f"a response to {command}", lambda: select.select([self.client.stdout], [], [], 0)[0])
        return self.client.stdout.readline().decode().strip() or self.log("java")
