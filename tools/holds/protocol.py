"""What a trial and its holder agree on. They talk through files in the holder's directory; native_holder.cc does the same.

    work    The holder appends time.monotonic() to it, again and again, for as long as it works.
    end     The trial creates it when the hold is to end.
    left    The holder creates it when it has left its block.
    clean   A job creates it when it has finished its cleanup after SIGTERM.
    over    The trial creates it when the holder may exit.
"""
import os
import time
from typing import NamedTuple

PATH = "/ls/local/job"
TICK = 0.01
KILL_AFTER = 2  # The grace period of a job.
NOTICE = 2.5  # A leader that is cut off has at least so many seconds to stop.


class Timing(NamedTuple):
    lease: float
    lock_delay: float
    step: float  # Nothing interrupts a step of so many seconds, so a holder begins one only if its lock is certain for longer.


USUAL = Timing(lease=2, lock_delay=1, step=1.2)


def timing_of(end: str) -> Timing:
    """A leader that is cut off has the default settings, and stops as soon as it is told."""
    return Timing(lease=12, lock_delay=0, step=TICK) if end == "cut-off" else USUAL


def record_work(now: float) -> None:
    with open("work", "a") as file:
        print(now, file=file)


def await_file(name: str) -> None:
    while not os.path.exists(name):
        time.sleep(TICK)
