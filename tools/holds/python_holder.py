"""Holds a lock with the Python package, as a careful program would. usage: python_holder.py INTERFACE END"""
import asyncio
import contextlib
import os
import signal
import sys
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import bramah
import bramah.aio
from protocol import PATH, TICK, await_file, record_work, timing_of

LEASE, LOCK_DELAY, STEP = timing_of(sys.argv[2])


class JobFailed(Exception):
    """The block's own exception."""


def step(lock: bramah.Lock | bramah.aio.Lock) -> None:
    until = time.monotonic() + STEP
    if lock.certain_for <= STEP:
        return time.sleep(TICK)
    while (now := time.monotonic()) < until:
        record_work(now)
        time.sleep(TICK)


def goes_on(end: str) -> bool:
    """Whether the work goes on, if nothing interrupts it. A leader that is elected again has none to do."""
    if end == "exception" and os.path.exists("end"):
        raise JobFailed
    return not os.path.exists("left") and not (end in ["return", "borrow"] and os.path.exists("end"))


@contextlib.contextmanager
def block() -> Iterator[None]:
    try:
        yield
    finally:
        Path("left").touch()


def hold(interface: str, end: str) -> None:
    def work(lock: bramah.Lock) -> None:
        with block():
            while lock.held and goes_on(end):
                step(lock)

    def run() -> None:
        with contextlib.suppress(JobFailed, KeyboardInterrupt, bramah.LockLost, bramah.SessionEnded):
            if isinstance(client, bramah.Keeper):
                return client.lead(PATH, "address", work, lock_delay=LOCK_DELAY)
            with client.lead(PATH, "address", lock_delay=LOCK_DELAY) as lock:
                work(lock)

    client: bramah.Keeper | bramah.Session
    client = bramah.Keeper(lease=LEASE) if interface == "python-keeper" else bramah.Session(lease=LEASE)
    with client:
        if end not in ["close", "borrow", "removal"]:
            run()
        elif end == "removal":
            threading.Thread(target=run).start()
            await_file("end")
            (client.session() if isinstance(client, bramah.Keeper) else client).remove(PATH)
        else:
            threading.Thread(target=run).start()
            await_file("end")
            with client.session() if end == "borrow" and isinstance(client, bramah.Keeper) else client:
                pass
        await_file("over")


async def hold_with_asyncio(interface: str, end: str) -> None:
    async def work(lock: bramah.aio.Lock) -> None:
        with block():
            while goes_on(end):
                # A cancellation releases the lock only if the block has no thread at work.
                if end in ["cancellation", "signal"]:
                    record_work(time.monotonic())
                    await asyncio.sleep(TICK)
                else:
                    await asyncio.to_thread(step, lock)

    async def run() -> None:
        if isinstance(client, bramah.aio.Keeper):
            return await client.lead(PATH, "address", work, lock_delay=LOCK_DELAY)
        async with client.lock(PATH, lock_delay=LOCK_DELAY) as lock:
            await work(lock)

    client: bramah.aio.Keeper | bramah.aio.Session
    client = bramah.aio.Keeper(lease=LEASE) if interface == "aio-keeper" else bramah.aio.Session(lease=LEASE)
    async with client:
        holder = asyncio.create_task(run())
        asyncio.get_running_loop().add_signal_handler(signal.SIGINT, holder.cancel)
        await asyncio.to_thread(await_file, "end")
        if end in ["cancellation", "cancelled-thread"]:
            holder.cancel()
        if end == "close":
            await client.close()
        if end == "borrow" and isinstance(client, bramah.aio.Keeper):
            async with client.session():
                pass
        with contextlib.suppress(JobFailed, asyncio.CancelledError, bramah.LockLost):
            await holder
        await asyncio.to_thread(await_file, "over")


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.default_int_handler)  # A shell makes its background jobs ignore it.
    if sys.argv[1].startswith("aio"):
        asyncio.run(hold_with_asyncio(*sys.argv[1:]))
    else:
        hold(*sys.argv[1:])
