"""Fixtures: one node per module, whose lake outlives its data directory."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from loading.loader import Loader

from .server import Server

pytest.register_assert_rewrite("transactions.loaded", "transactions.connected")


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("transactions")) as server:
        yield server


@pytest.fixture
def loader(node: Server, tmp_path: Path) -> Loader:
    return Loader(node, tmp_path)
