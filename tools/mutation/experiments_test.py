import unittest

from experiments import problems_of
from mutant import Mutant


class ExperimentsTest(unittest.TestCase):
    def problems(self, **failing):
        """`failing`: by mutant, or "clean", those of the checks "a" and "b" that fail."""
        mutants = [Mutant(name, experiments=("e",)) for name in "XY"]
        return problems_of("e", mutants, lambda _, mutant: {c: c not in failing.get(mutant or "clean", "") for c in "ab"})

    def test_each_check_needs_a_mutant_and_each_mutant_a_check(self):
        self.assertEqual(self.problems(X="a", Y="b"), [])
        self.assertEqual(self.problems(X="a", Y="a"), ["e: 'b' fails under no mutant"])
        self.assertEqual(self.problems(X="ab"), ["e: Y survives"])

    def test_a_check_that_always_fails_proves_nothing(self):
        self.assertEqual(self.problems(clean="a", X="a", Y="ab"), ["e: 'a' fails without a mutant"])
