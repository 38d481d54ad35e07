"""SeaweedFS behind a proxy that records requests."""

from collections.abc import Iterator

import pytest
from stores import Seaweed

from .meter import Meter


@pytest.fixture(scope="module")
def store(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Seaweed]:
    server = Seaweed(tmp_path_factory.mktemp("weed"))
    try:
        yield server.start()
    finally:
        server.stop()


@pytest.fixture(scope="module")
def meter(store: Seaweed) -> Iterator[Meter]:
    with Meter(store.port) as proxy:
        yield proxy
        proxy.shutdown()
