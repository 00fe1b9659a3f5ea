"""A ZooKeeper client that sends any request, also those that client libraries reject, and decodes every byte of the response.

A request is a tuple of its name and its fields, as ("delete", "/a", -1). The fields of a multi are requests.
"""
import select
import socket
import struct
from typing import Any, Callable

Request = tuple[Any, ...]

# Name: opcode, fields of the request, fields of the response. b: buffer or string; i: int; q: long; ?: bool; A: ACL; L: strings;
# S: stat; W: identities; M: the parts of a multi; Z: the zxid that the session had seen when it last lost its connection.
OPERATIONS = {
    "create": (1, "bbAi", "b"), "delete": (2, "bi", ""), "exists": (3, "b?", "S"), "getData": (4, "b?", "bS"),
    "setData": (5, "bbi", "S"), "getACL": (6, "b", "AS"), "setACL": (7, "bAi", "S"), "getChildren": (8, "b?", "L"),
    "sync": (9, "b", "b"), "ping": (11, "", ""), "getChildren2": (12, "b?", "LS"), "check": (13, "bi", ""),
    "multi": (14, "M", "M"), "create2": (15, "bbAi", "bS"), "checkWatches": (17, "bi", ""), "removeWatches": (18, "bi", ""),
    "createContainer": (19, "bbAi", "bS"), "createTTL": (21, "bbAiq", "bS"), "multiRead": (22, "M", "M"),
    "auth": (100, "ibb", ""), "setWatches": (101, "ZLLL", ""), "sasl": (102, "b", "b"), "getEphemerals": (103, "b", "L"),
    "getAllChildrenNumber": (104, "b", "i"), "setWatches2": (105, "ZLLLLL", ""), "addWatch": (106, "bi", "i"),
    "whoAmI": (107, "", "W"), "close": (-11, "", ""),
}
NAMES = {opcode: name for name, (opcode, _, _) in OPERATIONS.items()}
RESERVED_XIDS = {"ping": -2, "auth": -4, "setWatches": -8, "setWatches2": -8}
ERRORS = {0: "OK", -1: "SystemError", -2: "RuntimeInconsistency", -5: "MarshallingError", -6: "Unimplemented", -8: "BadArguments",
          -101: "NoNode", -102: "NoAuth", -103: "BadVersion", -108: "NoChildrenForEphemerals", -110: "NodeExists",
          -111: "NotEmpty", -112: "SessionExpired", -114: "InvalidACL", -115: "AuthFailed", -121: "NoWatcher"}
EVENTS = {1: "created", 2: "deleted", 3: "changed", 4: "children"}
STAT = ("czxid", "mzxid", "ctime", "mtime", "version", "cversion", "aversion", "owner", "length", "children", "pzxid")
CLOSED = ("connection closed",)


def encode_buffer(value: str | bytes | None) -> bytes:
    """Lone surrogates in a string stand for bytes that are not UTF-8."""
    if value is None:
        return struct.pack(">i", -1)
    data = value.encode(errors="surrogateescape") if isinstance(value, str) else value
    return struct.pack(">i", len(data)) + data


def encode_field(kind: str, value: Any) -> bytes:
    if kind == "b":
        return encode_buffer(value)
    if kind == "L":
        return struct.pack(">i", len(value)) + b"".join(map(encode_buffer, value))
    if kind == "A":
        return struct.pack(">i", len(value)) + b"".join(b"".join(map(encode_field, "ibb", entry)) for entry in value)
    return struct.pack(">" + kind, value)


def encode_request(request: Request, zxid: int = 0) -> bytes:
    """Returns what follows the xid and the opcode."""
    name, *fields = request
    kinds = OPERATIONS[name][1]
    if kinds == "M":
        parts = (struct.pack(">i?i", OPERATIONS[part[0]][0], False, -1) + encode_request(part) for part in fields)
        return b"".join(parts) + struct.pack(">i?i", -1, True, -1)
    if kinds.startswith("Z"):
        kinds, fields = kinds.replace("Z", "q"), [zxid, *fields]
    return b"".join(encode_field(kind, field) for kind, field in zip(kinds, fields, strict=True))


