"""What the interface for asyncio adds: cancellation, and one queue for each event loop."""
import asyncio
import contextlib
import gc
import os

import bramah.aio
import pytest


def run(body):
    async def main():
        async with asyncio.timeout(60), bramah.aio.Session() as session:
            await body(session)
    asyncio.run(main())


async def until_cancelled():
    await asyncio.Event().wait()


def test_both_interfaces_have_the_same_methods():
    for name in ["Session", "Keeper", "Lock", "Member"]:
        blocking, waiting = ({it for it in dir(getattr(module, name)) if it[0] != "_"} for module in [bramah, bramah.aio])
        assert blocking == waiting


def test_a_lost_lock_cancels_only_its_own_block(top):
    async def body(session):
        async with session.lock(top + "/outer") as outer:
            with pytest.raises(bramah.LockLost, match="inner is lost: its file was removed"):
                async with session.lock(top + "/inner"):
                    await asyncio.gather(session.remove(top + "/inner"), until_cancelled())
            await session.write(top + "/f", b"", if_held=outer)
    run(body)


def test_a_body_that_swallows_the_cancellation_still_raises_lock_lost(top):
    async def body(session):
        with pytest.raises(bramah.LockLost):
            async with session.lock(top + "/lock"):
                with pytest.raises(asyncio.CancelledError):
                    await asyncio.gather(session.remove(top + "/lock"), until_cancelled())
        assert asyncio.current_task().cancelling() == 0
    run(body)


def test_another_cancellation_takes_precedence_over_the_loss(top):
    async def hold(session):
        async with session.lock(top + "/lock"):
            try:
                await asyncio.gather(session.remove(top + "/lock"), until_cancelled())
            finally:
                asyncio.current_task().cancel()

    async def body(session):
        task = asyncio.create_task(hold(session))
        await asyncio.wait([task])
        assert task.cancelled()
    run(body)


def test_an_early_release_cancels_nothing(top):
    async def body(session):
        async with session.lock(top + "/lock") as lock:
            await lock.release()
            await (await session.lock(top + "/lock", timeout=0)).release()
    run(body)


def test_closing_a_session_ends_its_wait_for_a_lock(session, top):
    async def body(other):
        waiter = asyncio.ensure_future(other.lock(top + "/lock"))
        while (await other.stat(top + "/lock")).waiter_count == 0:
            pass
        await other.close()
        with pytest.raises(bramah.SessionEnded):
            await waiter
    with session.lock(top + "/lock"):
        run(body)


def test_tasks_may_share_a_request(top):
    async def body(session):
        request = session.lock(top + "/lock")

        async def hold():
            async with request as lock:
                return await session.add(top + "/n", 1, if_held=lock)
        assert sorted(await asyncio.gather(*(hold() for _ in range(5)))) == [1, 2, 3, 4, 5]
    run(body)


def test_a_cancelled_reader_loses_no_value(session, top):
    async def body(other):
        async with other.follow(top + "/f") as files, other.follow(top + "/f") as witness:
            assert await anext(files) is await anext(witness) is None
            reader = asyncio.create_task(anext(files))
            await asyncio.sleep(0)
            session.write(top + "/f", b"new")
            session.read(top + "/f")
            reader.cancel()
            assert (await anext(files)).contents == (await anext(witness)).contents == b"new"
        assert [file async for file in files] == []
    run(body)


def test_a_keeper_cancels_its_leader_and_leads_again(top):
    async def body(session):
        fences = []

        async def serve(lock):
            fences.append(lock.fence)
            if len(fences) == 1:
                (await keeper.session()).abandon()
                await until_cancelled()
            return await anext(leader async for leader in session.follow_leader(top + "/primary") if leader)

        async with bramah.aio.Keeper(lease=2) as keeper:
            assert await keeper.lead(top + "/primary", "me", serve) == ("me", fences[1])
        assert fences[0] < fences[1]
    run(body)


def test_closing_a_keeper_stops_its_leader_before_it_frees_the_lock(session, top):
    async def body(other):
        leads, held = asyncio.Event(), []

        async def serve(lock):
            try:
                leads.set()
                await until_cancelled()
            finally:
                held.append((await other.stat(top + "/primary")).holder_count)

        keeper = bramah.aio.Keeper()
        leader = asyncio.create_task(keeper.lead(top + "/primary", "me", serve))
        await leads.wait()
        await keeper.close()
        assert held == [1]
        with pytest.raises(bramah.LockLost, match="closed the session"):
            await leader
    run(body)


@pytest.mark.filterwarnings("ignore:.*never awaited")
def test_mistakes_of_form_name_their_remedy(top):
    async def body(session):
        with pytest.raises(bramah.WrongType, match="async with"), session.lock(top):
            pass
        with pytest.raises(bramah.WrongType, match="await it first"):
            await session.write(top + "/f", b"", if_held=session.lock(top))
        with pytest.raises(bramah.SessionEnded, match="await it first"):
            await bramah.aio.Session().read(top)
        with pytest.raises(bramah.WrongType, match="bramah.aio"):
            await bramah.Session()
        with pytest.warns(RuntimeWarning, match="never awaited"):
            session.lock(top)
    run(body)


def test_a_closed_event_loop_leaves_no_descriptor(session, top):
    async def body(other):
        await other.list(top)

    def eventfds():
        session.stat(top)  # The library's thread keeps a loop's descriptor while it wakes that loop.
        count = 0
        for number in os.listdir("/proc/self/fd"):
            with contextlib.suppress(FileNotFoundError):  # That thread may still close the socket of a closed session.
                count += "eventfd" in os.readlink(f"/proc/self/fd/{number}")
        return count

    gc.collect()  # Otherwise the garbage of an earlier test may lower the second count.
    before = eventfds()
    for _ in range(5):
        run(body)
    assert eventfds() == before
