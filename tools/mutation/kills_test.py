import tempfile
import unittest
from pathlib import Path

from kills import Kill, check_kills, read_kills, write_kills
from mutant import Mutant, MutationError


class KillsTest(unittest.TestCase):
    def setUp(self):
        self.path = Path(self.enterContext(tempfile.TemporaryDirectory()), "kills.tsv")

    def test_reads_what_it_wrote_in_order_of_ids(self):
        kills = {"B-1": Kill(7, "lock.fifo"), "A-1": Kill(0, "lock.delay")}
        write_kills(self.path, kills)
        self.assertEqual(self.path.read_text(), "id\tseed\tchecker\nA-1\t0\tlock.delay\nB-1\t7\tlock.fifo\n")
        self.assertEqual(read_kills(self.path), kills)

    def test_reads_a_table_that_an_editor_has_saved(self):
        self.path.write_bytes(b"\xef\xbb\xbfid  seed  checker\r\n\r\nA-1   3   lock.fifo \r\n")
        self.assertEqual(read_kills(self.path), {"A-1": Kill(3, "lock.fifo")})

    def test_names_the_line_that_is_wrong(self):
        for line in ("A-1\t3", "A-1\tthree\tlock.fifo", "A-1\t-3\tlock.fifo",
                     "A-1,3,lock.fifo", '"A-1"\t3\tlock.fifo', "<<<<<<< HEAD"):
            self.path.write_text(f"id\tseed\tchecker\n{line}\n")
            with self.subTest(line), self.assertRaisesRegex(MutationError, "kills.tsv:2: "):
                read_kills(self.path)

    def test_names_the_remedy_for_a_table_that_is_missing_or_in_utf16(self):
        with self.assertRaisesRegex(MutationError, "is missing; restore it"):
            read_kills(self.path)
        self.path.write_text("id\tseed\tchecker\n", "utf-16")
        with self.assertRaisesRegex(MutationError, "in UTF-8"):
            read_kills(self.path)

    def test_refuses_a_row_that_no_hunt_could_have_recorded(self):
        mutants = [Mutant("A-1", expect=("lock.fifo",), budget=5), Mutant("T-1", test="//a:b")]
        self.path.write_text("A-1 4 lock.fifo\n")
        check_kills(self.path, mutants)
        for rows, problem in [("A-1 5 lock.fifo", "does not fit"),
                              ("A-1 4 lock.delay", "does not fit"),
                              ("A-1 4 lock.fifo\nA-1 3 lock.fifo", "second row"),
                              ("A-2 4 lock.fifo", "rename or delete"),
                              ("T-1 4 lock.fifo", "rename or delete")]:
            self.path.write_text(rows)
            with self.subTest(rows), self.assertRaisesRegex(MutationError, problem):
                check_kills(self.path, mutants)
