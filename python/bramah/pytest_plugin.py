"""The fixture `bramah_cell`. pytest loads this module by itself when the package is installed."""
import os
from collections.abc import Iterator

import pytest

from bramah.testing import Cell


@pytest.fixture
def bramah_cell(monkeypatch: pytest.MonkeyPatch) -> Iterator[Cell]:
    """A new cell of three replicas. Sessions without endpoints, and `bramah` commands, use it during the test."""
    with Cell() as cell:
        for name in [name for name in os.environ if name.startswith("BRAMAH_")]:
            monkeypatch.delenv(name)
        for name, value in cell.environment.items():
            monkeypatch.setenv(name, value)
        yield cell
