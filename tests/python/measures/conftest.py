"""One lake for all tests of this package."""

from collections.abc import Iterator

import pytest
from lake import Node

from measures.shop import Shop


@pytest.fixture(scope="package")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    with Node(tmp_path_factory.mktemp("measures"), ["ingest.silver_commit_interval=100ms"]) as node:
        node.token = node.tenant("acme")
        with node.connect() as connection:
            yield Shop(node, connection)
