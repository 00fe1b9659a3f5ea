#!/usr/bin/python3
"""The settings of the ZooKeeper port, and the largest requests they allow. usage: tools/zookeeper/limits_test.py [TEST...]"""
import unittest

from harness import CellCase, word

REQUEST_MAX = 16 << 20
DATA_MAX = REQUEST_MAX - 64  # leaves room for the header, the path and an ACL


class LargeRequestTest(CellCase):
    def setUp(self):
        super().setUp()
        self.start_cell("--", "--zookeeper-request-max", REQUEST_MAX, "--zookeeper-timeout-max", "90s", "--zookeeper-ttl")

    def test_the_largest_znode_survives_a_failover_and_a_backup(self):
        client = self.session([self.hosts[self.master() % 3]], timeout=90)  # through a follower
        data = bytes(range(251)) * (DATA_MAX // 251)
        client.create("/big", data)
        self.kill_master()
        self.assertTrue(self.session().get("/big")[0] == data)
        self.bramah("snapshot", "save", self.folder / "backup")
        self.bramah("snapshot", "verify", self.folder / "backup")

    def test_conf_shows_the_range_of_timeouts(self):
        self.assertIn("minSessionTimeout=4000\nmaxSessionTimeout=90000\n", word(self.hosts[0], "conf"))


if __name__ == "__main__":
    unittest.main()
