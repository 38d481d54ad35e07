"""One node, with a tenant for each module."""

from collections.abc import Iterator

import pytest
from dbt_projects.project import Tenant
from lake import Node


@pytest.fixture(scope="package")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    settings = ["ingest.silver_commit_interval=100ms", "node.pause_busy_tenants=false"]
    with Node(tmp_path_factory.mktemp("listeners"), settings) as node:
        yield node


@pytest.fixture(scope="module")
def tenant(node: Node) -> Tenant:
    return Tenant(node)
