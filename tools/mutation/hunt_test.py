import unittest
from dataclasses import replace

from hunt import Result, hunt, hunt_in_swarm, hunt_without_target, replay_plan
from mutant import Mutant
from simulator import SLOW, Run, Simulator

MUTANT = Mutant("X", expect=("lock.fifo",), budget=5)
KILL = Run(checker="lock.fifo", repro=("SEED",))


class FakeSimulator(Simulator):
    """Only the seeds in `mutated` reach the mutant."""

    def __init__(self, mutated, clean_checker="", replays="lock.fifo", second=Run()):
        super().__init__(["sim"])
        self.second = second  # the run in which the first checker is ignored
        self.mutated, self.clean_checker, self.replays, self.runs = mutated, clean_checker, replays, []

    def run(self, mutant, profile, seed, flags=()):
        self.runs.append(f"{mutant}{seed}")
        if not mutant:
            return Run(checker=self.clean_checker, reached=frozenset("X" if seed in self.mutated else ""))
        return self.second if self.mutated[seed].checker in flags else self.mutated[seed]

    def replay(self, mutant, repro):
        return self.replays if mutant else self.clean_checker

    def explore(self, mutant, scenario):
        return "raft.electable" if scenario == "election" else ""


class HuntTest(unittest.TestCase):
    def test_runs_only_seeds_that_reach_the_mutant_and_each_clean_seed_once(self):
        simulator = FakeSimulator({2: KILL, 3: KILL})
        for _ in range(2):
            self.assertEqual(hunt(MUTANT, simulator), Result(True, "lock.fifo", 2, "BRAMAH_MUTANT=X sim replay SEED"))
        self.assertEqual(simulator.runs, ["0", "1", "2", "X2", "X2"])

    def test_the_search_of_a_named_scenario_must_kill_it_too(self):
        for scenario, caught in (("election", True), ("transfer", False)):
            result = hunt(replace(MUTANT, scenario=scenario), FakeSimulator({0: KILL}))
            self.assertEqual(result.caught, caught)

    def test_a_named_plan_must_fail_or_be_slow_only_with_the_mutant(self):
        for clean, mutated, verdict in [("", "lock.fifo", "lock.fifo"),
                                        ("", SLOW, SLOW),
                                        (SLOW, "liveness.call", "liveness.call"),
                                        ("", "", "the plan seeds/x misses it"),
                                        (SLOW, SLOW, "the plan seeds/x misses it"),
                                        ("lock.fifo", "lock.fifo", "the plan seeds/x fails without the mutant")]:
            with self.subTest(clean=clean, mutated=mutated):
                result = replay_plan(replace(MUTANT, plan="seeds/x"), FakeSimulator({}, clean_checker=clean, replays=mutated))
                self.assertEqual((result.caught, result.verdict), (verdict == mutated, verdict))

    def test_tries_the_recorded_seed_first(self):
        simulator = FakeSimulator({0: KILL, 3: KILL})
        self.assertEqual(hunt(MUTANT, simulator, first_seed=3).seed, 3)
        self.assertEqual(simulator.runs, ["3", "X3"])

    def test_searches_on_if_the_recorded_seed_no_longer_kills(self):
        self.assertEqual(hunt(MUTANT, FakeSimulator({1: Run(), 3: KILL}), first_seed=1).seed, 3)

    def test_a_survivor_has_a_reason(self):
        for simulator, reason in [(FakeSimulator({5: KILL}), "not reached"),
                                  (FakeSimulator({1: Run()}), "trace unchanged"),
                                  (FakeSimulator({1: Run(), 2: Run("other")}), "trace changed in 1 of the 2"),
                                  (FakeSimulator({1: Run("other", excuses=2)}), "more excuses: 2"),
                                  (FakeSimulator({1: Run(checker="core.check")}), "only by core.check"),
                                  (FakeSimulator({0: KILL}, replays=""), "does not replay")]:
            with self.subTest(reason):
                result = hunt(MUTANT, simulator)
                self.assertFalse(result.caught)
                self.assertIn(reason, result.verdict)

    def test_a_seed_that_fails_by_itself_is_reported_and_kills_nothing(self):
        simulator = FakeSimulator({0: KILL}, clean_checker="lock.fifo")
        self.assertFalse(hunt(MUTANT, simulator).caught)
        self.assertEqual(simulator.clean_failures(), 5 * ["lock.fifo: BRAMAH_MUTANT= sim replay"])

    def test_a_checker_that_reports_first_does_not_hide_the_expected_one(self):
        early = {1: Run(checker="lease.cache")}
        self.assertTrue(hunt(MUTANT, FakeSimulator(early, second=KILL)).caught)
        self.assertIn("only by lease.cache", hunt(MUTANT, FakeSimulator(early)).verdict)

    def test_a_mutant_of_an_excuse_must_die_in_its_plan(self):
        mutant = replace(MUTANT, excuse="late_sync")
        self.assertTrue(hunt(mutant, FakeSimulator({0: KILL})).caught)
        self.assertIn("late_sync hides it", hunt(mutant, FakeSimulator({0: KILL}, replays="")).verdict)

    def test_in_the_swarm_any_checker_counts_within_the_given_seeds(self):
        simulator = FakeSimulator({7: Run(checker="lease.cache")})
        self.assertEqual([hunt_in_swarm(MUTANT, simulator, seeds).seed for seeds in (7, 8)], [None, 7])

    def test_without_the_target_only_other_checkers_count(self):
        self.assertFalse(hunt_without_target(MUTANT, FakeSimulator({0: KILL})).caught)
        self.assertEqual(hunt_without_target(MUTANT, FakeSimulator({0: KILL, 1: Run(checker="core.check")})).seed, 1)
