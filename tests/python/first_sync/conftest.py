"""One first sync for all suites of this folder, which must not change its tenant.

With LAKEWRIGHT_SYNCED=DIRECTORY, they read the node of a running `make demo` instead.
"""

import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from lake import Node
from synced_seller import Business, Synced, World, started


@pytest.fixture(scope="session")
def world(tmp_path_factory: pytest.TempPathFactory) -> Iterator[World]:
    with started(tmp_path_factory.mktemp("first-sync")) as world:
        yield world


@pytest.fixture(scope="session")
def synced(request: pytest.FixtureRequest) -> Synced:
    if directory := os.environ.get("LAKEWRIGHT_SYNCED"):
        node, token = Node(directory), Path(directory, "token").read_text().strip()
        seller = Synced(Business(node.sql("SELECT current_date", token)[0][0]), node, token)
    else:
        world = request.getfixturevalue("world")
        seller = world.tenant("acme")
        seller.connect(world.aws)
    seller.build()
    seller.node.token = seller.token
    return seller


@pytest.fixture(scope="session")
def rated(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Synced]:
    """The same seller with exchange rates, for the long tests of totals over all currencies."""
    with started(tmp_path_factory.mktemp("rated")) as world:
        seller = world.tenant("acme")
        seller.add_rates()
        seller.connect(world.aws)
        seller.build()
        seller.node.token = seller.token
        yield seller
