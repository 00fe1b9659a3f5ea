"""The tests share a cell of one replica, each in a directory of its own. Those that inject faults use `bramah_cell`."""
import os
import subprocess
import sys
import textwrap

import bramah
import bramah.testing
import pytest


@pytest.fixture(scope="session")
def shared_cell():
    with bramah.testing.Cell(1) as cell:
        yield cell


@pytest.fixture
def session(shared_cell, monkeypatch):
    monkeypatch.setenv("BRAMAH_ENDPOINTS", shared_cell.endpoints)
    with bramah.Session(timeout=60) as opened:
        yield opened


@pytest.fixture
def top(session):
    """Returns the path of an empty directory."""
    path = f"/ls/local/test-{session.id}"
    session.make_directories(path)
    return path


@pytest.fixture
def run_python(tmp_path):
    """Runs a script in a new interpreter, which has to exit with 0 and without complaints. Returns what it has printed."""
    def run(script, *arguments):
        done = subprocess.run([sys.executable, "-X", "dev", "-c", textwrap.dedent(script), *map(os.fspath, arguments)],
                              capture_output=True, text=True, timeout=120, cwd=tmp_path)
        assert (done.returncode, done.stderr) == (0, "")
        return done.stdout
    return run
