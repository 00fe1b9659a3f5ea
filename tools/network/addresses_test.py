#!/usr/bin/python3
"""Every feature that has addresses, on two machines. usage: tools/network/addresses_test.py [TEST...]

The machines are network namespaces with a hosts file and a resolver of their own, so no packet leaves this one.
"""
import os
import pathlib
import shlex
import subprocess
import sys
import tempfile
import time
import unittest

BRAMAH = os.environ.get("TESTED_BRAMAH", str(pathlib.Path(__file__).resolve().parents[2] / "bin/bramah"))
PATIENCE = 60  # seconds; only a failure takes so long
# Spellings of "this machine". Debian gives a machine's own name the first.
OWN_MACHINE = ["127.0.1.1", "127.1", "localhost", "LOCALHOST", "[::1]", "[0:0:0:0:0:0:0:1]", "[::ffff:127.0.0.1]", "0.0.0.0"]
DNS = "dns --zone demo.test --from /ls/local/dns"
DAEMONS = ["proxy --listen 127.0.0.1:0", f"{DNS} --listen 127.0.0.1:0", "mirror /ls/local/dns /ls/local/copy",
           "members watch --dead-for 2s --spares spares"]


class Machine:
    def __init__(self, test):
        self.test = test
        self.enter = []
        holder = self.start("unshare --net --mount sh -c 'echo up; exec sleep infinity'", "up")
        self.pid = holder.pid
        self.enter = ["nsenter", "--net", "--mount", f"--wd={test.folder}", f"--target={self.pid}"]
        self.must("sh -ec 'ip link set lo up; for f in hosts resolv.conf nsswitch.conf; do mount --bind $f /etc/$f; done'")

    def spawn(self, line, output):
        words = [BRAMAH if word == "bramah" else word for word in shlex.split(line)]
        return subprocess.Popen(self.enter + words, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT,
                                text=True, env=self.test.environment, cwd=self.test.folder)

    def run(self, line):
        with self.spawn(f"timeout {PATIENCE} {line}", subprocess.PIPE) as process:
            said = process.communicate()[0]
        return process.returncode, said

    def must(self, line):
        code, said = self.run(line)
        self.test.assertEqual(code, 0, f"{line}: {said}")
        return said

    def start(self, line, says=""):
        with tempfile.NamedTemporaryFile(dir=self.test.folder, delete=False) as log:
            process = self.spawn(line, log)
        process.said = pathlib.Path(log.name).read_text
        self.test.addCleanup(stop, process)
        self.test.until(process.said, says)
        return process

    def serve(self, number, options, directory=None):
        return self.start(f"bramah server --cell demo --id {number} --dir {directory or number} --plaintext --election-min 1s "
                          f"--lease 6s {options}", "on port")

    def readiness(self, address):
        return self.run(f"curl -s --noproxy * -w %{{http_code}} http://{address}/readyz")[1]


def stop(process):
    process.kill()
    process.wait()


