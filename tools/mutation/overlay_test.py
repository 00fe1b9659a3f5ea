import unittest

from mutant import Mutant, MutationError
from overlay import overlay

SOURCE = "begin();\n\nif (a && b) f();\nend();\nend();\n"


def merge(*hunks):
    mutants = [Mutant(f"X-{n}", diff=f"--- a/f\n+++ b/f\n@@ -9 +9 @@\n{hunk}") for n, hunk in enumerate(hunks)]
    return overlay(mutants, lambda path: SOURCE)["f"]


def condition(text):
    return f"-if (a && b) f();\n+if ({text}) f();\n"


class OverlayTest(unittest.TestCase):
    def test_keeps_all_insertions_at_one_place(self):
        self.assertEqual(merge(" begin();\n+x();\n", "+y();\n\n if (a && b) f();\n"), SOURCE.replace("\n\n", "\nx();\ny();\n\n"))

    def test_merges_changes_to_different_parts_of_a_line(self):
        self.assertEqual(merge(condition("a && (b || y)"), condition("x(a) && b")), SOURCE.replace("a && b", "x(a) && (b || y)"))

    def test_rejects_changes_to_the_same_text(self):
        with self.assertRaisesRegex(MutationError, "X-0 and X-1 change the same text at f:3"):
            merge(condition("x && b"), condition("y && b"))

    def test_names_every_hunk_without_exactly_one_place(self):
        with self.assertRaisesRegex(MutationError, "X-0.* 0 places.*\nX-1.* 2 places.*\nX-2.* 0 places"):
            merge("-gone();\n", "-end();\n", "-f();\n")

    def test_rejects_a_diff_without_hunks(self):
        with self.assertRaisesRegex(MutationError, "changes no file"):
            overlay([Mutant("X", diff="+x();\n")], lambda path: SOURCE)

    def test_applies_several_hunks_and_files(self):
        diff = "--- a/f\n+++ b/f\n@@\n-1\n@@\n-3\n+x\n--- a/g\n+++ b/g\n@@\n 2\n+y\n"
        self.assertEqual(overlay([Mutant("X", diff=diff)], lambda path: "1\n2\n3\n"), {"f": "2\nx\n", "g": "1\n2\ny\n3\n"})
