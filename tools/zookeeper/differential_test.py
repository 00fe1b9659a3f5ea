#!/usr/bin/python3
"""Sends the same requests to Debian's ZooKeeper and to a cell of bin/bramah, and compares responses and events.

usage: [SEEDS=A..B] [TRACE=1] tools/zookeeper/differential_test.py [TEST...]

SEEDS chooses the random sequences, from A up to but not including B. TRACE prints each of their steps.
"""
import collections
import contextlib
import os
import time
import unittest
from typing import Callable, NamedTuple

from puresasl.client import SASLClient

from c_client import NO_NODE, CClient
from comparison import OPEN, Server, brief, describe_difference
from harness import PATIENCE, CellCase, word
from random_steps import CONTAINER, EPHEMERAL, HOUR_MS, PERSISTENT, TTL, TTL_MAX_MS, TTL_SEQUENTIAL, RandomSteps
from raw_client import CLOSED, Session, encode_request

SEEDS = range(*map(int, os.environ.get("SEEDS", "0..40").split("..")))
STEPS = 300
RAISED = 4 << 20
SEED_SECONDS_MAX = 20  # a cell deletes an empty container after 30 s, so a seed on a slow machine ends early
CONNECT = [(client, "connect", client, HOUR_MS) for client in range(3)]


class Deliberate(NamedTuple):
    reason: str
    requests: list  # an example, which one client sends in order
    zookeeper: str | None  # the summary of its last outcome; None: ZooKeeper does not survive it
    bramah: str
    covers: Callable = lambda request: False  # the random requests to avoid, if any could meet this difference


def is_plain(path):
    return all(ord(character) < 0xd800 or 0xe000 <= ord(character) <= 0xffff for character in path)


def has_unusual_opcode(part):
    usual = {CONTAINER: "createContainer", TTL: "createTTL", TTL_SEQUENTIAL: "createTTL"}
    return part[0].startswith("create") and part[0] != usual.get(part[4], "create")


DELIBERATE = [
    Deliberate("In a multi, ZooKeeper 3.8.0 replaces the opcode of a create by the usual one of its mode, and so omits the stat "
               "of create2. Bramah treats a request alike inside and outside a multi.",
               [("multi", ("create2", "/create2", b"", OPEN, PERSISTENT))], "OK create", "OK create2",
               lambda request: request[0] == "multi" and any(map(has_unusual_opcode, request[1:]))),
    Deliberate("ZooKeeper 3.8.0 stops if createTTL has a negative TTL and a mode without one.",
               [("createTTL", "/stop", b"", OPEN, PERSISTENT, -1)], None, "BadArguments",
               lambda request: request[0] == "createTTL" and PERSISTENT <= request[4] < TTL and request[5] < 0),
    Deliberate("ZooKeeper 3.8.0 never responds to a check outside a multi.", [("check", "/", -1)], None, "Unimplemented closed"),
    Deliberate("ZooKeeper 3.8.0 keeps one watch per connection and path, so a one-shot watch ends a persistent one.",
               [("addWatch", "/both", 0), ("exists", "/both", True), ("create", "/both", b"", OPEN, PERSISTENT),
                ("setData", "/both", b"", -1)], "OK", "OK changed"),
    Deliberate("Bramah stores no watch that can never fire.", [("addWatch", "/a/", 0)], "OK", "BadArguments"),
    Deliberate("Bramah returns the path of a sync as it was sent. ZooKeeper decodes it and encodes it again.",
               [("sync", "/\udcff")], r"OK b'/\xef\xbf\xbd'", r"OK b'/\xff'",
               lambda request: request[0] == "sync" and not is_plain(request[1])),
    Deliberate("Bramah reads a null string or token as an empty one. ZooKeeper fails on some.",
               [("sasl", None)], "closed", "OK", lambda request: request == ("sasl", None)),
    Deliberate("Bramah accepts the schemes x509 and sasl without a setting, so that ACLs can be set before clients need them.",
               [("create", "/x509", b"", [(31, "x509", "CN=ann")], PERSISTENT)], "InvalidACL", "OK b'/x509'"),
    Deliberate("Bramah limits paths to 16 KiB.", [("create", "/" + "n" * 16384, b"", OPEN, EPHEMERAL)], "OK", "BadArguments"),
    Deliberate("Bramah limits ACLs to 256 entries.",
               [("create", "/acl", b"", [(1, "sasl", str(user)) for user in range(257)], PERSISTENT)],
               "OK b'/acl'", "InvalidACL"),
    Deliberate("Bramah limits reads to 1 MiB whatever --zookeeper-request-max is, because a larger one would hold up the master.",
               [("exists", "/" + "n" * (1 << 20), False)], "NoNode", "MarshallingError"),
]


