"""How a hold ends: only work that has ended releases its lock, and a holder learns of its loss."""
import asyncio
import concurrent.futures
import contextlib
import gc
import inspect
import itertools
import signal
import sys
import threading

import bramah
import bramah.aio
import pytest

DELAY = 60  # No test waits for this lock-delay, so a lock that is free has been released.


def is_free(session, path):
    try:
        session.lock(path, timeout=0).release()
    except bramah.LockTimeout:
        return False
    return True


def fate_of(session, path):
    """Waits until the lock has no holder, and tells whether its lock-delay applies."""
    while session.stat(path).holder_count > 0:
        pass
    return "released" if is_free(session, path) else "delayed"


@contextlib.contextmanager
def block_in_thread(session, path):
    """Keeps another thread in the block of a lock. Yields that lock, and the future of the thread."""
    entered, may_leave = concurrent.futures.Future(), threading.Event()

    def hold():
        with session.lock(path, lock_delay=DELAY) as lock:
            entered.set_result(lock)
            may_leave.wait()

    with concurrent.futures.ThreadPoolExecutor() as pool:
        holder = pool.submit(hold)
        try:
            yield entered.result(60), holder
        finally:
            may_leave.set()


def run(body):
    asyncio.run(asyncio.wait_for(body(), 60))


async def until_cancelled():
    await asyncio.Event().wait()


def test_a_borrowed_session_never_closes(session, top):
    with bramah.Keeper() as keeper, block_in_thread(keeper.session(), top + "/job") as (lock, holder):
        with keeper.session() as borrowed:
            borrowed.close()
        borrowed.write(top + "/f", b"", if_held=lock)
    holder.result()
    assert is_free(session, top + "/job")


def test_a_borrowed_session_cancels_no_block(top):
    async def body():
        async with bramah.aio.Keeper() as keeper, (await keeper.session()).lock(top + "/job") as lock:
            async def request():
                async with keeper.session() as borrowed:
                    await borrowed.list(top)
            await asyncio.create_task(request())
            await lock.write(b"still held")
    run(body)


@pytest.mark.parametrize("kind", [bramah.Session, bramah.Keeper])
def test_closing_under_another_threads_block_keeps_its_lock_taken(session, top, kind):
    client = kind(lease=2)
    with block_in_thread(client.session() if kind is bramah.Keeper else client, top + "/job") as (lock, holder):
        client.close()
        assert not lock.held
        assert fate_of(session, top + "/job") == "delayed"
    with pytest.raises(bramah.LockLost, match="closed the session"):
        holder.result()


@pytest.mark.parametrize("closer", ["itself", "handler", "no block"])
def test_closing_abandons_every_lock_that_is_still_held(session, top, closer):
    other = bramah.Session(lease=2)
    former = signal.signal(signal.SIGUSR1, lambda *arrival: other.close())
    lock = other.lock(top + "/job", lock_delay=DELAY)
    if closer == "no block":
        other.close()
    else:
        with pytest.raises(bramah.LockLost), lock:
            signal.raise_signal(signal.SIGUSR1) if closer == "handler" else other.close()
    signal.signal(signal.SIGUSR1, former)
    assert not lock.held
    assert fate_of(session, top + "/job") == "delayed"


@pytest.mark.parametrize("thread, fate", [("pass", "released"), ("start(target=Event().wait, daemon=True)", "delayed")])
def test_an_exit_releases_a_lock_only_if_no_other_thread_runs(session, top, run_python, thread, fate):
    run_python(f"""
        import bramah, sys
        from threading import Event, Thread
        start = lambda **how: Thread(**how).start()
        lock = bramah.Session(lease=2).lock(sys.argv[1], lock_delay={DELAY})
        {thread}
        """, top + "/job")
    assert fate_of(session, top + "/job") == fate


def test_a_stack_that_is_popped_keeps_its_lock(session, top):
    with contextlib.ExitStack() as stack:
        lock = stack.enter_context(session.lock(top + "/job"))
        stack.pop_all()
    gc.collect()
    lock.release()


@pytest.mark.parametrize("end, fate", [("awaited", "released"), ("timeout", "delayed"), ("swallowed", "delayed"),
                                       ("left", "delayed"), ("in a task", "delayed")])
def test_a_block_whose_thread_may_still_run_abandons_its_lock(session, top, end, fate):
    async def body():
        may_end = threading.Event()
        async with bramah.aio.Session(lease=2) as other:
            with contextlib.suppress(TimeoutError):
                async with other.lock(top + "/job", lock_delay=DELAY):
                    if end == "awaited":
                        await asyncio.to_thread(may_end.set)
                    elif end == "left":
                        asyncio.get_running_loop().run_in_executor(None, may_end.wait)
                    elif end == "in a task":
                        task = asyncio.create_task(asyncio.to_thread(may_end.wait))
                        await asyncio.wait([task], timeout=0.01)
                    else:
                        with contextlib.suppress(TimeoutError) if end == "swallowed" else contextlib.nullcontext():
                            async with asyncio.timeout(0.01):
                                await asyncio.to_thread(may_end.wait)
                        await other.stat(top)
            may_end.set()
    run(body)
    assert fate_of(session, top + "/job") == fate


