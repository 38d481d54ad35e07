"""One node for each module, with a new tenant for each test."""

import itertools
from collections.abc import Iterator

import pytest
from embeddings import Meanings
from lake import Node

from .shop import Shop, settings

TENANTS = itertools.count(1)


@pytest.fixture(scope="module")
def meanings() -> Iterator[Meanings]:
    service = Meanings()
    yield service
    service.shutdown()


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory, meanings: Meanings) -> Iterator[Node]:
    directory = tmp_path_factory.mktemp("automation")
    node_settings = [*settings(directory), *meanings.settings, "webhooks.allow_private=true"]
    with Node(directory, node_settings) as node:
        yield node


@pytest.fixture
def shop(node: Node) -> Shop:
    return Shop(node, f"shop{next(TENANTS)}")
