"""The table of killing seeds, with which a hunt starts."""
import re
from pathlib import Path
from typing import NamedTuple

from mutant import Mutant, MutationError

HEADING = "id\tseed\tchecker"


class Kill(NamedTuple):
    seed: int  # of the mutant's profile
    checker: str  # the checker that reported the mutant in that seed


def read_kills(path: Path) -> dict[str, Kill]:
    """Returns the last recorded kill of each mutant. Any white space may separate the columns."""
    if not path.exists():
        raise MutationError(f"{path} is missing; restore it, or create it empty and run 'tools/mutants --keep'")
    kills = {}
    for number, line in enumerate(path.read_text("utf-8-sig", errors="replace").splitlines(), start=1):
        if line.split() in ([], HEADING.split()):
            continue
        row = re.fullmatch(r"\s*([\w-]+)\s+([0-9]+)\s+(\S+)\s*", line)
        if not row:
            raise MutationError(f"{path}:{number}: this is not an id, a seed and a checker; "
                                "write them in UTF-8, separated by tabs and without quotes")
        if row[1] in kills:
            raise MutationError(f"{path}:{number}: {row[1]} has a second row; delete one")
        kills[row[1]] = Kill(int(row[2]), row[3])
    return kills


def check_kills(path: Path, mutants: list[Mutant]) -> None:
    """Checks that a hunt of `mutants` could have recorded each row of the table."""
    hunted = {mutant.id: mutant for mutant in mutants if mutant.expect}
    for name, kill in read_kills(path).items():
        if name not in hunted:
            raise MutationError(f"{path} names {name}, but no patch of that id expects a checker; rename or delete the row")
        if kill.checker not in hunted[name].expect or kill.seed >= hunted[name].budget:
            raise MutationError(f"{path}: the row of {name} does not fit the patch's 'expect' and 'budget-seeds'; "
                                f"run 'tools/mutants --keep {name}'")


def write_kills(path: Path, kills: dict[str, Kill]) -> None:
    rows = [f"{mutant}\t{kill.seed}\t{kill.checker}" for mutant, kill in sorted(kills.items())]
    path.write_text("\n".join([HEADING, *rows]) + "\n")
