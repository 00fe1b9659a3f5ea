"""Draws the steps of a seed for comparison.py."""
import base64
import hashlib
import random
from typing import Any, Callable

from comparison import CLIENTS, OPEN, Outcome, Step
from raw_client import Request

PERSISTENT, EPHEMERAL, SEQUENTIAL, EPHEMERAL_SEQUENTIAL, CONTAINER, TTL, TTL_SEQUENTIAL = range(7)
TTL_MAX_MS = (1 << 40) - 1
HOUR_MS = 3_600_000  # no znode expires during a seed

NAMES = ["a", "b", "c"] * 5 + ["a0000000000", "a.b", "...", "é 鍵", "zookeeper", "x" * 200]
# The last five are not UTF-8: a stray byte, a truncated character, an overlong slash, a surrogate, and a byte before a slash.
BAD_ENDINGS = ["/", "//a", "/.", "/../a", "\0", "\n", "\x7f", "\x9f", "\uf8ff", "\ufffd", "\U0001f511",
               "\udcff", "\udce9\udc8d", "\udcc0\udcaf", "\udced\udca0\udc80", "\udce9/a"]
ANN = "ann:" + base64.b64encode(hashlib.sha1(b"ann:secret").digest()).decode()
IDS = [("world", "anyone"), ("digest", ANN), ("ip", "127.0.0.1"), ("ip", "127.0.0.0/9"), ("ip", "127.128.0.0/9"),
       ("sasl", "ann"), ("sasl", "zk/host@REALM")]
ODD_IDS = [("world", "ann"), ("digest", "ann"), ("digest", "a:b:c"), ("ip", "127.0.0"), ("ip", "127.0.0.1/33"), ("super", ""),
           ("none", "x"), *(("sasl", name) for name in ("", "ann@R", "a/b", "a@b@c", "a/b/c@R", "a@R/b", "@", "/@", "a b", "é"))]


