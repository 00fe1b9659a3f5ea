import re
import tempfile
import unittest
from pathlib import Path

from mutant import MutationError, due_at, parse, patches_in, select

TEXT = """# id: X-1
# what: a bug
#   on two lines
# expect: lock.fifo, lock.delay
# profile: lease
# budget-seeds: 500
# origin: sighted
# seen-in: nowhere
diff --git a/f b/f
+if (MUTANT("X-1")) return;
# what: not a part of the header
"""
KNOWN = (["lock.delay", "lock.fifo"], ["lease"])


class MutantTest(unittest.TestCase):
    def test_reads_the_header_up_to_the_diff(self):
        mutant = parse("X-1", TEXT, *KNOWN)
        self.assertEqual((mutant.what, mutant.profile, mutant.budget), ("a bug on two lines", "lease", 500))
        self.assertEqual((mutant.target, mutant.expect), ("lock.fifo", ("lock.fifo", "lock.delay")))

    def test_a_test_replaces_the_hunt(self):
        self.assertEqual(parse("X-1", TEXT.replace("expect: lock.fifo, lock.delay", "test: //a:b S.*"), *KNOWN).target, "//a:b")

    def test_a_plan_may_stand_beside_the_hunt_or_replace_it(self):
        beside = TEXT.replace("# origin", "# plan: seeds/x\n# origin")
        self.assertEqual(parse("X-1", beside, *KNOWN).target, "lock.fifo")
        alone = re.sub("# (expect|profile|budget-seeds):.*\n", "", beside)
        self.assertEqual(parse("X-1", alone, *KNOWN).target, "seeds/x")

    def test_names_what_is_wrong(self):
        for old, new, problem in [("# seen-in: nowhere\n", "", "lacks '# seen-in:'"),
                                  ("# origin: sighted\n", "", "lacks '# origin:'"),
                                  ("# seen-in", "# origin: blind\n# seen-in", "'# origin:' twice"),
                                  ("sighted", "invented", "one of real-bug, undone-fix, blind, sighted"),
                                  ("# profile", "# profil", "'profil' is not a key"),
                                  ("id: X-1", "id: X-2", "its id is 'X-2'"),
                                  ("lock.delay", "lock.late", "'lock.late', which is not a checker"),
                                  ("lease", "lease power", "not a profile"),
                                  ("500", "501", "1..500"),
                                  ("500", "many", "1..500"),
                                  ('MUTANT("X-1")', "true", "must use MUTANT"),
                                  ("return", 'return MUTATED("X-2", 1, 2)', "no other switch")]:
            with self.subTest(new), self.assertRaisesRegex(MutationError, problem):
                parse("X-1", TEXT.replace(old, new), *KNOWN)

    def test_finds_patches_in_subfolders_and_refuses_an_id_that_is_used_twice(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("raft/X-2.patch", "zk/X-1.patch"):
            (folder / name).parent.mkdir()
            (folder / name).touch()
        self.assertEqual(list(patches_in(folder)), ["X-1", "X-2"])
        (folder / "zk/X-2.patch").touch()
        with self.assertRaisesRegex(MutationError, "raft/X-2.patch and .*zk/X-2.patch have the same id"):
            patches_in(folder)

    def test_the_name_of_a_folder_selects_its_mutants(self):
        files = {"X-1": Path("m/zk/X-1.patch"), "X-2": Path("m/raft/X-2.patch"), "X-3": Path("m/raft/X-3.patch")}
        self.assertEqual(select(files, []), ["X-1", "X-2", "X-3"])
        self.assertEqual(select(files, ["X-3", "raft"]), ["X-3", "X-2"])
        with self.assertRaisesRegex(MutationError, "no mutant or folder 'rafft'"):
            select(files, ["rafft"])

    def test_every_mutant_is_due_at_some_commit(self):
        self.assertEqual([due_at(f"{turn:08x}ff", list("abc")) for turn in range(3)], [["a", "b"], ["c", "a"], ["b", "c"]])
        self.assertEqual(due_at("12345678", ["a"]), ["a"])
        with self.assertRaisesRegex(MutationError, "no mutant has a recorded seed"):
            due_at("12345678", [])
