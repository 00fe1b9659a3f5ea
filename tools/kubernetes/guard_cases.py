"""These cases make an operator's mistakes, and follow the remedies of the chart and the manual."""
import re

from namespace import INSTALL, PODS, UPGRADE, Case

TYPO = "--set image=localhost/bramah:typo"


def command_in(notes: str, words: str) -> str:
    return str(re.findall(f"(?m)^  (.*{words}.*)$", notes)[0])


class Guards(Case):
    def test_a_rollback_past_a_resize_is_refused(self) -> None:
        here = self.here
        self.assertNotIn("resizes", here.must(INSTALL))
        notes = here.must(f"{UPGRADE} --set replicas=5")
        self.assertIn("would-resize-so-roll-back-to-the-current-revision", here.refusal("helm rollback demo"))
        self.assertEqual(here.get("statefulset demo")["spec"]["replicas"], 5)
        here.must(command_in(notes, "rollback demo"))
        self.assertNotIn("resizes", here.must(f"{UPGRADE} --set deadFor=3m"))
        self.assertIn("would-resize", here.refusal("helm rollback demo 1"))
        self.assertEqual(here.get("statefulset demo")["spec"]["replicas"], 5)

    def test_a_rollback_revives_a_cell_that_a_bad_image_has_stopped(self) -> None:
        here = self.here
        here.install()
        here.must(f"{UPGRADE} {TYPO} && kubectl delete pod -l {PODS}")
        here.until("the pods are back", lambda: len(here.uids()) == 3)
        self.assertEqual(here.ready(), set())
        self.assertIn("may be members", here.refusal(f"{UPGRADE} --set replicas=1"))
        here.must(f"helm rollback demo && kubectl delete pod -l {PODS}")
        here.await_ready(1, 2, 3, "watcher")

    def test_the_notes_bring_a_corrected_image_to_all_pods(self) -> None:
        here = self.here
        here.provide_volumes(1, 2, 3)
        here.must(f"{INSTALL} {TYPO}")
        here.until("the pods exist", lambda: len(here.uids()) == 3)
        here.must(command_in(here.must(f"{UPGRADE} --set image="), "delete pod"))
        here.await_ready(1, 2, 3, "watcher")

    def test_a_smaller_reinstallation_is_refused_while_further_claims_exist(self) -> None:
        here = self.here
        here.must(INSTALL)
        here.until("the pods exist", lambda: len(here.uids()) == 3)
        here.uninstall()
        for values in ("replicas=1", "replicas=1,paused=true"):
            self.assertRegex(here.refusal(f"{INSTALL} --set {values}"), "claim data-demo-3 .*; set replicas=3")
        here.must(f"{INSTALL} --dry-run=server && kubectl delete pvc data-demo-3")
        self.assertRegex(here.refusal(f"{INSTALL} --set replicas=1"), "claim data-demo-2 .*; set replicas=3")
        here.must(f"kubectl delete pvc data-demo-2 && {INSTALL} --set replicas=1")

    def test_the_watcher_shows_the_loss_of_all_volumes_until_it_restarts(self) -> None:
        here = self.here
        here.install(replicas=1)
        here.await_ready("watcher")
        cell = here.status(1)["cell_id"]
        here.lose_volumes(1)
        here.until("another cell serves", lambda: here.status(1)["master"] and here.status(1)["cell_id"] != cell)
        here.until("the watcher is unready", lambda: here.ready() == {"demo-1"})
        watcher = "pod -l app.kubernetes.io/component=watcher"
        self.assertIn("timed out", here.refusal(f"kubectl wait --for=condition=Ready {watcher} --timeout=20s"))
        here.must(f"kubectl delete {watcher}")
        here.await_ready("watcher")

    def test_a_new_storage_size_applies_to_a_replaced_claim(self) -> None:
        here = self.here
        here.install(replicas=1)
        pods = here.uids()
        here.must(f"kubectl delete statefulset demo --cascade=orphan && {UPGRADE} --set storage.size=2Gi")
        here.await_rollout()
        self.assertEqual(here.uids(), pods)
        here.lose_volumes(1)
        here.await_ready(1)
        self.assertEqual(here.get("pvc data-demo-1")["spec"]["resources"]["requests"]["storage"], "2Gi")
