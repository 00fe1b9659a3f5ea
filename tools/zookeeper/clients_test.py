#!/usr/bin/python3
"""Kazoo and zkCli against cells of bin/bramah. usage: tools/zookeeper/clients_test.py [TEST...]"""
import pathlib
import queue
import re
import shlex
import socket
import struct
import subprocess
import unittest

from kazoo import exceptions, security
from kazoo.retry import KazooRetry

from harness import BRAMAH, PATIENCE, CellCase, free_port, word


def again(call, *arguments, **options):
    """Repeats a call whose connection was lost, as an application does."""
    return KazooRetry(max_tries=-1, max_delay=0.2, deadline=PATIENCE, ignore_expire=False)(call, *arguments, **options)


def tree(client, path="/"):
    """Data, stat and ACL of every node below `path`, except ZooKeeper's own."""
    nodes = {}
    for name in again(client.get_children, path):
        child = f"{path.rstrip('/')}/{name}"
        if child != "/zookeeper":
            nodes[child] = (*again(client.get, child), again(client.get_acls, child)[0])
            nodes.update(tree(client, child))
    return nodes


class Clients(CellCase):
    def zkcli(self, commands, *properties):
        command = self.java(*properties, "org.apache.zookeeper.ZooKeeperMain", "-waitforconnection", "-server", self.hosts[0])
        run = subprocess.run(command, input=commands, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                             timeout=PATIENCE)
        return run.stdout

    def restore(self, backup):
        """Starts a cell of one replica from the backup; returns its ZooKeeper host."""
        endpoint, host = (f"127.0.0.1:{free_port()}" for _ in range(2))
        said = self.bramah("snapshot", "restore", backup, "--dir", self.folder / "restored", "--listen", endpoint, "--at-once",
                           "--cell", "drill")
        command = shlex.split(re.search(r"^ +bramah (server .*)", said.stdout, re.MULTILINE)[1])
        self.spawn("restored", [BRAMAH, *command, "--zookeeper", host])
        self.until("the restored cell serves", lambda: "Mode: " in word(host, "srvr"))
        return host

    def test_every_replica_serves_the_same_tree_and_its_watches(self):
        self.start_cell()
        clients = [self.session([host]) for host in self.hosts]
        events = queue.Queue()
        for client in clients:
            self.assertIsNone(again(client.exists, "/a", watch=events.put))
        clients[0].create("/a", b"1")
        self.assertEqual([events.get(timeout=PATIENCE).type for _ in clients], ["CREATED"] * 3)
        for version, (writer, reader) in enumerate(zip(clients, clients[1:] + clients[:1])):
            again(writer.set, "/a", b"%d" % version)
            self.assertEqual(again(reader.get, "/a")[0], b"%d" % version, "a read without sync sees the latest write")

    def test_a_session_and_its_lock_outlive_the_master(self):
        self.start_cell()
        holder, rival = self.session(), self.session()
        session = holder.client_id
        lock = holder.Lock("/lock", "holder")
        self.assertTrue(lock.acquire(timeout=PATIENCE))
        self.kill_master()
        self.assertEqual(again(rival.Lock("/lock", "rival").contenders), ["holder"])
        again(holder.sync, "/")
        self.assertEqual(holder.client_id, session)
        lock.release()
        self.assertTrue(rival.Lock("/lock", "rival").acquire(timeout=PATIENCE))

    def test_an_operator_sees_and_ends_a_session(self):
        self.start_cell()
        owner, observer = self.session(timeout=15), self.session()
        owner.create("/mine", ephemeral=True)
        session = f"{owner.client_id[0]:016x}"
        self.assertIn(session, self.bramah("sessions", "list").stdout)
        self.bramah("sessions", "end", session)
        self.until("its ephemeral znode goes", lambda: again(observer.exists, "/mine") is None)

    def test_neither_port_reaches_the_nodes_of_the_other(self):
        self.start_cell()
        self.bramah("put", "/ls/local/native", "1")
        client = self.session()
        client.create("/znode")
        self.assertEqual(sorted(client.get_children("/")), ["znode", "zookeeper"])
        self.assertNotIn("znode", self.bramah("ls", "/ls/local").stdout)

    def test_bad_frames_cost_only_their_connection(self):
        self.start_cell()
        client = self.session([self.hosts[0]])
        address, port = self.hosts[0].split(":")
        for frame in (struct.pack(">i", -5), struct.pack(">i", 1 << 30), struct.pack(">i", 3) + b"abc", b"GET / HTTP/1.1\r\n"):
            with self.subTest(frame), socket.create_connection((address, int(port)), PATIENCE) as connection:
                connection.sendall(frame)
                try:
                    self.assertEqual(connection.recv(1), b"")
                except ConnectionResetError:
                    pass  # closed with input unread
        self.assertEqual(again(client.get_children, "/"), ["zookeeper"])

    def test_the_leader_counts_its_followers(self):
        self.start_cell()

        def reports(count):
            return any(f"zk_synced_followers\t{count}\n" in word(host, "mntr") for host in self.hosts)

        self.until("two followers", lambda: reports(2))
        self.bramah("cell", "kill", self.master() % 3 + 1)
        self.until("one follower", lambda: reports(1))

    def test_zkcli_works(self):
        self.start_cell()
        output = self.zkcli("create /a one\ncreate -s /a/n- two\nset /a three\nget /a\nls -R /a\ngetAllChildrenNumber /a\n"
                            "addauth digest ann:pw\nsetAcl /a auth::cdrwa\ngetAcl /a\ndeleteall /a\nls /\nquit\n")
        for line in ("Created /a/n-0000000000", "three", "/a/n-0000000000", "1", ": cdrwa", "[zookeeper]"):
            self.assertIn(line, output.splitlines(), output)

    def test_tls_admits_only_certified_clients_and_names_them_in_acls(self):
        self.start_cell("--tls")
        user = pathlib.Path(self.environment["BRAMAH_TLS"])
        client = self.session(use_ssl=True, ca=f"{user}/ca.pem", certfile=f"{user}/self.pem", keyfile=f"{user}/self.pem")
        client.create("/mine", b"certified", acl=[security.make_acl("auth", "", all=True)])
        self.assertEqual([acl.id.scheme for acl in client.get_acls("/mine")[0]], ["x509"])
        client.create("/theirs", acl=[security.make_acl("x509", "somebody-else", all=True)])
        self.assertRaises(exceptions.NoAuthError, client.get, "/theirs")
        self.assertNotIn("imok", word(self.hosts[0], "ruok"))
        properties = {"client.secure": "true", "clientCnxnSocket": "org.apache.zookeeper.ClientCnxnSocketNetty",
                      "ssl.keyStore.location": user / "self.pem", "ssl.trustStore.location": user / "ca.pem"}
        output = self.zkcli("get /mine\nquit\n", *(f"-Dzookeeper.{name}={value}" for name, value in properties.items()))
        self.assertIn("certified", output.splitlines(), output)

    def test_a_backup_has_the_znodes_but_not_the_sessions(self):
        self.start_cell()
        client = self.session()
        client.create("/a/b", b"kept", makepath=True)
        expected = tree(client)
        client.create("/gone", ephemeral=True)
        self.bramah("snapshot", "save", self.folder / "backup")
        self.assertEqual(tree(self.session([self.restore(self.folder / "backup")])), expected)

    def test_an_import_has_what_zookeeper_had(self):
        data = self.folder / "zookeeper"
        server, original = self.start_zookeeper("snapCount=40", "preAllocSize=64", "snapshot.compression.method=gz")
        ann = [("digest", "ann:secret")]
        client = self.session([original], auth_data=ann)
        client.create("/private", b"x", acl=[security.make_digest_acl("ann", "secret", all=True)])
        client.create("/queue")
        for number in range(100):
            transaction = client.transaction()
            transaction.create("/queue/item-", b"%d" % number, sequence=True)
            transaction.set_data("/private", b"%d" % number)
            transaction.check("/queue", 1 if number % 7 == 0 else 0)  # some fail
            created = transaction.commit()[0]
            if number % 3 == 0 and isinstance(created, str):
                client.delete(created)
        expected = tree(client)
        next_name = "/queue/item-%010d" % sum(number % 7 != 0 for number in range(100))
        client.stop()
        server.kill()
        server.wait()

        self.bramah("snapshot", "import", data, self.folder / "backup")
        host = self.restore(self.folder / "backup")
        imported = self.session([host], auth_data=ann)
        self.assertEqual(tree(imported), expected)
        self.assertEqual(imported.create("/queue/item-", sequence=True), next_name)
        self.assertRaises(exceptions.NoAuthError, self.session([host]).get, "/private")

        newest = max(data.glob("version-2/log.*"), key=lambda log: int(log.suffix[1:], 16))
        newest.write_bytes(newest.read_bytes()[:8] + bytes(200 * [7]))
        refusal = self.bramah("snapshot", "import", data, self.folder / "second", code=65).stderr
        self.assertRegex(refusal, re.escape(newest.name) + r".* byte \d+")
        self.assertFalse((self.folder / "second").exists())


if __name__ == "__main__":
    unittest.main(verbosity=2, warnings="ignore")
