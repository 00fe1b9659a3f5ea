"""Runs a simulation program that has the switches."""
import json
import os
import shlex
import subprocess
import tempfile
import threading
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from mutant import MutationError

EXCUSES = ("partly_judged", "undetectable_mistakes", "lossy_restores")  # the counters in the summary of `sim run`
SLOW = "a slow run"  # stands for a checker, if a run has no violation but passes a deadline


@dataclass(frozen=True)
class Run:
    trace: str = ""  # a hash
    checker: str = ""  # of the first violation
    repro: tuple[str, ...] = ()  # the arguments of `replay` that repeat it
    excuses: int = 0
    reached: frozenset[str] = frozenset()  # the mutants whose switches were evaluated


def parse_output(done: subprocess.CompletedProcess[str]) -> Any:
    """Raises MutationError unless the program has ended with a verdict."""
    if done.returncode not in (0, 1, 2):
        output = " ".join((done.stderr + done.stdout).split())
        raise MutationError(f"{shlex.join(done.args)} exited with {done.returncode}: {output}")
    return json.loads(done.stdout)


class Simulator:
    """Safe to use from several threads. An empty `mutant` enables none."""

    def __init__(self, command: list[str]) -> None:
        """`command` is what precedes `run` and `replay`."""
        self._command = command
        self._clean: dict[tuple[str, int], Run] = {}
        self._locks: dict[tuple[str, int], threading.Lock] = {}

    def clean(self, profile: str, seed: int) -> Run:
        """Runs a seed without any mutant, once for all callers."""
        with self._locks.setdefault((profile, seed), threading.Lock()):
            if (profile, seed) not in self._clean:
                self._clean[profile, seed] = self.run("", profile, seed)
            return self._clean[profile, seed]

    def clean_failures(self) -> list[str]:
        """Describes each run of clean() that had a violation. Call it when no other thread runs."""
        return [f"{run.checker}: {self.repro_line('', run.repro)}" for _, run in sorted(self._clean.items()) if run.checker]

    def run(self, mutant: str, profile: str, seed: int, flags: Sequence[str] = ()) -> Run:
        chosen = [] if profile == "default" else ["--profile", profile]
        with tempfile.NamedTemporaryFile("r") as log:
            result = self._json(mutant, ["run", "--seeds", f"{seed}..{seed + 1}", "--jobs", "1", *chosen, *flags], log.name)
            reached = frozenset(log.read().split())
        excuses = sum(result[counter] for counter in EXCUSES) + len(result["inconclusive"])
        if not result["violations"]:
            return Run(result["suite_hash"], excuses=excuses, reached=reached)
        violation = result["violations"][0]
        return Run(result["suite_hash"], violation["checker"], self._arguments(mutant, violation["repro"])[1:], excuses, reached)

    def _arguments(self, mutant: str, printed: str) -> tuple[str, ...]:
        """Returns a printed command from its subcommand on. The command must start this program, with the same mutant."""
        words = shlex.split(printed)
        start = [f"BRAMAH_MUTANT={mutant}", *self._command]
        if mutant and words[:len(start)] != start:
            raise MutationError(f"the printed command does not begin with {shlex.join(start)}: {printed}")
        return tuple(words[len(start if mutant else self._command):])

    def replay(self, mutant: str, repro: Sequence[str]) -> str:
        """Returns the checker of the first violation, SLOW or "". A crash counts as core.check, as it does in `run`."""
        done = self._start(mutant, ["replay", *repro, "-o", "json"])
        if done.returncode < 0 or done.returncode == os.EX_SOFTWARE:
            return "core.check"
        result = parse_output(done)
        if result["violations"]:
            return str(result["violations"][0]["checker"])
        return SLOW if result["slow"] else ""

    def explore(self, mutant: str, scenario: str) -> str:
        """Returns the checker of a counterexample within the scenario's default bounds, if its printed command repeats it."""
        found = self._json(mutant, ["explore", scenario])
        if not found["violation"]:
            return ""
        again = self._json(mutant, list(self._arguments(mutant, found["repro"])))
        return str(found["violation"]["checker"]) if again["violation"] == found["violation"] else ""

    def suite_hash(self, seeds: int) -> str:
        return str(self._json("", ["run", "--seeds", f"0..{seeds}"])["suite_hash"])

    def repro_line(self, mutant: str, repro: Sequence[str]) -> str:
        return shlex.join([f"BRAMAH_MUTANT={mutant}", *self._command, "replay", *repro])

    def _start(self, mutant: str, arguments: list[str], log: str = os.devnull) -> subprocess.CompletedProcess[str]:
        environment = {**os.environ, "BRAMAH_MUTANT": mutant, "BRAMAH_MUTANT_LOG": log}
        return subprocess.run([*self._command, *arguments], env=environment, capture_output=True, text=True, errors="replace")

    def _json(self, mutant: str, arguments: list[str], log: str = os.devnull) -> Any:
        return parse_output(self._start(mutant, [*arguments, "-o", "json"], log))
