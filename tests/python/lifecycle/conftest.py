"""A node per test, because each moves its clock."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from aging import AgingNode


@pytest.fixture
def aging(tmp_path: Path) -> Iterator[AgingNode]:
    node = AgingNode(tmp_path)
    yield node
    node.kill()