class RandomSteps:
    """Client 0 sets one-shot watches, client 1 persistent ones, and client 2 recursive ones.

    All paths are below `root`. A request for which `avoided` returns true is drawn again.
    """

    def __init__(self, seed: int, root: str, avoided: Callable[[Request], bool]) -> None:
        self.random, self.root, self.avoided = random.Random(seed), root, avoided
        self.created: list[str] = []
        self.connected = [False] * CLIENTS
        self.queued: list[Step] = [(0, "connect", 0, HOUR_MS), (0, ("create", root, b"", OPEN, PERSISTENT))]
        self.restricted = self.random.choice([0.05, 0.2, 0.5])  # the share of ACLs that are not open

    def next(self) -> Step:
        if self.queued:
            return self.queued.pop(0)
        while True:
            step = self.draw(self.random.randrange(CLIENTS))
            if not any(self.avoided(action) for action in step if isinstance(action, tuple)):
                return step

    def draw(self, client: int) -> Step:
        if not self.connected[client]:
            self.queued.append((client, self.set_watches(client)))
            return client, "connect", self.random.randrange(3), HOUR_MS
        if self.one_in(40):
            return client, self.pick("disconnect", "disconnect", ("close",))
        if self.one_in(25):  # ZooKeeper responds to these ahead of earlier requests, so they are not pipelined
            return client, self.pick(*(("auth", 0, "digest", user) for user in ("ann:secret", "ann:secret", "ann:wrong", "bob")),
                                     ("auth", 0, self.pick("sasl", "ip", "world", "none"), "ann"), ("sasl", self.data()))
        requests = [self.request(client) for _ in range(self.pick(1, 1, 1, 2, 5))]
        # ZooKeeper 3.8.0 may judge a write by the old ACL while a setACL is in flight, so nothing is pipelined behind one.
        last = next((i for i, request in enumerate(requests) if request[0] == "setACL"), len(requests))
        return client, *requests[:last + 1]

    def observe(self, step: Step, outcome: Outcome, connected: list[bool]) -> None:
        """Learns which znodes exist, so that later requests often succeed."""
        self.connected = connected
        for request, response in zip(step[1:], outcome.responses):
            if response[0] == "OK" and request[0].startswith("create"):
                self.created.append(response[1].decode())

    def lose_connections(self) -> None:
        self.connected = [False] * CLIENTS
        self.queued.clear()

    def pick(self, *choices: Any) -> Any:
        return self.random.choice(choices)

    def one_in(self, count: int) -> bool:
        return self.random.randrange(count) == 0

    def good_path(self, child_one_in: int = 6) -> str:
        """Returns a path below the root."""
        path = self.pick(self.root, *self.created[-8:]) if self.created else self.root
        while path == self.root or self.one_in(child_one_in):
            path, child_one_in = f"{path}/{self.pick(*NAMES)}", 6
        return str(path)

    def path(self, child_one_in: int = 6) -> str:
        return self.good_path(child_one_in) + (self.pick(*BAD_ENDINGS) if self.one_in(15) else "")

    def watched_path(self) -> str:
        return self.root if self.one_in(5) else self.good_path()

    def data(self) -> bytes | None:
        size = self.pick(300_000, 66_000) if self.one_in(200) else self.pick(None, 0, 1, 12)
        return None if size is None else self.random.randbytes(size)

    def acl(self) -> list[tuple[int, str, str]]:
        if self.random.random() >= self.restricted:
            return OPEN
        ids = self.random.sample(IDS, self.pick(1, 1, 2, 3))
        if self.one_in(4):
            ids = self.pick([], [("auth", "")], [("auth", "x"), IDS[0]], ids + ids, *[ids + [self.pick(*ODD_IDS)]] * 4)
        return [(self.pick(31, 30, self.random.randrange(32)), scheme, name) for scheme, name in ids]

    def version(self) -> int:
        return int(self.pick(0, 1, 2, -2) if self.one_in(4) else -1)

    def create(self) -> Request:
        name = self.pick("create", "create", "create2", "createContainer", "createTTL")
        mode = {"createContainer": CONTAINER, "createTTL": self.pick(TTL, TTL_SEQUENTIAL)}.get(name)
        if mode is None:
            mode = self.pick(*[PERSISTENT] * 4, EPHEMERAL, SEQUENTIAL, EPHEMERAL_SEQUENTIAL)
        if self.one_in(10):
            mode = self.random.randrange(-1, 8)
        request = (name, self.path(child_one_in=1), self.data(), self.acl(), mode)
        ttl_ms = self.pick(-1, 0, TTL_MAX_MS, TTL_MAX_MS + 1, -HOUR_MS) if self.one_in(4) else HOUR_MS
        return (*request, ttl_ms) if name == "createTTL" else request

    def write(self, in_multi: bool) -> Request:
        name = self.pick(*["create"] * 3, *["delete", "setData"] * 2, "check" if in_multi else "setACL")
        if name == "create":
            return self.create()
        if name in ("delete", "check"):
            return name, self.path(), self.version()
        return name, self.path(), self.data() if name == "setData" else self.acl(), self.version()

    def request(self, client: int) -> Request:
        kind = self.random.choices(["write", "multi", "read", "watch", "other"], [8, 3, 3, 4, 2])[0]
        if kind == "write":
            return self.write(in_multi=False)
        if kind == "multi":
            return "multi", *(self.write(in_multi=True) for _ in range(self.pick(0, 1, 1, 2, 2, 4)))
        if kind == "watch":
            return self.watch(client)
        if kind == "read":
            return self.pick("exists", "getData", "getChildren", "getChildren2"), self.path(), False
        name = self.pick("whoAmI", "multiRead", "getACL", "getACL", "sync", "getEphemerals", "getAllChildrenNumber")
        if name == "multiRead":
            return name, *((self.pick("getData", "getChildren"), self.path(), False) for _ in range(self.pick(0, 1, 3)))
        return (name,) if name == "whoAmI" else (name, self.path())

    def watch(self, client: int) -> Request:
        if self.one_in(6):
            return "removeWatches", self.watched_path(), self.pick(1, 2, 3) if client == 0 else 3
        if client == 0:
            return self.pick("exists", "exists", "getData", "getChildren", "getChildren2"), self.watched_path(), True
        return "addWatch", self.watched_path(), client - 1

    def set_watches(self, client: int) -> Request:
        """The lists are of data, existence, child, persistent and recursive watches."""
        wanted = [client == 0] * 3 + [client == 1, client == 2]
        lists = [[self.watched_path() for _ in range(self.random.randrange(4) if want else 0)] for want in wanted]
        return ("setWatches", *lists[:3]) if client == 0 else ("setWatches2", *lists)
