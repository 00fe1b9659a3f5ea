"""Measures a cell with default timeouts and volumes of 64 MiB, while a client rewrites a state of 10 MB as fast as it can. First
the master's disk hangs at random moments, and then both followers' disks are slow. It needs what tools/disturbances/run needs."""
import argparse
import os
import random
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from testbed import ISOLATED, ROUTES, Process, Testbed, wait_until

HERE = Path(__file__).resolve().parent
LEASE = 12
HANG_MAX = 20  # After so many seconds a disk comes back, whether or not its master has stepped down.
SLOW_SECONDS = 60


class Load:
    """Keeps four writes of 250 kB under way."""

    def __init__(self, bed: Testbed) -> None:
        options = "--timeout 60s bench puts --files 40 --size 250000 --in-flight 4 --sessions 1 --duration 1h"
        self.process = Process("load", [*bed.client, *options.split()])

    def check(self) -> None:
        if self.process.poll() is not None:
            sys.exit(f"the load has ended: {self.process.log.read_text()}")


def order_file(order: str, replica: int) -> Path:
    return Path(f"{order}-{os.stat(f'r{replica}').st_dev}")


def longest_wait_in_hang(bed: Testbed) -> float:
    """Takes and releases a lock until another master has granted it. Returns the most seconds that passed without a grant."""
    master = bed.master()
    order_file("hang", master).touch()
    began = granted = time.monotonic()
    longest = 0.0
    while (left := began + HANG_MAX - time.monotonic()) > 0:
        is_succeeded = bed.master() not in (0, master)
        try:
            subprocess.run([*bed.client, "--timeout", "60s", "lock", f"/ls/local/job{time.time_ns()}", "--", "true"], check=True,
                           timeout=left)
        except subprocess.TimeoutExpired:
            is_succeeded = True
        longest, granted = max(longest, time.monotonic() - granted), time.monotonic()
        if is_succeeded:
            break
    order_file("hang", master).unlink()
    return longest


def measure_hangs(bed: Testbed, load: Load, count: int) -> None:
    waits = []
    for number in range(1, count + 1):
        time.sleep(random.uniform(2, 4))
        load.check()
        waits.append(longest_wait_in_hang(bed))
        print(f"hang {number} of {count}: {waits[-1]:.1f} s", file=sys.stderr)
    print(f"time without a granted lock while the master's disk hangs: median {statistics.median(waits):.1f} s, "
          f"longest {max(waits):.1f} s")


def measure_slow_followers(bed: Testbed, load: Load) -> None:
    holders = [bed.lock(f"holder{number}", f"/held{number}", route, LEASE) for number, route in enumerate(ROUTES)]
    for holder in holders:
        holder.wait_for("held")
    print(f"the followers are slow for {SLOW_SECONDS} s", file=sys.stderr)
    for follower in bed.members.keys() - {bed.master()}:
        order_file("slow", follower).touch()
    wait_until(lambda: all(holder.poll() is not None for holder in holders), SLOW_SECONDS)
    print(f"holders lost while both followers are slow: {sum(holder.poll() is not None for holder in holders)} of {len(holders)}")
    load.check()


def main() -> int:
    parser = argparse.ArgumentParser(prog="tools/bench-disks", description=__doc__)
    parser.add_argument("--hangs", type=int, default=20, metavar="N", help="default: 20")
    parser.add_argument("--program", default=str(HERE.parents[1] / "bin/bramah"), help="default: bin/bramah")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    program = os.path.abspath(arguments.program)
    if not shutil.which(program):
        parser.error(f"there is no program {program}; run make build first")
    if arguments.hangs < 1:
        parser.error("--hangs is out of range; pass 1 or more")
    if arguments.isolated:
        bed = Testbed(program, replicas=3, lease=LEASE)
        load = Load(bed)
        measure_hangs(bed, load, arguments.hangs)
        measure_slow_followers(bed, load)
        return 0
    with tempfile.TemporaryDirectory(prefix="bramah-disks.") as folder:
        library = f"{folder}/slow_disk.so"
        subprocess.run(["g++", "-std=c++23", "-shared", "-fPIC", "-o", library, HERE / "slow_disk.cc"], check=True)
        command = [sys.executable, "-B", __file__, "--isolated", "--program", program, "--hangs", str(arguments.hangs)]
        return subprocess.run([*ISOLATED, *command], cwd=folder,
                              env={"PATH": os.environ["PATH"] + ":/usr/sbin", "LD_PRELOAD": library}).returncode


if __name__ == "__main__":
    sys.exit(main())
