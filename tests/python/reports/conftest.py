"""One node for the tests of reports."""

from collections.abc import Iterator

import pytest
from lake import Node

from .shop import Shop

SETTINGS = ["ingest.silver_commit_interval=100ms", "webhooks.allow_private=true"]


@pytest.fixture(scope="package")
def lake(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("reports"), SETTINGS) as node:
        yield node


@pytest.fixture(scope="module")
def shop(lake: Node) -> Shop:
    return Shop(lake)
