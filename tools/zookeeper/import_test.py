#!/usr/bin/python3
"""Imports directories that Debian's ZooKeeper writes, whole and damaged. usage: tools/zookeeper/import_test.py [TEST...]"""
import itertools
import json
import random
import re
import shlex
import shutil
import struct
import subprocess
import unittest

from kazoo import security
from kazoo.protocol import serialization

from harness import BRAMAH, ROOT, CellCase, free_port, word

OPEN = security.OPEN_ACL_UNSAFE
CREATE, CREATE_CONTAINER, CREATE_TTL = 1, 19, 21
CONTAINER_FLAG, TTL_FLAG = 4, 5


class RawCreate:
    """The requests for containers and TTLs, which Kazoo lacks."""

    def __init__(self, opcode, path, flags, ttl=None):
        self.type, self.path = opcode, path
        self.body = serialization.Create(path, b"", OPEN, flags).serialize() + (struct.pack("!q", ttl) if ttl else b"")

    def serialize(self):
        return self.body

    def deserialize(self, *_):
        return self.path


def create_raw(client, *arguments):
    result = client.handler.async_result()
    client._call(RawCreate(*arguments), result)
    return result


def tree(client, path="/"):
    """Data, stat and ACL of each znode outside /zookeeper."""
    nodes = {path: (client.get(path), client.get_acls(path)[0])}
    for name in client.get_children(path):
        if (child := f"{path.rstrip('/')}/{name}") != "/zookeeper":
            nodes |= tree(client, child)
    return nodes


def random_write(client, dice):
    """Starts a write among so few paths that each is created and deleted many times. Many fail."""
    path = "/" + "/".join(dice.choice(["a", "b", "é", "語"]) for _ in range(dice.randint(1, 3)))
    data = dice.choice([None, b"", dice.randbytes(20)])

    def multi():
        transaction = client.transaction()
        transaction.delete(path)
        transaction.create(path, b"again")
        transaction.set_data(path, b"multi")
        transaction.check(path, dice.choice([1, 1, 0]))
        return transaction.commit_async()

    return dice.choice([
        multi,
        lambda: client.create_async(path, data),
        lambda: client.create_async(path, data, include_data=True),
        lambda: client.create_async(path, data, ephemeral=True),
        lambda: client.create_async("/bulk/n-", data, sequence=True, ephemeral=dice.random() < 0.5),
        lambda: create_raw(client, CREATE_CONTAINER, path, CONTAINER_FLAG),
        lambda: create_raw(client, CREATE_TTL, path, TTL_FLAG, 3_600_000),
        lambda: client.set_async(dice.choice([path, path, "/"]), data),
        lambda: client.set_acls_async(path, [*OPEN, security.make_acl("ip", f"10.0.0.{dice.randint(1, 200)}", read=True)]),
        lambda: client.delete_async(path),
        lambda: client.delete_async(path),
    ])()


def by_zxid(directory, kind):
    return sorted(directory.glob(f"version-2/{kind}.*"), key=lambda file: int(file.name.split(".")[1], 16))


