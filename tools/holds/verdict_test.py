"""Each clause of the verdict has a record that trips it."""
import unittest

from verdict import Record, fault_of


class VerdictTest(unittest.TestCase):
    def test_each_broken_record_is_named_and_a_sound_one_is_not(self):
        for released, granted_at, fault in [(True, 9.9, "beside the rival"), (False, 9.9, "beside the rival"),
                                            (False, 10.9, "within the lock-delay"), (True, 11, "the limit is 1 s"),
                                            (False, 15, "the limit is 5 s"), (True, 10.1, "^$"), (False, 14.9, "^$")]:
            with self.subTest(released=released, granted_at=granted_at):
                self.assertRegex(fault_of(Record(released, 10, 0, granted_at), judges_wait=True), fault)

    def test_an_outage_does_not_count_as_a_wait(self):
        self.assertEqual(fault_of(Record(False, 10, 20, 21), judges_wait=True), "")


if __name__ == "__main__":
    unittest.main()
