"""Disturbs cells of real processes, and prints the table of README.md. Exits 1 if a live holder loses its lock, or if a
dead holder's lock is not free two leases after the disturbance. It needs an idle machine, namespaces, iproute2 and Kazoo."""
import argparse
import json
import math
import os
import shutil
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from disturbances import DISTURBANCES
from testbed import ISOLATED, ROUTES
from trial import HOLDERS, Outcome

HERE = Path(__file__).resolve().parent


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/disturbances/run", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"default: all, which are {', '.join(DISTURBANCES)}")
    parser.add_argument("--lease", type=int, default=12, metavar="SECONDS", help="of all holders, 2 to 60 (default: 12)")
    parser.add_argument("--program", default=str(HERE.parents[1] / "bin/bramah"), help="default: bin/bramah")
    arguments = parser.parse_args()
    arguments.program = os.path.abspath(arguments.program)
    if unknown := [name for name in arguments.names if name not in DISTURBANCES]:
        parser.error(f"no disturbance is called '{unknown[0]}'; --help lists them")
    if not 2 <= arguments.lease <= 60:
        parser.error("--lease is out of range; pass 2 to 60 seconds")
    if not shutil.which(arguments.program):
        parser.error(f"there is no program {arguments.program}; run make build first")
    return arguments


def run_isolated(program: str, name: str, lease: int) -> Outcome | None:
    """Returns None if the trial itself fails. The logs stay unless it passes."""
    folder = tempfile.mkdtemp(prefix=f"bramah-{name}.")
    trial = subprocess.run([*ISOLATED, sys.executable, "-B", str(HERE / "trial.py"), program, name, str(lease)], cwd=folder,
                           env={"PATH": os.environ["PATH"] + ":/usr/sbin"}, capture_output=True, text=True)
    outcome = Outcome(**json.loads(trial.stdout)) if trial.returncode == 0 else None
    if outcome is not None and outcome.passed():
        shutil.rmtree(folder)
        print(f"ok    {name}", file=sys.stderr)
    else:
        cause = outcome or trial.stderr.strip().rpartition("\n")[2]
        print(f"FAIL  {name}: {cause}; the logs are in {folder}\n"
              f"      tools/disturbances/run {name} --lease {lease} --program {program}", file=sys.stderr)
    return outcome


def cells_of(outcome: Outcome | None) -> list[str]:
    if outcome is None:
        return ["not measured"] * (1 + len(ROUTES))
    holders = sum(HOLDERS.values())
    waits = ["never" if wait is None else f"{wait:.1f} s" for wait in outcome.freed_after.values()]
    return [f"{holders - sum(outcome.lost.values())} of {holders}", *waits]


def main() -> int:
    arguments = parse_arguments()
    names = arguments.names or list(DISTURBANCES)
    # On a slow machine the holders of three cells take half a core, and more if their lease is shorter than 12 s.
    jobs = max(1, len(os.sched_getaffinity(0)) * min(arguments.lease, 12) // 4)
    print(f"this takes about {math.ceil(len(names) / jobs) * (4 + 3 * arguments.lease)} s", file=sys.stderr)
    with ThreadPoolExecutor(jobs) as pool:
        trials = {}
        for name in names:
            trials[name] = pool.submit(run_isolated, arguments.program, name, arguments.lease)
            time.sleep(2)  # Only the start of a trial takes much CPU time.
        outcomes = {name: trial.result() for name, trial in trials.items()}
    heading = ["disturbance", "live holders kept", *(f"dead, {route}" for route in ROUTES)]
    rows = [[DISTURBANCES[name].text, *cells_of(outcome)] for name, outcome in outcomes.items()]
    for row in [heading, ["---"] * len(heading), *rows]:
        print(f"| {' | '.join(row)} |")
    return 0 if all(outcome is not None and outcome.passed() for outcome in outcomes.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
