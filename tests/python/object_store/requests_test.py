"""The requests that single operations send to S3."""

import time
from collections.abc import Iterator

import pytest
from iceberg_catalogs.clients import FAST
from iceberg_tables.clickhouse import clickhouse
from iceberg_tables.readers import ON_REQUEST
from iceberg_tables.scenario import Sales
from lake import Node, wait_until
from stores import KEY, SECRET, Seaweed

from .actions import push, start_push_stream
from .meter import Meter, listings


@pytest.fixture(scope="module")
def node(store: Seaweed, meter: Meter, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    meter.denied = {"versioning"}
    node = Node(
        tmp_path_factory.mktemp("requests"), [*store.settings(meter.server_port), *FAST, ON_REQUEST]
    )
    try:
        node.start()
        yield node
    finally:
        node.kill()


@pytest.fixture(scope="module")
def sales(node: Node) -> Sales:
    tenant = Sales(node, marts=False)
    node.token = tenant.token
    tenant.send(range(40))
    for first in range(40, 140, 20):
        tenant.send(range(first - 1, first + 20))
    return tenant


def test_a_denied_versioning_check_is_reported(node: Node) -> None:
    assert "cannot check the versioning of bucket lake (AccessDenied)" in node.logged()


def test_a_node_does_not_fetch_the_small_files_that_it_has_written(
    sales: Sales, meter: Meter
) -> None:
    with meter.recording() as calls:
        sales.send(range(138, 140))
        assert sales.query("SELECT sum(id) AS n FROM sale") == [{"n": sum(range(140))}]
    files = [call for call in calls if "/entity=sale/" in call.target]
    written = {call.target for call in files if call.method == "PUT"}
    assert len(written) >= 3
    assert not written & {call.target for call in files if call.method == "GET"}


def test_a_cold_query_fetches_each_small_file_once_and_concurrently(
    sales: Sales, meter: Meter
) -> None:
    sales.node.stop()
    sales.node.start()
    with meter.recording(rounds_of="/entity=sale/") as calls:
        assert sales.query("SELECT sum(id) AS n FROM sale") == [{"n": sum(range(140))}]
    fetched = [call.target for call in calls if call.round and "/_index/" not in call.target]
    assert len(fetched) == len(set(fetched)) > 8
    assert meter.rounds <= 2
    with meter.recording() as calls:
        assert len(sales.query("SELECT note FROM sale")) == 140
    assert not {call.target for call in calls} & set(fetched)


def test_clickhouse_reads_the_printed_path(sales: Sales, store: Seaweed, meter: Meter) -> None:
    with meter.recording() as calls:
        state = sales.publish("silver.sale")["silver.sale"]
    assert {call.has_checksum for call in calls if call.method == "PUT"} == {True}
    url = state["path"].replace("s3:/", f"http://127.0.0.1:{store.port}")
    # A catalog gives it the table's root and the metadata file.
    root, file = url.removesuffix("_iceberg"), state["metadata_location"].split("/entity=sale/")[1]
    answers = clickhouse(
        sales.node.dir,
        f"SELECT id FROM icebergS3('{url}', '{KEY}', '{SECRET}')",
        f"SELECT id FROM icebergS3('{root}', '{KEY}', '{SECRET}', "
        f"SETTINGS iceberg_metadata_file_path = '{file}')",
    )
    assert answers == [list(range(140))] * 2


def test_a_small_change_is_published_with_six_puts(sales: Sales, meter: Meter) -> None:
    sales.cli("table", "compact", "silver.sale")
    sales.publish("silver.sale")
    sales.send([0])
    with meter.recording() as calls:
        sales.publish("silver.sale")
    sale_calls = [call for call in calls if "/entity=sale/" in call.target]
    assert not listings(sale_calls, "")
    fetched = [call.target for call in sale_calls if call.method == "GET"]
    assert all("/_iceberg/metadata/" in key for key in fetched), fetched
    manifests = {key for key in fetched if not key.endswith((".metadata.json", ".list.avro"))}
    # One file ID in 64 ends a group, so the row's two versions can be in two pairs of manifests.
    assert len(manifests) <= 4 and len(fetched) <= 2 + len(manifests), fetched
    assert 4 <= sum(call.has_write_price for call in sale_calls) <= 4 + max(2, len(manifests))


def test_a_push_stream_is_listed_only_for_requests_with_keys(node: Node, meter: Meter) -> None:
    node.token = Sales(node, "pushed", marts=False).token
    with meter.recording() as calls:
        start_push_stream(node, stream="sale", poll_seconds=0.1)
        wait_until("the reader starts", lambda: listings(calls, "inbox"))
        time.sleep(1.5)
        assert listings(calls, "inbox") <= 2

    def send(key: int, **headers: str) -> None:
        push(node, "pushed", {"id": key, "version": 1}, **headers)
        wait_until("the row arrives", lambda: node.sql("SELECT max(id) FROM sale") == [(key,)])

    # The first request measures the backlog.
    send(1)
    with meter.recording() as calls:
        send(2)
        send(3)
    assert not listings(calls, "inbox")
    send(4, **{"idempotency-key": "four"})
    send(5)
    assert node.sql("SELECT count(*) FROM bronze.push_sale") == [(5,)]
