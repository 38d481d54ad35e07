"""One node for the tests of configuration files, and a server that receives its webhooks."""

from collections.abc import Iterator

import pytest
from automation.receiver import receiver
from lake import Node

from .tenant import Tenant

SETTINGS = [
    "ingest.silver_commit_interval=100ms",
    "webhooks.allow_private=true",
    "sources.private_endpoints=true",
]


@pytest.fixture(scope="package")
def lake(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("configuration"), SETTINGS) as node:
        yield node


@pytest.fixture
def tenant(lake: Node) -> Tenant:
    return Tenant(lake)


@pytest.fixture(scope="package")
def hooks() -> Iterator[str]:
    with receiver() as (url, _):
        yield url
