"""Has a released program write a folder of testdata/releases, whose README.md describes the result and gives the command."""
import argparse
import contextlib
import json
import logging
import shutil
import subprocess
import tempfile
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from cell import Cell, sequencer_of, wait_for
from kazoo.client import KazooClient
from kazoo.security import make_acl

# Below the range from which the kernel chooses, so no connection of the test can take one.
PORTS = list(range(21301, 21307))
FORMER_PORTS = list(range(21311, 21317))  # before a restore
# The test reads the stored locks before their sessions expire. A ZooKeeper session of ten minutes selects the newest encoding of
# the state. The first nodes are written before the third member starts.
OPTIONS = ["--lease", "60s", "--zookeeper-timeout-max", "10m", "--found-with", "majority"]
STAT = ("directory instance content_generation content_length checksum child_count acl_generation acl_read acl_write acl_change "
        "lock_generation lock_permits").split()
TOTALS = "verdict version seeds seeds_run events simulated_seconds suite_hash".split()
Answers = dict[str, Any]  # The key is a command line, and the value is what it prints with `-o json`.


def only(answer: Any, fields: list[str]) -> Any:
    return {field: answer[field] for field in fields}


def write_nodes(cell: Cell, program: str, part: str) -> None:
    top = f"/ls/local/{part}"
    for line in ("put {}/file one", "put {}/file two", "acl {}/file --read everyone --write team --change nobody --force",
                 "put {}/again first", "rm {}/again", "put {}/again second", "lock {}/again -- true", "lock {}/again -- true",
                 "put {}/count 40", "add {}/count 2", "lock --permits 3 {}/pool -- true", "put {}/gone soon"):
        cell.run(program, *line.format(top).split())
    cell.run(program, "batch", text=f"if {top}/count is 42\nrm {top}/gone\nadd {top}/count 1\n")
    hold_lock(cell, program, part)


def hold_lock(cell: Cell, program: str, part: str) -> None:
    Path(f"{part}.sequencer").unlink(missing_ok=True)
    cell.start_holder(part, program, f"/ls/local/{part}/held")
    sequencer_of(part)


def write_znodes(client: Any, part: str) -> None:
    client.create(f"/{part}", b"one")
    client.set(f"/{part}", b"two")
    client.create(f"/{part}/n-", b"next", sequence=True)
    client.set_acls(f"/{part}/n-0000000000", [make_acl("world", "anyone", read=True, admin=True)])


def read_nodes(cell: Cell, program: str, path: str) -> Answers:
    stat = cell.ask(program, "stat", path)
    answers = {f"stat {path}": only(stat, STAT)}
    if not stat["directory"]:
        return answers | {f"cat {path}": only(cell.ask(program, "cat", path), ["contents"])}
    for child in cell.ask(program, "ls", path)["children"]:
        answers |= read_nodes(cell, program, f"{path}/{child['name']}")
    return answers


def read_znodes(client: Any, path: str) -> Answers:
    """Kazoo reads them, so that they do not depend on `bramah znode`."""
    def time(milliseconds: int) -> str:
        return (datetime(1970, 1, 1) + timedelta(milliseconds=milliseconds)).isoformat("T", "milliseconds") + "Z"

    (data, stat), (acl, _) = client.get(path), client.get_acls(path)
    answers: Answers = {f"znode cat {path}": {"contents": data.decode()}, f"znode stat {path}": {
        "czxid": f"{stat.czxid:016x}", "mzxid": f"{stat.mzxid:016x}", "pzxid": f"{stat.pzxid:016x}", "ctime": time(stat.ctime),
        "mtime": time(stat.mtime), "version": stat.version, "cversion": stat.cversion, "aversion": stat.aversion,
        "child_count": stat.numChildren,
        "acl": [{"scheme": each.id.scheme, "id": each.id.id,
                 "permissions": "".join(letter for letter, bit in zip("cdrwa", (4, 8, 1, 2, 16)) if each.perms & bit)}
                for each in acl]}}
    for child in sorted(client.get_children(path)):
        answers |= read_znodes(client, f"{path}/{child}")
    return answers


def begin_cell(cell: Cell, program: str, with_third: bool = True) -> None:
    for member in 1, 2:
        cell.start_replica(program, member)
    for part in "acl", "early", "snap", "tail":
        cell.run(program, "create", "--dir", f"/ls/local/{part}")
    cell.run(program, "put", "/ls/local/acl/team", "ann bob")
    write_nodes(cell, program, "early")
    if with_third:
        cell.start_replica(program, 3)
        cell.wait_until_caught_up(program, 3)


