"""The worker under `bramah lock` and `bramah elect`. usage: command.py END"""
import math
import os
import signal
import sys
import time

from protocol import STEP, TICK, record_work


def main(end: str) -> int:
    stop_at = math.inf

    def finish_slowly(*arrival: object) -> None:
        nonlocal stop_at
        # The holder warns of a worker that needs more than five seconds.
        stop_at = min(stop_at, time.monotonic() + (6 if end == "closed-output" else STEP))

    signal.signal(signal.SIGTERM, finish_slowly)
    while (now := time.monotonic()) < stop_at and not (end in ["return", "exception"] and os.path.exists("end")):
        record_work(now)
        time.sleep(TICK)
    return 255 if end == "exception" else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
