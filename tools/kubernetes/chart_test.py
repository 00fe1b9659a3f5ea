#!/usr/bin/env python3
"""The image, the chart and the Job on a real cluster, by the steps of docs/kubernetes.md. Run it with `make test-kubernetes`."""
import json
import os
import re
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CHART = str(ROOT / "packaging/helm")
DEAD_FOR = 60  # seconds; longer than the 30 s for which a pod's name may stay unknown
SECRETS = "--set replicaSecret=demo-replica --set operatorSecret=demo-ops"
UPGRADE = f"helm upgrade demo {CHART} --reuse-values"
PODS = "app.kubernetes.io/instance=demo"
LOCK = "/ls/local/primary"


def run(line, stdin=b""):
    environment = {**os.environ, "PATH": f"{ROOT}/bin:{os.environ['PATH']}"}
    return subprocess.run(["bash", "-o", "pipefail", "-c", line], input=stdin, capture_output=True, env=environment, timeout=900)


def must(line, stdin=b""):
    done = run(line, stdin)
    if done.returncode != 0:
        said = (done.stdout[-2000:] + done.stderr).decode(errors="replace")
        raise AssertionError(f"{line}: exit {done.returncode}: {said}")
    return done.stdout.decode()


def refusal(line):
    done = run(line)
    return done.stderr.decode() if done.returncode != 0 else "it was accepted"


def apply(*objects):
    must("kubectl apply -f -", json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}).encode())


def until(what, holds, seconds=300):
    """Returns how long it took."""
    began = time.monotonic()
    while not holds():
        if time.monotonic() - began > seconds:
            state = run(f"kubectl get pods,pvc; kubectl logs --prefix --tail 12 -l {PODS}").stdout.decode()
            raise AssertionError(f"not within {seconds} s: {what}\n{state}")
        time.sleep(1)
    took = time.monotonic() - began
    print(f"  {took:4.0f} s  {what}", file=sys.stderr, flush=True)
    return took


def endpoint(pod):
    return f"demo-{pod}.demo.default.svc.cluster.local:7000"


def client(arguments):
    """The command line of a client on the node, which knows only the name of the service."""
    return f"bramah --tls ops --endpoints demo.default.svc.cluster.local:7000 {arguments}"


def status():
    everyone = ",".join(endpoint(pod) for pod in (1, 2, 3))
    return json.loads(run(f"bramah --tls ops --endpoints {everyone} -o json status").stdout or '{"replicas": [], "problems": []}')


def problems():
    return sorted(problem["cause"] for problem in status()["problems"])


def pod_of(name):
    return json.loads(run(f"kubectl get pod {name} -o json").stdout or "{}")


def is_ready(name):
    conditions = pod_of(name).get("status", {}).get("conditions", [])
    return any(each["type"] == "Ready" and each["status"] == "True" for each in conditions)


def all_ready():
    return all(is_ready(f"demo-{pod}") for pod in (1, 2, 3))


def members():
    return {each["id"]: each["endpoint"] for each in json.loads(must(client("-o json members list")))["members"]}


def await_rollout():
    until("the restart is complete", lambda: run("kubectl rollout status statefulset/demo --timeout=5s").returncode == 0, 600)


def add_spares(*pods):
    """Runs the commands that these pods log, the lowest id first."""
    def invitations():
        logs = run("; ".join(f"kubectl logs demo-{pod}" for pod in pods)).stdout.decode()
        return sorted({(int(member), at) for member, at in re.findall(r"bramah members add (\d+)=(\S+)", logs)})

    until("the spares have logged their commands", lambda: len(invitations()) == len(pods))
    for member, at in invitations():
        until("the spare's name resolves", lambda: run(f"getent hosts {at.split(':')[0]}").returncode == 0)
        must(f"kubectl exec deploy/demo-watcher -- bramah members add {member}={at} --timeout 60s")


def lose_volumes(*pods):
    must("kubectl delete --wait=false pvc " + " ".join(f"data-demo-{pod}" for pod in pods))
    must("kubectl delete pod " + " ".join(f"demo-{pod}" for pod in pods))


def provide_volumes(count):
    """Each is used once, because a released volume is retained."""
    on_node = {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}]}
    for number in range(count):
        Path(f"/var/lib/volumes/{number}").mkdir(parents=True)
    apply(*({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"volume-{number}"},
             "spec": {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "nodeAffinity": {"required": on_node},
                      "local": {"path": f"/var/lib/volumes/{number}"}}} for number in range(count)))