def is_deliberate(request):
    return any(row.covers(request) for row in DELIBERATE)


def summary(outcome):
    """The error of the only response, the short strings and the parts' names in it, and the kinds of the events."""
    error, *fields = outcome.responses[0]
    words = [error, *(ascii(field) for field in fields if isinstance(field, bytes) and len(field) < 100),
             *(part[0] for field in fields if isinstance(field, list) for part in field), *(event[1] for event in outcome.events)]
    return " ".join(words).replace(CLOSED[0], "closed")


def set_data_of_size(path, size):
    """A request whose frame has `size` bytes after its length."""
    return "setData", path, b"x" * (size - 8 - len(encode_request(("setData", path, b"", -1)))), -1


class Differential(CellCase):
    def start(self, *flags, settings=(), properties=(), election="5s"):
        """Starts both servers. Unless `properties` say otherwise, ZooKeeper deletes no container or TTL znode."""
        sasl = "authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider"
        self.zookeeper, host = self.start_zookeeper(sasl, *settings,
                                                    properties=["znode.container.checkIntervalMs=2000000000", *properties])
        self.start_cell("--", "--election-min", election, *flags)  # an election would close connections
        self.both_hosts = [[host], self.hosts]
        self.await_all()

    def await_all(self):
        self.until("all serve", lambda: all("Mode: " in word(each, "srvr") for hosts in self.both_hosts for each in hosts))

    def restart_zookeeper(self):
        self.zookeeper.kill()
        self.zookeeper.wait()
        self.zookeeper = self.spawn("zookeeper", self.zookeeper.args)

    def fail_over(self, servers):
        """Kills ZooKeeper and the master. All clients lose their connections, and keep their sessions."""
        for server in servers:
            for client in server.clients:
                client.disconnect()
        self.restart_zookeeper()
        self.kill_master()
        self.await_all()

    def start_with_ttl(self, *flags, properties=()):
        self.start("--zookeeper-ttl", *flags, properties=["zookeeper.extendedTypesEnabled=true", *properties])

    @contextlib.contextmanager
    def servers(self):
        """ZooKeeper and Bramah, with new clients."""
        with contextlib.ExitStack() as stack:
            yield [stack.enter_context(contextlib.closing(Server(hosts, PATIENCE))) for hosts in self.both_hosts]

    def agreed(self, servers, step, context=""):
        """Runs the step on both servers, and returns the outcome that they must share."""
        zookeeper, bramah = (server.run(step) for server in servers)
        if zookeeper != bramah:
            self.fail(describe_difference(step, zookeeper, bramah) + context)
        return zookeeper

    def run_script(self, steps):
        """Connects all clients, and returns the outcome of each of `steps`."""
        with self.servers() as servers:
            return [self.agreed(servers, step) for step in CONNECT + steps][len(CONNECT):]

    def run_seed(self, seed, seen, failovers=()):
        """Counts in `seen` the errors of each operation, and the kinds of events. `failovers` are numbers of steps."""
        steps, end = RandomSteps(seed, f"/seed{seed}", is_deliberate), time.monotonic() + SEED_SECONDS_MAX
        command = f"SEEDS={seed}..{seed + 1} TRACE=1 tools/zookeeper/differential_test.py {self.id().split('.', 1)[1]}"
        with self.servers() as servers:
            for number in range(STEPS):
                if time.monotonic() > end:
                    break
                if number in failovers:
                    self.fail_over(servers)
                    steps.lose_connections()
                step = steps.next()
                outcome = self.agreed(servers, step, f"\nat step {number}; reproduce with: {command}")
                if "TRACE" in os.environ:
                    print(number, brief(step), "->", brief(outcome))
                steps.observe(step, outcome, [client.socket is not None for client in servers[0].clients])
                seen.update((request[0], response[0]) for request, response in zip(step[1:], outcome.responses))
                seen.update(("event", event[1]) for event in outcome.events)

    def run_seeds(self, *expected):
        """The default seeds must reach each of `expected`, or their agreement means little."""
        seen = collections.Counter()
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.run_seed(seed, seen)
        print(f"{seen.total()} responses and events of {len(seen)} kinds ", end="", flush=True)
        if "SEEDS" not in os.environ:
            common = [("event", kind) for kind in ("created", "deleted", "changed", "children")]
            common += [("getData", "NoAuth"), ("setACL", "InvalidACL"), ("multi", "OK"), ("auth", "AuthFailed"), ("sasl", "OK")]
            self.assertEqual([kind for kind in (*common, *expected) if not seen[kind]], [])

    def test_random_requests(self):
        self.start()
        self.run_seeds(("createTTL", "Unimplemented"))

    def test_random_requests_with_ttl(self):
        self.start_with_ttl()
        self.run_seeds(("createTTL", "OK"), ("createTTL", "BadArguments"))

    def test_random_requests_with_raised_limits_across_failovers(self):
        self.start("--zookeeper-request-max", RAISED, properties=[f"jute.maxbuffer={RAISED}"], election="1s")
        seen = collections.Counter()
        for seed in SEEDS[:4]:
            with self.subTest(seed=seed):
                self.run_seed(seed, seen, failovers=(STEPS // 3, 2 * STEPS // 3))
        self.assertGreater(sum(count for (kind, _), count in seen.items() if kind == "event"), 0)

    def test_the_c_client_keeps_many_watches_across_a_failover(self):
        self.start("--zookeeper-request-max", RAISED, properties=[f"jute.maxbuffer={RAISED}"], election="1s")
        paths = [f"/{number:05}".ljust(100, "n") for number in range(11_000)]  # one setWatches of more than 1 MiB
        changed = paths[::110]
        for hosts, fail_over in zip(self.both_hosts, (self.restart_zookeeper, self.kill_master)):
            watcher = self.enterContext(contextlib.closing(CClient(hosts)))
            self.until("a session", lambda: watcher.connections)
            self.assertEqual({watcher.watch_exists(path) for path in paths}, {NO_NODE})
            before = watcher.connections
            fail_over()
            self.until("the session is resumed", lambda: watcher.connections > before and watcher.watch_exists("/") == 0)
            writer = self.session(hosts)
            for path in changed:
                writer.create(path)
            self.until(f"all events arrive from {hosts}", lambda: len(watcher.created) >= len(changed))
            self.assertEqual(watcher.created, changed)

    def test_a_wrong_response_or_a_lost_event_is_reported_with_its_seed(self):
        self.start("--zookeeper-ttl")  # but not in ZooKeeper
        wrong = r"(?s)createTTL.*ZooKeeper: .*Unimplemented.*Bramah: .*reproduce with: SEEDS=1\.\.2 .* Differential\.test_a_wrong"
        self.assertRaisesRegex(AssertionError, wrong, self.run_seed, 1, collections.Counter())
        with self.servers() as servers:
            self.agreed(servers, CONNECT[0])
            servers[0].run((0, ("addWatch", "/lost", 0)))
            self.assertRaisesRegex(AssertionError, "ZooKeeper: .*created", self.agreed, servers,
                                   (0, ("create", "/lost", b"", OPEN, PERSISTENT)))

    def test_the_deliberate_differences_are_as_listed(self):
        self.start_with_ttl("--zookeeper-request-max", 2 << 20, properties=[f"jute.maxbuffer={2 << 20}"])
        for row in DELIBERATE:
            with self.subTest(row.reason), self.servers() as servers:
                for server, expected in zip(servers, (row.zookeeper, row.bramah)):
                    if expected is not None:
                        server.run(CONNECT[0])
                        self.assertEqual([summary(server.run((0, request))) for request in row.requests][-1], expected)

    def check_limits(self, request_bytes, shortest_ms, longest_ms):
        """Both servers must have these limits."""
        sizes = [(0, set_data_of_size("/large", request_bytes + excess)) for excess in (-1, 0, 1)]
        outcomes = self.run_script([(0, ("create", "/large", b"", OPEN, EPHEMERAL)), *sizes, (1, ("getData", "/large", False)),
                                    CONNECT[0], (0, ("getEphemerals", "/"))])
        self.assertEqual([outcome.responses[0][0] for outcome in outcomes[1:5]], ["OK", "OK", CLOSED[0], "OK"])
        self.assertEqual(outcomes[-1].responses, [("OK", [b"/large"])], "the session survives")
        for hosts in self.both_hosts:
            asked = [-1, 0, shortest_ms - 1, shortest_ms, shortest_ms + 1, longest_ms - 1, longest_ms, longest_ms + 1, 2**31 - 1]
            for timeout_ms in asked:
                session = Session(PATIENCE)
                self.addCleanup(session.disconnect)
                self.assertEqual(session.connect(hosts[0], timeout_ms), min(max(timeout_ms, shortest_ms), longest_ms), hosts)
            self.assertEqual(session.connect(hosts[-1], 1), shortest_ms, f"a resumed session at {hosts}")

    def test_default_limits(self):
        self.start()
        self.check_limits((1 << 20) - 1, 4000, 40_000)

    def test_wider_limits(self):
        self.start("--zookeeper-request-max", 16 << 20, "--zookeeper-timeout-min", "2500ms", "--zookeeper-timeout-max", "10m",
                   settings=["minSessionTimeout=2500", "maxSessionTimeout=600000"], properties=[f"jute.maxbuffer={16 << 20}"])
        self.check_limits(16 << 20, 2500, 600_000)

    def test_narrower_limits(self):
        self.start("--zookeeper-request-max", 5000, "--zookeeper-timeout-min", "20s", "--zookeeper-timeout-max", "30s",
                   settings=["minSessionTimeout=20000", "maxSessionTimeout=30000"], properties=["jute.maxbuffer=5000"])
        self.check_limits(5000, 20_000, 30_000)

    def await_expiry(self, server, path, *requests):
        """Sends `requests`, and waits until `path` is gone. Returns their errors, the events, and the seconds that it took."""
        start = time.monotonic()
        responses, events = server.run((0, *requests))

        def is_gone():
            outcome = server.run((0, ("exists", path, False)))
            events.extend(outcome.events)
            return outcome.responses == [("NoNode",)]

        self.until(f"{path} expires", is_gone)
        return [response[0] for response in responses], events, time.monotonic() - start

    def test_ttl_znodes_expire_when_they_are_old_and_childless(self):
        self.start_with_ttl(properties=["znode.container.checkIntervalMs=50"])
        parent = ("multi", ("createTTL", "/t/parent", b"", OPEN, TTL, 1), ("create", "/t/parent/child", b"", OPEN, PERSISTENT))
        with self.servers() as servers:
            for step in (*CONNECT, (0, ("create", "/t", b"", OPEN, PERSISTENT), parent), (1, ("addWatch", "/t", 1)),
                         (0, ("createTTL", "/t/lasting", b"", OPEN, TTL, TTL_MAX_MS)), (2, ("addWatch", "/t", 0))):
                self.agreed(servers, step)
            for path, request, seconds_min in [("/t/n0000000002", ("createTTL", "/t/n", b"", OPEN, TTL_SEQUENTIAL, 700), 0.69),
                                               ("/t/parent", ("delete", "/t/parent/child", -1), 0)]:
                zookeeper, bramah = (self.await_expiry(server, path, request) for server in servers)
                self.assertEqual((zookeeper[0], sorted(zookeeper[1])), (bramah[0], sorted(bramah[1])))
                self.assertEqual(bramah[0], ["OK"])
                self.assertIn((1, "deleted", path.encode()), bramah[1])
                self.assertGreaterEqual(min(zookeeper[2], bramah[2]), seconds_min)
            self.assertEqual(self.agreed(servers, (0, ("getChildren", "/t", False))).responses[0][1], [b"lasting"])

    def test_watches_of_unreadable_znodes(self):
        self.start()
        private = [(31, "auth", "")]
        changes = [(0, ("create", "/w/z", b"", private, PERSISTENT)), (0, ("setData", "/w/z", b"", -1)),
                   (0, ("create", "/w/z/c", b"", OPEN, PERSISTENT)), (0, ("delete", "/w/z/c", -1)), (0, ("delete", "/w/z", -1))]
        restored = [("setWatches2", *[["/w/z"] if kind == chosen else [] for kind in range(5)]) for chosen in range(5)]
        watches = [("exists", "/w/z", True), ("getData", "/w/z", True), ("addWatch", "/w/z", 0), ("addWatch", "/w", 1), *restored]
        self.run_script([(0, ("create", "/w", b"", OPEN, PERSISTENT))])
        log_in = ("auth", 0, "digest", "ann:secret")
        events = collections.Counter()
        for watch in watches:
            for before in range(len(changes)):  # client 1 may read the znode, and client 2 may not
                with self.subTest(watch=watch, before=before):
                    steps = [(0, log_in), (1, log_in), *changes[:before], (1, watch), (2, watch), *changes[before:]]
                    events.update(event[0] for outcome in self.run_script(steps) for event in outcome.events)
        self.assertGreater(events[1], events[2])

    def log_in(self, server, client, user, password):
        """DIGEST-MD5. Returns the errors and the events; the tokens have nonces, so the client checks them instead."""
        sasl = SASLClient("zk-sasl-md5", "zookeeper", mechanism="DIGEST-MD5", username=user, password=password)
        challenge = server.run((client, ("sasl", b"")))
        verdict = server.run((client, ("sasl", sasl.process(challenge.responses[0][1]))))
        if verdict.responses[0][0] == "OK":
            sasl.process(verdict.responses[0][1])  # raises unless the server knows the password too
        return [challenge.responses[0][0], verdict.responses[0][0]], challenge.events + verdict.events

    def test_a_login_with_digest_md5(self):
        users, jaas = self.folder / "users", self.folder / "jaas.conf"
        users.touch(mode=0o600)
        users.write_text("ann:secret\n")
        jaas.write_text('Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_ann="secret"; };')
        self.start("--zookeeper-sasl-users", users, properties=[f"java.security.auth.login.config={jaas}"])
        with self.servers() as servers:
            # The unknown user needs an unknown password: ZooKeeper 3.8.0 accepts that of the user who tried last.
            for user, password, error in [("ann", "no", "AuthFailed"), ("bob", "no", "AuthFailed"), ("ann", "secret", "OK")]:
                self.agreed(servers, CONNECT[0])
                zookeeper, bramah = (self.log_in(server, 0, user, password) for server in servers)
                self.assertEqual((bramah, bramah[0]), (zookeeper, ["OK", error]))
            self.assertIn((b"sasl", b"ann"), self.agreed(servers, (0, ("whoAmI",))).responses[0][1])
            self.agreed(servers, (0, ("create", "/ann", b"", [(31, "auth", "")], PERSISTENT), ("getACL", "/ann")))
            for client, error in ((0, "OK"), (1, "NoAuth")):
                self.assertEqual(self.agreed(servers, (client, ("getData", "/ann", False))).responses[0][0], error)
                self.agreed(servers, CONNECT[1])
            self.agreed(servers, CONNECT[0])
            self.assertEqual(self.agreed(servers, (0, ("getData", "/ann", False))).responses, [("NoAuth",)], "a new connection")


if __name__ == "__main__":
    unittest.main(verbosity=2, warnings="ignore")