class ImportTest(CellCase):
    def setUp(self):
        super().setUp()
        self.data = self.folder / "zookeeper"
        self.backup = self.folder / "backup"
        self.numbers = itertools.count()

    def start_zookeeper(self, *properties, config="", server_id=1):
        """An ensemble of one, so that each start begins an epoch. Sets `hosts`."""
        port = free_port()
        self.data.mkdir(exist_ok=True)
        (self.data / "myid").write_text(str(server_id))
        file = self.folder / "zoo.cfg"
        file.write_text(f"dataDir={self.data}\nadmin.enableServer=false\ntickTime=2000\ninitLimit=30\nsyncLimit=30\n"
                        f"forceSync=no\npreAllocSize=64\nstandaloneEnabled=false\n4lw.commands.whitelist=srvr\n{config}\n"
                        f"server.{server_id}=127.0.0.1:{free_port()}:{free_port()};127.0.0.1:{port}\n")
        flags = [f"-D{text}" for text in properties]
        command = self.java(*flags, "org.apache.zookeeper.server.quorum.QuorumPeerMain", file, jars=["snappy-java"])
        self.server = self.spawn("zookeeper", command)
        self.hosts = [f"127.0.0.1:{port}"]
        self.until("ZooKeeper serves", lambda: "Mode: leader" in word(self.hosts[0], "srvr"))

    def stop_zookeeper(self):
        """Returns the zxid that it showed last."""
        zxid = re.search(r"Zxid: (\w+)", word(self.hosts[0], "srvr"))[1]
        self.server.kill()
        self.server.wait()
        return zxid

    def run_import(self, *flags, code=0):
        """Returns the report and standard error."""
        run = self.bramah("snapshot", "import", self.data, self.backup, *flags, "-o", "json", code=code)
        return json.loads(run.stdout) if code == 0 else None, run.stderr

    def restore(self, *flags, code=0):
        directory = self.folder / f"replica{next(self.numbers)}"
        return self.bramah("snapshot", "restore", self.backup, "--dir", directory, "--listen", f"127.0.0.1:{free_port()}",
                           *flags, "-o", "json", code=code)

    def serve(self, *server_flags, restore_flags=()):
        """Restores the backup, starts the printed command, and returns a session."""
        start = shlex.split(json.loads(self.restore("--at-once", *restore_flags).stdout)["start"])
        host = f"127.0.0.1:{free_port()}"
        self.spawn("replica", [BRAMAH, *start[1:], "--zookeeper", host, *server_flags])
        self.until("the cell serves", lambda: "Mode: leader" in word(host, "srvr"))
        return self.session([host])

    def write_under_load(self, rounds):
        dice = random.Random(1)
        self.session().create("/bulk")
        for _ in range(rounds):
            client = self.session()
            for result in [random_write(client, dice) for _ in range(500)]:
                result.wait()
            client.stop()

    def check_import_from_each_snapshot(self, expect_digests):
        expected = tree(self.session())
        zxid = self.stop_zookeeper()
        snapshots = by_zxid(self.data, "snapshot")
        self.assertGreater(len(snapshots), 5)
        reference = self.folder / "reference"
        for snapshot in reversed(snapshots):
            report, _ = self.run_import()
            self.assertEqual((report["zxid"], report["verified"]["digest_zxid"]), (zxid, zxid if expect_digests else None))
            if not reference.exists():
                shutil.copy(self.backup, reference)
            self.assertEqual(self.backup.read_bytes(), reference.read_bytes(), snapshot)
            snapshot.unlink()
        self.assertIn("--allow-no-snapshot", self.run_import(code=65)[1])
        report, _ = self.run_import("--allow-no-snapshot")
        self.assertGreater(report["verified"]["counters"], 100)
        self.assertEqual(self.backup.read_bytes(), reference.read_bytes())
        self.assertEqual(tree(self.serve()), expected)

    def test_fuzzy_snapshots_are_verified_by_digests(self):
        for charset, compression in ("UTF-8", ""), ("US-ASCII", "gz"), ("ISO-8859-1", "snappy"):
            with self.subTest(charset):
                shutil.rmtree(self.data, ignore_errors=True)
                (self.folder / "reference").unlink(missing_ok=True)
                self.start_zookeeper("zookeeper.extendedTypesEnabled=true", f"file.encoding={charset}",
                                     config=f"snapCount=200\nsnapshot.compression.method={compression}")
                self.write_under_load(8)
                self.check_import_from_each_snapshot(expect_digests=True)

    def test_fuzzy_snapshots_without_digests_are_not_refused(self):
        self.start_zookeeper("zookeeper.extendedTypesEnabled=true", "zookeeper.digest.enabled=false", config="snapCount=200")
        self.write_under_load(8)
        self.check_import_from_each_snapshot(expect_digests=False)

    def write_epochs_and_lose_the_second(self, paths, *properties):
        """Keeps only the first snapshot, as a follower takes none at an election. Returns the warnings before the loss."""
        for path in paths:
            self.start_zookeeper(*properties)
            client = self.session()
            client.create(path, makepath=True)
            client.stop()
            self.stop_zookeeper()
        for snapshot in by_zxid(self.data, "snapshot")[1:]:
            snapshot.unlink()
        _, warnings = self.run_import()
        self.backup.unlink()
        (self.data / "version-2/log.200000001").unlink()
        return warnings

    def test_a_digest_reveals_a_missing_log(self):
        self.assertEqual(self.write_epochs_and_lose_the_second(["/a/1", "/a/2", "/b"]), "")
        self.assertRegex(self.run_import(code=65)[1], r"log\.300000001, byte 16: at zxid 0x300000001, ZooKeeper's digest differs")
        self.assertFalse(self.backup.exists())
        report, warnings = self.run_import("--accept-mismatch")
        self.assertIn("digest differs", warnings)
        self.assertNotEqual(report["verified"]["digest_zxid"], report["zxid"])

    def test_a_counter_reveals_a_missing_log(self):
        warnings = self.write_epochs_and_lose_the_second(["/a/1", "/a/2", "/a/3"], "zookeeper.digest.enabled=false")
        self.assertIn("no digest shows that nothing is missing", warnings)
        self.assertRegex(self.run_import(code=65)[1], r"log\.300000001, byte \d+: at zxid 0x300000002, .* of /a goes from 1 to 3")

    def test_the_report_names_options_and_what_is_left_out(self):
        properties = ("zookeeper.extendedTypesEnabled=true", "jute.maxbuffer=5000000",
                      "zookeeper.authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
                      "zookeeper.authProvider.2=org.apache.zookeeper.server.auth.X509AuthenticationProvider")
        self.start_zookeeper(*properties, config="minSessionTimeout=3000\nmaxSessionTimeout=90000")
        client = self.session(timeout=90)
        self.session(timeout=3).stop()
        big = random.Random(1).randbytes(3 << 20)
        client.create("/big", big)
        client.create("/lock", ephemeral=True)
        client.create("/zookeeper/quota/big/zookeeper_limits", b"count=5,bytes=-1", makepath=True)
        for scheme, name in ("sasl", "ann@EXAMPLE.ORG"), ("x509", "CN=ann,O=Example"), ("digest", "ann:" + 43 * "x" + "="):
            client.create(f"/{scheme}", acl=[*OPEN, security.make_acl(scheme, name, all=True)])
        create_raw(client, CREATE_TTL, "/long", TTL_FLAG, 3_600_000).get()
        create_raw(client, CREATE_TTL, "/short", TTL_FLAG, 1).get()  # ZooKeeper looks for those only once a minute
        create_raw(client, CREATE, "/plain", CONTAINER_FLAG).get()  # the leader predicts a wrong digest for this one
        client.set("/plain", b"last")
        client.create_async("/plain").wait()  # a failure is logged too
        self.stop_zookeeper()

        report, warnings = self.run_import()
        options = [needed["option"] for needed in report["server_options"]]
        self.assertEqual(options, ["--zookeeper-ttl", "--zookeeper-request-max 4194304", "--zookeeper-timeout-min 3s",
                                   "--zookeeper-timeout-max 1m30s", "SASL", "--tls DIR"])
        self.assertEqual((report["left_out"]["sessions"], report["left_out"]["ephemerals"]), (1, ["/lock"]))
        self.assertIn("/zookeeper/config", report["left_out"]["reserved"])
        for text in ("/x509: x509:CN=ann,O=Example is a whole subject", "/digest: digest:ann is not a SHA-1 digest",
                     "/zookeeper/quota/big/zookeeper_limits: quotas", "a session with a timeout of 90000 ms",
                     "a later digest matches"):
            self.assertIn(text, warnings)
        text = self.bramah("snapshot", "import", self.data, self.backup).stdout
        for line in (*options, "ephemeral znodes: /lock", f"as of zxid {report['zxid']}, by ZooKeeper's digest"):
            self.assertIn(line, text)

        imported = self.serve(*shlex.split(" ".join(options[:4])))
        self.assertEqual(imported.get("/big")[0], big)
        imported.set("/big", big)
        self.assertEqual(imported.get_acls("/sasl")[0][1].id, security.Id("sasl", "ann@EXAMPLE.ORG"))
        imported.set("/short", b"")  # a new master spares it for a minute, or until it is written
        self.until("the TTL has passed", lambda: not imported.exists("/short"))
        self.assertTrue(imported.exists("/long"))

    def test_a_server_without_a_log_after_an_election(self):
        self.start_zookeeper(server_id=255)
        client = self.session()
        client.create("/kept")
        client.create("/lock", ephemeral=True)  # its owner begins as that of a TTL does
        last = self.stop_zookeeper()
        self.start_zookeeper(server_id=255)
        shown = self.stop_zookeeper()
        for log in by_zxid(self.data, "log"):
            log.unlink()
        self.assertIn("--allow-no-log", self.run_import(code=65)[1])
        report, warnings = self.run_import("--allow-no-log")
        self.assertIn("there is no log", warnings)
        self.assertEqual((report["zxid"], report["srvr_zxid"], report["current_epoch"]), (last, shown, 2))
        self.assertEqual((report["verified"]["digest_zxid"], report["left_out"]["ephemerals"]), (last, ["/lock"]))

    def copy_small_directory(self):
        shutil.copytree(ROOT / "testdata/zookeeper", self.data / "version-2")

    def test_swapped_directories_are_named(self):
        self.copy_small_directory()
        snapshots = self.folder / "snapshots"
        snapshots.mkdir()
        for file in by_zxid(self.data, "snapshot"):
            shutil.move(file, snapshots)
        self.assertIn("swap the two", self.run_import("--log-dir", snapshots, code=65)[1])

    def test_huge_files_need_little_memory(self):
        self.copy_small_directory()
        command = ["prlimit", "--as=1000000000", BRAMAH, "snapshot", "import", self.data, self.backup]
        for name, head, code, said in (("log.1", None, 0, "by ZooKeeper's digest"),
                                       ("snapshot.ff", b"", 65, "snapshot.ff: it does not have a ZooKeeper snapshot header"),
                                       ("snapshot.ff", b"ZKSN\0\0\0\2", 65, "snapshot.ff: it is damaged"),
                                       ("log.ff", b"a file that is not a log", 65, "log.ff, byte 0: this is not")):
            with self.subTest(name), open(self.data / "version-2" / name, "ab" if head is None else "wb") as file:
                file.write(head or b"")
                file.truncate(2 << 30)
                run = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
                self.assertEqual(run.returncode, code, run.stdout)
                self.assertIn(said, run.stdout)

    def test_a_restore_chooses_the_cells_settings(self):
        self.copy_small_directory()
        self.run_import()
        for flags in ("--election-min", "1ms"), ("--lease", "2h"), ("--lease", "1ms"), ("--rho-ppm", "100001"):
            self.restore(*flags, code=64)
        waits = [json.loads(self.restore(*flags).stdout)["wait_ms"]
                 for flags in ((), ("--lease", "1s", "--rho-ppm", "0"), ("--rho-ppm", "100000"))]
        self.assertEqual(waits, [60_180, 60_180, 78_000])
        for flags, settings in ((("--election-min", "90ms", "--lease", "3s", "--rho-ppm", "0"), [90, 3_000, 0]),
                                (("--election-min", "2s"), [2_000, 12_000, 1_000])):
            self.assertTrue(self.serve(restore_flags=flags).exists("/config/colour"))
            self.assertNotRegex(self.log("replica"), "is ignored|too long")
            report = json.loads(self.restore(*flags).stdout)
            self.assertEqual([report[name] for name in ("election_min_ms", "lease_ms", "rho_ppm")], settings)

    def test_a_restored_cell_waits_out_a_long_timeout_unless_it_has_sessions(self):
        self.copy_small_directory()
        self.run_import()
        self.hosts = [f"127.0.0.1:{free_port()}"]
        start = [BRAMAH, *shlex.split(json.loads(self.restore().stdout)["start"])[1:], "--zookeeper", *self.hosts]
        replica = self.spawn("replica", [*start, "--zookeeper-timeout-max", "75s"])
        self.until("the cell opens", lambda: "master: serving" in self.log("replica"))
        endpoint = start[start.index("--members") + 1].split("=")[1]
        self.assertIn("serves ZooKeeper clients within", self.bramah("--endpoints", endpoint, "status").stdout)
        self.session().create("/held", ephemeral=True)
        replica.kill()
        replica.wait()
        self.spawn("replica", [*start, "--zookeeper-timeout-max", "24h"])
        self.assertTrue(self.session().exists("/held"))

    def test_a_server_warns_of_options_that_its_cell_overrules(self):
        self.copy_small_directory()
        self.run_import()
        client = self.serve("--election-min", "2s", "--heartbeat", "500ms", "--lease", "20s", "--rho-ppm", "5")
        self.assertTrue(client.exists("/config/colour"))
        for warning in "--election-min is ignored", "--heartbeat is too long", "--lease is ignored", "--rho-ppm is ignored":
            self.assertIn(warning, self.log("replica"))


if __name__ == "__main__":
    unittest.main(verbosity=2, warnings="ignore")
