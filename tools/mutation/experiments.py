"""Shows that each check of the experiments in papers/ fails under a mutant."""
import json
import os
import subprocess
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from mutant import Mutant, MutationError
from scratch import Scratch

MEASURE = "papers/experiments:measure"
# From an experiment and the id of a mutant, or "", to whether each of its checks holds.
Measure = Callable[[str, str], dict[str, bool]]


def problems_of(experiment: str, mutants: list[Mutant], measure: Measure) -> list[str]:
    clean = measure(experiment, "")
    problems = [f"'{check}' fails without a mutant" for check, holds in clean.items() if not holds]
    unbroken = set(clean)
    for mutant in (mutant for mutant in mutants if experiment in mutant.experiments):
        failed = [check for check, holds in measure(experiment, mutant.id).items() if not holds]
        print(f"{experiment}: {mutant.id} fails {failed}", flush=True)
        unbroken.difference_update(failed)
        if not failed:
            problems.append(f"{mutant.id} survives")
    problems += [f"'{check}' fails under no mutant" for check in sorted(unbroken)]
    return [f"{experiment}: {problem}" for problem in problems]


def check_experiments(mutants: list[Mutant], scratch: Scratch, program: Path) -> int:
    """Builds `program`, runs the quick version of each experiment, and returns the exit code."""
    def measure(experiment: str, mutant: str) -> dict[str, bool]:
        done = subprocess.run([program, experiment, "--quick"], env={**os.environ, "BRAMAH_MUTANT": mutant},
                              capture_output=True, text=True)
        if done.returncode not in (0, 1):
            raise MutationError(f"{experiment} does not finish with the mutant '{mutant}': {done.stderr.strip()}")
        return dict(json.loads(done.stdout)["checks"])

    scratch.build([f"//{MEASURE}"])
    program.parent.mkdir(parents=True, exist_ok=True)
    scratch.install(MEASURE, program)
    experiments = subprocess.check_output([program, "--list"], text=True).split()
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as cores:
        problems = [line for lines in cores.map(lambda name: problems_of(name, mutants, measure), experiments) for line in lines]
    print(*problems or ["ok: each check fails under a mutant"], sep="\n")
    return 1 if problems else 0