class Load:
    """While it lasts, a pod holds a lock and a client writes. At its end, the lock and all acknowledged writes must be there."""

    def __init__(self, test, name):
        self._test, self._name = test, name
        self._acknowledged = []
        self._over = threading.Event()
        self._writer = threading.Thread(target=self._write)

    def _write(self):
        for number in range(10_000):
            if run(client(f"put --parents /ls/local/{self._name}/{number} x")).returncode == 0:
                self._acknowledged.append(str(number))
            if self._over.wait(0.2):
                return

    @staticmethod
    def _lock():
        stat = json.loads(run(client(f"-o json stat {LOCK}")).stdout or "{}")
        return stat.get("lock_generation") if stat.get("lock_holders") == 1 else None

    def __enter__(self):
        arguments = ["elect", LOCK, "--value=holder", "--tls=/tls", "--endpoints=demo:7000"]
        apply({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": self._name}, "spec": {
            "restartPolicy": "Never", "securityContext": {"fsGroup": 65532},
            "volumes": [{"name": "tls", "secret": {"secretName": "demo-ops", "defaultMode": 0o400}}],
            "containers": [{"name": "holder", "image": pod_of("demo-1")["spec"]["containers"][0]["image"], "args": arguments,
                            "volumeMounts": [{"name": "tls", "mountPath": "/tls"}]}]}})
        until("a pod holds the lock", self._lock)
        self._generation = self._lock()
        self._writer.start()

    def __exit__(self, failure, *_):
        self._over.set()
        self._writer.join()
        if failure is None:
            self._test.assertEqual(pod_of(self._name)["status"]["phase"], "Running", must(f"kubectl logs {self._name}"))
            self._test.assertEqual(self._lock(), self._generation)
            self._test.assertGreater(len(self._acknowledged), 10)
            self._test.assertLessEqual(set(self._acknowledged), set(must(client(f"ls /ls/local/{self._name}")).split()))
            print(f"  the lock and {len(self._acknowledged)} acknowledged writes are there", file=sys.stderr)
        must(f"kubectl delete pod {self._name}")


def setUpModule():
    os.chdir(tempfile.mkdtemp(dir="/var/lib"))
    provide_volumes(12)
    must("bramah cert ca demo-ca --cell demo")
    must("bramah cert replica demo-ca --any --out replica && kubectl create secret generic demo-replica --from-file replica")
    must("bramah cert principal demo-ca ops --out ops && kubectl create secret generic demo-ops --from-file ops")


