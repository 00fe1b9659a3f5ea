#!/usr/bin/env python3
"""SASL Kerberos with the Java client and raw tokens, against replicas of bin/bramah and MIT's KDC on loopback."""
import ctypes
import os
import pathlib
import subprocess
import time
import unittest
import unittest.mock

from harness import free_port
from sasl_harness import AUTHENTICATED, SaslCase

LOCAL, FOREIGN = "LOCAL.TEST", "FOREIGN.TEST"
SERVICE = f"zookeeper/localhost@{LOCAL}"
REMOVE_HOST, REMOVE_REALM = "--zookeeper-kerberos-remove-host", "--zookeeper-kerberos-remove-realm"
PRINCIPALS = {"Ann": f"ann@{LOCAL}", "Kafka": f"kafka/broker@{LOCAL}", "Foreign": f"ann/broker@{FOREIGN}"}


class Buffer(ctypes.Structure):
    _fields_ = [("length", ctypes.c_size_t), ("value", ctypes.c_char_p)]

    def data(self):
        return ctypes.string_at(ctypes.c_void_p.from_buffer(self, Buffer.value.offset), self.length)


class Initiator:
    """A GSS-API context with the ticket of KRB5CCNAME, for tokens that no real client sends."""

    def __init__(self, service=SERVICE):
        self.library, self.context = ctypes.CDLL("libgssapi_krb5.so.2"), ctypes.c_void_p()
        name, output = ctypes.c_void_p(), Buffer()
        self.call("gss_import_name", ctypes.byref(Buffer(len(service), service.encode())), None, ctypes.byref(name))
        self.call("gss_init_sec_context", None, ctypes.byref(self.context), name, None, 0, 0, None, None, None,
                  ctypes.byref(output), None, None)
        self.first = output.data()

    def call(self, function, *arguments):
        assert getattr(self.library, function)(ctypes.byref(ctypes.c_uint32()), *arguments) == 0, function

    def last(self, authorization_id):
        """Chooses no security layer [RFC 4752 §3.1]."""
        message, output = b"\1\0\0\0" + authorization_id.encode(), Buffer()
        self.call("gss_wrap", self.context, 0, 0, ctypes.byref(Buffer(len(message), message)), None, ctypes.byref(output))
        return output.data()


