"""The blocking interface: results, fences, errors and lifetimes."""
import concurrent.futures
import copy
import gc
import pickle
import sys
import types

import bramah
import pytest


def test_files_have_their_contents_and_metadata(session, top):
    first = session.write(top + "/d/f", bytearray(b"a\0b"), parents=True)
    assert session.write(top + "/d/f", memoryview(b"\xff\0"), generation=first) == first + 1
    file, stat = session.read(top + "/d/f"), session.stat(top + "/d/f", stale=True)
    assert (file.contents, file.generation, file.checksum) == (b"\xff\0", first + 1, stat.checksum)
    assert (stat.size, stat.directory, stat.permits, stat.acl_write) == (2, False, 1, "everyone")
    assert session.add(top + "/d/ñ", -3) == -3
    assert [(entry.name, entry.size) for entry in session.list(top + "/d")] == [("f", 2), ("ñ", 2)]
    session.remove(top + "/d/f", generation=first + 1)
    assert session.remove_tree(top) == 3


@pytest.mark.parametrize("remove", [
    lambda session, top, force: session.remove(top + "/d/lock", force=force),
    lambda session, top, force: session.remove(top + "/d/lock", generation=session.stat(top + "/d/lock").generation, force=force),
    lambda session, top, force: session.remove_tree(top + "/d", force=force),
    lambda session, top, force: session.commit(bramah.Batch().remove(top + "/d/lock", force=force))])
def test_only_force_removes_the_lock_of_another_session(session, top, remove):
    with bramah.Session() as holder:
        lock = holder.lock(top + "/d/lock", parents=True)
        with pytest.raises(bramah.Conflict) as refusal:
            remove(session, top, False)
        assert refusal.value.code == "lock_conflict"
        session.check(lock.sequencer())
        remove(session, top, True)
        assert lock.wait_for_loss(timeout=60)


def test_a_tree_gets_acl_names_and_the_caller_says_what_becomes_of_others(session, top):
    session.write(top + "/d/own", b"", parents=True)
    session.write(top + "/d/open", b"")
    assert session.set_tree_acl(top + "/d/own", write="others").changed == 0
    with pytest.raises(bramah.Error, match="d/own") as refusal:
        session.set_tree_acl(top + "/d", write="team")
    assert (refusal.value.code, session.stat(top + "/d").acl_write) == ("shared_acl", "everyone")
    kept = session.set_tree_acl(top + "/d", write="team", keep_restricted=True)
    assert kept == (1, 0, session.stat(top + "/d").acl_generation)
    assert [session.stat(top + name).acl_write for name in ["/d", "/d/open", "/d/own"]] == ["team", "team", "others"]
    with pytest.raises(bramah.Conflict):
        session.set_tree_acl(top + "/d", write="everyone", replace_shared=True, generation=kept.acl_generation + 1)
    assert session.set_tree_acl(top + "/d", write="everyone", replace_shared=True, generation=kept.acl_generation).changed == 2


def test_a_cached_read_sees_another_sessions_write(session, top):
    with bramah.Session(cache=True) as cached:
        for number in range(20):
            session.write(top + "/f", b"x" * number)
            for _ in range(3):
                assert len(cached.read(top + "/f").contents) == cached.stat(top + "/f").size == cached.list(top)[0].size == number


def test_a_batch_reports_its_branch_and_its_changes(session, top):
    batch = bramah.Batch().if_absent(top + "/f").create(top + "/f", b"1").create_directory(top + "/d")
    batch.otherwise().add(top + "/f", -5)
    first, second = session.commit(batch), session.commit(batch)
    assert (first.otherwise, len(first.changes)) == (False, 2)
    now = session.stat(top + "/f").generation
    assert second == (True, [bramah.Change(now, -4, first.changes[0].instance)])
    guarded = bramah.Batch().if_contains(top + "/f", b"-4").if_unchanged(top + "/f", now).write(top + "/f", b"", generation=now)
    assert session.commit(guarded.remove(top + "/d")).changes[0].generation == now + 1
    with pytest.raises(bramah.Conflict):
        session.commit(guarded)


def test_locks_list_their_holders_and_waiters(session, top):
    with session.lock(top + "/s", permits=2) as one, session.lock(top + "/s", permits=2) as two:
        with session.lock(top + "/r", shared=True), session.lock(top + "/r", shared=True, timeout=0):
            readers, permits = session.list_locks(top)
    assert [(party.shared, party.session) for party in readers.holders] == [(True, session.id)] * 2
    assert {(party.permit, party.fence) for party in permits.holders} == {(0, one.fence), (1, two.fence)}
    assert (permits.permits, permits.waiters) == (2, [])