class Artifacts(unittest.TestCase):
    def test_the_image_has_at_most_20_mb(self):
        self.assertLessEqual((ROOT / "bin/bramah-image.tar").stat().st_size, 20_000_000)

    def test_the_chart_refuses_bad_values_with_a_remedy(self):
        cases = {f"{SECRETS} --set replicas={count}": "set replicas=3" for count in (0, 2, 4, 9, -1, "three")}
        cases["--set operatorSecret=demo-ops"] = "replicaSecret is not set; run 'bramah cert replica CA --any"
        cases["--set replicaSecret=demo-replica"] = "operatorSecret is not set; run 'bramah cert principal"
        cases[f"{SECRETS} --set replicaSecret=absent"] = "has no secret absent; run 'bramah cert replica"
        cases[f"{SECRETS} --set operatorSecret=absent"] = "has no secret absent; run 'bramah cert principal"
        cases[f"{SECRETS} --set deadFor=120"] = "write it with a unit"
        cases[f"{SECRETS} --set operators=ops"] = "operators={ops}"
        cases[f"{SECRETS} --set 'operators={{}}'"] = "operators={ops}"
        cases[f"{SECRETS} --set deadFor=0s"] = "write it with a unit"
        cases[f"{SECRETS} --set zookeeperPort=7000"] = "such as 2181"
        for value in ("paused=no", "replicaCount=5", "image.tag=1", "storage=1Gi", "storage.size=5", "extraArgs=--rejoin"):
            cases[f"{SECRETS} --set {value}"] = re.split("[.=]", value)[0]
        for values, remedy in cases.items():
            with self.subTest(values):
                self.assertIn(remedy, refusal(f"helm install refused {CHART} {values}"))
        for name in ("r" * 53, "1refused", "re.fused"):
            self.assertIn("beginning with a letter", refusal(f"helm install {name} {CHART} {SECRETS}"))
        self.assertNotIn("fused", must("kubectl get statefulsets"))

    def test_the_cluster_accepts_every_optional_value(self):
        must(f"helm template other {CHART} --set tls=false,replicas=5,zookeeperPort=2181,separateNodes=true,storage.className=a "
             "--set 'extraArgs={--lease=20s}' --set resources.requests.cpu=1 --set 'imagePullSecrets={a,b}' "
             "| kubectl apply --dry-run=server -f -")

    def test_the_first_process_of_a_pod_ends_on_sigterm(self):
        image = re.search(r"image: (\S+)", (ROOT / "packaging/examples/campaign-job.yaml").read_text())[1]
        must(f"kubectl run waiting --image={image} --restart=Never --stdin --attach=false -- snapshot verify -")
        until("the pod reads its input", lambda: is_ready("waiting"))
        must("kubectl delete pod waiting --grace-period=600 --timeout=60s")

    def test_a_job_gives_the_suite_hash_of_a_single_run(self):
        apply({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "results"},
               "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}})
        must(f"kubectl apply -f {ROOT}/packaging/examples/campaign-job.yaml")
        must("kubectl wait --for=condition=Complete job/seeds --timeout=600s")
        volume = must("kubectl get pvc results -o jsonpath={.spec.volumeName}").removeprefix("volume-")
        merged = json.loads(must(f"bramah sim report /var/lib/volumes/{volume}/run -o json"))
        single = json.loads(must("bramah sim run --seeds 0..30 -o json"))
        self.assertEqual((merged["verdict"], merged["suite_hash"]), ("ok", single["suite_hash"]))


class LifeOfACell(unittest.TestCase):
    """Each test goes on with the cell that the one before has left."""

    def test_1_one_installation_gives_a_cell_without_warnings(self):
        must(f"helm install demo {CHART} {SECRETS} --set deadFor={DEAD_FOR}s")
        until("all pods are ready", all_ready)
        must("kubectl rollout status deploy/demo-watcher --timeout=120s")
        self.assertIn(LOCK, must(f"kubectl exec deploy/demo-watcher -- bramah lock {LOCK} -- bramah locks list"))
        until("the status has no problem", lambda: not problems())
        self.assertEqual(status()["warnings"], [])
        self.assertNotRegex(must(f"kubectl logs --tail -1 -l {PODS}"), "private key|no spare")

    def test_2_a_rolling_restart_costs_no_lock_and_no_write(self):
        before = {pod_of(f"demo-{pod}")["metadata"]["uid"] for pod in (1, 2, 3)}
        with Load(self, "rolling"):
            must("kubectl rollout restart statefulset/demo")
            await_rollout()
        self.assertFalse(before & {pod_of(f"demo-{pod}")["metadata"]["uid"] for pod in (1, 2, 3)})

    def test_3_the_master_loses_its_volume_and_is_replaced(self):
        must(client("members transfer 1"))
        with Load(self, "healing"):
            began = time.monotonic()
            lose_volumes(1)
            self.assertIn("a restart would stop the cell", refusal(f"{UPGRADE} --set resources.requests.memory=64Mi"))
            until("the pod is ready again", lambda: is_ready("demo-1"))
            self.assertLess(time.monotonic() - began, DEAD_FOR + 120)
        self.assertEqual(members(), {17: endpoint(1), 2: endpoint(2), 3: endpoint(3)})
        self.assertIn("demo-2 is still a member", refusal(f"{UPGRADE} --set replicas=1"))
        force = re.search(r"--set forceRevision=\d+", refusal(f"{UPGRADE} --set replicas=1"))[0]
        must(f"{UPGRADE} --set replicas=1 {force} --dry-run=server")

    def test_4_two_lost_volumes_found_no_second_cell(self):
        cell = status()["cell_id"]
        must("kubectl scale statefulset/demo --replicas=2 && kubectl wait --for=delete pod/demo-3 --timeout=120s")
        lose_volumes(1, 2)
        waiting = [f"replica {pod} has an empty directory, and founds no cell without replica 3" for pod in (1, 2)]
        until("two empty replicas have met", lambda: set(waiting) <= set(problems()))
        self.assertEqual([each["term"] for each in status()["replicas"] if each["reachable"]], [0, 0])
        must("kubectl scale statefulset/demo --replicas=3")
        until("the survivor has claimed both", lambda: sum("no place in its cell" in each for each in problems()) == 2)
        self.assertEqual((status()["master"], status()["cell_id"]), (0, cell))

    def test_5_the_same_chart_serves_a_restored_cell(self):
        must(f"{UPGRADE} --set paused=true && kubectl delete pod -l {PODS}")
        until("the survivor's directory is saved", lambda: run(
            "kubectl exec demo-3 -- bramah snapshot save - --dir /data/replica > last.backup").returncode == 0)
        must("bramah snapshot verify last.backup")
        lose_volumes(1, 2, 3)
        first = must("kubectl get configmap demo-watcher -o jsonpath={.data.spares}").split()[0]
        until("the backup is restored", lambda: run(
            f"kubectl exec -i demo-1 -- bramah snapshot restore - --dir /data/replica --listen {first} < last.backup"
        ).returncode == 0)
        must(f"{UPGRADE} --set paused=false && kubectl delete pod -l {PODS}")
        add_spares(2, 3)
        until("all pods are ready", all_ready)
        self.assertGreater(len(must(client("ls /ls/local/healing")).split()), 10)

    def test_6_the_cell_grows_and_shrinks_under_load(self):
        with Load(self, "resizing"):
            must(f"{UPGRADE} --set replicas=5 --force-conflicts")  # with `kubectl scale` above
            add_spares(4, 5)
            await_rollout()
            self.assertEqual(set(members().values()), {endpoint(pod) for pod in range(1, 6)})
            for member, at in members().items():
                if at in (endpoint(4), endpoint(5)):
                    must(client(f"members remove {member}"))
            until("the former members are unready", lambda: not is_ready("demo-4") and not is_ready("demo-5"))
            must(f"{UPGRADE} --set replicas=3")
            await_rollout()
        self.assertEqual(set(members().values()), {endpoint(pod) for pod in (1, 2, 3)})


if __name__ == "__main__":
    unittest.main(verbosity=2, failfast=True)
