"""Ends the hold of a lock in each way and with each interface, on real processes, and prints how long a rival has waited after
the work. Exits 1 if the two overlap, if a lost lock lacks its lock-delay, or if the rival waits too long."""
import argparse
import shutil
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from trial import ENDS, INTERFACES, run_trial
from verdict import fault_of

SAMPLE = [("cpp", "close"), ("cpp-keeper", "outage"), ("c", "outage"), ("python", "close"), ("python-keeper", "borrow"),
          ("aio", "outage"), ("lock", "sigkill"), ("elect", "signal")]
JOBS = 4  # A trial mostly waits.
FAILED = "FAIL"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/holds/run", description=__doc__)
    parser.add_argument("--interface", choices=INTERFACES, help="default: all")
    parser.add_argument("--end", choices=list(ENDS), help="default: all")
    parser.add_argument("--sample", action="store_true", help="run a few trials with no limit on the wait, for a busy machine")
    return parser.parse_args()


def cell_of(interface: str, end: str, judges_wait: bool) -> str:
    """Runs a trial, and returns its cell of the table. Its files stay unless it passes."""
    folder = Path(tempfile.mkdtemp(prefix=f"bramah-{interface}-{end}."))
    try:
        record = run_trial(interface, end, folder)
        fault = fault_of(record, judges_wait)
    except TimeoutError as error:
        fault = str(error)
    if fault:
        print(f"FAIL  {interface} {end}: {fault}; see {folder}\n      tools/holds/run --interface {interface} --end {end}",
              file=sys.stderr)
        return FAILED
    shutil.rmtree(folder)
    print(f"ok    {interface} {end}", file=sys.stderr)
    return f"{max(record.wait, 0):.1f} s"


def main() -> int:
    arguments = parse_arguments()
    cases = SAMPLE if arguments.sample else [(interface, end) for end, interfaces in ENDS.items() for interface in interfaces]
    cases = [(interface, end) for interface, end in cases if arguments.interface in [None, interface] and
             arguments.end in [None, end]]
    if not cases:
        sys.exit("tools/holds/run: no trial has this interface and this end; leave out one of the options")
    with ThreadPoolExecutor(JOBS) as pool:
        trials = {case: pool.submit(cell_of, *case, not arguments.sample) for case in cases}
    cells = {case: trial.result() for case, trial in trials.items()}
    rows = [[end, *(cells.get((interface, end), "") for interface in INTERFACES)] for end in ENDS]
    for row in [["end", *INTERFACES], ["---"] * (1 + len(INTERFACES)), *(row for row in rows if any(row[1:]))]:
        print(f"| {' | '.join(row)} |")
    return 1 if FAILED in cells.values() else 0


if __name__ == "__main__":
    sys.exit(main())
