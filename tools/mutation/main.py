"""Builds mutants as switches into one scratch tree, and hunts each. Exits with 1 if one survives.

testdata/mutants/README.md describes the method. With UNIT=1, also lists the quick unit tests that each mutant fails.
"""
import argparse
import json
import os
import re
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path

from experiments import check_experiments
from hunt import Result, hunt, hunt_in_swarm, hunt_without_target, replay_plan
from kills import Kill, check_kills, read_kills, write_kills
from mutant import BRAMAH, Mutant, MutationError, due_at, load
from overlay import overlay
from scratch import PROGRAMS, Scratch
from simulator import Simulator

MUTANTS = Path("testdata/mutants")
KILLS = MUTANTS / "kills.tsv"
OF_PAPERS = Path("papers/mutants")
SHIPPED = Path("bin/bramah")
GUARANTEES = "//examples/properties:guarantees_test"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/mutants", description=__doc__)
    parser.add_argument("ids", nargs="*", metavar="ID", help="the mutants to build and hunt, or their folders (default: all)")
    parser.add_argument("--out", type=Path, metavar="DIR", help="write DIR/mutants.jsonl, for 'bramah sim report DIR'")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--keep", action="store_true", help=f"record the killing seeds in {KILLS}")
    mode.add_argument("--sole", action="store_true", help="ignore the target checker, to see whether another reports the bug")
    mode.add_argument("--swarm", type=int, metavar="SEEDS", help="hunt with so many default seeds alone; any checker counts")
    mode.add_argument("--properties", action="store_true", help="run the property that a header names; it must fail")
    mode.add_argument("--papers", action="store_true", help=f"each check of the experiments must fail under one of {OF_PAPERS}")
    mode.add_argument("--check", nargs="?", const=MUTANTS, type=Path, metavar="DIR",
                      help="only check that all patches, or those in DIR, apply together")
    mode.add_argument("--list", action="store_true", help="only print the ids")
    mode.add_argument("--due", action="store_true", help="only print the two ids that `tools/test hunt` takes at this commit")
    return parser.parse_intermixed_args()


def install(scratch: Scratch, program: str) -> Simulator:
    path = PROGRAMS / ("bramah" if program == BRAMAH else re.sub(r"\W", "-", program))
    PROGRAMS.mkdir(parents=True, exist_ok=True)
    scratch.install(program, path)
    return Simulator([str(path), "sim"] if program == BRAMAH else [str(path)])


def compare_with_shipped(simulator: Simulator, seeds: int) -> None:
    """Checks that the overlay changes nothing while no mutant is enabled."""
    if b"BRAMAH_MUTANT" in SHIPPED.read_bytes():
        raise MutationError(f"{SHIPPED} contains a switch; remove it from the sources, and run 'make build'")
    ours, shipped = simulator.suite_hash(seeds), Simulator([str(SHIPPED), "sim"]).suite_hash(seeds)
    if ours != shipped:
        raise MutationError(f"with no mutant enabled, seeds 0..{seeds} have the suite hash {ours}, but {shipped} in {SHIPPED}; "
                            "run 'make build', or find the patch that changes behaviour outside its switch")
    print(f"with no mutant enabled, seeds 0..{seeds} have the suite hash of {SHIPPED}: {ours}", flush=True)


def run_test(scratch: Scratch, mutant: Mutant, test: str) -> Result:
    target, *filters = test.split()
    arguments = [target, *(f"--test_filter={pattern}" for pattern in filters)]
    if scratch.test(arguments) is not None:
        return Result(False, f"{target} fails without the mutant", repro=scratch.repro(arguments, ""))
    output, repro = scratch.test(arguments, mutant.id), scratch.repro(arguments, mutant.id)
    if output is None:
        return Result(False, f"{target} passes", repro=repro)
    if target == GUARANTEES and re.search(r"^core\.check", output, re.M):
        return Result(False, "an assertion fails before the property does", repro=repro)
    return Result(True, target, repro=repro)


class Report:
    """Prints each result as it arrives, and appends it to the file of the kill matrix."""

    def __init__(self, folder: Path | None, sources: str, mutants: list[Mutant]) -> None:
        if folder:
            folder.mkdir(parents=True, exist_ok=True)
        self._file = open(folder / "mutants.jsonl" if folder else os.devnull, "w")
        self._write(format="bramah-mutants", build=sources, ids=[mutant.id for mutant in mutants])
        self._total = len(mutants)
        self._done = 0
        self.survivors: list[str] = []

    def add(self, mutant: Mutant, result: Result) -> None:
        self._done += 1
        if not result.caught:
            self.survivors.append(mutant.id)
        outcome = f"killed by {result.verdict}" if result.caught else f"SURVIVED: {result.verdict}"
        print(f"{mutant.id:6} {self._done:3}/{self._total}  {outcome:38} {result.repro}".rstrip(), flush=True)
        self._write(id=mutant.id, what=mutant.what, target=mutant.target, killed_by=result.verdict,
                    seeds="" if result.seed is None else str(result.seed + 1), caught=result.caught, repro=result.repro)

    def _write(self, **line: object) -> None:
        print(json.dumps(line), file=self._file, flush=True)