class KerberosTest(SaslCase):
    def setUp(self):
        super().setUp()
        ports = {LOCAL: free_port(), FOREIGN: free_port()}
        self.settings = "[libdefaults]\n" + "".join(f"{line}\n" for line in [
            f"default_realm = {LOCAL}", "dns_lookup_kdc = false", "dns_lookup_realm = false", "dns_canonicalize_hostname = false",
            "rdns = false", "[realms]", *(f"{realm} = {{\nkdc = 127.0.0.1:{port}\n}}" for realm, port in ports.items()),
            "[capaths]", f"{FOREIGN} = {{\n{LOCAL} = .\n}}"])
        kdc = "[realms]\n" + "".join(
            f"{realm} = {{\ndatabase_name = {self.folder}/{realm}\nkey_stash_file = {self.folder}/{realm}.stash\n"
            f"kdc_listen = 127.0.0.1:{port}\nkdc_tcp_listen = 127.0.0.1:{port}\n}}\n" for realm, port in ports.items())
        variables = {"KRB5_CONFIG": self.secret("krb5.conf", self.settings),
                     "KRB5_KDC_PROFILE": self.secret("kdc.conf", kdc + "[logging]\ndefault = STDERR\n"),
                     "KRB5CCNAME": f"FILE:{self.folder}/tickets", "KRB5RCACHEDIR": str(self.folder),
                     "PATH": os.environ["PATH"] + ":/usr/sbin"}
        self.enterContext(unittest.mock.patch.dict(os.environ, variables))
        self.environment.update(variables)
        for realm in ports:
            self.run_tool("kdb5_util", "-r", realm, "-P", "master", "create", "-s")
            self.admin(realm, "addprinc", "-pw", "trust", f"krbtgt/{LOCAL}@{FOREIGN}")
        self.keytab, self.clients = str(self.folder / "server.keytab"), str(self.folder / "clients.keytab")
        self.add(SERVICE, self.keytab)
        for principal in PRINCIPALS.values():
            self.add(principal, self.clients)
        self.spawn("kdc", ["krb5kdc", "-n", "-r", LOCAL, "-r", FOREIGN])
        self.until("the KDC", lambda: "commencing operation" in self.log("kdc"))

    def run_tool(self, *command):
        run = subprocess.run(command, capture_output=True, text=True)
        self.assertEqual(run.returncode, 0, run.stderr)

    def admin(self, realm, *command):
        self.run_tool("kadmin.local", "-r", realm, "-p", "admin", *command)

    def add(self, principal, keytab):
        self.admin(principal.split("@")[1], "addprinc", "-randkey", principal)
        self.admin(principal.split("@")[1], "ktadd", "-k", keytab, principal)

    def kinit(self, principal, *flags):
        self.run_tool("kinit", "-k", "-t", self.clients, *flags, principal)

    def java_through(self, host):
        module = f'com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="{self.clients}"'
        sections = {name: f'{module} principal="{principal}"' for name, principal in PRINCIPALS.items()}
        sections["Digest"] = 'org.apache.zookeeper.server.auth.DigestLoginModule required username="bob" password="s3cret"'
        self.start_java(host, sections, f"-Djava.security.krb5.conf={self.folder}/krb5.conf",
                        f"-Dzookeeper.server.principal={SERVICE}")

    def assert_identities(self, flags, ann, kafka):
        self.start_replicas(1, "--zookeeper-keytab", self.keytab, *flags)
        self.java_through(self.hosts[0])
        for section, identity in {"Ann": ann, "Kafka": kafka, "Foreign": PRINCIPALS["Foreign"]}.items():
            self.assertEqual(self.ask(f"connect {section}"), AUTHENTICATED, self.log("1"))
            self.assertEqual(self.ask(f"own /{section}"), f"sasl:{identity}")
        self.assertEqual(self.ask("get /Ann"), "NOAUTH")

    def identity(self, authorization_id=""):
        client, initiator = self.raw(), Initiator()
        self.assertEqual(client.sasl(initiator.first)[0], 0, self.log("1"))
        self.assertEqual(client.identity(), "")
        self.assertEqual(client.sasl(initiator.last(authorization_id))[0], 0, self.log("1"))
        return client.identity()

    def test_an_identity_is_the_whole_principal(self):
        self.assert_identities([], f"ann@{LOCAL}", f"kafka/broker@{LOCAL}")
        self.assertEqual(self.ask("connect Digest"), "SyncConnected AuthFailed")
        self.until("the cause", lambda: "DIGEST-MD5, which is off" in self.log("1"))

    def test_only_the_local_realm_loses_its_host(self):
        self.assert_identities([REMOVE_HOST], f"ann@{LOCAL}", f"kafka@{LOCAL}")

    def test_only_the_local_realm_is_removed(self):
        self.assert_identities([REMOVE_REALM], "ann", "kafka/broker")

    def test_both_mechanisms_work_through_a_follower_and_after_a_failover(self):
        self.start_replicas(3, "--zookeeper-keytab", self.keytab, REMOVE_HOST, REMOVE_REALM,
                            "--zookeeper-sasl-users", self.secret("users", "bob:s3cret\n"))
        master = self.master()
        self.java_through(self.hosts[master % 3])
        self.assertEqual(self.ask("connect Kafka"), AUTHENTICATED)
        self.assertEqual(self.ask("own /kafka"), "sasl:kafka")
        self.replicas[master].kill()
        self.assertRegex(self.ask("await"), f"^Disconnected .*{AUTHENTICATED}$")
        self.assertEqual(self.ask("get /kafka"), "mine")
        self.assertEqual(self.ask("connect Digest"), AUTHENTICATED)
        self.assertEqual(self.ask("own /bob"), "sasl:bob")

    def test_the_authorization_id_gives_no_other_identity(self):
        self.start_replicas(1, "--zookeeper-keytab", self.keytab, REMOVE_HOST, REMOVE_REALM)
        self.kinit(PRINCIPALS["Ann"])
        self.assertEqual(self.identity("kafka"), "ann")
        self.kinit(PRINCIPALS["Foreign"])
        self.assertEqual(self.identity("ann"), PRINCIPALS["Foreign"])

    def test_white_space_in_a_principal_counts(self):
        self.start_replicas(1, "--zookeeper-keytab", self.keytab, REMOVE_REALM)
        self.add(f"ann @{LOCAL}", self.clients)
        self.kinit(f"ann @{LOCAL}")
        self.assertEqual(self.identity(), "ann ")

    def test_bad_tickets_cost_only_their_connection_and_a_new_key_needs_no_restart(self):
        self.start_replicas(1, "--zookeeper-keytab", self.keytab)
        self.assert_refused(self.raw(), b"\x60junk", "check the client's Kerberos settings")
        self.kinit(PRINCIPALS["Ann"])
        first, client = Initiator().first, self.raw()
        self.assertEqual(client.sasl(first)[0], 0)
        self.assert_refused(self.raw(), first, "Request is a replay")
        self.assert_refused(client, Initiator().last(""), "failed: Kerberos")
        self.assert_refused(self.raw(), Initiator(PRINCIPALS["Kafka"]).first, "not found in keytab")

        self.add(f"a/b/c@{LOCAL}", self.clients)
        self.kinit(f"a/b/c@{LOCAL}")
        client, initiator = self.raw(), Initiator()
        client.sasl(initiator.first)
        self.assert_refused(client, initiator.last(""), f"'a/b/c@{LOCAL}' is anonymous or not of the form")

        self.admin(LOCAL, "ktadd", "-k", self.keytab, SERVICE)
        self.kinit(PRINCIPALS["Ann"])
        self.assertEqual(self.identity(), PRINCIPALS["Ann"])

    def test_an_expired_ticket_is_refused(self):
        self.environment["KRB5_CONFIG"] = self.secret("strict.conf", self.settings.replace("\n", "\nclockskew = 1\n", 1))
        self.start_replicas(1, "--zookeeper-keytab", self.keytab)
        self.kinit(PRINCIPALS["Ann"], "-l", "5s")
        expired, first = time.time() + 7, Initiator().first
        self.until("the ticket's end", lambda: time.time() > expired)
        self.assert_refused(self.raw(), first, "Ticket expired")

    def test_wrong_settings_stop_the_start(self):
        flags = ["--zookeeper-keytab", self.keytab]
        header = pathlib.Path(self.keytab).read_bytes()[:2].decode()
        self.assert_no_start(["--zookeeper-keytab", self.secret("keyless", header)], "has no key", "ktadd")
        for settings, cause in [(self.settings.replace("\n", "\npermitted_enctypes = camellia256-cts\n", 1), "has no key"),
                                (self.settings.replace("default_realm", "#"), "no default realm"),
                                ("[", "cannot set up Kerberos")]:
            with unittest.mock.patch.dict(self.environment, KRB5_CONFIG=self.secret("other.conf", settings)):
                self.assert_no_start(flags, cause)
        self.environment["SASL_PATH"] = str(self.folder)
        self.assert_no_start(flags, "no plugin for GSSAPI", "install libsasl2-modules-gssapi-mit")


if __name__ == "__main__":
    unittest.main()
