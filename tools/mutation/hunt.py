"""Decides whether a mutant is killed, and why not."""
from dataclasses import dataclass
from pathlib import Path

from mutant import Mutant
from simulator import SLOW, Run, Simulator

EXCUSE_PLANS = Path("testdata/excuses")
FATAL = ("core.check", "resource.bounded")  # checkers that cannot be ignored


@dataclass(frozen=True)
class Result:
    caught: bool
    verdict: str  # the checker or test that killed the mutant, or the reason why none did
    seed: int | None = None
    repro: str = ""  # a shell command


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


def run_until_expected(mutant: Mutant, simulator: Simulator, seed: int) -> Run:
    """Ignores each checker that reports before an expected one. Returns the first run if none of these ever does."""
    first = run = simulator.run(mutant.id, mutant.profile, seed)
    flags: list[str] = []
    while run.checker not in ("", *FATAL, *mutant.expect, *flags):
        flags += ["--ignore", run.checker]
        run = simulator.run(mutant.id, mutant.profile, seed, flags)
    return run if run.checker in mutant.expect else first


def replay_plan(mutant: Mutant, simulator: Simulator) -> Result:
    """The mutant's plan must fail or be slow with the mutant, but not without it."""
    plan = [f"testdata/{mutant.plan}.plan"]
    clean, mutated = simulator.replay("", plan), simulator.replay(mutant.id, plan)
    repro = simulator.repro_line(mutant.id, plan)
    if clean not in ("", SLOW):
        return Result(False, f"the plan {mutant.plan} fails without the mutant", repro=simulator.repro_line("", plan))
    if mutated in ("", clean):
        return Result(False, f"the plan {mutant.plan} misses it", repro=repro)
    return Result(True, mutated, repro=repro)


def hunt(mutant: Mutant, simulator: Simulator, first_seed: int | None = None) -> Result:
    """Tries `first_seed`, then the other seeds of the budget that reach the mutant."""
    excused = [str(EXCUSE_PLANS / f"{mutant.excuse}.plan")]
    if mutant.excuse and simulator.replay(mutant.id, excused) in ("", SLOW):
        return Result(False, f"the excuse {mutant.excuse} hides it", repro=simulator.repro_line(mutant.id, excused))
    if mutant.scenario and not simulator.explore(mutant.id, mutant.scenario):
        return Result(False, f"'sim explore {mutant.scenario}' misses it")
    runs = []
    for seed in sorted(range(mutant.budget), key=lambda seed: seed != first_seed):
        clean = simulator.clean(mutant.profile, seed)
        if clean.checker or mutant.id not in clean.reached:
            continue
        mutated = run_until_expected(mutant, simulator, seed)
        if mutated.checker not in mutant.expect:
            runs.append((clean, mutated))
            continue
        repro = simulator.repro_line(mutant.id, mutated.repro)
        if simulator.replay(mutant.id, mutated.repro) != mutated.checker:
            return Result(False, f"the report of {mutated.checker} does not replay", seed, repro)
        return Result(True, mutated.checker, seed, repro)
    reason = why_survived(runs, mutant.budget)
    return Result(False, reason, repro=next((simulator.repro_line(mutant.id, run.repro) for _, run in runs if run.checker), ""))


def first_report(mutant: Mutant, simulator: Simulator, profile: str, seeds: int, flags: list[str]) -> Result | None:
    """Finds the first seed in which any checker reports the mutant."""
    for seed in range(seeds):
        clean = simulator.clean(profile, seed)
        if mutant.id in clean.reached and not clean.checker:
            run = simulator.run(mutant.id, profile, seed, flags)
            if run.checker:
                return Result(True, run.checker, seed, simulator.repro_line(mutant.id, run.repro))
    return None


def hunt_without_target(mutant: Mutant, simulator: Simulator) -> Result:
    """Finds another checker that reports the mutant while its target is ignored."""
    found = first_report(mutant, simulator, mutant.profile, mutant.budget, ["--ignore", mutant.target])
    return found or Result(False, f"no checker but {mutant.target} reports it")


def hunt_in_swarm(mutant: Mutant, simulator: Simulator, seeds: int) -> Result:
    """Hunts as a user would: with the default swarm, and without the mutant's profile or recorded seed."""
    return first_report(mutant, simulator, "default", seeds, []) or Result(False, f"not reported in {seeds} default seeds")
