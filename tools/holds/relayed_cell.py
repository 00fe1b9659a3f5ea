"""A cell of one replica, from which a trial can cut its holder off while the rival stays connected."""
import contextlib
import re
import select
import socket
import subprocess
import threading
from pathlib import Path
from typing import Self


class RelayedCell:
    """`environment` leads through a relay, which is also the address that the replica tells. `endpoints` leads past it."""

    def __init__(self, folder: Path) -> None:
        self._door = socket.create_server(("127.0.0.1", 0))
        self._is_cut = threading.Event()
        relay = f"127.0.0.1:{self._door.getsockname()[1]}"
        self._replica = subprocess.Popen(["bramah", "server", "--cell", "demo", "--id", "1", "--dir", folder / "replica",
                                          "--members", f"1={relay}", "--listen", "127.0.0.1:0"],
                                         stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        assert self._replica.stdout is not None
        self._port = next(int(found[1]) for line in self._replica.stdout if (found := re.search(r" on port (\d+)", line)))
        self.endpoints, self.environment = f"127.0.0.1:{self._port}", {"BRAMAH_ENDPOINTS": relay}
        threading.Thread(target=self._accept, daemon=True).start()

    def cut(self) -> None:
        self._is_cut.set()

    def heal(self) -> None:
        self._is_cut.clear()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._carry, args=[self._door.accept()[0]], daemon=True).start()

    def _carry(self, near: socket.socket) -> None:
        with contextlib.suppress(OSError), near, socket.create_connection(("127.0.0.1", self._port)) as far:
            while True:
                for side in select.select([near, far], [], [])[0]:
                    if not (data := side.recv(65536)):
                        return
                    if not self._is_cut.is_set():
                        (far if side is near else near).sendall(data)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *failure: object) -> None:
        self._door.close()
        self._replica.kill()
        self._replica.communicate()
