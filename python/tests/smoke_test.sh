#!/usr/bin/env bash
# The package in the checkout takes a lock on a real cell, blocking and with asyncio, and its fence stops a former holder.
set -euo pipefail
PYTHONPATH=$PWD/python LD_LIBRARY_PATH=$PWD/packaging python3 -B - <<'END'
import asyncio, bramah, bramah.testing

async def succeed(endpoints):
    async with bramah.aio.Session(endpoints) as session, session.lock("/ls/local/job") as lock:
        await session.write("/ls/local/state", b"second", if_held=lock)
        return lock.fence

with bramah.testing.Cell(1, program="cli/bramah") as cell, bramah.Session(cell.endpoints) as session:
    with session.lock("/ls/local/job") as lock:
        sequencer = lock.sequencer()
        session.write("/ls/local/state", b"first", if_held=sequencer)
    assert asyncio.run(succeed(cell.endpoints)) > lock.fence
    try:
        session.write("/ls/local/state", b"late", if_held=sequencer)
        raise SystemExit("a former holder has written")
    except bramah.LockLost:
        assert session.read("/ls/local/state").contents == b"second"
END
