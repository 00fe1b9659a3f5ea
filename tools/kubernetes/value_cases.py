"""These cases check that values reach the pods, that bad ones are refused, and that the image and the Job work."""
import json
import re
from typing import Any

from namespace import CHART, INSTALL, ROOT, SECRETS, UPGRADE, Case

RELEASE_0_5 = "11b9c090"
MARK = {"example": "marked"}
RESOURCES = {"requests": {"cpu": "10m", "memory": "64Mi"}}
ON_LINUX = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [
    {"matchExpressions": [{"key": "kubernetes.io/os", "operator": "In", "values": ["linux"]}]}]}}
APART = {"topologyKey": "zone", "labelSelector": {"matchLabels": MARK}}
CONTAINER = "spec/containers/0"

# A row has a value's name, its setting, a place in the template of both kinds of pod, and what that place must contain.
# SAME stands for the setting.
SAME = object()
USUAL: list[tuple[str, Any, str, Any]] = [
    ("podAnnotations", {"port": 9700}, "metadata/annotations", {"port": "9700"}),
    ("podLabels", {**MARK, "app.kubernetes.io/name": "other"}, "metadata/labels", {**MARK, "app.kubernetes.io/name": "bramah"}),
    ("commonAnnotations", {"common": "a"}, "metadata/annotations", SAME),
    ("commonLabels", {"common": "b"}, "metadata/labels", SAME),
    ("priorityClassName", "high", "spec/priorityClassName", SAME),
    ("runtimeClassName", "sandbox", "spec/runtimeClassName", SAME),
    ("schedulerName", "other", "spec/schedulerName", SAME),
    ("nodeSelector", MARK, "spec/nodeSelector", SAME),
    ("tolerations", [{"key": "example", "operator": "Exists"}], "spec/tolerations", SAME),
    ("affinity", {"nodeAffinity": ON_LINUX, "podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [APART]}},
     "spec/affinity", SAME),
    ("topologySpreadConstraints", [{"topologyKey": "zone", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}],
     "spec/topologySpreadConstraints",
     [{"topologyKey": "zone", "labelSelector": {"matchLabels": {"app.kubernetes.io/instance": "demo"}}}]),
    ("podSecurityContext", {"runAsUser": 1000660000, "fsGroup": None}, "spec/securityContext",
     {"runAsUser": 1000660000, "fsGroup": None, "runAsNonRoot": True}),
    ("containerSecurityContext", {"enabled": True, "readOnlyRootFilesystem": False}, f"{CONTAINER}/securityContext",
     {"readOnlyRootFilesystem": False, "allowPrivilegeEscalation": False}),
    ("serviceAccount", {"create": True, "name": "account"}, "spec/serviceAccountName", "account"),
    ("automountServiceAccountToken", True, "spec/automountServiceAccountToken", SAME),
    ("terminationGracePeriodSeconds", 0, "spec/terminationGracePeriodSeconds", SAME),
    ("dnsConfig", {"options": [{"name": "ndots", "value": "2"}]}, "spec/dnsConfig", SAME),
    ("hostAliases", [{"ip": "127.0.0.1", "hostnames": ["alias"]}], "spec/hostAliases", SAME),
    ("imagePullSecrets", ["a", {"name": "b"}], "spec/imagePullSecrets", [{"name": "a"}, {"name": "b"}]),
    ("global", {"imagePullSecrets": ["c"], "unknown": 1}, "spec/imagePullSecrets", [{"name": "c"}]),
    ("imagePullPolicy", "Never", f"{CONTAINER}/imagePullPolicy", SAME),
    ("resources", RESOURCES, f"{CONTAINER}/resources", SAME),
    ("livenessProbe", {"periodSeconds": 7}, f"{CONTAINER}/livenessProbe", {"periodSeconds": 7, "httpGet": {"path": "/livez"}}),
    ("readinessProbe", {"periodSeconds": 7}, f"{CONTAINER}/readinessProbe", {"periodSeconds": 7, "httpGet": {"path": "/readyz"}}),
    ("extraEnvVars", [{"name": "BRAMAH_TLS", "value": "/extra"}], f"{CONTAINER}/env", SAME),
    ("extraEnvFrom", [{"secretRef": {"name": "extra"}}], f"{CONTAINER}/envFrom", SAME),
    ("extraVolumes", [{"name": "extra", "emptyDir": {}}], "spec/volumes", [{"name": "extra"}, {"name": "tls"}]),
    ("extraVolumeMounts", [{"name": "extra", "mountPath": "/extra"}], f"{CONTAINER}/volumeMounts", SAME),
    ("initContainers", [{"name": "first", "image": "localhost/first"}], "spec/initContainers", SAME),
    ("sidecars", [{"name": "beside", "image": "localhost/beside"}], "spec/containers", SAME),
]

# A row has extraArgs, and the line that `bramah server --print-config` must then begin.
OPTIONS: list[tuple[list[Any], str]] = [
    ([], 'election-min = "1s"'),
    (["--election-min=3s"], 'election-min = "3s"'),
    (["--election-min", "3s"], 'election-min = "3s"'),
    (["--election-min 3s"], 'election-min = "3s"'),
    (["--found-with", "majority", "--lease=20s"], 'found-with = "majority"'),
    (["--rejoin=false"], "rejoin = false"),
    (["--request-rate", 2000000], "request-rate = 2000000"),
    (["--zookeeper-ttl"], 'zookeeper = "0.0.0.0:2181"'),
]


def contains(whole: Any, part: Any) -> bool:
    """In a map of the part, None demands that the field is absent."""
    if isinstance(part, dict):
        return isinstance(whole, dict) and all(contains(whole.get(key), value) for key, value in part.items())
    if isinstance(part, list):
        return isinstance(whole, list) and all(any(contains(each, wanted) for each in whole) for wanted in part)
    return bool(whole == part)


def at(tree: Any, path: str) -> Any:
    for step in path.split("/"):
        tree = tree[int(step)] if step.isdigit() else tree.get(step)
    return tree


class Values(Case):
    def render(self, values: dict[str, Any], chart: str = f"{CHART} {SECRETS}") -> dict[str, Any]:
        """Returns the objects by their kinds, as the cluster would store them."""
        said = self.here.must(f"helm template demo {chart} --no-hooks -f - | kubectl apply --dry-run=server -o json -f -",
                              json.dumps(values))
        return {each["kind"]: each for each in json.loads(said)["items"]}

    def released_chart(self) -> str:
        self.here.must(f"git -c safe.directory={ROOT} -C {ROOT} archive {RELEASE_0_5}:packaging/helm --prefix=released/ | tar -x")
        return "released"

    def test_the_usual_values_reach_both_kinds_of_pod(self) -> None:
        objects = self.render({name: setting for name, setting, _, _ in USUAL})
        for kind in ("StatefulSet", "Deployment"):
            for name, setting, path, wanted in USUAL:
                with self.subTest(kind=kind, value=name):
                    found = at(objects[kind], f"spec/template/{path}")
                    self.assertTrue(contains(found, setting if wanted is SAME else wanted), found)
        self.assertEqual(objects["ServiceAccount"]["metadata"]["name"], "account")
        self.assertEqual({each["metadata"]["labels"]["common"] for each in objects.values()}, {"b"})
        self.assertIn("kubernetes.io/hostname", str(at(objects["StatefulSet"], "spec/template/spec/affinity")))

    def test_some_values_reach_one_object(self) -> None:
        objects = self.render({"watcherResources": RESOURCES, "service": {"annotations": MARK, "labels": MARK},
                               "podSecurityContext": {"enabled": False}})
        self.assertEqual(at(objects["Deployment"], f"spec/template/{CONTAINER}/resources"), RESOURCES)
        self.assertEqual(at(objects["StatefulSet"], f"spec/template/{CONTAINER}/resources"), {})
        self.assertEqual(at(objects["StatefulSet"], "spec/template/spec/securityContext"), {})
        self.assertTrue(contains(objects["Service"]["metadata"], {"annotations": MARK, "labels": MARK}))

    def test_a_probe_can_be_turned_off(self) -> None:
        objects = self.render({"livenessProbe": {"enabled": False}, "readinessProbe": {"enabled": True}})
        for kind in ("StatefulSet", "Deployment"):
            self.assertIsNone(at(objects[kind], f"spec/template/{CONTAINER}/livenessProbe"))
            self.assertEqual(at(objects[kind], f"spec/template/{CONTAINER}/readinessProbe/httpGet/path"), "/readyz")

    def test_another_handler_replaces_that_of_a_probe_and_a_paused_replica_has_no_liveness_probe(self) -> None:
        handler = {"tcpSocket": {"port": 7000}}
        replicas = self.render({"paused": True, "livenessProbe": handler, "readinessProbe": handler})["StatefulSet"]
        self.assertTrue(contains(at(replicas, f"spec/template/{CONTAINER}"),
                                 {"livenessProbe": None, "readinessProbe": {**handler, "httpGet": None, "periodSeconds": 2}}))

    def test_the_pod_of_the_hook_has_the_annotations_of_pods(self) -> None:
        hook = self.here.must(f"helm template demo {CHART} {SECRETS} --set podAnnotations.example=marked "
                              "--show-only templates/rollback.yaml")
        self.assertRegex(hook, '"example":"marked".*"helm.sh/hook":"pre-rollback"')

    def test_an_option_in_extra_args_replaces_that_of_the_chart(self) -> None:
        for extra, line in OPTIONS:
            with self.subTest(extra):
                replicas = self.render({"extraArgs": extra, "zookeeperPort": 2181, "tls": False})["StatefulSet"]
                arguments = " ".join(f"'{each}'" for each in at(replicas, f"spec/template/{CONTAINER}/args"))
                self.assertIn(f"\n{line}", self.here.must(f"bramah {arguments.replace('$(INDEX)', '1')} --print-config"))

    def test_values_of_the_released_chart_give_the_same_replicas(self) -> None:
        released = self.released_chart()
        values = {"cell": "other", "replicas": 5, "image": "localhost/other", "imagePullSecrets": ["a", "b"], "deadFor": "5m",
                  "storage": {"size": "2Gi", "className": "a"}, "operators": ["a", "b"], "zookeeperPort": 2181,
                  "separateNodes": True, "clusterDomain": "local", "resources": RESOURCES, "nodeSelector": MARK,
                  "tolerations": [{"operator": "Exists"}], "extraArgs": ["--lease=20s"], "global": {"storageClass": "b"}}
        before = self.render(values, f"{released} {SECRETS}")
        after = self.render(values, f"{CHART} {SECRETS} -f {released}/values.yaml")
        for kind in ("StatefulSet", "Service", "PodDisruptionBudget"):
            self.assertEqual(after[kind]["spec"], before[kind]["spec"])

    def test_an_upgrade_reuses_the_values_of_the_released_chart(self) -> None:
        here = self.here
        image = self.render({})["Deployment"]["spec"]["template"]["spec"]["containers"][0]["image"]
        here.install(f"--set image={image}", replicas=1, command=f"helm install demo {self.released_chart()} {SECRETS}")
        before = here.get("statefulset demo")["spec"]
        here.must(f"{UPGRADE} --wait")
        self.assertEqual(here.get("statefulset demo")["spec"], before)
        here.must("helm rollback demo 1 && helm rollback demo 2")
        here.must(f"{UPGRADE} --set podSecurityContext.runAsGroup=1000")
        context = at(here.get("statefulset demo"), "spec/template/spec/securityContext")
        self.assertEqual(context, {**at(before, "template/spec/securityContext"), "runAsGroup": 1000})

    def test_a_dependency_is_optional_and_takes_the_secrets_of_its_parent(self) -> None:
        here = self.here
        here.must(f"mkdir -p app/charts app/templates && cp -r {CHART} app/charts/bramah")
        (here.folder / "app/Chart.yaml").write_text(json.dumps({
            "apiVersion": "v2", "name": "app", "version": "1.0.0",
            "dependencies": [{"name": "bramah", "version": "*", "condition": "bramah.enabled"}]}))
        (here.folder / "app/values.yaml").write_text(json.dumps({"global": {"imagePullSecrets": ["a"]}, "bramah": {
            "fullnameOverride": "demo", "cell": "demo", "replicas": 1, "replicaSecret": "replica", "operatorSecret": "ops"}}))
        for name in ("replica", "ops"):
            secret = here.must(f"kubectl create secret generic {name} --from-file {name} --dry-run=client -o yaml")
            (here.folder / f"app/templates/{name}.yaml").write_text(secret)
        self.assertNotIn("StatefulSet", here.must("helm template app app --set bramah.enabled=false"))
        here.provide_volumes(1)
        here.must("helm install app app")
        here.await_ready(1, "watcher")
        self.assertEqual(here.get("pod demo-1")["spec"]["imagePullSecrets"], [{"name": "a"}])

    def test_a_quota_admits_all_pods(self) -> None:
        here = self.here
        here.must("kubectl create quota requests --hard requests.memory=1Gi")
        here.until("the quota is in force", lambda: here.get("quota requests")["status"])
        here.install("--set resources.requests.memory=64Mi", replicas=1)
        here.await_ready("watcher")
        here.must(f"{UPGRADE} --set deadFor=3m && helm rollback demo")
        here.must("""kubectl patch quota requests -p '{"spec": {"hard": {"requests.memory": "128Mi"}}}'""")
        here.until("the quota is full", lambda: here.get("quota requests")["status"]["hard"] == {"requests.memory": "128Mi"})
        here.await_ready("watcher")
        self.assertIn("exceeded quota", here.refusal("helm rollback demo 2"))
        here.must("helm rollback demo 2 --no-hooks")

    def test_bad_values_are_refused_with_a_remedy(self) -> None:
        cases = {f"replicas={count}": "set replicas=3" for count in (0, 2, 4, 9, -1, "three")}
        cases["replicaSecret="] = "replicaSecret is not set; run 'bramah cert replica CA --any"
        cases["operatorSecret="] = "operatorSecret is not set; run 'bramah cert principal"
        cases["replicaSecret=absent"] = "has no secret absent; run 'bramah cert replica"
        cases["operatorSecret=absent"] = "has no secret absent; run 'bramah cert principal"
        cases["deadFor=120"] = cases["deadFor=0s"] = "write it with a unit"
        cases["operators=ops"] = cases["operators={}"] = "operators={ops}"
        cases["zookeeperPort=7000"] = "such as 2181"
        cases["extraArgs={--listen=0.0.0.0:7100}"] = cases["extraArgs={--metrics,0.0.0.0:9800}"] = "keep that port"
        cases["fullnameOverride=Demo"] = "beginning with a letter"
        for value in ("paused=no", "replicaCount=5", "image.tag=1", "storage=1Gi", "storage.size=5", "extraArgs=--rejoin"):
            cases[value] = re.split("[.=]", value)[0]
        for value, remedy in cases.items():
            with self.subTest(value):
                self.assertIn(remedy, self.here.refusal(f"{INSTALL} --set '{value}'"))
        for name in ("r" * 53, "1refused", "re.fused"):
            self.assertIn("beginning with a letter", self.here.refusal(f"helm install {name} {CHART} {SECRETS}"))
        self.assertEqual(self.here.get("statefulsets")["items"], [])


class Artifacts(Case):
    JOB = ROOT / "packaging/examples/campaign-job.yaml"

    def test_the_image_has_at_most_20_mb(self) -> None:
        self.assertLessEqual((ROOT / "bin/bramah-image.tar").stat().st_size, 20_000_000)

    def test_the_first_process_of_a_pod_ends_on_sigterm(self) -> None:
        here = self.here
        image = re.findall(r"image: (\S+)", self.JOB.read_text())[0]
        here.must(f"kubectl run waiting --image={image} --restart=Never --stdin --attach=false -- snapshot verify -")
        here.until("the pod reads its input", lambda: "waiting" in here.ready())
        here.must("kubectl delete pod waiting --grace-period=600 --timeout=60s")

    def test_a_job_gives_the_suite_hash_of_a_single_run(self) -> None:
        here = self.here
        here.provide_volume("results")
        here.apply({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "results"},
                    "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}})
        here.must(f"kubectl apply -f {self.JOB} && kubectl wait --for=condition=Complete job/seeds --timeout=600s")
        merged = json.loads(here.must(f"bramah sim report {here.volume('results')}/run -o json"))
        single = json.loads(here.must("bramah sim run --seeds 0..30 -o json"))
        self.assertEqual((merged["verdict"], merged["suite_hash"]), ("ok", single["suite_hash"]))
