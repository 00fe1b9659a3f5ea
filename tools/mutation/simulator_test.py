import unittest

from mutant import MutationError
from simulator import Simulator


def replay_with(script):
    return Simulator(["sh", "-c", script]).replay("XX-01", ["0"])


class ReplayTest(unittest.TestCase):
    def test_a_crash_repeats_a_failed_check(self):
        self.assertEqual(replay_with("kill -KILL $$"), "core.check")
        self.assertEqual(replay_with("exit 70"), "core.check")

    def test_a_usage_error_is_no_kill(self):
        self.assertRaises(MutationError, replay_with, "exit 64")
