"""The table of killing seeds, with which a hunt starts."""
import re
from pathlib import Path
from typing import NamedTuple

from mutant import MutationError

HEADING = "id\tseed\tchecker"


class Kill(NamedTuple):
    seed: int  # of the mutant's profile
    checker: str  # the checker that reported the mutant in that seed


def read_kills(path: Path) -> dict[str, Kill]:
    """Returns the last recorded kill of each mutant. Any white space may separate the columns."""
    kills = {}
    for number, line in enumerate(path.read_text("utf-8-sig").splitlines(), start=1):
        if line.split() in ([], HEADING.split()):
            continue
        row = re.fullmatch(r"\s*(\S+)\s+([0-9]+)\s+(\S+)\s*", line)
        if not row:
            raise MutationError(f"{path}:{number}: this is not an id, a seed and a checker; correct or delete the line")
        kills[row[1]] = Kill(int(row[2]), row[3])
    return kills


def write_kills(path: Path, kills: dict[str, Kill]) -> None:
    rows = [f"{mutant}\t{kill.seed}\t{kill.checker}" for mutant, kill in sorted(kills.items())]
    path.write_text("\n".join([HEADING, *rows]) + "\n")