FENCED = [lambda session, path, fence: session.write(path, b"2", if_held=fence),
          lambda session, path, fence: session.add(path, 1, if_held=fence),
          lambda session, path, fence: session.remove(path, if_held=fence, generation=session.stat(path).generation),
          lambda session, path, fence: session.commit(bramah.Batch().if_absent(path).if_held(fence).otherwise().remove(path))]


@pytest.mark.parametrize("change", FENCED)
@pytest.mark.parametrize("by_sequencer", [False, True])
def test_a_fence_admits_only_the_holder(session, top, change, by_sequencer):
    written = {name: session.write(f"{top}/{name}", b"1") for name in "ab"}
    with bramah.Session() as leader, leader.lock(top + "/lock") as lock:
        fence = lock.sequencer() if by_sequencer else lock
        session.check(lock.sequencer())
        change(session, top + "/a", fence)
    for former, error in [(fence, bramah.LockLost), ("", bramah.InvalidArgument), ("x", bramah.InvalidArgument),
                          (None, bramah.WrongType), (lock.fence, bramah.WrongType)]:
        with pytest.raises(error):
            change(session, top + "/b", former)
    assert [entry.name for entry in session.list(top) if entry.generation == written.get(entry.name)] == ["b"]


@pytest.mark.parametrize("call, kind, code", [
    (lambda s, top: s.read(top + "/none"), bramah.NotFound, "not_found"),
    (lambda s, top: s.write(top + "/f", b"", generation=0), bramah.Conflict, "generation_mismatch"),
    (lambda s, top: s.commit(bramah.Batch().create(top + "/f")), bramah.AlreadyExists, "exists"),
    (lambda s, top: s.add(top + "/f", 1, most=1), bramah.Error, "out_of_bounds"),
    (lambda s, top: [s.lock(top), s.lock(top, timeout=0)], bramah.LockTimeout, "lock_conflict"),
    (lambda s, top: [s.lock(top), s.lock(top, timeout=0.05)], bramah.LockTimeout, "lock_timeout"),
    (lambda s, top: s.remove_tree("/ls/local"), ValueError, "root_is_permanent"),
    (lambda s, top: s.read("f"), ValueError, "bad_path"),
    (lambda s, top: next(s.follow("f")), ValueError, "bad_path"),
    (lambda s, top: s.remove(top + "/f\0x"), ValueError, "bad_path"),
    (lambda s, top: s.read(top + "/\ud800"), ValueError, "bad_path"),
    (lambda s, top: s.write(top + "/f", bytes(300_000)), ValueError, "too_large"),
    (lambda s, top: s.add(top + "/f", 2**64), ValueError, "bad_option"),
    (lambda s, top: s.write(top + "/f", b"", generation=2**64 + 1), ValueError, "bad_option"),
    (lambda s, top: s.lock(top, timeout=-1), ValueError, "bad_option"),
    (lambda s, top: s.lock(top, timeout=float("nan")), ValueError, "bad_option"),
    (lambda s, top: s.lock(top, lock_delay=61), ValueError, "bad_option"),
    (lambda s, top: bramah.Session(""), ValueError, "no_endpoints"),
    (lambda s, top: s.remove_tree(top, if_held=""), ValueError, "bad_sequencer"),
    (lambda s, top: s.remove_tree(top, if_held=None), TypeError, "wrong_type"),
    (lambda s, top: bramah.Lock(top, timeout=1), TypeError, "wrong_type"),
    (lambda s, top: s.lock(top, timeout=1e-6), bramah.LockTimeout, "lock_timeout"),
    (lambda s, top: [s.join(top, "me"), s.join(top, "me")], bramah.AlreadyExists, "exists"),
    (lambda s, top: s.lock(top, permits=0), ValueError, "bad_option"),
    (lambda s, top: bramah.Session(lease=2000), ValueError, "bad_option"),
    (lambda s, top: bramah.Session("no port"), ValueError, "invalid_argument"),
    (lambda s, top: s.write(top + "/f", "text"), TypeError, "wrong_type"),
    (lambda s, top: s.write(top + "/f", 3), TypeError, "wrong_type"),
    (lambda s, top: s.read(None), TypeError, "wrong_type"),
    (lambda s, top: s.add(top + "/f", 1.5), TypeError, "wrong_type"),
    (lambda s, top: s.lock(top, timeout="1s"), TypeError, "wrong_type"),
    (lambda s, top: s.lock(top, lock_delay=None), TypeError, "wrong_type"),
    (lambda s, top: s.lock(top, shared="no"), TypeError, "wrong_type"),
    (lambda s, top: s.commit([]), TypeError, "wrong_type"),
    (lambda s, top: bramah.Session(7000), TypeError, "wrong_type"),
    (lambda s, top: pickle.dumps(s), TypeError, "wrong_type"),
    (lambda s, top: copy.copy(s.lock(top)), TypeError, "wrong_type"),
    (lambda s, top: s.lock(top).__enter__().__enter__(), TypeError, "wrong_type"),
])
@pytest.mark.filterwarnings("ignore:.*was dropped")
def test_an_error_has_a_cause_and_a_remedy_and_changes_nothing(session, top, call, kind, code):
    written = session.write(top + "/f", b"1")
    with pytest.raises(kind) as raised:
        call(session, top)
    error = pickle.loads(pickle.dumps(raised.value))
    assert (error.code, str(error)) == (code, f"{error.cause}; {error.remedy}")
    assert session.read(top + "/f").generation == written


