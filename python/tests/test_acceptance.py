"""What the simulator cannot show: the GIL, signals, fork, exit and the dynamic linker. These tests take real time."""
import asyncio
import ctypes
import os
import random
import subprocess
import sys
import time

import bramah
import pytest


def test_a_busy_interpreter_keeps_its_lock_during_a_subscription(session, top):
    with bramah.Session(lease=2) as busy, busy.lock(top + "/lock") as lock, busy.follow(top + "/file") as files:
        assert next(files) is None
        script = f"for i in 1 2 3; do sleep 1; bramah put {top}/file $i; done & bramah lock --timeout 5s {top}/lock -- true"
        rival = subprocess.Popen(["sh", "-c", script + "; code=$?; wait; exit $code"], stderr=subprocess.DEVNULL)
        ctypes.PyDLL(None).sleep(5)  # This keeps the GIL.
        assert rival.wait() == 75
        assert lock.held
        assert any(file.contents == b"3" for file in files)


def test_tasks_that_are_cancelled_at_random_neither_overlap_nor_leak_the_lock(session, top):
    inside, finished, cancelled = set(), [], []

    async def hold(shared):
        async with shared.lock(top + "/lock") as lock:
            inside.add(lock)
            try:
                assert len(inside) == 1
                await asyncio.sleep(0)
                assert len(inside) == 1
            finally:
                inside.remove(lock)

    async def contend(shared, seed):
        chance, limit = random.Random(seed), 0.01
        for _ in range(125):
            task = asyncio.create_task(hold(shared))
            await asyncio.wait([task], timeout=chance.uniform(0, 2 * limit))
            for _ in range(chance.randint(1, 3)):
                task.cancel()
                await asyncio.sleep(0)
            await asyncio.wait([task])
            (cancelled if task.cancelled() else finished).append(task.cancelled() or task.result())
            limit *= 1.1 if task.cancelled() else 1 / 1.1  # This tracks the median on a machine of any speed.

    async def main():
        async with bramah.aio.Session() as one, bramah.aio.Session() as other:
            await asyncio.gather(*(contend([one, other][seed % 2], seed) for seed in range(8)))
            with session.lock(top + "/lock", timeout=30):
                assert session.stat(top + "/lock").waiter_count == 0

    asyncio.run(main())
    assert len(finished) + len(cancelled) == 1000
    assert 350 < len(cancelled) < 650


def test_a_partition_cancels_the_body_while_the_lock_is_certain(bramah_cell):
    left = []

    async def main():
        async with bramah.aio.Session(lease=4) as session:
            with pytest.raises(bramah.LockLost, match="/ls/local/lock is lost"):
                async with session.lock("/ls/local/lock") as lock:
                    try:
                        await asyncio.to_thread(bramah_cell.partition)
                        await asyncio.Event().wait()
                    finally:
                        left.append(lock.certain_for)
            assert asyncio.current_task().cancelling() == 0

    asyncio.run(main())
    assert 0 < left[0] <= 1


def test_ctrl_c_ends_a_wait_at_once_and_leaves_no_waiter(session, top, run_python):
    with session.lock(top + "/lock"):
        delay = run_python("""
            import bramah, os, signal, sys, threading, time
            signal.signal(signal.SIGINT, signal.default_int_handler)
            session, sent = bramah.Session(), []

            def interrupt():
                while session.stat(sys.argv[1]).waiter_count == 0:
                    pass
                sent.append(time.monotonic())
                os.kill(os.getpid(), signal.SIGINT)

            threading.Thread(target=interrupt).start()
            try:
                session.lock(sys.argv[1])
            except KeyboardInterrupt:
                print(time.monotonic() - sent[0])
                assert session.stat(sys.argv[1]).waiter_count == 0
            """, top + "/lock")
    assert float(delay) < 0.2


def test_a_forked_child_holds_nothing_and_opens_its_own_session(top, run_python):
    run_python("""
        import asyncio, bramah, os, sys, warnings
        warnings.filterwarnings("ignore", ".*multi-threaded")  # Python 3.12 warns of any such fork.
        path = sys.argv[1]

        async def write():
            async with bramah.aio.Session() as own:
                await own.write(path, b"child")

        session, keeper = bramah.Session(), bramah.Keeper()
        lock, files, member = session.lock(path), session.follow(path), session.join(path + "-group", "parent")
        if os.fork() == 0:
            assert not lock.held and session.status.state == bramah.State.ENDED
            own = bramah.Session()
            for call in [lambda: session.read(path), lambda: session.lock(path), lambda: session.follow(path), files.next,
                         lock.release, lock.sequencer, lambda: own.write(path, b"", if_held=lock)]:
                try:
                    sys.exit(f"{call()} has succeeded")
                except bramah.SessionEnded as error:
                    assert error.code == "inherited" and error.remedy
            for inherited in [files, member, keeper, session]:
                inherited.close()
            asyncio.run(write())
            sys.exit()
        assert os.wait()[1] == 0
        assert session.read(path).contents == b"child" and session.list(path + "-group")
        lock.write(b"parent")
        """, top + "/lock")


@pytest.mark.parametrize("ending, freed", [
    ("pass", True),
    ("cycle = [lock, files]; cycle.append(cycle); del session, lock, files", True),
    ("threading.Thread(target=lambda files=files: list(files), daemon=True).start()", False),
    ("loop = asyncio.new_event_loop(); other = loop.run_until_complete(bramah.aio.Session()); loop.close()", True),
])
def test_the_interpreter_exits_with_a_lock_and_a_subscription(session, top, run_python, ending, freed):
    run_python(f"""
        import asyncio, bramah, sys, threading
        session = bramah.Session()
        lock, files = session.lock(sys.argv[1]).__enter__(), session.follow(sys.argv[1])
        next(files)
        {ending}
        """, top + "/lock")
    assert not freed or session.stat(top + "/lock").holder_count == 0


# An incompatible release would crash when the library registers its messages, so this one does.
OTHER_PROTOBUF = """
    void abort(void);
    void _ZN6google8protobuf23ShutdownProtobufLibraryEv(void) {}
    void _ZN6google8protobuf8internal20AddDescriptorsRunnerC1EPKNS1_15DescriptorTableE(void) { abort(); }
    """


@pytest.mark.parametrize("order", ["other, bramah", "bramah, other"])
@pytest.mark.parametrize("library", ["libprotobuf.so.32", "./libother.so"])
def test_another_protobuf_may_be_loaded_globally(top, tmp_path, run_python, library, order):
    subprocess.run(["gcc", "-shared", "-fPIC", "-x", "c", "-", "-o", tmp_path / "libother.so"], input=OTHER_PROTOBUF, text=True,
                   check=True)
    (tmp_path / "other.py").write_text(f"import ctypes; ctypes.CDLL('{library}', {os.RTLD_GLOBAL})")
    script = f"import sys, {order}; lock = bramah.Session().lock(sys.argv[1]); print(lock.held)"
    assert run_python(script, top + "/lock") == "True\n"


def test_a_test_cell_ends_with_its_killed_process(tmp_path):
    script = "import bramah.testing, os; cell = bramah.testing.Cell(1); os.kill(os.getpid(), 9)"
    assert subprocess.run([sys.executable, "-c", script], env={**os.environ, "TMPDIR": str(tmp_path)}).returncode == -9
    deadline = time.monotonic() + 60
    while list(tmp_path.iterdir()):
        assert time.monotonic() < deadline
