from collections.abc import Iterator

import pytest
from lake import Node

from .client import Client, connect


@pytest.fixture
def node(own_tenant: Node) -> Node:
    return own_tenant


@pytest.fixture
def client(node: Node) -> Iterator[Client]:
    with connect(node) as client:
        yield client