class Addresses(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {"PATH": os.environ["PATH"] + ":/usr/sbin", "BRAMAH_PLAINTEXT": "1", "BRAMAH_TIMEOUT": "30s",
                            "BRAMAH_ENDPOINTS": "10.0.1.1:7001"}
        self.write("hosts", "127.0.0.1 localhost\n127.0.1.1 own.test\n")
        self.write("resolv.conf", "nameserver 127.0.0.1\n")
        self.write("nsswitch.conf", "hosts: files dns\n")
        self.write("spares", "")
        self.near, self.far = Machine(self), Machine(self)
        for link in 1, 2:
            self.near.must(f"ip link add v{link} type veth peer name v{link} netns {self.far.pid}")
            for host, machine in enumerate([self.near, self.far], 1):
                machine.must(f"sh -ec 'ip addr add 10.0.{link}.{host}/24 dev v{link}; ip link set v{link} up'")

    def write(self, name, text):
        (self.folder / name).write_text(text)

    def until(self, read, text):
        deadline = time.monotonic() + PATIENCE
        while text not in (found := read()) and time.monotonic() < deadline:
            time.sleep(0.1)
        self.assertIn(text, found)

    def start_one(self, directory=None):
        replica = self.near.serve(1, "--members 1=10.0.1.1:7001 --founding-wait 0s", directory)
        self.near.must("bramah put --parents /ls/local/dns/web '@ A 192.0.2.1'")
        return replica

    def start_daemons(self, options=""):
        """Starts each on the far machine; returns the addresses of their health checks."""
        addresses = {daemon: f"10.0.1.2:{9000 + i}" for i, daemon in enumerate(DAEMONS)}
        for daemon, address in addresses.items():
            self.far.start(f"bramah {daemon} --timeout 2s --plaintext --metrics {address} {options}", "on http://")
        return addresses

    def expect_readiness(self, addresses, text):
        for daemon, address in addresses.items():
            with self.subTest(daemon):
                self.until(lambda: self.near.readiness(address), text)

    def test_no_subcommand_records_an_address_that_other_machines_cannot_reach(self):
        members = "--members 1=10.0.1.1:7001,2=10.0.1.2:7002,3=10.0.1.2:7003"
        replicas = [self.near.serve(1, members + " --listen [::]:7001"), self.far.serve(2, members), self.far.serve(3, members)]
        self.near.serve(4, "--listen [::]:7004 --join 10.0.1.1:7001")
        self.near.must("bramah members transfer 1")
        stop(replicas[2])
        watch = "watch --once --dead-for 2s"
        self.until(lambda: self.near.run(f"bramah members {watch} --spares spares")[1], "is dead")
        for host in OWN_MACHINE:
            self.write("spares", f"{host}:7004")
            for verb in [f"add 4={host}:7004", f"replace 3 4={host}:7004", f"move 1={host}:7001", f"{watch} --spares spares",
                         f"{watch} --spares-dns own.test:7004"]:
                self.assertRegex(self.near.run(f"bramah members {verb}")[1], "loopback_endpoint|wildcard", f"{verb}: {host}")
        for verb in "add 4", "replace 3 4", "move 3":
            self.assertIn("does not answer", self.near.run(f"bramah members {verb}=10.0.1.1:0")[1], verb)
        self.write("spares", "10.0.1.1:7004")
        self.assertIn("replaced", self.near.must(f"bramah members {watch} --spares spares"))

    def test_each_listener_answers_a_client_whose_way_back_is_another_link(self):
        settings = "cd /proc/sys/net/ipv4/conf; echo 0 | tee */rp_filter; echo 1 > all/arp_ignore; echo 2 > all/arp_announce"
        self.near.must(f"sh -ec '{settings}; ip route add default via 10.0.2.2'")
        self.far.must(f"sh -ec '{settings}; ip addr add 10.0.9.9/32 dev lo; ip route add 10.0.1.1 dev v1 src 10.0.9.9'")
        self.start_one()
        for i, wildcard in enumerate(["0.0.0.0", "[::]"]):
            self.near.start(f"bramah {DNS} --listen {wildcard}:530{i} --plaintext --metrics 0.0.0.0:900{i}", "serving")
            self.near.start(f"bramah proxy --listen {wildcard}:800{i} --plaintext", "serving")
            self.until(lambda: self.far.readiness(f"10.0.1.1:900{i}"), "200")
            for transport in "+notcp", "+tcp":
                self.assertEqual(self.far.must(f"dig +short {transport} -p 530{i} @10.0.1.1 web.demo.test"), "192.0.2.1\n")
            self.far.must(f"env -u BRAMAH_ENDPOINTS bramah --proxies 10.0.1.1:800{i} cat /ls/local/dns/web")

    def test_each_command_blames_a_name_that_does_not_resolve(self):
        self.start_one()
        self.write("spares", "typo.test:7000")
        self.write("cells", "other endpoints=typo.test:7000")
        wrong = "--endpoints typo.test:7000"
        commands = [f"{wrong} {command}" for command in [
            "ls /ls/local", "cat --read stale /ls/local/f", "lock /ls/local/l -- true", "status", "cert check", "members list",
            "snapshot save out", "mirror --once /ls/local/a /ls/local/b", "dns check --zone a.test --from /ls/local/a"]]
        commands += ["ls /ls/other --cells cells", "members watch --once --dead-for 2s --spares spares",
                     "members watch --once --dead-for 2s --spares-dns typo.test:7000", "members add 2=typo.test:7000",
                     "proxy --plaintext --listen typo.test:7000", f"{DNS} --listen typo.test:7000"]
        for command, process in [(command, self.far.start(f"bramah --timeout 3s {command}")) for command in commands]:
            with self.subTest(command):
                process.wait(PATIENCE)
                self.assertRegex(process.said(), "typo.test.*(resol|Host not found)|resol.*typo.test")

    def test_each_daemon_blames_a_name_until_it_resolves(self):
        self.start_one()
        daemons = self.start_daemons("--endpoints late.test:7001")
        replica = self.far.serve(2, "--members 2=10.0.1.2:7002,3=typo.test:7003")
        self.expect_readiness(daemons, "does not resolve")
        self.until(replica.said, "does not resolve")
        self.write("hosts", "10.0.1.1 late.test\n")
        self.expect_readiness(daemons, "200")

    def test_each_daemon_refuses_another_cell_at_its_address(self):
        first = self.start_one()
        daemons = self.start_daemons()
        self.expect_readiness(daemons, "200")
        stop(first)
        second = self.start_one("other")
        self.expect_readiness(daemons, "restart this process")
        self.assertNotIn("copy", self.near.must("bramah ls /ls/local"))
        stop(second)
        self.start_one()
        self.expect_readiness(daemons, "200")

    def test_each_command_waits_for_a_slow_resolver_or_blames_it(self):
        self.start_one()
        self.far.serve(4, "--listen 10.0.1.2:7004 --join 10.0.1.1:7001")
        self.near.must("bramah put /ls/local/dns/spare '@ A 10.0.1.2'")
        self.near.start(f"bramah {DNS} --listen 127.0.0.1:53", "serving")
        self.near.must("ip route add 10.0.8.8 via 10.0.1.2")
        self.write("resolv.conf", "nameserver 10.0.8.8\nnameserver 127.0.0.1\noptions timeout:3\n")
        self.write("spares", "spare.demo.test:7004")
        for option in "--spares spares", "--spares-dns spare.demo.test:7004":
            self.assertNotIn("no spare", self.near.must(f"bramah members watch --once --dead-for 2s {option}"))
        self.assertIn("resolver", self.near.run("bramah status --endpoints spare.demo.test:7004")[1])
        self.near.must("bramah members add 4=spare.demo.test:7004")
        self.near.must("bramah ls /ls/local --endpoints spare.demo.test:7004")

    def test_a_copy_of_the_cell_on_another_machine_waits_and_leaves_the_original_alone(self):
        def start(machine, host, prefix):
            return [machine.serve(i, f"--members 1={host}:7001,2={host}:7002", f"{prefix}{i}") for i in (1, 2)]

        at_original, at_copy = (f"bramah --endpoints {host}:7001,{host}:7002" for host in ("10.0.1.1", "10.0.1.2"))
        originals = start(self.near, "10.0.1.1", "original")
        self.near.must(f"{at_original} put /ls/local/who original")
        for replica in originals:
            stop(replica)
        self.near.must("sh -ec 'cp -a original1 copy1; cp -a original2 copy2'")
        start(self.far, "10.0.1.2", "copy")
        self.assertEqual(self.far.run(f"{at_copy} --timeout 3s put /ls/local/who copy")[0], 69)
        self.assertIn("displaced", self.far.run(f"{at_copy} status -o json")[1])
        start(self.near, "10.0.1.1", "original")
        self.assertEqual(self.near.must(f"{at_original} cat /ls/local/who").strip(), "original")


if __name__ == "__main__":
    if os.geteuid() != 0:
        os.execvp("unshare", ["unshare", "--map-root-user", sys.executable, *sys.argv])
    unittest.main(verbosity=2)
