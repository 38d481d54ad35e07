"""Fixtures: one node per module, and a tenant per test."""

from collections.abc import Iterator

import pytest
from lake import Node

from .shop import SETTINGS, Shop


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("altering"), settings=SETTINGS) as started:
        yield started


@pytest.fixture
def shop(node: Node) -> Shop:
    return Shop(node)
