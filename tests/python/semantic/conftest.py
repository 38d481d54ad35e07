"""A node with the sample opportunities, shared by each module."""

from collections.abc import Iterator

import pytest
from lake import Node

from semantic import sample


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("semantic"), ["ingest.silver_commit_interval=200ms"]) as node:
        node.setup()
        sample.ingest(node, "solution", sample.SOLUTIONS)
        sample.ingest(node, "opportunity", list(map(sample.as_record, sample.opportunities())))
        yield node


@pytest.fixture(scope="module")
def tenant_id(node: Node) -> str:
    return node.sql("SELECT tenant_id FROM system.tenants")[0][0]
