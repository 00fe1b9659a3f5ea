#!/usr/bin/python3
"""Applications of ZooKeeper on a cell that loses its master. usage: tools/zookeeper/applications_test.py [TEST...]"""
import json
import os
import shutil
import subprocess
import unittest
import urllib.request

from harness import PATIENCE, ROOT, CellCase, free_port

POSTGRES = "/usr/lib/postgresql/15/bin"


def http(url, body=None):
    """The body of a successful response, or None."""
    try:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        return opener.open(url, body and body.encode(), PATIENCE).read().decode().strip()
    except OSError:
        return None


def xml(value):
    """Dictionaries become elements; a list repeats its element."""
    if not isinstance(value, dict):
        return str(value)
    pairs = [(name, item) for name, items in value.items() for item in (items if isinstance(items, list) else [items])]
    return "".join(f"<{name}>{xml(item)}</{name}>" for name, item in pairs)


class Applications(CellCase):
    def setUp(self):
        super().setUp()
        self.start_cell()

    def test_curator_keeps_a_mutex_and_a_cache(self):
        jars = ("curator-client", "curator-framework", "curator-recipes", "guava")
        stop = self.folder / "stop"
        java = self.spawn("java", self.java(ROOT / "tools/zookeeper/Recipes.java", ",".join(self.hosts), stop, jars=jars))
        for _ in range(3):
            rounds = self.log("java").count("round")
            self.until("50 more rounds", lambda: self.log("java").count("round") > rounds + 50)
            self.kill_master()
        stop.touch()
        self.assertEqual(java.wait(PATIENCE), 0, self.log("java")[-2000:])

    def test_kazoo_passes_its_own_tests(self):
        environment = {**self.environment, "PYTHONPATH": str(ROOT / "tools/zookeeper"), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
        run = subprocess.run(["/usr/bin/python3", "-B", "-m", "pytest", "-q", "-p", "no:cacheprovider", "-p", "kazoo_plugin",
                              "--pyargs", "kazoo.tests"], env=environment, cwd=self.folder, capture_output=True, text=True)
        self.assertRegex(run.stdout, r"\b214 passed", run.stdout[-4000:])
        self.assertEqual(run.returncode, 0, run.stdout[-4000:])

    def start_clickhouse(self, name):
        """Returns a function that runs a query there."""
        port, home = free_port(), self.folder / name
        nodes = [dict(zip(("host", "port"), host.split(":"))) for host in self.hosts]
        user = {"password": "", "profile": "default", "quota": "default", "networks": {"ip": "127.0.0.1"}}
        config = {"path": f"{home}/", "listen_host": "127.0.0.1", "http_port": port, "tcp_port": free_port(), "timezone": "UTC",
                  "logger": {"console": 1, "level": "warning"},
                  "interserver_http_host": "127.0.0.1", "interserver_http_port": free_port(), "mark_cache_size": 1 << 24,
                  "users": {"default": user}, "profiles": {"default": ""}, "quotas": {"default": ""},
                  "zookeeper": {"node": nodes, "session_timeout_ms": 8000}}
        home.mkdir()
        (home / "config.xml").write_text(xml({"yandex": config}))
        self.spawn(name, ["/usr/sbin/clickhouse-server", f"--config-file={home}/config.xml"])

        def query(text):
            return http(f"http://127.0.0.1:{port}/", text)

        self.until(f"{name} runs", lambda: query("SELECT 1"))
        create = f"CREATE TABLE events (id UInt32) ENGINE = ReplicatedMergeTree('/events', '{name}') ORDER BY id"
        create += " SETTINGS zookeeper_session_expiration_check_period = 1"  # else it reconnects only once a minute
        self.assertEqual(query(create), "", self.log(name)[-2000:])
        return query

    def test_clickhouse_replicates_each_row_once(self):
        servers = [self.start_clickhouse(name) for name in ("east", "west")]
        for row in range(1, 9):
            if row % 3 == 0:
                self.kill_master()
            for query in servers:  # the second insert is a duplicate, which ClickHouse detects in ZooKeeper
                self.until(f"row {row} is inserted", lambda: query(f"INSERT INTO events VALUES ({row})") == "")
        for query in servers:
            self.until("all rows, each once", lambda: query("SELECT count(), sum(id) FROM events") == "8\t36")

    def start_patroni(self, name):
        """Returns the process and the URL of its REST API."""
        api, database = (f"127.0.0.1:{free_port()}" for _ in range(2))
        home = self.folder / name
        home.mkdir()
        config = {"name": name, "scope": "shop", "zookeeper": {"hosts": self.hosts}, "watchdog": {"mode": "off"},
                  "restapi": {"listen": api, "connect_address": api},
                  "bootstrap": {"dcs": {"ttl": 20, "loop_wait": 1, "retry_timeout": 9}, "initdb": ["no-sync"]},
                  "postgresql": {"listen": database, "connect_address": database, "bin_dir": POSTGRES, "data_dir": f"{home}/data",
                                 "pgpass": f"{home}/pgpass", "parameters": {"unix_socket_directories": str(home)},
                                 "pg_hba": [f"host {kind} all 127.0.0.1/32 trust" for kind in ("all", "replication")],
                                 "authentication": {role: {"username": role} for role in ("superuser", "replication")}}}
        (home / "patroni.yml").write_text(json.dumps(config))
        user = {}
        if os.geteuid() == 0:  # PostgreSQL does not run as root
            user = {"user": "nobody", "group": "nogroup"}
            self.folder.chmod(0o755)
            shutil.chown(home, **user)
        stop = [f"{POSTGRES}/pg_ctl", "stop", "-m", "immediate", "-D", home / "data"]
        self.addCleanup(subprocess.run, stop, capture_output=True, cwd=home, **user)
        process = self.spawn(name, ["patroni", home / "patroni.yml"], env={"PATH": "/usr/bin:/bin"}, cwd=home, **user)
        return process, f"http://{api}"

    def test_patroni_fails_over_only_when_its_primary_dies(self):
        primary, first = self.start_patroni("first")
        self.until("the first is primary", lambda: http(f"{first}/leader"))
        _, second = self.start_patroni("second")
        self.until("the second is a standby", lambda: http(f"{second}/replica"))
        client = self.session()
        lease = client.exists("/service/shop/leader")
        self.kill_master()
        cycles = self.log("first").count("the leader with the lock")
        self.until("the primary goes on", lambda: self.log("first").count("the leader with the lock") > cycles + 2)
        self.assertEqual(client.retry(client.exists, "/service/shop/leader").czxid, lease.czxid)
        primary.kill()
        self.kill_master()
        self.until("the second is primary", lambda: http(f"{second}/primary"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
