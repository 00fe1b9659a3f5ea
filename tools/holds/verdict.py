"""Judges a trial by the rule of docs/guarantees.md for the end of a hold."""
from typing import NamedTuple

from protocol import KILL_AFTER, NOTICE, timing_of


class Record(NamedTuple):
    """What a trial has observed. The times are those of time.monotonic."""
    end: str
    released: bool  # The hold has ended in an orderly way, and not as a loss.
    ended_at: float  # The trial began to end the hold then.
    worked_until: float
    cell_up_at: float  # The trial had done that by then, and any outage was over.
    granted_at: float
    is_clean: bool | None = None  # Whether the job has finished its cleanup; None if it had none to do.

    @property
    def wait(self) -> float:
        """The seconds for which the rival has waited although the cell was up, and the work had ended or its command crashed."""
        return self.granted_at - max(self.ended_at if self.end == "crash" else self.worked_until, self.cell_up_at)


def fault_of(record: Record, judges_wait: bool) -> str:
    """Returns what is wrong, or "". The limits on the wait hold only on an idle machine."""
    timing = timing_of(record.end)
    gap = record.granted_at - record.worked_until
    if gap < 0:
        return f"the holder worked for {-gap:.2f} s beside the rival"
    if not record.released and gap < timing.lock_delay * 0.999:  # The cell's clock may be faster than this one by 0.1 %.
        return f"the rival came {gap:.2f} s after the work, within the lock-delay"
    if record.end == "cut-off" and gap < NOTICE:
        return f"the leader had a notice of {gap:.2f} s"
    if record.is_clean is False:
        return "the job has not finished its cleanup"
    limit = 1 + (KILL_AFTER if record.end == "crash" else 0) if record.released else timing.lease + timing.lock_delay + 2
    if judges_wait and record.wait >= limit:
        return f"the rival waited for {record.wait:.2f} s, and the limit is {limit} s"
    return ""