@pytest.mark.parametrize("end, fate", [("error", "delayed"), ("cancel", "released"), ("slow cancel", "delayed"),
                                       ("cancel beside a task", "released")])
def test_a_block_that_ends_before_its_tasks_does_not_release_under_them(session, top, end, fate):
    async def work(other):
        try:
            await until_cancelled()
        finally:
            await (until_cancelled() if end == "slow cancel" else other.stat(top))
            holders.append(session.stat(top + "/job").holder_count)

    async def fail(holder):
        if end == "error":
            raise KeyError
        holder.cancel()
        await until_cancelled()

    async def hold(other):
        async with other.lock(top + "/job", lock_delay=DELAY):
            if end == "cancel beside a task":
                background.append(asyncio.create_task(until_cancelled()))
            await asyncio.gather(work(other), fail(asyncio.current_task()))

    async def body():
        async with bramah.aio.Session(lease=2) as other:
            await asyncio.gather(hold(other), return_exceptions=True)
            assert holders == ([1] if fate == "released" else [])

    holders, background = [], []
    run(body)
    assert fate_of(session, top + "/job") == fate


@pytest.mark.parametrize("in_group", [False, True])
def test_every_task_of_a_lost_block_is_cancelled_until_it_ends_and_no_other(top, caplog, in_group):
    async def stubborn():
        for _ in range(3):
            with contextlib.suppress(asyncio.CancelledError):
                await until_cancelled()

    async def body():
        made = []
        loop = asyncio.get_running_loop()
        loop.set_task_factory(lambda loop, work, **how: made.append(work) or asyncio.Task(work, loop=loop, **how))
        stranger = asyncio.create_task(until_cancelled())
        async with bramah.aio.Session(lease=2) as other:
            with pytest.raises(bramah.LockLost):
                async with other.lock(top + "/job"), asyncio.TaskGroup() as group:
                    task = (group if in_group else asyncio).create_task(stubborn())
                    other.abandon()
                    await until_cancelled()
            await task
        assert len(made) == 2 and not stranger.done()
        stranger.cancel()
    run(body)
    assert caplog.text.count("outlives that lock") == 1


def test_a_cancelled_task_finishes_its_cleanup_although_the_cell_is_silent(bramah_cell):
    async def serve(other):
        try:
            await until_cancelled()
        finally:
            await other.close()
            cleaned.append(True)

    async def body():
        task = asyncio.create_task(serve(await bramah.aio.Session()))
        await asyncio.to_thread(bramah_cell.pause)
        task.cancel()
        await asyncio.wait([task])

    cleaned = []
    run(body)
    assert cleaned


def test_a_blocking_leader_is_told_before_its_lease_ends(bramah_cell):
    def work(lock):
        bramah_cell.pause()
        lock.wait_for_loss()
        raise KeyError(lock.held, keeper.session().status.state)

    with bramah.Keeper() as keeper, pytest.raises(KeyError) as raised:
        keeper.lead("/ls/local/primary", "me", work)
    assert raised.value.args == (False, bramah.State.ACTIVE)


def test_an_abandoned_lock_is_delayed_and_its_session_lives_on(session, top):
    with bramah.Session(lease=2) as other:
        with other.lock(top + "/job", lock_delay=DELAY) as lock:
            lock.abandon()
        assert fate_of(session, top + "/job") == "delayed"
        other.write(top + "/f", b"")


@pytest.mark.parametrize("end, fate", [("return", "released"), ("exception", "released"), ("cancel", "released"),
                                       ("close", "delayed")])
def test_only_a_block_that_the_package_has_interrupted_delays_its_lock(session, top, end, fate):
    async def body():
        async with bramah.aio.Session(lease=2) as other:
            async def hold():
                async with other.lock(top + "/job", lock_delay=DELAY):
                    entered.set()
                    await result
            entered, result = asyncio.Event(), asyncio.get_running_loop().create_future()
            holder = asyncio.create_task(hold())
            await entered.wait()
            if end == "close":
                await other.close()
            else:
                {"return": lambda: result.set_result(None), "exception": lambda: result.set_exception(KeyError),
                 "cancel": holder.cancel}[end]()
            await asyncio.gather(holder, return_exceptions=True)
    run(body)
    assert fate_of(session, top + "/job") == fate


