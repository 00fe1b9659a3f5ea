import tempfile
import unittest
from pathlib import Path

from kills import Kill, read_kills, write_kills
from mutant import MutationError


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
        for line in ("A-1\t3", "A-1\tthree\tlock.fifo", "A-1\t-3\tlock.fifo", "<<<<<<< HEAD"):
            self.path.write_text(f"id\tseed\tchecker\n{line}\n")
            with self.subTest(line), self.assertRaisesRegex(MutationError, "kills.tsv:2: "):
                read_kills(self.path)
