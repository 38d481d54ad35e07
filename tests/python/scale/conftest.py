"""Fixtures for the modules that define a `cluster`."""

from collections.abc import Iterator

import pytest
from cluster import Cluster

from .query_cluster import Session


@pytest.fixture
def forced(cluster: Cluster) -> Iterator[Session]:
    with Session(cluster.nodes[0], cluster.token, "always") as session:
        yield session
