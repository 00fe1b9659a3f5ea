"""Merges the diffs of many mutants, each made against the unchanged sources, into one text per file."""
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from itertools import groupby
from typing import NamedTuple

from mutant import Mutant, MutationError


class Edit(NamedTuple):
    """Replaces source[start:end] with `text`."""
    start: int
    end: int
    mutant: str
    text: str


def narrowed(start: int, old: str, new: str, mutant: str) -> Edit:
    """Leaves out the tokens at both ends that stay, so that other mutants can change the same line."""
    before, after = (re.findall(r"\w+|\W", text) for text in (old, new))
    while before and after and before[-1] == after[-1]:
        del before[-1], after[-1]
    while before and after and before[0] == after[0]:
        start += len(before[0])
        del before[0], after[0]
    return Edit(start, start + len("".join(before)), mutant, "".join(after))


def side(lines: list[str], marks: str) -> str:
    return "".join(line[1:] + "\n" for line in lines if line[0] in marks)


def edits_of(mutant: str, path: str, source: str, hunk: str) -> Iterator[Edit]:
    """Locates a hunk by its text alone: with line numbers it could silently move to a similar place."""
    lines = [line or " " for line in hunk.rstrip("\n").split("\n")]
    places = [found.start() for found in re.finditer(f"^(?={re.escape(side(lines, ' -'))})", source, re.M)]
    if len(places) != 1:
        remedy = "give it more context" if places else "update the patch"
        first = side(lines, " -").strip().partition("\n")[0]
        raise MutationError(f"{mutant}.patch: the hunk at '{first}' matches {len(places)} places in {path}; {remedy}")
    at = places[0]
    for changed, group in groupby(lines, lambda line: line[0] in "+-"):
        block = list(group)
        if changed:
            yield narrowed(at, side(block, "-"), side(block, "+"), mutant)
        at += len(side(block, " -"))


def merged(path: str, source: str, edits: list[Edit]) -> str:
    """Applies all edits. Insertions at one place follow each other in the order of their mutants' ids."""
    parts = []
    previous = Edit(0, 0, "", "")
    for edit in sorted(edits):
        if edit.start < previous.end:
            line = source.count("\n", 0, edit.start) + 1
            raise MutationError(f"{previous.mutant} and {edit.mutant} change the same text at {path}:{line}; "
                                "rewrite one of them as added lines")
        parts += [source[previous.end:edit.start], edit.text]
        previous = edit
    return "".join(parts) + source[previous.end:]


def overlay(mutants: Iterable[Mutant], read: Callable[[str], str]) -> dict[str, str]:
    """Returns the new text of each file that `mutants` change. `read` returns the unchanged text of a path."""
    edits: dict[str, list[Edit]] = defaultdict(list)
    problems = []
    for mutant in mutants:
        files = re.findall(r"^\+\+\+ b/(\S+).*\n((?:(?!diff |--- ).*\n)*)", mutant.diff + "\n", re.M)
        hunks = [(path, hunk) for path, body in files for hunk in re.split(r"^@@.*\n", body, flags=re.M)[1:]]
        if not hunks:
            problems.append(f"{mutant.id}.patch changes no file; append the output of 'git diff'")
        for path, hunk in hunks:
            try:
                edits[path] += edits_of(mutant.id, path, read(path), hunk)
            except FileNotFoundError:
                problems.append(f"{mutant.id}.patch: {path} does not exist; update the patch")
            except MutationError as problem:
                problems.append(str(problem))
    if problems:
        raise MutationError("\n".join(problems))
    return {path: merged(path, read(path), edits[path]) for path in edits}