class Decoder:
    """Reads one frame. Lists come sorted, because the protocol gives them no order. `on_stat` may rewrite each stat."""

    def __init__(self, frame: bytes, on_stat: Callable[[dict[str, Any]], Any]) -> None:
        self.rest, self.on_stat = memoryview(frame), on_stat

    def numbers(self, kinds: str) -> tuple[Any, ...]:
        values = struct.unpack_from(">" + kinds, self.rest)
        self.rest = self.rest[struct.calcsize(">" + kinds):]
        return values

    def fields(self, kinds: str) -> tuple[Any, ...]:
        return tuple(map(self.field, kinds))

    def field(self, kind: str) -> Any:
        if kind == "S":
            return self.on_stat(dict(zip(STAT, self.numbers("qqqqiiiqiiq"))))
        if kind == "M":
            return list(iter(self.part, None))
        (number,) = self.numbers("i")
        if kind == "i":
            return number
        if kind == "b":
            return None if number < 0 else self.numbers(f"{number}s")[0]
        return sorted(self.field("b") if kind == "L" else self.fields({"A": "ibb", "W": "bb"}[kind]) for _ in range(number))

    def part(self) -> tuple[Any, ...] | None:
        opcode, done, error = self.numbers("i?i")
        if done:
            return None
        if opcode == -1:
            code = self.field("i")
            return (ERRORS.get(code, code),) if code == error else (error, code)
        return (NAMES[opcode], *self.fields(OPERATIONS[NAMES[opcode]][2]))


class Session:
    """One session, with or without a connection. Events collect in `events` while it waits for responses."""

    def __init__(self, patience: float, on_stat: Callable[[dict[str, Any]], Any] = dict) -> None:
        self.patience, self.on_stat = patience, on_stat
        self.id, self.password = 0, bytes(16)
        self.xid = self.zxid = self.zxid_at_loss = 0
        self.socket: socket.socket | None = None
        self.events: list[tuple[str, bytes]] = []

    def connect(self, host: str, timeout_ms: int) -> int:
        """Opens or resumes the session, and returns the granted timeout. Raises ConnectionError if the server does not serve."""
        self.disconnect()
        address, port = host.rsplit(":", 1)
        self.socket = socket.create_connection((address, int(port)), self.patience)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        hello = struct.pack(">iqiq", 0, self.zxid, timeout_ms, self.id) + encode_buffer(self.password) + b"\0"
        self.socket.sendall(encode_buffer(hello))
        response = self.read_frame()
        _, granted, self.id = response.numbers("iiq")
        self.password = response.field("b")
        return int(granted)

    def disconnect(self) -> None:
        if self.socket:
            self.socket.close()
            self.socket, self.zxid_at_loss = None, self.zxid

    def send(self, *requests: Request) -> list[tuple[Any, ...]]:
        """Pipelines the requests. Each response is the name of its error and its fields; CLOSED ends the list early."""
        xids = [RESERVED_XIDS.get(request[0], self.xid + number) for number, request in enumerate(requests, 1)]
        self.xid += len(requests)
        frames = (struct.pack(">ii", xid, OPERATIONS[request[0]][0]) + encode_request(request, self.zxid_at_loss)
                  for xid, request in zip(xids, requests))
        responses = []
        try:
            self.write(b"".join(map(encode_buffer, frames)))
            for xid, request in zip(xids, requests):
                responses.append(self.read_response(xid, request[0]))
        except ConnectionError:
            self.disconnect()
            responses.append(CLOSED)
        return responses

    def write(self, data: bytes) -> None:
        """Stops when the server has shut its side down. ZooKeeper then may neither read the rest nor reset the connection."""
        if not self.socket:
            raise ConnectionError
        poll = select.poll()
        poll.register(self.socket, select.POLLOUT | select.POLLRDHUP)
        rest = memoryview(data)
        while rest:
            ready = poll.poll(1000 * self.patience)
            if not ready:
                raise TimeoutError
            if ready[0][1] & select.POLLRDHUP:
                return
            rest = rest[self.socket.send(rest):]

    def read_response(self, xid: int, name: str) -> tuple[Any, ...]:
        while (header := (frame := self.read_frame()).numbers("iqi"))[0] == -1:
            kind, state, path = frame.fields("iib")
            self.events.append((EVENTS[kind] if state == 3 else f"{kind} in state {state}", path))
        got, zxid, error = header
        if got != xid or 0 < zxid < self.zxid:
            return ("out of order", header, xid, self.zxid)
        self.zxid = max(self.zxid, zxid)
        fields = () if error else frame.fields(OPERATIONS[name][2])
        return (ERRORS.get(error, error), *fields, *([bytes(frame.rest)] if frame.rest else []))

    def read_frame(self) -> Decoder:
        return Decoder(self.read(int.from_bytes(self.read(4), "big")), self.on_stat)

    def read(self, size: int) -> bytes:
        data = bytearray()
        while len(data) < size:
            if not self.socket or not (more := self.socket.recv(size - len(data))):
                raise ConnectionError
            data += more
        return bytes(data)
