"""One disturbance of one cell, in the current folder. It prints an Outcome as JSON. usage: trial.py PROGRAM NAME LEASE"""
import json
import os
import random
import sys
import time
from dataclasses import asdict, dataclass

from disturbances import DISTURBANCES
from testbed import ROUTES, Testbed, wait_until

HOLDERS = {"direct": 10, "proxy": 10, "ZooKeeper": 2}


@dataclass(frozen=True)
class Outcome:
    lost: dict[str, int]  # By route, so many live holders have lost their lock.
    freed_after: dict[str, float | None]  # By route, the dead holder's successor waited so many seconds; None: in vain.
    allowed: float  # A successor may have to wait for so many seconds.

    def passed(self) -> bool:
        freed = all(wait is not None and wait <= self.allowed for wait in self.freed_after.values())
        return freed and not any(self.lost.values())


def start_holders(bed: Testbed) -> None:
    """They start at random moments within a lease, so the disturbance meets them at all stages of their renewals."""
    began = time.monotonic()
    for delay, route in sorted((random.uniform(0, bed.lease), route) for route in ROUTES for _ in range(HOLDERS[route])):
        time.sleep(max(0, began + delay - time.monotonic()))
        name = f"{route}-{len(bed.holders[route])}"
        bed.holders[route].append(bed.lock(name, f"/{name}", route, bed.lease))
    for holders in bed.holders.values():
        for holder in holders:
            holder.wait_for("held")


def run_trial(program: str, name: str, lease: int) -> Outcome:
    disturbance = DISTURBANCES[name]
    bed = Testbed(program, disturbance.replicas, lease)
    victims = [bed.lock(f"{route}-dead", f"/{route}", route, lease) for route in ROUTES]
    for victim in victims:
        victim.wait_for("held")
    successors = {route: bed.lock(f"{route}-next", f"/{route}", route.replace("proxy", "direct"), lease) for route in ROUTES}
    start_holders(bed)
    master = bed.master()
    if any(successor.has_said("held") for successor in successors.values()):
        raise RuntimeError("a holder lost its lock before the disturbance")

    began = time.time()
    for victim in victims:
        victim.kill()
    disturbance.begin(bed, master)
    allowed = time.time() - began + 2 * lease
    time.sleep(lease + 1)  # By then each holder has been renewed, or has lost its lock.
    wait_until(lambda: all(successor.has_said("held") for successor in successors.values()), lease + 45)
    return Outcome({route: sum(holder.poll() is not None for holder in bed.holders[route]) for route in ROUTES},
                   {route: successor.held_after(began) for route, successor in successors.items()}, allowed)


if __name__ == "__main__":
    if os.getpid() != 1:
        sys.exit("a trial changes the network and the mounts of its namespaces; use tools/disturbances/run, which creates them")
    print(json.dumps(asdict(run_trial(sys.argv[1], sys.argv[2], int(sys.argv[3])))))