def build_and_hunt(mutants: list[Mutant], sources: dict[str, str], arguments: argparse.Namespace) -> int:
    kills = read_kills(KILLS)
    first_seeds = {name: kill.seed for name, kill in kills.items()}
    tests = {mutant: f"{GUARANTEES} {mutant.guarantee}" if arguments.properties else mutant.test for mutant in mutants}
    programs = {mutant.program for mutant in mutants if mutant.plan or not tests[mutant]}
    if BRAMAH in programs and not SHIPPED.exists():
        raise MutationError(f"{SHIPPED} is missing; run 'make build'")
    scratch = Scratch(sources, mutants)
    scratch.build({f"//{program}" for program in programs} | {test.split()[0] for test in tests.values() if test})
    simulators = {program: install(scratch, program) for program in programs}
    if BRAMAH in simulators:
        compare_with_shipped(simulators[BRAMAH], seeds=min(200, 10 * len(mutants)))
    report = Report(arguments.out, scratch.sources, mutants)

    def decide(mutant: Mutant) -> Result:
        try:
            if mutant.plan and not (arguments.swarm or arguments.sole or arguments.properties):
                result = replay_plan(mutant, simulators[mutant.program])
                if not result.caught or not (mutant.test or mutant.expect):
                    return result
            if tests[mutant]:
                return run_test(scratch, mutant, tests[mutant])
            if arguments.swarm:
                return hunt_in_swarm(mutant, simulators[mutant.program], arguments.swarm)
            if arguments.sole:
                return hunt_without_target(mutant, simulators[mutant.program])
            return hunt(mutant, simulators[mutant.program], first_seeds.get(mutant.id))
        except MutationError as error:
            return Result(False, f"the hunt failed: {error}")

    # Bazel runs one command at a time. Mutants without a recorded seed take longest, so they start first.
    with ThreadPoolExecutor(1) as bazel, ThreadPoolExecutor(len(os.sched_getaffinity(0))) as cores:
        ordered = sorted(mutants, key=lambda mutant: mutant.id in first_seeds)
        hunts = {(bazel if tests[mutant] else cores).submit(decide, mutant): mutant for mutant in ordered}
        for done in as_completed(hunts):
            mutant, result = hunts[done], done.result()
            report.add(mutant, result)
            if arguments.keep and result.caught and result.seed is not None:
                kills[mutant.id] = Kill(result.seed, result.verdict)
                write_kills(KILLS, kills)  # at once, because a long hunt may be interrupted
    if os.environ.get("UNIT", "0") != "0":
        for mutant in mutants:
            print(f"{mutant.id:6} fails {' '.join(scratch.failing_unit_tests(mutant.id)) or 'no unit test'}", flush=True)
    failures = [failure for simulator in simulators.values() for failure in simulator.clean_failures()]
    for failure in failures:
        print(f"FAILS WITHOUT A MUTANT: {failure}")
    print(f"{len(mutants) - len(report.survivors)} of {len(mutants)} killed; survivors:", *sorted(report.survivors) or ["none"])
    return 1 if failures or (report.survivors and not arguments.sole) else 0


def main() -> int:
    arguments = parse_arguments()
    mutants = load(arguments.check or (OF_PAPERS if arguments.papers else MUTANTS), arguments.ids)
    if arguments.list:
        print(*(mutant.id for mutant in mutants), sep="\n")
        return 0
    if arguments.due:
        killed = sorted(read_kills(KILLS).keys() & {mutant.id for mutant in mutants})
        print(*due_at(subprocess.check_output(["git", "rev-parse", "HEAD"], text=True), killed), sep="\n")
        return 0
    if arguments.properties or arguments.sole:
        key = "property" if arguments.properties else "expect"
        mutants = [mutant for mutant in mutants if (mutant.guarantee if arguments.properties else mutant.expect)]
        if not mutants:
            raise MutationError(f"none of these mutants has '# {key}:' in its header; name others")
    if arguments.swarm:
        mutants = [mutant for mutant in mutants if mutant.expect and mutant.program == BRAMAH]
        if not mutants:
            raise MutationError("'bramah sim' hunts none of these mutants; name others")
    sources = overlay(mutants, lambda path: Path(path).read_text())
    if arguments.check == MUTANTS and not arguments.ids:
        check_kills(KILLS, mutants)
    if arguments.check:
        print(f"ok: the patches apply together ({len(mutants)} in total)")
        return 0
    if arguments.papers:
        return check_experiments(mutants, Scratch(sources, mutants), PROGRAMS / "measure")
    return build_and_hunt(mutants, sources, arguments)


if __name__ == "__main__":
    for ending in (signal.SIGINT, signal.SIGPIPE):  # an exception would wait for all queued hunts
        signal.signal(ending, signal.SIG_DFL)
    try:
        sys.exit(main())
    except (MutationError, OSError) as error:
        sys.exit(f"mutants: {error}")
