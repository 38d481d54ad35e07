"""Pushed requests in a bucket are read once and in order, wherever the node dies."""

import json
from collections.abc import Iterator
from contextlib import suppress
from itertools import count

import pytest
import requests
from iceberg_tables.scenario import Sales
from lake import Node, wait_until
from stores import Seaweed

from .actions import push, start_push_stream

PAYLOADS = "SELECT payload FROM bronze.push_sale ORDER BY _offset"


@pytest.fixture(scope="module")
def node(store: Seaweed, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    intervals = ["ingest.commit_interval=100ms", "ingest.silver_commit_interval=100ms"]
    with Node(tmp_path_factory.mktemp("crashes"), [*store.settings(), *intervals]) as node:
        yield node


@pytest.mark.parametrize(
    "point",
    ["bronze.file.written", "bronze.commit.after", "silver.files.written", "silver.commit.after"],
)
def test_acknowledged_requests_survive_a_crash(node: Node, store: Seaweed, point: str) -> None:
    tenant = point.replace(".", "")
    node.token = Sales(node, tenant, marts=False).token
    start_push_stream(node, stream="sale", poll_seconds=0.1)
    node.kill()
    # By the fourth commit, the reader takes requests by name instead of from a listing.
    node.start(crash_at=f"{point}:4")
    keys = count(1)
    acknowledged: list[int] = []

    def send() -> None:
        key = next(keys)
        push(node, tenant, {"id": key, "version": 1})
        acknowledged.append(key)

    def has_died() -> bool:
        with suppress(requests.ConnectionError, requests.exceptions.ChunkedEncodingError):
            send()
        return not node.alive()

    wait_until(f"the node passes {point}", has_died, 60)
    node.start()
    for _ in range(3):
        send()
    newest = [(acknowledged[-1],)]
    wait_until("the last row arrives", lambda: node.sql("SELECT max(id) FROM sale") == newest)

    # A request whose answer was lost may have been stored.
    stored = [json.loads(payload)["id"] for (payload,) in node.sql(PAYLOADS)]
    assert stored == sorted(set(stored))
    assert set(acknowledged) <= set(stored)
    assert [key for (key,) in node.sql("SELECT id FROM sale ORDER BY id")] == stored
    wait_until("the inbox is empty", lambda: not store.objects("node", "inbox"))
    assert store.objects("node", "bundles")
    node.cli("table", "verify", "silver.sale", "--from-bronze")
