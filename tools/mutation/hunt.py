"""Decides whether a mutant is killed, and why not."""
import re
from dataclasses import dataclass
from pathlib import Path

from mutant import Mutant
from simulator import Run, Simulator


@dataclass(frozen=True)
class Result:
    caught: bool
    verdict: str  # the checker or test that killed the mutant, or the reason why none did
    seed: int | None = None
    repro: str = ""  # a shell command


class KeptKill:
    """The file with a mutant's last killing seed, in a comment, and the shrunk plan of that seed, if it has one."""

    def __init__(self, path: Path) -> None:
        self.path = path
        text = path.read_text() if path.exists() else ""
        found = re.search(r"^# killing-seed: (\d+)$", text, re.M)
        self.seed = int(found[1]) if found else None
        self.has_plan = bool(re.search(r"^\w", text, re.M))

    def replace(self, seed: int, plan: str) -> None:
        self.path.parent.mkdir(exist_ok=True)
        self.path.write_text(f"{plan}# killing-seed: {seed}\n")


def why_survived(runs: list[tuple[Run, Run]], budget: int) -> str:
    """`runs` are the seeds that reached the mutant, each without and with it."""
    if not runs:
        return f"not reached in {budget} seeds"
    if others := sorted({mutated.checker for _, mutated in runs if mutated.checker}):
        return f"reported only by {', '.join(others)}, which the header does not expect"
    of_reached = f"of the {len(runs)} seeds that reach it"
    # Totals, because any change of a trace moves excuses between seeds.
    if (more := sum(mutated.excuses - clean.excuses for clean, mutated in runs)) > 0:
        return f"more excuses: {more} more than in the clean runs {of_reached}"
    if changed := sum(clean.trace != mutated.trace for clean, mutated in runs):
        return f"trace changed in {changed} {of_reached}"
    return f"trace unchanged in all {of_reached}"


def hunt(mutant: Mutant, simulator: Simulator, kept: KeptKill, keep: bool = False) -> Result:
    """Tries the kept seed, then the others that reach the mutant, then the kept plan. With `keep`, renews `kept`."""
    runs = []
    for seed in sorted(range(mutant.budget), key=lambda seed: seed != kept.seed):
        clean = simulator.clean(mutant.profile, seed)
        if clean.checker or mutant.id not in clean.reached:
            continue
        mutated = simulator.run(mutant.id, mutant.profile, seed)
        if mutated.checker not in mutant.expect:
            runs.append((clean, mutated))
            continue
        repro = simulator.repro_line(mutant.id, mutated.repro)
        if simulator.replay(mutant.id, mutated.repro) != mutated.checker:
            return Result(False, f"the report of {mutated.checker} does not replay", seed, repro)
        if keep and seed != kept.seed:
            kept.replace(seed, simulator.shrink(mutant.id, mutated.repro))
        return Result(True, mutated.checker, seed, repro)
    reason = why_survived(runs, mutant.budget)
    plan = [str(kept.path)]
    if kept.has_plan and simulator.replay(mutant.id, plan) in mutant.expect and not simulator.replay("", plan):
        return Result(False, f"only its kept plan kills it; {reason}", repro=simulator.repro_line(mutant.id, plan))
    return Result(False, reason, repro=next((simulator.repro_line(mutant.id, run.repro) for _, run in runs if run.checker), ""))


def hunt_without_target(mutant: Mutant, simulator: Simulator) -> Result:
    """Finds another checker that reports the mutant while its target is ignored."""
    for seed in range(mutant.budget):
        clean = simulator.clean(mutant.profile, seed)
        if mutant.id in clean.reached and not clean.checker:
            run = simulator.run(mutant.id, mutant.profile, seed, ["--ignore", mutant.target])
            if run.checker:
                return Result(True, run.checker, seed, simulator.repro_line(mutant.id, run.repro))
    return Result(False, f"no checker but {mutant.target} reports it")