def test_a_closed_session_refuses_calls_and_its_blocks_report_the_loss(session, top):
    files = session.follow(top + "/f")
    with pytest.raises(bramah.LockLost, match="closed the session"), session.lock(top + "/lock") as lock:
        session.close()
    for call in [lambda: session.read(top), lambda: session.write(top + "/f", b""), lambda: session.lock(top),
                 lambda: list(files)]:
        with pytest.raises(bramah.SessionEnded):
            call()
    with pytest.raises(bramah.LockLost):
        lock.write(b"")
    assert not lock.held
    assert [status.state for status in session.follow_state()] == [bramah.State.ENDED]


def test_a_block_keeps_its_bodys_exception_and_allows_an_early_release(session, top):
    with pytest.raises(KeyError), session.lock(top + "/lock"):
        session.remove(top + "/lock")
        raise KeyError
    with session.lock(top + "/other") as lock:
        lock.release()
    with pytest.raises(bramah.LockLost):
        lock.release()


def test_a_lock_keeps_its_session_and_is_released_with_its_last_reference(session, top):
    lock = bramah.Session().lock(top + "/lock")
    gc.collect()
    lock.write(b"still held")
    with pytest.warns(RuntimeWarning, match="its Lock was dropped"):
        del lock
    with session.lock(top + "/lock", timeout=30), pytest.warns(RuntimeWarning, match="its Member was dropped"):
        session.join(top, "me")


def test_the_end_of_a_session_ends_its_subscriptions_and_its_locks(session, top):
    with bramah.Session() as other:
        lock, files = other.lock(top + "/lock"), other.follow(top + "/lock")
        next(files)
        bramah.Session(takes_over=other.token, former_is_gone=True).close()
        with pytest.raises(bramah.SessionEnded):
            next(files)
        with pytest.raises(bramah.LockLost):
            lock.release()


def test_a_slow_reader_of_changes_misses_none(session, top):
    def names(changes):
        return [entry.name for entry in changes.added], [entry.name for entry in changes.changed], changes.removed

    for name in "ab":
        session.write(f"{top}/d/{name}", b"1", parents=True)
    with session.follow_changes(top + "/d") as changes, session.follow_directory(top + "/d") as listings:
        assert names(next(changes)) == (["a", "b"], [], [])
        session.write(top + "/d/a", b"2")
        assert names(next(changes)) == ([], ["a"], [])
        view = {entry.name: entry for entry in session.list(top + "/d")}
        for name in "cdez":
            session.write(f"{top}/d/{name}", b"1")
            session.remove(f"{top}/d/{'b' if name == 'z' else name}")
        wanted = session.list(top + "/d")
        assert any(listing == wanted for listing in listings)
        while list(view.values()) != wanted:
            added, changed, removed = changes.next(timeout=60)
            view.update({entry.name: entry for entry in added + changed})
            for name in removed:
                del view[name]


def test_subscriptions_follow_leaders_and_groups_until_they_are_closed(session, top):
    with session.follow_leader(top + "/primary") as leaders, session.follow_directory(top + "/group") as groups:
        assert (next(leaders), next(groups)) == (None, None)
        with pytest.raises(TimeoutError):
            leaders.next(timeout=0.01)
        with session.lead(top + "/primary", "host:1") as lock, session.join(top + "/group", "me"):
            assert next(leaders) == ("host:1", lock.fence)
            assert any(group and group[0].name == "me" for group in groups)
        assert (next(leaders), next(groups)) == (None, [])
        with concurrent.futures.ThreadPoolExecutor() as pool:
            rest = pool.submit(list, leaders)
            leaders.close()
            assert rest.result() == []


