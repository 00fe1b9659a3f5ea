"""ZooKeeper's C client, as far as a test of watches needs it. It restores all its watches in one request."""
import ctypes

NO_NODE = -101
SESSION_EVENT, CREATED_EVENT, CONNECTED = -1, 1, 3
TIMEOUT_MS = 40_000
Watcher = ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.c_int, ctypes.c_int, ctypes.c_char_p, ctypes.c_void_p)


class CClient:
    """One session. It counts its connections, and collects the paths of the creations that it hears of."""

    def __init__(self, hosts: list[str]) -> None:
        self.connections = 0
        self.created: list[str] = []
        self._library = ctypes.CDLL("libzookeeper_mt.so.2")
        self._library.zoo_set_debug_level(0)
        self._library.zookeeper_init.restype = ctypes.c_void_p
        self._watcher = Watcher(self._hear)
        handle = self._library.zookeeper_init(",".join(hosts).encode(), self._watcher, TIMEOUT_MS, None, None, 0)
        self._handle = ctypes.c_void_p(handle)

    def _hear(self, _handle: int, kind: int, state: int, path: bytes, _context: int) -> None:
        if kind == SESSION_EVENT and state == CONNECTED:
            self.connections += 1
        elif kind == CREATED_EVENT:
            self.created.append(path.decode())

    def watch_exists(self, path: str) -> int:
        """Returns ZooKeeper's error code."""
        return int(self._library.zoo_exists(self._handle, path.encode(), 1, None))

    def close(self) -> None:
        self._library.zookeeper_close(self._handle)
