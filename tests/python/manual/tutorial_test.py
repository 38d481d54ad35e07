"""Runs the tutorial's commands and compares their output with the page."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from lake import Node
from page_examples import Terminal, blocks

PAGE = "getting-started/tutorial"


@pytest.fixture
def directory(tmp_path: Path) -> Iterator[Path]:
    """Starts an empty node that `load` adopts, to leave the default ports to other tests."""
    node = Node(tmp_path)
    node.data = tmp_path / "lakewright-data"
    node.start()
    (node.data / "node.pid").write_text(str(node.process.pid))
    yield tmp_path
    node.kill()


def test_the_tutorial_shows_the_real_output(directory: Path) -> None:
    examples = Terminal(directory).check(PAGE)
    assert examples == len(blocks(PAGE, "sh")), "every sh block needs its output"