def test_a_block_that_an_outage_has_interrupted_delays_its_lock(bramah_cell):
    async def body():
        async with bramah.aio.Session(lease=4) as other:
            with pytest.raises(bramah.LockLost):
                async with other.lock("/ls/local/job", lock_delay=DELAY):
                    await asyncio.to_thread(bramah_cell.pause)
                    await until_cancelled()
            bramah_cell.resume()
    run(body)
    with bramah.Session(timeout=60) as session:
        assert fate_of(session, "/ls/local/job") == "delayed"


def test_a_block_is_cancelled_until_it_has_ended(top, caplog):
    async def body():
        async with bramah.aio.Session(lease=2) as other:
            with pytest.raises(bramah.LockLost):
                async with other.lock(top + "/job"):
                    other.abandon()
                    for _ in range(3):
                        with pytest.raises(asyncio.CancelledError):
                            await until_cancelled()
                    await until_cancelled()
            assert asyncio.current_task().cancelling() == 0
    run(body)
    assert caplog.text.count("stop any other task") == 1


def test_a_block_whose_task_has_ended_says_that_it_cannot_be_cancelled(top, caplog):
    async def body():
        async with bramah.aio.Session() as other:
            with pytest.raises(bramah.LockLost):
                async with contextlib.AsyncExitStack() as stack:
                    lock, = await asyncio.gather(stack.enter_async_context(other.lock(top + "/job")))
                    await other.stat(top)
                    assert "the task that entered it has ended" in caplog.text
                    await asyncio.gather(other.remove(top + "/job"), lock.wait_for_loss())
            assert asyncio.current_task().cancelling() == 0
    run(body)


def test_a_thread_can_wait_for_the_loss_of_its_lock(session, top):
    lock = session.lock(top + "/job")
    assert not lock.wait_for_loss(timeout=0.01)
    assert lock.wait_for_loss(before=60, timeout=0)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        lost = pool.submit(lock.wait_for_loss)
        session.remove(top + "/job")
        assert lost.result(60)


@pytest.mark.parametrize("other, leads_again", [(bramah.Unavailable("unavailable", "", ""), True), (KeyError(), False),
                                                (bramah.NotFound("not_found", "", ""), False)])
def test_a_leader_treats_a_group_of_errors_as_it_treats_each(top, other, leads_again):
    errors = []

    def work(lock):
        if errors:
            raise errors.pop()

    async def serve(lock):
        work(lock)

    async def body():
        async with bramah.aio.Keeper() as keeper:
            await keeper.lead(top + "/primary", "me", serve)

    def lead():
        with bramah.Keeper() as keeper:
            keeper.lead(top + "/primary", "me", work)

    for attempt in [lead, lambda: run(body)]:
        errors.append(ExceptionGroup("", [bramah.OutcomeUnknown("timed_out", "", ""), ExceptionGroup("", [other])]))
        with contextlib.nullcontext() if leads_again else pytest.raises(ExceptionGroup):
            attempt()


def test_an_exception_at_any_line_of_a_blocks_end_releases_its_lock(session, top):
    def raise_later(frame, event, argument):
        if next(events) == moment:
            raise KeyboardInterrupt
        return raise_later

    gc.collect()  # Otherwise a finalizer of an earlier test's garbage may run under the trace, and swallow the exception.
    tracebacks = []  # A program may keep them, and their frames refer to the lock.
    for moment in range(12):
        events = itertools.count()
        with pytest.raises(KeyboardInterrupt) as raised, session.lock(top + "/job", timeout=30) as lock:
            sys.settrace(raise_later)
        tracebacks.append(raised)
        assert not lock.held


def test_looking_at_a_lock_does_not_release_it(session, top):
    lock = session.lock(top + "/job")
    inspect.getmembers(lock)
    with contextlib.ExitStack() as stack:
        stack.enter_context(lock)
        inspect.getmembers(lock)
        assert lock.held
    assert is_free(session, top + "/job")


@pytest.mark.parametrize("in_child_task", [False, True])
@pytest.mark.parametrize("lost, other", [("/outer", "/inner"), ("/inner", "/outer")])
def test_the_loss_of_one_lock_delays_the_others_whose_blocks_it_ends(session, top, lost, other, in_child_task):
    async def inner(holder):
        async with holder.lock(top + "/inner", lock_delay=DELAY):
            await asyncio.gather(holder.remove(top + lost), until_cancelled())

    async def body():
        async with bramah.aio.Session(lease=2) as holder:
            with pytest.raises((bramah.LockLost, ExceptionGroup)):
                async with holder.lock(top + "/outer", lock_delay=DELAY), asyncio.TaskGroup() as group:
                    await (group.create_task(inner(holder)) if in_child_task else inner(holder))
    run(body)
    assert fate_of(session, top + other) == "delayed"
