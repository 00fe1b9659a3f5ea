"""The package agrees with bramah/c.h, and the examples of the manual work and pass the type checker."""
import ctypes
import pathlib
import re
import subprocess
import sys

import bramah
import pytest
from bramah import _native

ROOT = pathlib.Path(__file__).parents[2]
HEADER = re.sub("//.*", "", (ROOT / "bramah/c.h").read_text())
EXAMPLES = [example for page in ["README.md", "docs/python.md"]
            for example in re.findall("```python\n(.*?)```", (ROOT / page).read_text(), re.DOTALL)]


def test_constants_have_the_numbers_of_the_header():
    declared = {name: int(number) for name, number in re.findall(r"BRAMAH_(\w+) = (-?\d+)", HEADER)}
    ours = {name: value for name, value in vars(_native).items() if name in declared}
    ours |= {f"FIELD_{name.upper()}": number for name, number in _native.FIELDS.items()} | _native.Code.__members__
    assert ours == {name: number for name, number in declared.items() if name in ours or re.match("FIELD|STEP|FOLLOW", name)}


@pytest.mark.parametrize("name, struct", [("options", _native.Options), ("lock_options", _native.LockOptions),
                                          ("write_options", _native.WriteOptions), ("step", _native.Step),
                                          ("tree_acl", _native.TreeAcl)])
def test_structs_have_the_fields_of_the_header(name, struct):
    fields = re.findall(r"(\w+);", re.search(r"struct bramah_%s {(.*?)}" % name, HEADER, re.DOTALL)[1])
    assert [field[0] for field in struct._fields_] == fields
    assert ctypes.sizeof(struct) == 8 * len(fields)


@pytest.mark.parametrize("example", EXAMPLES, ids=range(len(EXAMPLES)))
def test_an_example_runs(session, tmp_path, example):
    (tmp_path / "example.py").write_text(example)
    runner = ["-m", "pytest"] if "def test_" in example else []
    subprocess.run([sys.executable, *runner, "example.py"], cwd=tmp_path, check=True, timeout=300)


def test_the_examples_pass_the_type_checker_and_a_wrong_type_does_not(tmp_path):
    wrong = "import bramah\nbramah.Session().write('/ls/local/f', 'text')\n"
    for number, example in enumerate([wrong, *(example for example in EXAMPLES if "hypothesis" not in example)]):
        (tmp_path / f"example{number}.py").write_text(example)
    said = subprocess.run([sys.executable, "-m", "mypy", "--strict", "."], cwd=tmp_path, capture_output=True, text=True).stdout
    assert re.findall(r"^(\S+) error", said, re.MULTILINE) == ["example0.py:2:"], said


def test_the_package_has_the_version_of_the_program():
    printed = subprocess.run(["bramah", "--version"], capture_output=True, text=True).stdout.split()[1]
    assert bramah.__version__ == printed.partition("+")[0]
