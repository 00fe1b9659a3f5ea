"""Each clause of the verdict has a record that trips it."""
import unittest

from verdict import Record, fault_of


class VerdictTest(unittest.TestCase):
    def test_each_broken_record_is_named_and_a_sound_one_is_not(self):
        for end, released, granted_at, fault in [
                ("return", True, 9.9, "beside the rival"), ("outage", False, 9.9, "beside the rival"),
                ("outage", False, 10.9, "within the lock-delay"), ("return", True, 11, "the limit is 1 s"),
                ("outage", False, 15, "the limit is 5 s"), ("return", True, 10.1, "^$"), ("outage", False, 14.9, "^$"),
                ("cut-off", False, 12.4, "a notice of 2.40 s"), ("cut-off", False, 12.5, "^$"),
                ("crash", True, 11, "the limit is 3 s"), ("crash", True, 10.9, "^$")]:
            with self.subTest(end=end, granted_at=granted_at):
                self.assertRegex(fault_of(Record(end, released, 8, 10, 8, granted_at), judges_wait=True), fault)

    def test_an_outage_does_not_count_as_a_wait(self):
        self.assertEqual(fault_of(Record("outage", False, 8, 10, 20, 21), judges_wait=True), "")

    def test_a_cleanup_has_to_finish(self):
        self.assertRegex(fault_of(Record("signal", True, 8, 10, 8, 10.1, is_clean=False), judges_wait=True), "cleanup")


if __name__ == "__main__":
    unittest.main()
