"""Fixtures: one node per module, and a directory of files per test."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from lake import Node

from .loader import Loader


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    settings = [
        "ingest.commit_interval=100ms",
        "ingest.silver_commit_interval=100ms",
        # The log shows which batches skip JSON parsing.
        "log.filter=info,lakewright_actors::pipeline=debug",
    ]
    with Node(tmp_path_factory.mktemp("loading"), settings=settings) as started:
        started.token = started.tenant("acme")
        yield started


@pytest.fixture
def loader(node: Node, tmp_path: Path) -> Loader:
    return Loader(node, tmp_path)
