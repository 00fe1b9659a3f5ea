"""A case's own namespace of the cluster, with the release `demo` in it, and a load on that release's cell."""
import json
import os
import re
import subprocess
import threading
import time
import unittest
import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
CHART = ROOT / "packaging/helm"
VOLUMES = Path("/var/lib/volumes")
SECRETS = "--set replicaSecret=demo-replica --set operatorSecret=demo-ops"
INSTALL = f"helm install demo {CHART} {SECRETS} --set separateNodes=false"  # The cluster has one node.
UPGRADE = f"helm upgrade demo {CHART} --reuse-values"
PODS = "app.kubernetes.io/instance=demo"
LOCK = "/ls/local/primary"


class Namespace:
    """Its commands run in a folder of its own, and kubectl and helm default to it, so they are written as in the manual."""

    def __init__(self, certificates_of: "Namespace | None" = None) -> None:
        self.name = f"case-{uuid.uuid4().hex[:6]}"
        self.folder = Path("/var/lib") / self.name
        self.folder.mkdir()
        self.must(f"install -m 600 {os.environ['KUBECONFIG']} kubeconfig && kubectl create namespace {self.name} && "
                  f"kubectl config set-context --current --namespace {self.name}")
        if certificates_of:
            self.must(f"cp -a {certificates_of.folder}/{{replica,ops}} .")
        else:
            self.must("bramah cert ca demo-ca --cell demo && bramah cert replica demo-ca --any --out replica && "
                      "bramah cert principal demo-ca ops --out ops")
        self.store_secret("replica")
        self.store_secret("ops")

    def run(self, line: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        environment = {**os.environ, "PATH": f"{ROOT}/bin:{os.environ['PATH']}", "KUBECONFIG": str(self.folder / "kubeconfig")}
        return subprocess.run(["bash", "-o", "pipefail", "-c", line], input=stdin, capture_output=True, errors="replace",
                              cwd=self.folder, env=environment, timeout=900)

    def succeeds(self, line: str) -> bool:
        return self.run(line).returncode == 0

    def must(self, line: str, stdin: str = "") -> str:
        done = self.run(line, stdin)
        if done.returncode != 0:
            raise AssertionError(f"{line}: exit {done.returncode}: {done.stdout[-2000:]}{done.stderr}")
        return done.stdout

    def refusal(self, line: str) -> str:
        done = self.run(line)
        return done.stderr if done.returncode != 0 else "it was accepted"

    def until(self, what: str, holds: Callable[[], object], seconds: int = 300) -> None:
        deadline = time.monotonic() + seconds
        while not holds():
            if time.monotonic() > deadline:
                state = self.run(f"kubectl get pods,pvc; kubectl logs --prefix --tail 12 -l {PODS}").stdout
                raise AssertionError(f"not within {seconds} s: {what}\n{state}")
            time.sleep(2)

    def apply(self, *objects: dict[str, Any]) -> None:
        self.must("kubectl apply -f -", json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))

    def get(self, what: str) -> Any:
        return json.loads(self.run(f"kubectl get {what} -o json").stdout or "{}")

    def store_secret(self, folder: str) -> None:
        secret = self.must(f"kubectl create secret generic demo-{folder} --from-file {folder} --dry-run=client -o yaml")
        self.must("kubectl apply -f -", secret)

    def provide_volume(self, claim: str, copy_of: Path | None = None) -> None:
        """The volume is reserved for that claim, and serves only once, because a released volume is retained."""
        folder = VOLUMES / f"{self.name}-{uuid.uuid4().hex[:6]}"
        VOLUMES.mkdir(exist_ok=True)
        self.must(f"cp -a {copy_of} {folder}" if copy_of else f"mkdir {folder}")
        on_node = {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}]}
        self.apply({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": folder.name}, "spec": {
            "capacity": {"storage": "2Gi"}, "accessModes": ["ReadWriteOnce"], "nodeAffinity": {"required": on_node},
            "local": {"path": str(folder)}, "claimRef": {"namespace": self.name, "name": claim}}})

    def provide_volumes(self, *pods: int) -> None:
        for pod in pods:
            self.provide_volume(f"data-demo-{pod}")

    def volume(self, claim: str) -> Path:
        return VOLUMES / str(self.get(f"pvc {claim}")["spec"]["volumeName"])

    def lose_volumes(self, *pods: int) -> None:
        self.must("kubectl delete --wait=false pvc " + " ".join(f"data-demo-{pod}" for pod in pods))
        self.must("kubectl delete pod " + " ".join(f"demo-{pod}" for pod in pods))
        self.provide_volumes(*pods)

    def install(self, values: str = "", replicas: int = 3, command: str = INSTALL) -> None:
        """Returns when all replicas are ready."""
        pods = range(1, replicas + 1)
        self.provide_volumes(*pods)
        self.must(f"{command} --set replicas={replicas} {values}")
        self.await_ready(*pods)

    def uninstall(self) -> None:
        self.must(f"helm uninstall demo --ignore-not-found && kubectl wait --for=delete pod -l {PODS} --timeout=120s")

    def clear(self) -> None:
        self.run("kubectl delete statefulsets,deployments,jobs,pods --all --wait=false")

    def ready(self) -> set[str]:
        """Returns the names of the ready pods. That of the watcher lacks its random end."""
        return {re.sub("(?<=watcher).*", "", pod["metadata"]["name"]) for pod in self.get("pods").get("items", [])
                if "deletionTimestamp" not in pod["metadata"]
                and any(each["type"] == "Ready" and each["status"] == "True" for each in pod["status"].get("conditions", []))}

    def await_ready(self, *pods: int | str) -> None:
        self.until(f"the pods {pods} are ready", lambda: {f"demo-{pod}" for pod in pods} <= self.ready())

    def await_rollout(self) -> None:
        self.must("kubectl rollout status statefulset/demo --timeout=600s")

    def uids(self) -> set[str]:
        return {pod["metadata"]["uid"] for pod in self.get(f"pods -l {PODS},app.kubernetes.io/component=replica")["items"]}

    @property
    def service(self) -> str:
        return f"demo.{self.name}.svc.cluster.local"

    def endpoint(self, pod: int) -> str:
        return f"demo-{pod}.{self.service}:7000"

    def client(self, arguments: str) -> str:
        """Returns the command line of a client on the node, which knows only the name of the service."""
        return f"bramah --tls ops --endpoints {self.service}:7000 {arguments}"

    def await_service(self) -> None:
        self.until("the service's name reaches the master", lambda: self.succeeds(self.client("ls /ls/local")))

    def status(self, *pods: int) -> Any:
        endpoints = ",".join(self.endpoint(pod) for pod in pods or (1, 2, 3))
        said = self.run(f"bramah --tls ops --endpoints {endpoints} -o json status").stdout
        return {"replicas": [], "problems": [], "master": 0, **json.loads(said or "{}")}

    def problems(self) -> list[str]:
        return [problem["cause"] for problem in self.status()["problems"]]

    def members(self) -> dict[int, str]:
        return {each["id"]: each["endpoint"] for each in json.loads(self.must(self.client("-o json members list")))["members"]}

    def add_spares(self, *pods: int) -> None:
        """Runs the commands that these pods log, the lowest id first."""
        def invitations() -> list[tuple[int, str]]:
            logs = self.run("; ".join(f"kubectl logs demo-{pod}" for pod in pods)).stdout
            return sorted({(int(member), at) for member, at in re.findall(r"bramah members add (\d+)=(\S+)", logs)})

        self.until("the spares have logged their commands", lambda: len(invitations()) == len(pods))
        for member, at in invitations():
            self.until("the spare's name resolves", lambda: self.succeeds(f"getent hosts {at.split(':')[0]}"))
            self.must(f"kubectl exec deploy/demo-watcher -- bramah members add {member}={at} --timeout 60s")


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.here = Namespace()
        self.addCleanup(self.here.clear)

    def lock_generation(self) -> int | None:
        stat = json.loads(self.here.run(self.here.client(f"-o json stat {LOCK}")).stdout or "{}")
        return stat["lock_generation"] if stat.get("lock_holders") == 1 else None

    @contextmanager
    def load(self) -> Iterator[None]:
        """A pod holds a lock and a client writes. At the end, the lock and all acknowledged writes must be there."""
        here = self.here
        acknowledged: set[str] = set()
        over = threading.Event()

        def write() -> None:
            while not over.wait(0.5):
                name = uuid.uuid4().hex
                if here.succeeds(here.client(f"put --parents /ls/local/load/{name} x")):
                    acknowledged.add(name)

        here.await_service()
        here.apply({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "holder"}, "spec": {
            "restartPolicy": "Never", "securityContext": {"fsGroup": 65532},
            "volumes": [{"name": "tls", "secret": {"secretName": "demo-ops", "defaultMode": 0o400}}],
            "containers": [{"name": "holder", "image": here.get("pod demo-1")["spec"]["containers"][0]["image"],
                            "args": ["elect", LOCK, "--value=holder", "--tls=/tls", "--endpoints=demo:7000"],
                            "volumeMounts": [{"name": "tls", "mountPath": "/tls"}]}]}})
        here.until("a pod holds the lock", self.lock_generation)
        generation = self.lock_generation()
        writer = threading.Thread(target=write)
        writer.start()
        try:
            yield
        finally:
            over.set()
            writer.join()
        self.assertEqual(here.get("pod holder")["status"]["phase"], "Running", here.must("kubectl logs holder"))
        self.assertEqual(self.lock_generation(), generation)
        self.assertGreater(len(acknowledged), 10)
        self.assertLessEqual(acknowledged, set(here.must(here.client("ls /ls/local/load")).split()))
