"""Runs the same steps on two servers, and describes what each did in terms that can be compared.

A step is a client's number and what it does: (0, "connect", replica, timeout_ms), (0, "disconnect"), or (0, request, ...).
"""
import hashlib
import time
from typing import Any, NamedTuple

from raw_client import CLOSED, Session

Step = tuple[Any, ...]
CLIENTS = 3
OPEN = [(31, "world", "anyone")]


class Outcome(NamedTuple):
    responses: list[tuple[Any, ...]]
    events: list[tuple[Any, ...]]  # each begins with its client's number; so does the loss of a connection


def brief(value: Any) -> str:
    """Returns one line of ASCII, in which long strings are replaced by their length and hash."""
    if isinstance(value, (bytes, str)) and len(value) > 100:
        return f"<{len(value)} long, {hashlib.sha256(ascii(value).encode()).hexdigest()[:8]}>"
    if isinstance(value, (list, tuple)):
        return ("[{}]" if isinstance(value, list) else "({})").format(", ".join(map(brief, value)))
    return ascii(value)


class Server:
    """The clients of one server. Zxids and session ids are numbered in the order in which they appear."""

    def __init__(self, hosts: list[str], patience: float) -> None:
        self.hosts, self.patience = hosts, patience
        self.clients = [Session(patience, self.rewrite_stat) for _ in range(CLIENTS)]
        self.zxids = {0: 0}
        self.owners: dict[int, str] = {}
        self.start_ms = time.time() * 1000

    def rewrite_stat(self, stat: dict[str, Any]) -> dict[str, Any]:
        for field in ("czxid", "mzxid", "pzxid"):
            stat[field] = self.zxids.setdefault(stat[field], len(self.zxids))
        stat["owner"] = self.owners.get(stat["owner"], stat["owner"])
        created, changed = stat.pop("ctime"), stat.pop("mtime")
        slack_ms = 60_000
        stat["dated"] = self.start_ms - slack_ms <= created <= changed <= time.time() * 1000 + slack_ms
        return stat

    def run(self, step: Step) -> Outcome:
        number, *actions = step
        client = self.clients[number]
        responses: list[tuple[Any, ...]] = []
        if actions[0] == "connect":
            responses = [("granted", client.connect(self.hosts[actions[1] % len(self.hosts)], actions[2]))]
            self.owners.setdefault(client.id, f"session {len(self.owners)}")
        elif actions[0] == "disconnect":
            client.disconnect()
        else:
            responses = client.send(*actions)
        if actions[-1] != ("close",):
            return Outcome(responses, self.collect_events())
        client.disconnect()
        self.clients[number] = Session(self.patience, self.rewrite_stat)
        return Outcome(responses, sorted(self.collect_events()))  # ephemeral znodes are deleted in any order

    def collect_events(self) -> list[tuple[Any, ...]]:
        """The response to a ping follows the events of all earlier writes."""
        events: list[tuple[Any, ...]] = []
        for number, client in enumerate(self.clients):
            lost = client.socket is not None and client.send(("ping",)) == [CLOSED]
            events += [(number, *event) for event in client.events + [CLOSED] * lost]
            client.events.clear()
        return events

    def close(self) -> None:
        for client in self.clients:
            client.send(("close",))
            client.disconnect()


def describe_difference(step: Step, zookeeper: Outcome, bramah: Outcome) -> str:
    """Names the first request of the step whose responses differ, or else the whole step."""
    shown: tuple[Any, Any, Any] = (step[1:], zookeeper, bramah)
    if isinstance(step[1], tuple):
        triples = zip(step[1:], zookeeper.responses, bramah.responses)
        shown = next((triple for triple in triples if triple[1] != triple[2]), shown)
    return "client {} sent {}\n  ZooKeeper: {}\n  Bramah:    {}".format(step[0], *map(brief, shown))
