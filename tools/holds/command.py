"""The worker of a job under `bramah lock`, `bramah elect` or flock. usage: command.py END [pool]"""
import math
import os
import signal
import sys
import time
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

from protocol import TICK, record_work, timing_of

SAME_SIGNAL = 0.05  # timeout and runuser repeat a signal within so many seconds. A later one aborts the cleanup.


def work(end: str) -> int:
    # The holder warns of a worker that needs more than a second, and runuser kills one after two.
    cleanup = 1.6 if end in ["closed-output", "blocked-output"] else timing_of(end).step
    signalled_at = math.inf

    def clean_up(*arrival: object) -> None:
        nonlocal signalled_at
        signalled_at = min(signalled_at, time.monotonic())
        if time.monotonic() - signalled_at > SAME_SIGNAL:
            os._exit(1)

    signal.signal(signal.SIGTERM, signal.SIG_IGN if end == "crash" else clean_up)
    stop_at = math.inf
    while (now := time.monotonic()) < min(signalled_at + cleanup, stop_at):
        record_work(now)
        if os.path.exists("end") and end in ["return", "exception", "background"]:
            stop_at = min(stop_at, now + (cleanup if end == "background" else 0))
        time.sleep(TICK)
    if signalled_at == math.inf:
        return 255 if end == "exception" else 0
    Path("clean").touch()
    sys.stdout.flush()
    os._exit(0)  # The worker of a pool would wait for another task.


def work_in_pool(end: str) -> int:
    """The other worker of the pool is idle, and stays so for ever if the main process dies."""
    with ProcessPoolExecutor(2) as pool:
        return pool.submit(work, end).result()


if __name__ == "__main__":
    sys.exit((work_in_pool if sys.argv[2:] == ["pool"] else work)(sys.argv[1]))
