"""The request budget of a cluster with default settings, and a bucket with Object Lock."""

import json
import random
import re
import time
from collections import Counter
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path

import pytest
from cluster import Cluster
from lake import Node, wait_until
from stores import Seaweed

from .actions import client, push, start_push_stream
from .meter import Call, Meter, listings

TABLE = "partner_central_opportunity"
# History tables are published once in this time.
MINUTES = 10


@pytest.fixture(scope="module")
def cluster(
    store: Seaweed, meter: Meter, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Cluster]:
    # The first weekly scrub would start after ten minutes, and count as part of a short workload.
    directory, storage = tmp_path_factory.mktemp("budget"), store.settings(meter.server_port)
    cluster = Cluster(directory, settings=["scrub.every=0s"], storage=storage)
    try:
        first = cluster.start().nodes[0]
        token = first.demo("acme")
        for node in cluster.nodes:
            node.token = token
        with meter.recording() as calls:
            start_push_stream(first, stream="opportunity")
            wait_until("the stream has started", lambda: listings(calls, "inbox"))
        settle(first)
        yield cluster
    finally:
        cluster.close()


def settle(node: Node) -> None:
    wait_until(
        "the marts are built",
        lambda: not any(m["stale"] and m["built_at"] for m in node.json("mart", "list")),
        600,
    )
    node.cli("table", "publish")


def purpose(call: Call) -> str:
    table = re.search(
        r"(?:source|entity|mart|type|table)=([a-z][^/]*(?:/_iceberg(?:/days)?)?)", call.target
    )
    other = re.search(r"node/((?:_lakewright/)?\w+)", call.target)
    match = table or other
    return f"{'LIST' if call.is_listing else 'PUT'} {match[1] if match else call.target}"


def test_an_idle_push_stream(cluster: Cluster, meter: Meter) -> None:
    with meter.recording() as calls:
        time.sleep(65)
    print("listings in 65 s:", listings(calls, "inbox"))
    assert 1 <= listings(calls, "inbox") <= 2


def test_a_cold_query(cluster: Cluster, meter: Meter) -> None:
    node = cluster.nodes[2]
    node.stop(60)
    node.start()
    cluster.ready(3)
    with meter.recording(rounds_of=f"/entity={TABLE}/") as calls:
        assert node.sql(
            f"SELECT lifecycle_stage, max(expected_revenue_usd) FROM {TABLE} GROUP BY 1"
        )
    print(sum(call.round > 0 for call in calls), "requests in", meter.rounds, "rounds")
    assert 1 <= meter.rounds <= 4


def test_one_changed_row_a_minute(cluster: Cluster, meter: Meter) -> None:
    first = cluster.nodes[0]
    rows = first.sql(
        f"SELECT payload_json FROM {TABLE} WHERE NOT is_closed "
        f"ORDER BY pc_opportunity_id LIMIT {MINUTES}"
    )
    started = time.monotonic()
    with meter.recording() as calls:
        for minute, (payload,) in enumerate(rows, 1):
            record = json.loads(payload)
            record["LastModifiedDate"] = datetime.now(UTC).isoformat()
            record["Project"]["ExpectedCustomerSpend"][0]["Amount"] = "7654321"
            # Two of the three nodes must notify the one that reads the stream.
            push(cluster.nodes[minute % 3], "acme", record)
            changed = f"SELECT count(*) = {minute} FROM {TABLE} WHERE payload_json LIKE '%7654321%'"
            wait_until("the row arrives", lambda query=changed: first.sql(query)[0][0], 40)
            time.sleep(max(0, started + 60 * minute - time.monotonic()))
    priced = Counter(purpose(call) for call in calls if call.has_write_price)
    print(f"{priced.total() / MINUTES} PUT and LIST a minute:", priced)
    print(sum(c.method == "GET" and not c.is_listing for c in calls) / MINUTES, "GET a minute")
    assert priced[f"PUT {TABLE}__changes/_iceberg"] and priced["PUT pipeline_mart/_iceberg"]
    assert priced.total() <= 45 * MINUTES, priced


def test_uploads_to_a_locked_bucket_have_checksums(
    store: Seaweed, meter: Meter, tmp_path: Path
) -> None:
    s3 = client(store)
    s3.create_bucket(Bucket="locked", ObjectLockEnabledForBucket=True)
    rule = {"DefaultRetention": {"Mode": "GOVERNANCE", "Days": 1}}
    s3.put_object_lock_configuration(
        Bucket="locked", ObjectLockConfiguration={"ObjectLockEnabled": "Enabled", "Rule": rule}
    )
    node = Node(tmp_path, [*store.settings(meter.server_port), "storage.url=s3://locked/node"])
    file = tmp_path / "noise.csv"
    file.write_text(
        "id,noise\n"
        + "".join(f"{n},x{random.Random(n).randbytes(10_000).hex()}\n" for n in range(1_000))
    )
    try:
        with meter.recording() as calls:
            node.start()
            node.token = node.tenant("acme")
            node.cli("load", str(file), timeout=600)
        assert node.sql("SELECT sum(length(noise)) FROM noise") == [(20_001_000,)]
    finally:
        node.kill()
    assert {call.has_checksum for call in calls if call.method == "PUT"} == {True}
    # When an upload is completed, AWS would compare the header with the whole object
    # (apache/arrow-rs-object-store#709).
    assert {c.has_checksum for c in calls if c.method == "POST" and "uploadId" in c.target} == {
        False
    }