def test_a_keeper_leads_again_after_losing_its_session(session, top):
    fences = []

    def work(lock):
        fences.append(lock.fence)
        if len(fences) == 1:
            bramah.Session(takes_over=keeper.session().token, former_is_gone=True).close()
        return session.add(top + "/n", 1, if_held=lock)

    with bramah.Keeper() as keeper, keeper.join(top + "/group", "me") as joined, keeper.follow(top + "/n") as files:
        assert keeper.lead(top + "/primary", "me", work) == 1
        assert fences[0] < fences[1]
        assert any(joined) and any(files)
        with pytest.raises(bramah.NotFound):
            keeper.lead(top + "/primary", "me", lambda lock: session.read(top + "/none"))
        with pytest.raises(bramah.WrongType, match="generator"):
            keeper.lead(top + "/primary", "me", lambda lock: (step for step in range(3)))
        with pytest.raises(bramah.InvalidArgument):
            keeper.lead("primary", "me", work)
    with pytest.raises(bramah.SessionEnded):
        keeper.lead(top + "/primary", "me", work)


def test_without_a_master_a_write_has_an_unknown_outcome_and_a_read_does_not(bramah_cell):
    with bramah.Session(timeout=1) as session:
        bramah_cell.pause()
        with pytest.raises(bramah.OutcomeUnknown):
            session.write("/ls/local/f", b"")
        with pytest.raises(bramah.Unavailable):
            session.read("/ls/local/other")
        bramah_cell.resume()


def test_a_keeper_leads_again_after_an_outage_that_its_session_survives(bramah_cell):
    def outage_of_a_write(lock):
        bramah_cell.kill()
        try:
            keeper.session().write("/ls/local/f", b"", if_held=lock)
        finally:
            bramah_cell.resume()

    def jeopardy(lock):
        with keeper.follow_state() as states:
            bramah_cell.kill()
            assert any(status.state == bramah.State.JEOPARDY for status in states) and not lock.held
            bramah_cell.resume()
            assert any(status.state == bramah.State.ACTIVE for status in states)

    terms = iter([outage_of_a_write, jeopardy, lambda lock: "the third term"])
    with bramah.Keeper(lease=4, timeout=1) as keeper:
        assert keeper.lead("/ls/local/primary", "me", lambda lock: next(terms)(lock)) == "the third term"


def test_a_cell_resumes_only_the_replicas_that_do_not_run(bramah_cell):
    bramah_cell.kill(2)
    bramah_cell.resume()
    bramah_cell.kill(1)
    with bramah.Session(timeout=60) as session:
        session.write("/ls/local/f", b"")
    assert bramah_cell.master() in [2, 3]


def test_exists_tells_of_files_and_directories_and_raises_other_errors(session, top):
    session.write(top + "/f", b"")
    assert [session.exists(top + path) for path in ["", "/f", "/none", "/none/f", "/f/below"]] == [True] * 2 + [False] * 3
    with pytest.raises(bramah.InvalidArgument):
        session.exists("f")


def test_a_lock_timeout_is_a_timeout_error(session, top):
    with session.lock(top), pytest.raises(TimeoutError) as raised:
        session.lock(top, timeout=0)
    assert raised.value.args == (raised.value.code, raised.value.cause, raised.value.remedy)


def test_a_keeper_opens_a_session_of_its_own_in_a_forked_child(top, run_python):
    assert run_python("""
        import bramah, os, sys, warnings
        warnings.simplefilter("ignore", DeprecationWarning)  # Python 3.12 warns of any fork in a process with threads.
        with bramah.Keeper() as keeper, keeper.session().lock(sys.argv[1]) as lock:
            parents = keeper.session().id
            for uses_keeper in [True, False]:
                if os.fork() == 0:
                    if uses_keeper:
                        print(keeper.session().id != parents, keeper.session().exists(sys.argv[1]), lock.held, flush=True)
                    keeper.close()
                    os._exit(0)
                os.wait()
            lock.write(b"still held")
    """, top + "/job") == "True True False\n"


def test_a_child_that_a_leader_has_forked_does_not_run_for_leader(top, run_python):
    assert run_python("""
        import bramah, os, sys, warnings
        warnings.simplefilter("ignore", DeprecationWarning)
        with bramah.Keeper() as keeper:
            try:
                keeper.lead(sys.argv[1], "me", lambda lock: os.fork() and os.wait())
            except bramah.LockLost:
                print("the child has no lock", flush=True)
                os._exit(0)
    """, top + "/primary") == "the child has no lock\n"


def test_a_session_warns_under_gevent(session, monkeypatch):
    monkeypatch.setitem(sys.modules, "gevent.monkey", types.SimpleNamespace(is_anything_patched=lambda: True))
    with pytest.warns(RuntimeWarning, match="does not support gevent"):
        bramah.Session().close()
