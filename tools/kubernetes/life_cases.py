"""These cases take a cell through restarts, losses and resizing."""
import os
import re
import signal
import time
from pathlib import Path

from namespace import INSTALL, LOCK, PODS, UPGRADE, Case, Namespace

DEAD_FOR = 60  # These seconds exceed the 30 for which a pod's name may stay unknown.


class Life(Case):
    def test_the_cell_grows_refuses_a_rollback_and_shrinks_under_load(self) -> None:
        here = self.here
        here.install()
        with self.load():
            here.provide_volumes(4, 5)
            here.must(f"{UPGRADE} --set replicas=5")
            here.add_spares(4, 5)
            here.await_rollout()
            self.assertEqual(set(here.members().values()), {here.endpoint(pod) for pod in range(1, 6)})
            pods = here.uids()
            self.assertIn("would-resize", here.refusal("helm rollback demo --wait"))
            here.must("helm rollback demo 2")
            self.assertEqual(here.uids(), pods)
            for member, at in here.members().items():
                if at in (here.endpoint(4), here.endpoint(5)):
                    here.must(here.client(f"members remove {member}"))
            here.until("the former members are unready", lambda: not {"demo-4", "demo-5"} & here.ready())
            here.await_ready(1, 2, 3)
            here.must(f"{UPGRADE} --set replicas=3")
            here.await_rollout()
        self.assertEqual(set(here.members().values()), {here.endpoint(pod) for pod in (1, 2, 3)})

    def test_a_new_cell_has_no_warnings_and_a_restart_costs_no_lock(self) -> None:
        here = self.here
        here.install()
        here.await_ready("watcher")
        self.assertIn(LOCK, here.must(f"kubectl exec deploy/demo-watcher -- bramah lock {LOCK} -- bramah locks list"))
        here.until("the status has no problem", lambda: here.status()["master"] and not here.problems())
        self.assertEqual(here.status()["warnings"], [])
        self.assertNotRegex(here.must(f"kubectl logs --tail -1 -l {PODS}"), "private key|no spare")
        before = here.uids()
        with self.load():
            here.must("kubectl rollout restart statefulset/demo")
            here.await_rollout()
        self.assertFalse(before & here.uids())

    def test_the_master_on_a_lost_node_is_replaced(self) -> None:
        here = self.here
        here.install(f"--set deadFor={DEAD_FOR}s")
        with self.load():
            here.must(here.client("members transfer 1"))
            began = time.monotonic()
            # The other cases share this kubelet, so it stops only for these two commands.
            kubelet = int(Path("/run/kubelet.pid").read_text())
            os.kill(kubelet, signal.SIGSTOP)
            try:
                here.must("kubectl delete --wait=false pvc data-demo-1 && timeout 20 kubectl delete pod demo-1 --force")
            finally:
                os.kill(kubelet, signal.SIGCONT)
            here.provide_volumes(1)
            self.assertIn("a restart would stop the cell", here.refusal(f"{UPGRADE} --set resources.requests.memory=64Mi"))
            here.await_ready(1)
            self.assertLess(time.monotonic() - began, DEAD_FOR + 120)
        self.assertEqual(here.members(), {17: here.endpoint(1), 2: here.endpoint(2), 3: here.endpoint(3)})
        refusal = here.refusal(f"{UPGRADE} --set replicas=1")
        self.assertIn("demo-2 is still a member", refusal)
        force = re.findall(r"--set forceRevision=\d+", refusal)[0]
        here.must(f"{UPGRADE} --set replicas=1 {force} --dry-run=server")

    def test_two_lost_volumes_found_no_second_cell_and_the_survivor_is_restored(self) -> None:
        here = self.here
        here.install()
        here.await_service()
        here.must(here.client("put /ls/local/kept x"))
        cell = here.status()["cell_id"]
        here.must("kubectl scale statefulset/demo --replicas=2 && kubectl wait --for=delete pod/demo-3 --timeout=120s")
        here.lose_volumes(1, 2)
        waiting = {f"replica {pod} has an empty directory, and bootstraps no cell without replica 3" for pod in (1, 2)}
        here.until("two empty replicas have met", lambda: waiting <= set(here.problems()))
        self.assertEqual([each["term"] for each in here.status()["replicas"] if each["reachable"]], [0, 0])
        here.must("kubectl scale statefulset/demo --replicas=3")
        here.until("the survivor has claimed both", lambda: sum("no place in its cell" in each for each in here.problems()) == 2)
        here.until("the survivor answers", lambda: here.status().get("cell_id") == cell)
        self.assertEqual(here.status()["master"], 0)

        here.must(f"{UPGRADE} --set paused=true && kubectl delete pod -l {PODS}")
        here.until("the survivor's directory is saved", lambda: here.succeeds(
            "kubectl exec demo-3 -- bramah snapshot save - --dir /data/replica > last.backup"))
        here.must("bramah snapshot verify last.backup")
        here.lose_volumes(1, 2, 3)
        members = here.must("kubectl get configmap demo-watcher -o jsonpath={.data.members}")
        here.until("the backup is restored", lambda: here.succeeds(
            f"kubectl exec -i demo-1 -- bramah snapshot restore - --members {members} --id 1 --dir /data/replica < last.backup"))
        here.must(f"{UPGRADE} --set paused=false && kubectl delete pod -l {PODS}")
        here.await_ready(1, 2, 3)
        self.assertEqual(here.members(), {pod: here.endpoint(pod) for pod in (1, 2, 3)})
        self.assertIn("kept", here.must(here.client("ls /ls/local")))

    def test_cloned_volumes_neither_serve_nor_affect_their_original(self) -> None:
        original, clone = self.here, Namespace(certificates_of=self.here)
        self.addCleanup(clone.clear)
        original.install()
        original.await_ready("watcher")
        original.await_service()
        original.must(original.client("put /ls/local/shared x"))
        # A clone can win the original's election only if its log is as long, so nothing is written until the master is gone.
        original.until("all replicas have applied the write", lambda: not original.problems()
                       and len({each["applied_index"] for each in original.status()["replicas"]}) == 1)
        for pod in (1, 2, 3):
            clone.provide_volume(f"data-demo-{pod}", copy_of=original.volume(f"data-demo-{pod}"))
        clone.must(INSTALL)
        for pod in (1, 2, 3):
            clone.until("the clone has found its original",
                        lambda: "original_runs" in clone.run(f"kubectl logs demo-{pod}").stdout)
        original.must(f"kubectl delete pod demo-{original.status()['master']}")
        original.await_ready(1, 2, 3, "watcher")
        original.await_service()
        original.must(original.client("rm /ls/local/shared"))
        self.assertEqual({"demo-1", "demo-2", "demo-3"} & clone.ready(), set())
        for pod in (1, 2, 3):
            self.assertEqual(original.get(f"pod demo-{pod}")["status"]["containerStatuses"][0]["restartCount"], 0)
            self.assertEqual(list(original.volume(f"data-demo-{pod}").glob("*.former-*")), [])
        self.assertEqual(original.members(), {pod: original.endpoint(pod) for pod in (1, 2, 3)})

    def test_a_replica_among_those_of_another_cell_is_unready(self) -> None:
        here = self.here
        here.install()
        here.uninstall()
        here.must(f"{INSTALL} --set replicas=1,forceRevision=1")
        here.until("the pod exists", lambda: here.get("pod demo-1"))
        here.lose_volumes(1)
        here.await_ready(1)
        alone = here.uids()
        here.must(f"{UPGRADE} --set replicas=3")
        here.await_ready(2, 3)
        here.until("the first pod has restarted", lambda: not alone & here.uids())
        here.until("two cells answer", lambda: len({here.status(pod).get("cell_id") for pod in (1, 2)} - {None, ""}) == 2)

        def stays_unready() -> bool:
            return not here.succeeds("kubectl wait --for=condition=Ready pod/demo-1 --timeout=15s")

        here.until("the first pod stays unready", stays_unready, 60)
        self.assertEqual(here.get("pod demo-1")["status"]["containerStatuses"][0]["restartCount"], 0)
        self.assertEqual(here.ready() - {"demo-watcher"}, {"demo-2", "demo-3"})

    def test_status_by_the_service_name_finds_the_master_beside_a_spare(self) -> None:
        here = self.here
        here.install()

        def addresses() -> list[str]:
            return re.findall(r"(\S+) +STREAM", here.run(f"getent ahostsv4 {here.service}").stdout)

        here.until("the name has all addresses", lambda: len(addresses()) == 3)
        # A removed member becomes a spare and keeps its address, so the spare can be the one that a client tries first.
        pods = {here.get(f"pod demo-{pod}")["status"]["podIP"]: pod for pod in (1, 2, 3)}
        spare = pods[addresses()[0]]
        here.must(here.client(f"members remove {spare}"))
        here.until("the pod is a spare", lambda: "waiting as a spare" in here.must(f"kubectl logs demo-{spare}"))
        others = set(pods.values()) - {spare}
        here.until("the others have a master", lambda: here.status(*others)["master"] in others)
        here.until("the spare has the first address", lambda: pods[addresses()[0]] == spare)
        self.assertRegex(here.must(here.client("-o json status")), rf'"master": ?{here.status(*others)["master"]}\b')

    def test_a_plaintext_cell_moves_to_tls_by_way_of_accept(self) -> None:
        here = self.here
        here.install("--set tls=false")
        self.assertIn("a file 'mode' that says 'accept'", here.refusal(f"{UPGRADE} --set tls=true"))
        here.must("echo accept > replica/mode")
        here.store_secret("replica")
        here.must(f"{UPGRADE} --set tls=true")
        here.await_rollout()
        here.await_ready(1, 2, 3, "watcher")
        here.await_service()
        self.assertEqual(len(here.members()), 3)
