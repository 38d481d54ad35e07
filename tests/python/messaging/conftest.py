"""One node per module and one tenant per test."""

from collections.abc import Iterator

import pytest
from lake import Node

from messaging.consumer import Consumer


@pytest.fixture(scope="module")
def node(shared_node: Node) -> Node:
    return shared_node


@pytest.fixture
def consumer(node: Node) -> Iterator[Consumer]:
    yield Consumer(node)
    node.cli("connector", "pause", "events", check=False)
