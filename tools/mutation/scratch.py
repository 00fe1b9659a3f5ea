"""The scratch tree: a copy of the checkout with the overlay, and a Bazel server of its own."""
import fcntl
import hashlib
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path

from mutant import Mutant, MutationError

PROGRAMS = Path("bin/mutants")  # where the built programs go
PLANTED_BUG = Path("bramah/internal/version/planted_bug.cc")
TESTS_FAILED = 3  # Bazel's exit code if everything was built


class Scratch:
    """Always at the same place, so that builds are incremental. One process uses it at a time."""

    def __init__(self, overlay: dict[str, str], mutants: Iterable[Mutant]) -> None:
        self._tree = Path(tempfile.gettempdir(), "bramah-mutants", "tree")
        self._tree.mkdir(parents=True, exist_ok=True)
        self._lock = (self._tree.parent / "lock").open("w")
        try:
            fcntl.flock(self._lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print("waiting for another run of tools/mutants", file=sys.stderr)
            fcntl.flock(self._lock, fcntl.LOCK_EX)
        self._bazel = [*os.environ.get("BAZEL", "bazel").split(), "--max_idle_secs=600"]
        self.sources = self._fill(overlay)  # a hash of the tree
        planted_bug = Path(__file__).with_name("planted_bug.cc.in").read_text().replace("@programs@", str(PROGRAMS))
        (self._tree / PLANTED_BUG).write_text(planted_bug.replace("@ids@", " ".join(mutant.id for mutant in mutants)))

    def _fill(self, overlay: dict[str, str]) -> str:
        for old in self._tree.iterdir():
            shutil.rmtree(old) if old.is_dir() and not old.is_symlink() else old.unlink()
        switch = Path(__file__).with_name("switch.h").read_text()
        digest = hashlib.sha256()
        listed = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], text=True)
        for path in sorted(filter(os.path.isfile, listed.split("\0"))):
            copy = self._tree / path
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(path, copy)
            if path in overlay:
                copy.write_text(f"{switch}#line 1\n{overlay[path]}")
            digest.update(copy.read_bytes())
        return digest.hexdigest()[:16]

    def build(self, targets: Iterable[str]) -> None:
        command = [*self._bazel, "build", "--keep_going", "--show_result=0", "--show_progress_rate_limit=15", *sorted(targets)]
        if subprocess.run(command, cwd=self._tree).returncode != 0:
            raise MutationError(f"the sources with the mutants, in {self._tree}, do not build; correct the errors above")

    def install(self, program: str, path: Path) -> None:
        """Copies the built `program`, "package:name", to `path`."""
        path.unlink(missing_ok=True)
        shutil.copy(self._tree / "bazel-bin" / program.replace(":", "/"), path)

    def test(self, arguments: list[str], mutant: str = "") -> str | None:
        """Runs `bazel test` with one mutant enabled, or none. Returns the output if a test fails."""
        done = subprocess.run(self._test_command(arguments), cwd=self._tree, env={**os.environ, "BRAMAH_MUTANT": mutant},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
        if done.returncode not in (0, TESTS_FAILED):
            raise MutationError(f"{done.stdout}Bazel could not run {shlex.join(arguments)}; correct the errors above")
        return done.stdout if done.returncode == TESTS_FAILED else None

    def failing_unit_tests(self, mutant: str) -> list[str]:
        output = self.test(["--keep_going", "--config=quick", "//core/...", "//sim/..."], mutant)
        return re.findall(r"^(//\S+) +(?:FAILED|TIMEOUT)", output or "", re.M)

    def repro(self, arguments: list[str], mutant: str) -> str:
        """The shell command that repeats test()."""
        return shlex.join(["env", "-C", str(self._tree), f"BRAMAH_MUTANT={mutant}", *self._test_command(arguments)])

    def _test_command(self, arguments: list[str]) -> list[str]:
        return [*self._bazel, "test", "--test_env=BRAMAH_MUTANT", *arguments]
