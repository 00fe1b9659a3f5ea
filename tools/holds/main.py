"""Ends the hold of a lock in each way and with each interface, on real processes, and prints how long a rival has waited after
the work. Exits 1 if the two overlap, if a lost lock lacks its lock-delay, if a leader lacks its notice, if a job does not finish
its cleanup, or if the rival waits too long."""
import argparse
import shlex
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cases import ASYNCIO, BLOCKING, COMMANDS, ENDS, INTERFACES, JOBS, STOPS, Case
from trial import cleans_up_under_flock, run_trial
from verdict import fault_of

SAMPLE = [Case("cpp", "close"), Case("cpp-keeper", "outage"), Case("c", "outage"), Case("python", "close"),
          Case("python-keeper", "borrow"), Case("aio", "outage"), Case("lock", "sigkill", "setsid"),
          Case("elect", "signal", "sh"), Case("lock", "crash", "pool")]
WORKERS = 4  # A trial mostly waits.
FAILED = "FAIL"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/holds/run", description=__doc__)
    parser.add_argument("--interface", choices=[*INTERFACES, "flock"], help="default: all")
    parser.add_argument("--end", choices=list(ENDS), help="default: all")
    parser.add_argument("--job", choices=JOBS, help="what the worker of a command runs below; default: all")
    parser.add_argument("--python", action="append", help="an interpreter for the holders; repeatable; default: Debian's")
    parser.add_argument("--sample", action="store_true", help="run a few trials with no limit on the wait, for a busy machine")
    return parser.parse_args()


def all_cases(pythons: list[str]) -> list[Case]:
    cases = []
    for end, interfaces in ENDS.items():
        for interface in [*interfaces, *(["flock"] if end in STOPS else [])]:
            if interface in [*COMMANDS, "flock"]:
                cases += [Case(interface, end, job) for job in JOBS]
            elif interface in BLOCKING + ASYNCIO:
                cases += [Case(interface, end, python=python) for python in pythons]
            else:
                cases.append(Case(interface, end))
    return cases


def options_of(case: Case) -> str:
    return shlex.join(["--interface", case.interface, "--end", case.end, *(["--job", case.job] if case.job else []),
                       *(["--python", case.python] if case.python != sys.executable else [])])


def cell_of(case: Case, judges_wait: bool) -> str:
    """Runs a trial, and returns its cell of the table. Its files stay unless it passes."""
    folder = Path(tempfile.mkdtemp(prefix=f"bramah-{case.interface}-{case.end}.")).resolve()
    fault = ""
    try:
        if case.interface == "flock":
            text = "cleans up" if cleans_up_under_flock(case, folder) else "does not"
        else:
            record = run_trial(case, folder)
            text, fault = f"{max(record.wait, 0):.1f} s", fault_of(record, judges_wait)
    except TimeoutError as error:
        fault = str(error)
    if fault:
        print(f"FAIL  {fault}; see {folder}\n      tools/holds/run {options_of(case)}", file=sys.stderr)
        return FAILED
    shutil.rmtree(folder)
    print(f"ok    {options_of(case)}", file=sys.stderr)
    return text


def print_table(title: str, cells: dict[tuple[str, str], str]) -> None:
    """The keys are pairs of a row and a column."""
    rows, columns = (list(dict.fromkeys(key[side] for key in cells)) for side in [0, 1])
    lines = [[title, *columns], ["---"] * (1 + len(columns))]
    lines += [[row, *(cells.get((row, column), "") for column in columns)] for row in rows]
    if cells:
        print("\n".join(f"| {' | '.join(line)} |" for line in lines), end="\n\n")


def main() -> int:
    arguments = parse_arguments()
    pythons = arguments.python or [sys.executable]
    cases = [case for case in (SAMPLE if arguments.sample else all_cases(pythons)) if
             arguments.interface in [None, case.interface] and arguments.end in [None, case.end] and
             arguments.job in [None, case.job]]
    if not cases:
        sys.exit("tools/holds/run: no trial has this interface, end and job; leave out one of the options")
    with ThreadPoolExecutor(WORKERS) as pool:
        trials = {case: pool.submit(cell_of, case, not arguments.sample) for case in cases}
    cells = {case: trial.result() for case, trial in trials.items()}
    for python in dict.fromkeys(case.python for case in cases):
        version = subprocess.check_output([python, "--version"], text=True).strip()
        print_table(f"end, with {version}", {(case.end, case.interface): text for case, text in cells.items() if
                                             case.python == python and not case.job})
    print_table("end of a job", {(f"{case.end}, {case.interface}", case.job): text for case, text in cells.items() if case.job})
    return 1 if FAILED in cells.values() else 0


if __name__ == "__main__":
    sys.exit(main())
