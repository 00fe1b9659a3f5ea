#!/usr/bin/python3
"""`bramah znode` on znodes that Kazoo has created. usage: tools/zookeeper/znode_test.py [TEST...]"""
import base64
import datetime
import json
import socket
import subprocess
import threading
import unittest

from kazoo import security

from harness import BRAMAH, PATIENCE, CellCase, free_port, word

ANN = [security.make_digest_acl("ann", "se:cret ", all=True)]


class Znodes(CellCase):
    def znode(self, *arguments, code=0, stdin=b""):
        command = [BRAMAH, "znode", "--timeout", f"{PATIENCE}s", *map(str, arguments)]
        run = subprocess.run(command, input=stdin, capture_output=True, env=self.environment)
        self.assertEqual(run.returncode, code, run.stderr)
        return run

    def znode_json(self, *arguments, **options):
        return json.loads(self.znode(*arguments, "-o", "json", **options).stdout)

    def test_data_stat_and_acl_are_what_a_client_sees(self):
        self.start_cell()
        client, data = self.session(), bytes(range(256)) * 4000
        client.create("/a", b"text")
        self.assertEqual(self.znode_json("cat", "/a"), {"path": "/a", "version": 0, "encoding": "utf-8", "contents": "text"})
        client.create("/a/e", ephemeral=True)
        for _ in range(3):
            client.set("/a", data)
        client.set_acls("/a", [security.make_acl("world", "anyone", read=True), security.make_acl("sasl", "ann", all=True)])
        stat = client.exists("/a")
        self.assertEqual(self.znode("cat", "/a").stdout, data)
        self.assertEqual(base64.b64decode(self.znode_json("cat", "/a")["contents"]), data)
        shown = self.znode_json("stat", "/a")
        for field in ("ctime", "mtime"):
            self.assertEqual(round(datetime.datetime.fromisoformat(shown.pop(field)).timestamp() * 1000), getattr(stat, field))
        self.assertEqual(shown, {
            "path": "/a", **{field: f"{getattr(stat, field):016x}" for field in ("czxid", "mzxid", "pzxid")},
            "version": 3, "cversion": 1, "aversion": 1, "ephemeral_owner": "0" * 16, "data_length": len(data), "child_count": 1,
            "acl": [{"scheme": "world", "id": "anyone", "permissions": "r"},
                    {"scheme": "sasl", "id": "ann", "permissions": "cdrwa"}]})
        self.assertRegex(self.znode("ls", "-l", "/a").stdout.decode(), rf"^0 +0 +\S+Z +{client.client_id[0]:016x} +e\n$")
        self.assertEqual(len(self.bramah_json("sessions", "list")["sessions"]), 1, "only Kazoo's is left")

    def test_hostile_names_and_ids_are_escaped(self):
        self.start_cell()
        self.session().create("/a\u202eb", acl=[*security.OPEN_ACL_UNSAFE, security.make_acl("digest", "\x1b[2J\n:x", read=True)])
        self.assertEqual(self.znode("ls", "/").stdout, b"a\\u202eb\nzookeeper\n")
        self.assertIn(b"digest:\\x1b[2J\\n:x:r\n", self.znode("stat", "/a\u202eb").stdout)
        self.assertTrue(self.znode("ls", "/", "-o", "json").stdout.isascii())

    def test_acls_apply_and_a_listing_goes_on_past_them(self):
        self.start_cell()
        client = self.session(auth_data=[("digest", "ann:se:cret ")])
        for path in ("/t/closed/inside", "/t/open/inside"):
            client.create(path, b"data", makepath=True)
        client.set_acls("/t/closed", ANN)
        for verb in ("ls", "cat", "stat"):
            with self.subTest(verb):
                denial = self.znode(verb, "/t/closed", code=77).stderr
                self.assertRegex(denial, b"^bramah: permission_denied: .*sasl.*--zookeeper-superuser")
                self.znode(verb, "/t/closed", "--digest", "-", stdin=b"ann:wrong\n", code=77)
                self.znode(verb, "/t/closed", "--digest", "-", stdin=b"bob:other\r\nann:se:cret \r\n")
                self.assertRegex(self.znode(verb, "/t/missing", code=75).stderr, b"^bramah: not_found: ")
        run = self.znode("ls", "-R", "/t", code=77)
        self.assertEqual(run.stdout, b"/t/closed\n/t/open\n/t/open/inside\n")
        self.assertRegex(run.stderr, b"^bramah: warning: .*/t/closed")
        self.assertEqual(self.znode_json("ls", "-R", "/t", code=77)["skipped"],
                         [{"path": "/t/closed", "code": "permission_denied"}])
        self.assertNotIn(b"hunter2", self.znode("ls", "/", "--digest", "-", stdin=b"hunter2", code=65).stderr)
        self.znode("ls", "/", "--digest", "-", stdin=b"".join(b"%d:x\n" % user for user in range(40)), code=77)

    def test_a_certificate_is_an_identity_and_the_superuser_passes_all_acls(self):
        self.start_cell("--tls", "--", "--superuser", "repairer")
        own, other = self.environment["BRAMAH_TLS"], {name: self.folder / name for name in ("bob", "repairer")}
        for name, folder in other.items():
            self.bramah("cert", "principal", self.folder / "cell/tls/ca", name, "--out", folder)
        client = self.session(use_ssl=True, ca=f"{own}/ca.pem", certfile=f"{own}/self.pem", keyfile=f"{own}/self.pem")
        client.create("/bob", b"his", acl=[security.make_acl("x509", "bob", read=True)])
        client.create("/sasl", b"hers", acl=[security.make_acl("sasl", "ann", read=True)])
        self.znode("cat", "/bob", code=77)
        self.assertEqual(self.znode("cat", "/bob", "--tls", other["bob"]).stdout, b"his")
        self.znode("cat", "/sasl", "--tls", other["bob"], code=77)
        self.assertEqual(self.znode("cat", "/sasl", "--tls", other["repairer"]).stdout, b"hers")
        del self.environment["BRAMAH_TLS"]
        self.assertIn("--tls", self.bramah("znode", "ls", "/", "--zookeeper", self.hosts[0], "--timeout", "3s", code=69).stderr)

    def test_the_password_of_a_super_digest_passes_all_acls(self):
        self.start_cell("--", "--zookeeper-superuser", "digest:" + security.make_digest_acl_credential("super", "right"))
        self.session().create("/sasl", b"hers", acl=[security.make_acl("sasl", "ann", read=True)])
        self.znode("cat", "/sasl", "--digest", "-", stdin=b"super:wrong\n", code=77)
        self.assertEqual(self.znode("cat", "/sasl", "--digest", "-", stdin=b"super:right\n").stdout, b"hers")

    def test_a_dead_or_stopped_master_is_skipped(self):
        self.start_cell()
        for fault in ("kill", "pause"):
            victim = self.master()
            self.bramah("cell", fault, victim)
            self.assertEqual(self.znode("ls", "/").stdout, b"zookeeper\n")
            self.assertEqual(self.znode("ls", "/", "--zookeeper", ",".join([self.hosts[victim - 1], *self.hosts])).stdout,
                             b"zookeeper\n")
            self.bramah("cell", "resume", victim)

    def test_the_port_of_another_member_is_found(self):
        endpoints, port = [f"127.0.0.1:{free_port()}" for _ in range(2)], f"127.0.0.1:{free_port()}"
        for number, flags in ((1, []), (2, ["--zookeeper", port])):
            self.spawn(f"r{number}", [BRAMAH, "server", "--cell", "c", "--id", number, "--dir", self.folder / str(number),
                                      "--members", f"1={endpoints[0]},2={endpoints[1]}", *flags])
        self.until("the cell serves", lambda: "Mode: " in word(port, "srvr"))
        self.assertEqual(self.znode("ls", "/", "--endpoints", endpoints[0]).stdout, b"zookeeper\n")

    def flaky_port(self, bytes_max):
        """A relay to the first replica that closes each connection after so many bytes of responses. Counts the connections."""
        listener, connections = self.enterContext(socket.create_server(("127.0.0.1", 0))), []
        address, port = self.hosts[0].split(":")

        def copy(source, sink, left):
            try:
                while left > 0 and (data := source.recv(min(left, 65536))):
                    sink.sendall(data)
                    left -= len(data)
                sink.shutdown(socket.SHUT_WR)
            except OSError:
                pass  # the other end has gone

        def serve():
            while True:
                near, far = listener.accept()[0], socket.create_connection((address, int(port)))
                connections.append((near, far))
                for arguments in ((near, far, 1 << 30), (far, near, bytes_max)):
                    threading.Thread(target=copy, args=arguments, daemon=True).start()

        threading.Thread(target=serve, daemon=True).start()
        return f"127.0.0.1:{listener.getsockname()[1]}", connections

    def test_a_large_listing_survives_lost_connections_in_one_session(self):
        self.start_cell()
        client = self.session(auth_data=[("digest", "ann:se:cret ")])
        paths = [f"/zookeeper/{parent:02}{child}" for parent in range(40) for child in ["", *(f"/{n:02}" for n in range(50))]]
        transaction = client.transaction()
        for path in paths:
            transaction.create(path, acl=ANN)
        self.assertEqual(transaction.commit(), paths)
        port, connections = self.flaky_port(10_000)
        run = self.znode("ls", "-R", "/zookeeper", "--zookeeper", port, "--digest", "-", stdin=b"ann:se:cret ")
        self.assertEqual(run.stdout.decode().split(), [*paths, "/zookeeper/config", "/zookeeper/quota"])
        self.assertGreater(len(connections), 10)
        self.until("only Kazoo's session is left", lambda: len(self.bramah_json("sessions", "list")["sessions"]) == 1)

    def test_a_silent_port_takes_only_the_timeout(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            port = f"127.0.0.1:{silent.getsockname()[1]}"
            run = self.bramah("znode", "ls", "/", "--zookeeper", port, "--timeout", "1s", code=69)
        self.assertIn("did not respond in time", run.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2, warnings="ignore")
