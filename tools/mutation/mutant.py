"""A mutant as its file describes it. testdata/mutants/README.md defines the format."""
import re
from collections.abc import Collection
from dataclasses import dataclass, replace
from pathlib import Path

BRAMAH = "cli:bramah"
BUDGET_MAX = 500
ORIGINS = ("real-bug", "undone-fix", "blind", "sighted")
ALWAYS = ("id", "what", "origin", "seen-in")
OF_HUNT = ("expect", "profile", "budget-seeds")
OPTIONAL = ("program", "test", "property", "excuse", "explore", "plan", "experiments")


class MutationError(Exception):
    """Ends the tool. Its text gives the cause and the remedy."""


@dataclass(frozen=True)
class Mutant:
    id: str
    what: str = ""
    diff: str = ""
    expect: tuple[str, ...] = ()  # checkers whose reports are a kill; the first is the target
    profile: str = "default"
    budget: int = 0  # seeds, from 0
    program: str = BRAMAH
    test: str = ""  # a Bazel target and optionally a GoogleTest filter; replaces the hunt
    guarantee: str = ""  # the header's `property`
    excuse: str = ""  # the plan of this excuse must kill it too
    scenario: str = ""  # of `sim explore`, which must kill it too
    plan: str = ""  # below testdata and without its suffix; it must fail or be slow
    experiments: tuple[str, ...] = ()  # of papers/, each of which must fail a check; replaces the hunt

    @property
    def target(self) -> str:
        return next(iter((*self.test.split(), *self.expect)), self.plan)


def parse(name: str, text: str, checkers: Collection[str], profiles: Collection[str]) -> Mutant:
    """Parses the text of `name`.patch, which may name only these checkers and profiles."""
    def require(condition: object, problem: str) -> None:
        if not condition:
            raise MutationError(f"{name}.patch: {problem}; see testdata/mutants/README.md")

    head = re.split(r"^(?=diff |--- )", text, maxsplit=1, flags=re.M)[0]
    diff = text[len(head):]
    header: dict[str, str] = {}
    for key, value in re.findall(r"^# ([a-z_-]+):(.*)", head.replace("\n#   ", " "), re.M):
        require(key in ALWAYS + OF_HUNT + OPTIONAL, f"'{key}' is not a key of the header")
        require(key not in header, f"the header has '# {key}:' twice")
        header[key] = " ".join(value.split())
    is_hunted = not header.get("test") and (not header.get("plan") or any(key in header for key in OF_HUNT))
    for key in ("id", "what") if header.get("experiments") else ALWAYS + (OF_HUNT if is_hunted else ()):
        require(header.get(key), f"the header lacks '# {key}:'")
    require(header["id"] == name, f"its id is '{header['id']}'")
    require(set(re.findall(r'MUTA(?:NT|TED)\("(.*?)"', diff)) == {name}, f'it must use MUTANT("{name}") and no other switch')
    if header.get("experiments"):
        return Mutant(name, header["what"], diff, experiments=tuple(header["experiments"].split()))
    require(header["origin"] in ORIGINS, f"'origin' must be one of {', '.join(ORIGINS)}")
    mutant = Mutant(name, header["what"], diff, program=header.get("program", BRAMAH), test=header.get("test", ""),
                    guarantee=header.get("property", ""), plan=header.get("plan", ""))
    if not is_hunted:
        return mutant
    expect = tuple(checker.strip() for checker in header["expect"].split(","))
    for checker in expect:
        require(checker in checkers, f"'expect' names '{checker}', which is not a checker")
    require(header["profile"] in ("default", *profiles), f"'{header['profile']}' is not a profile")
    budget = header["budget-seeds"]
    require(budget.isdecimal() and 1 <= int(budget) <= BUDGET_MAX, f"'budget-seeds' must be 1..{BUDGET_MAX}")
    return replace(mutant, expect=expect, profile=header["profile"], budget=int(budget), excuse=header.get("excuse", ""),
                   scenario=header.get("explore", ""))


def patches_in(folder: Path) -> dict[str, Path]:
    """Finds the patches in `folder` and its subfolders, in order of their ids."""
    files: dict[str, Path] = {}
    for path in sorted(folder.rglob("*.patch"), key=lambda path: (path.name, path)):
        if path.stem in files:
            raise MutationError(f"{files[path.stem]} and {path} have the same id; give one of them another")
        files[path.stem] = path
    if not files:
        raise MutationError(f"{folder} is not a folder with *.patch files; check the path")
    return files


def select(files: dict[str, Path], names: Collection[str]) -> list[str]:
    """Returns the ids for `names`, each of which is an id or the name of a folder. No names stand for all ids."""
    ids = []
    for name in names:
        named = [each for each, path in files.items() if name in (each, path.parent.name)]
        if not named:
            raise MutationError(f"there is no mutant or folder '{name}'; see tools/mutants --list")
        ids += named
    return list(dict.fromkeys(ids or files))


def load(folder: Path, names: Collection[str]) -> list[Mutant]:
    """Reads the mutants of `folder` and its subfolders that `names` select."""
    checkers = re.findall(r'\{"(\w+\.\w+)",', Path("sim/check/checker_ids.h").read_text())
    profiles = re.findall(r'^ *\{"([a-z0-9-]+)",', Path("sim/plan/generator/profiles.cc").read_text(), re.M)
    profiles += ["library", "dns", "mirror"]  # of lab/programs
    profiles += ["cell"]  # of a simulated service
    files = patches_in(folder)
    return [parse(name, files[name].read_text("utf-8-sig"), checkers, profiles) for name in select(files, names)]


def due_at(commit: str, ids: list[str]) -> list[str]:
    """Selects two neighbours by the hash of a commit. A count of commits would be equal in all shallow clones."""
    if not ids:
        raise MutationError("no mutant has a recorded seed; run 'tools/mutants --keep'")
    first = 2 * int(commit[:8], 16)
    return list(dict.fromkeys(ids[turn % len(ids)] for turn in (first, first + 1)))