def finish_cell(cell: Cell, program: str, client: Any) -> dict[str, Any]:
    """Returns what the test expects. `client` is for the ZooKeeper port, and is used if all members run."""
    with_znodes = len(cell.replicas) == 3
    if with_znodes:
        wait_for("the cell enables its features", lambda: cell.attempt(program, "locks", "list").returncode == 0)
        client.start()
        write_znodes(client, "snap")
    write_nodes(cell, program, "snap")
    cell.run(program, "snapshot", "save", "backup.snap")
    write_nodes(cell, program, "tail")
    nodes = read_nodes(cell, program, "/ls/local")
    locks = {f"check {sequencer_of(part)}": {"valid": True} for part in ("early", "snap", "tail")}
    if with_znodes:
        write_znodes(client, "tail")
        nodes |= read_znodes(client, "/snap") | read_znodes(client, "/tail")
    for member in cell.replicas:
        cell.wait_until_caught_up(program, member)
    return {"members": cell.members, "started": list(cell.replicas), "locks": locks, "nodes": nodes}


def restore(cell: Cell, program: str) -> None:
    with Cell(FORMER_PORTS, *OPTIONS) as former:
        begin_cell(former, program)
        former.run(program, "snapshot", "save", "former.snap")
    for member in former.replicas:
        shutil.rmtree(f"cell/r{member}")
    first = min(cell.endpoints)
    cell.run(program, "snapshot", "restore", "former.snap", "--members", cell.members, "--id", str(first),
             "--dir", f"cell/r{first}", "--at-once")
    for member in cell.endpoints:
        cell.start_replica(program, member)
    hold_lock(cell, program, "early")  # No lock outlives a restore.


def record_cell(program: str, history: str | None) -> dict[str, Any]:
    with Cell(PORTS, *OPTIONS, ids=(4, 5, 6) if history == "restored" else (1, 2, 3)) as cell:
        if history == "restored":
            restore(cell, program)
        else:
            begin_cell(cell, program, with_third=history != "two-of-three")
        client = KazooClient(cell.zookeeper[min(cell.replicas)], timeout=600)
        expected = finish_cell(cell, program, client)
    client.stop()  # The cell is dead by now, so the session stays in it.
    return expected


def record_simulations(program: str) -> Answers:
    def sim(*arguments: str) -> str:
        return subprocess.check_output([program, "sim", *arguments], text=True)

    plans = (sim("plan", str(seed), "--duration", "10s") for seed in range(1000))
    Path("saved.plan").write_text(next(plan for plan in plans if "UPGRADE" in plan and len(plan) < 50_000))
    sim("run", "--seeds", "0..4", "--duration", "3s", "--jobs", "1", "--out", "campaign")
    return {"sim replay saved.plan": only(json.loads(sim("replay", "saved.plan", "-o", "json")), ["verdict"]),
            "sim report campaign": only(json.loads(sim("report", "campaign", "-o", "json")), TOTALS)}


def with_a_line_for_each_answer(expected: dict[str, Any]) -> str:
    def text(value: Any) -> str:
        if not isinstance(value, dict):
            return json.dumps(value)
        return "{\n" + ",\n".join(f"  {json.dumps(key)}: {json.dumps(answer)}" for key, answer in value.items()) + "}"

    return "{" + ",\n ".join(f'"{name}": {text(value)}' for name, value in expected.items()) + "}\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the `bramah` of the release")
    parser.add_argument("folder", type=Path, help="where the files go")
    parser.add_argument("--history", choices=["two-of-three", "restored"],
                        help="record a cell with such a past, and no simulations")
    options = parser.parse_args()
    program, folder = str(options.program.resolve()), options.folder.resolve()
    logging.getLogger("kazoo").setLevel(logging.CRITICAL)  # It loses its connection when the cell is killed.
    folder.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory() as work, contextlib.chdir(work):
        expected, files = record_cell(program, options.history), ["cell", "backup.snap"]
        if not options.history:
            expected["simulations"] = record_simulations(program)
            files += ["saved.plan", "campaign"]
        subprocess.run(["tar", "-c", "-I", "xz -9e", "-f", folder / "files.tar.xz", *files], check=True)
    (folder / "expected.json").write_text(with_a_line_for_each_answer(expected))


if __name__ == "__main__":
    main()
