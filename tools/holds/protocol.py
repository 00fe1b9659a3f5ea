"""What a trial and its holder agree on. They talk through files in the holder's directory; native_holder.cc does the same.

    work    The holder appends time.monotonic() to it, again and again, for as long as it works.
    end     The trial creates it when the hold is to end.
    left    The holder creates it when it has left its block.
    over    The trial creates it when the holder may exit.
"""
import os
import time

PATH = "/ls/local/job"
LEASE = 2
LOCK_DELAY = 1
STEP = 1.2  # Nothing interrupts a step of so many seconds, so a holder begins one only if its lock is certain for longer.
TICK = 0.01


def record_work(now: float) -> None:
    with open("work", "a") as file:
        print(now, file=file)


def await_file(name: str) -> None:
    while not os.path.exists(name):
        time.sleep(TICK)
