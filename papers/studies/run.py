"""Runs a study with its command in docs/studies.md, and checks the result. papers/run calls it, in the root of the checkout.

usage: run.py BRAMAH STUDY OUT [--quick] [--seed N]

Writes OUT.csv and OUT.svg. Exits with 1 if a value is not as expected, and with 64 for wrong arguments.
"""
import argparse
import json
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NoReturn

Json = dict[str, Any]
MANUAL = Path("docs/studies.md")


@dataclass(frozen=True)
class Expected:
    """The highest value of a figure among the variants that have all of `coordinates`."""
    figure: str
    coordinates: dict[str, str]
    value: float
    tolerance: float  # A share of the value.


@dataclass(frozen=True)
class Study:
    plot: str  # The figure whose plot the manual shows.
    expected: list[Expected]


def saturation(replicas: int) -> Expected:
    """The master's interface carries each write once for each follower."""
    return Expected("calls_per_second", {"replicas": str(replicas)}, 10_000_000 / (4_000 * (replicas - 1)), 0.10)


def commit_latency(master: int, quorum: int, milliseconds: float, tolerance: float) -> Expected:
    return Expected("write_median_ms", {"successor": str(master), "commit_quorum": str(quorum)}, milliseconds, tolerance)


def lease_guard(delay: str, milliseconds: float) -> Expected:
    """The values are those of Davis, Demirbas and Deng, arXiv 2512.15659."""
    return Expected("write_p90_ms", {"link.delay": delay, "quorum_reads": "false"}, milliseconds, 0.10)


STUDIES = {
    "throughput": Study("write_median_ms", [saturation(3), saturation(5), saturation(7)]),
    "regions": Study("write_median_ms", [commit_latency(1, 3, 64, 0.05), commit_latency(3, 3, 126, 0.05),
                                         commit_latency(5, 3, 153, 0.05), commit_latency(1, 2, 2, 0.25)]),
    "lease_reads": Study("read_p90_ms", [lease_guard("1ms", 2.26), lease_guard("5ms", 10.26), lease_guard("10ms", 20.29)]),
}


class Arguments(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        self.exit(64, f"papers/run: {message}; a study takes only --quick and --seed, and {MANUAL} has its command\n")


def command_of(name: str) -> list[str]:
    """Returns the words of the study's command in the manual, without the program's name."""
    manual = MANUAL.read_text(encoding="utf-8").replace("\\\n", "")
    (line,) = re.findall(rf"^bramah (sim compare --plan papers/studies/{name}\.plan .*)$", manual, re.MULTILINE)
    return shlex.split(line)


def run(program: str, name: str, out: str, quick: bool, first_seed: int) -> Json:
    """Returns the comparison as JSON. Exits if the program gives none."""
    words = command_of(name)
    seeds = words.index("--seeds") + 1
    count = 1 if quick else int(words[seeds].split("..")[1])
    words[seeds] = f"{first_seed}..{first_seed + count}"
    with tempfile.TemporaryDirectory() as plots:
        words[words.index("--svg") + 1] = plots
        done = subprocess.run([program, *words, "--csv", f"{out}.csv", "-o", "json"], stdout=subprocess.PIPE, check=False)
        if done.returncode > 1:
            sys.exit(done.returncode)
        shutil.copyfile(Path(plots, f"{STUDIES[name].plot}.svg"), f"{out}.svg")
    comparison: Json = json.loads(done.stdout)
    return comparison


def has_coordinates(variant: Json, wanted: dict[str, str]) -> bool:
    """A wanted name may be the end of the coordinate's, as on the command line."""
    return all(any(each["name"].endswith(name) and each["text"] == text for each in variant["coordinates"])
               for name, text in wanted.items())


def agrees(name: str, comparison: Json, expected: Expected) -> bool:
    """Prints the measured value beside the expected one."""
    (figure,) = [each for each in comparison["figures"] if each["id"] == expected.figure]
    values = [value for variant, value in zip(comparison["variants"], figure["values"])
              if has_coordinates(variant, expected.coordinates) and value is not None]
    measured: float = max(values, default=0.0)
    within = abs(measured - expected.value) <= expected.tolerance * expected.value
    where = ", ".join(f"{field}={text}" for field, text in expected.coordinates.items())
    print(f"{name}: {expected.figure} at {where} is {measured:.4g}, {'within' if within else 'NOT within'} "
          f"{100 * expected.tolerance:.0f} % of {expected.value:.4g}", file=sys.stderr)
    return within


def main() -> int:
    parser = Arguments(prog="papers/run", add_help=False)
    parser.add_argument("program")
    parser.add_argument("study", choices=STUDIES)
    parser.add_argument("out")
    parser.add_argument("--quick", action="store_true")
    parser.add_argument("--seed", type=int, default=0)
    arguments = parser.parse_args()
    name = arguments.study
    comparison = run(arguments.program, name, arguments.out, arguments.quick, arguments.seed)
    results = [agrees(name, comparison, expected) for expected in STUDIES[name].expected]
    if comparison["verdict"] != "ok":
        print(f"{name}: the verdict is {comparison['verdict']}; run its command in {MANUAL} for the cause", file=sys.stderr)
    return 0 if all(results) and comparison["verdict"] == "ok" else 1


if __name__ == "__main__":
    sys.exit(main())
