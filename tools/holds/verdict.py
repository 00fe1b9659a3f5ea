"""Judges a trial by the rule of docs/guarantees.md for the end of a hold."""
from typing import NamedTuple

from protocol import LEASE, LOCK_DELAY


class Record(NamedTuple):
    """What a trial has observed. The times are those of time.monotonic."""
    released: bool  # The hold has ended in an orderly way, and not as a loss.
    worked_until: float
    cell_up_at: float  # The trial had begun to end the hold by then, and any outage was over.
    granted_at: float

    @property
    def wait(self) -> float:
        """The seconds for which the rival has waited although the work had ended and the cell was up."""
        return self.granted_at - max(self.worked_until, self.cell_up_at)


def fault_of(record: Record, judges_wait: bool) -> str:
    """Returns what is wrong, or "". The limits on the wait hold only on an idle machine."""
    gap = record.granted_at - record.worked_until
    if gap < 0:
        return f"the holder worked for {-gap:.2f} s beside the rival"
    if not record.released and gap < LOCK_DELAY * 0.999:  # The cell's clock may be faster than this one by 0.1 %.
        return f"the rival came {gap:.2f} s after the work, within the lock-delay"
    limit = 1 if record.released else LEASE + LOCK_DELAY + 2
    if judges_wait and record.wait >= limit:
        return f"the rival waited for {record.wait:.2f} s, and the limit is {limit} s"
    return ""
