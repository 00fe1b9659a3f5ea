#!/usr/bin/env python3
"""SASL DIGEST-MD5 with the Java client, Kazoo and raw tokens, against replicas of bin/bramah."""
import os
import pathlib
import re
import struct
import unittest
from hashlib import md5

from kazoo.exceptions import NoAuthError
from kazoo.security import make_acl
from puresasl.client import SASLClient
from sasl_harness import AUTH_FAILED, AUTHENTICATED, SaslCase, sized

USERS = "\ufeff# who may log in\r\n\r\nann:s3cret-a\r\n bob : s3cret b#:x \r\nzoë:s3cret-ü€\r\n"


def login(user, password):
    return f'org.apache.zookeeper.server.auth.DigestLoginModule required username="{user}" password="{password}"'


class DigestTest(SaslCase):
    def start(self, count=1):
        self.start_replicas(count, "--zookeeper-sasl-users", self.secret("users", USERS))

    def response(self, client, user, password):
        """Begins an exchange, and returns the client's second token."""
        sasl = SASLClient("zk-sasl-md5", "zookeeper", mechanism="DIGEST-MD5", username=user, password=password)
        return sasl.process(client.sasl(b"")[1])

    def identity(self, user, password):
        client = self.raw()
        return client.identity() if client.sasl(self.response(client, user, password))[0] == 0 else None

    def test_java_authenticates_through_a_follower_and_again_after_a_failover(self):
        self.start(3)
        master = self.master()
        follower = master % 3 + 1
        self.start_java(self.hosts[follower - 1], {
            "Ann": login("ann", "s3cret-a"), "Bob": login("bob", "s3cret b#:x"), "Zoe": login("zoë", "s3cret-ü€"),
            "Wrong": login("ann", "s3cret-x")})
        self.assertEqual(self.ask("connect Ann"), AUTHENTICATED)
        self.assertEqual(self.ask("own /ann"), "sasl:ann")
        self.replicas[master].kill()
        self.assertRegex(self.ask("await"), f"^Disconnected .*{AUTHENTICATED}$")
        self.assertEqual(self.ask("get /ann"), "mine")
        self.assertEqual(self.ask("connect Bob"), AUTHENTICATED)
        self.assertEqual(self.ask("get /ann"), "NOAUTH")
        self.assertEqual(self.ask("connect Zoe"), AUTHENTICATED)
        self.assertEqual(self.ask("connect Wrong"), "SyncConnected AuthFailed")
        self.until("the cause", lambda: "wrong password for user 'ann'" in self.log(str(follower)))
        for number in "123":
            self.assertNotIn("s3cret", self.log(number))

    def test_java_is_told_that_a_cell_has_no_sasl(self):
        self.start_replicas(1)
        self.start_java(self.hosts[0], {"Ann": login("ann", "s3cret-a")})
        self.assertEqual(self.ask("connect Ann"), "SyncConnected AuthFailed")
        self.until("the cause", lambda: "asked for SASL" in self.log("1"))

    def test_kazoo_authenticates_and_writes_more_than_a_window(self):
        self.start()
        ann = self.session(sasl_options={"mechanism": "DIGEST-MD5", "username": "ann", "password": "s3cret-a"})
        data = sized(struct.pack(">ii", 1, 102) + sized(b"")) * 60_000  # looks like requests
        ann.create("/ann", data, acl=[make_acl("sasl", "ann", all=True)])
        self.assertEqual(ann.get("/ann")[0], data)
        self.assertRaises(NoAuthError, self.session().get, "/ann")

    def test_the_authorization_id_gives_no_other_identity(self):
        self.start()
        client = self.raw()
        nonce = re.search('nonce="(.*?)"', client.sasl(b"")[1].decode())[1]
        secret = md5(md5(b"ann:zk-sasl-md5:s3cret-a").digest() + f":{nonce}:c:bob".encode()).hexdigest()  # RFC 2831 §2.1.2.1
        request = md5(b"AUTHENTICATE:zookeeper/zk-sasl-md5").hexdigest()
        proof = md5(f"{secret}:{nonce}:00000001:c:auth:{request}".encode()).hexdigest()
        token = (f'username="ann",authzid="bob",realm="zk-sasl-md5",nonce="{nonce}",cnonce="c",nc=00000001,qop=auth,'
                 f'digest-uri="zookeeper/zk-sasl-md5",response={proof}')
        self.assertEqual(client.sasl(token.encode())[0], 0)
        self.assertEqual(client.identity(), "ann")

    def test_bad_input_costs_only_its_connection_and_is_logged(self):
        self.start()
        bystander = self.raw()
        replayed = self.response(bystander, "ann", "s3cret-a")
        self.assertEqual(bystander.sasl(replayed)[0], 0)
        for number in range(110):
            self.assertIsNone(self.identity(f"flood{number}", "s3cret-x"))
        for token, cause in [(b"junk", "unknown mechanism"), (b"\x60junk", "Kerberos, which is off"),
                             (bytes(1 << 20), "larger than 64 KiB")]:
            self.assert_refused(self.raw(), token, cause)
        for make, cause in [(lambda client: self.response(client, "bob", "s3cret-x"), "wrong password for user 'bob'"),
                            (lambda client: client.sasl(b"") and b"\xff=,\0", "invalid DIGEST-MD5 token"),
                            (lambda client: client.sasl(b"") and replayed, "nonce changed")]:
            client = self.raw()
            self.assert_refused(client, make(client), cause)
        self.assertEqual(self.log("1").count("unknown user"), 100)
        self.assertEqual(bystander.identity(), "ann")
        self.assert_refused(bystander, b"", "after it was authenticated")
        self.assertNotIn("s3cret", self.log("1"))

    def test_a_name_is_escaped_in_the_log(self):
        self.start()
        client = self.raw()
        self.assertEqual(client.sasl(self.response(client, "a\x1b[2J\nb", "x"))[0], AUTH_FAILED)
        self.until("the cause", lambda: "b'; add the user" in self.log("1"))
        self.assertRegex(self.log("1"), r"unknown user 'a[ -~]+b'")

    def test_a_changed_file_is_read_again_unless_it_is_wrong(self):
        self.start()
        self.secret("users", "eve:s3cret-e\n")
        self.assertEqual((self.identity("eve", "s3cret-e"), self.identity("ann", "s3cret-a")), ("eve", None))
        self.secret("users", "s3cret-alone\n")
        self.assertEqual(self.identity("eve", "s3cret-e"), "eve")
        self.until("a warning", lambda: "users:1: the line has no colon" in self.log("1"))
        os.remove(self.folder / "users")
        self.assertEqual(self.identity("eve", "s3cret-e"), "eve")
        self.until("a warning", lambda: "users is missing" in self.log("1"))
        self.assertNotIn("s3cret", self.log("1"))

    def test_only_the_needed_plugin_is_loaded_and_no_configuration_is_read(self):
        (self.folder / "bramah.conf").write_text("mech_list: PLAIN\nauxprop_plugin: sasldb\n")
        self.environment["SASL_CONF_PATH"] = str(self.folder)
        self.start()
        self.assertEqual(self.identity("ann", "s3cret-a"), "ann")
        maps = pathlib.Path(f"/proc/{self.replicas[1].pid}/maps").read_text().splitlines()
        self.assertEqual({line.split("/")[-1].split(".")[0] for line in maps if "/sasl2/" in line}, {"libdigestmd5"})

    def test_wrong_settings_stop_the_start(self):
        users = self.secret("users", USERS)
        exposed = self.secret("exposed", USERS)
        os.chmod(exposed, 0o644)
        for option in ["--zookeeper-sasl-users", "--zookeeper-keytab"]:
            self.assert_no_start([option, users + "-missing"], "users-missing", "No such file")
            self.assert_no_start([option, str(self.folder)], str(self.folder))
            self.assert_no_start([option, exposed], "chmod o-rw")
            self.assert_no_start([option, self.secret("empty", "")], "empty")
            self.assertNotIn("s3cret", self.assert_no_start([option, self.secret("wrong", "s3cret\n")], "wrong"))
        self.assert_no_start(["--zookeeper-kerberos-remove-realm"], "pass --zookeeper-keytab")
        self.assertNotIn("s3cret", self.bramah("server", "--zookeeper-sasl-users", users, "--print-config").stdout)
        self.environment["SASL_PATH"] = str(self.folder)
        self.assert_no_start(["--zookeeper-sasl-users", users], "no plugin for DIGEST-MD5", "install libsasl2-modules")


if __name__ == "__main__":
    unittest.main()
