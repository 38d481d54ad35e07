"""Syncs and fresh queries with lookups, indexes, deadlines, transactions and several nodes."""

import base64
import hmac
import json
import subprocess
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import psycopg
import pytest
from cluster import Cluster
from embeddings import Meanings
from lake import ROOT, Node, wait_until

from .receiver import receiver
from .shop import Shop, settings, states

SEARCH = "search: [{name: notes, table: orders, text: [note], model: meanings}]"
TOTAL = "SELECT total FROM overall"


def test_a_sync_waits_for_lookups_into_its_tables(shop: Shop) -> None:
    shop.node.cli("sync", "erp")
    shop.move("south")
    result = shop.node.json("sync", "erp", "--stream", "buyers")
    assert list(states(result["tables"])) == ["silver.buyers", "silver.orders"]
    assert shop.node.sql("SELECT region, total FROM by_region") == [("south", 10)]


def test_a_sync_refuses_an_unknown_stream(shop: Shop) -> None:
    done = shop.node.cli("sync", "erp", "--stream", "order", check=False)
    assert done.returncode == 1 and 'no stream "order"' in done.stderr
    assert shop.node.json("run", "list") == []


def test_a_sync_waits_for_an_index_and_its_vectors(node: Node, meanings: Meanings) -> None:
    shop = Shop(node, "indexed", SEARCH)
    for note in ("storm", "cars"):
        shop.order(10, note=note)
        assert states(node.json("sync", "erp")["indexes"]) == {"platinum.notes": "succeeded"}
        assert any(note in text for text in meanings.texts)
        assert node.sql("SELECT count(*) FROM system.indexes WHERE stale") == [(0,)]
    meanings.fails.add("meanings")
    shop.order(10, note="cash")
    assert states(shop.failed_sync("--timeout", "100s")["indexes"]) == {"platinum.notes": "failed"}


def test_a_timeout_or_a_cancelled_run_fails_the_sync(shop: Shop) -> None:
    (shop.folder / "orders.hold").touch()
    result = shop.failed_sync("--stream", "orders", "--timeout", "5s")
    assert "waiting for stream orders" in result["error"]
    (run,) = result["streams"][0]["runs"]
    shop.node.cli("run", "cancel", run["id"])
    with shop.launch("sync", "erp") as sync:
        runs = wait_until(
            "the sync reads the orders",
            lambda: [
                run["id"]
                for run in shop.node.json("run", "list", "--status", "running")
                if run["entity"] == "orders"
            ],
        )
        shop.node.cli("run", "cancel", *runs)
        result = json.loads(sync.communicate(timeout=120)[0])
    shop.release()
    assert sync.returncode == 1 and "was cancelled" in result["error"]
    assert states(result["streams"]) == {"buyers": "succeeded", "orders": "failed"}


def test_a_retry_waits_for_the_runs_of_its_first_attempt(shop: Shop) -> None:
    request = {"connector": "erp", "streams": ["orders"], "request_id": str(uuid.uuid4())}

    def call(timeout: str) -> subprocess.CompletedProcess[str]:
        options = ["-plaintext", "-H", f"authorization: Bearer {shop.node.token}"]
        options += ["-d", json.dumps(request | {"timeout": timeout})]
        target = [shop.node.addresses()["admin"], "lakewright.admin.v1.Admin/SyncConnector"]
        command = [str(ROOT / ".venv/bin/grpcurl"), *options, *target]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    (shop.folder / "orders.hold").touch()
    assert "ResourceExhausted" in call("5s").stderr
    shop.release()
    assert call("120s").returncode == 0
    assert len(shop.node.json("run", "list")) == 1 and shop.node.sql(TOTAL) == [(10,)]


def test_follow_reads_a_busy_stream_after_its_run(shop: Shop) -> None:
    earlier = shop.hold()
    shop.order(10, 20)
    with shop.launch("run", "start", "erp", "--follow") as follow:
        assert follow.stderr and any(earlier in line for line in follow.stderr)
        shop.release()
        runs = json.loads(follow.communicate(timeout=120)[0])
    assert follow.returncode == 0 and {run["entity"] for run in runs} == {"orders", "buyers"}
    assert shop.node.sql("SELECT sum(amount) FROM orders") == [(30,)]


def test_a_streaming_run_is_joined_with_a_notice(shop: Shop) -> None:
    (folder := shop.folder / "files").mkdir()
    (folder / "1.csv").write_text("id,buyer,amount\n7,1,50\n")
    config = json.dumps({"url": str(folder), "stream": "orders", "settle_ms": 0})
    shop.node.cli("connector", "create", "--name", "live", "--kind", "files", "--config", config)
    (run,) = shop.node.json("run", "start", "live", "--mode", "streaming")
    wait_until("the file is read", lambda: shop.node.json("run", "show", run["id"])["read"])
    done = shop.node.cli("sync", "live")
    assert json.loads(done.stdout)["streams"][0]["is_streaming"] and run["id"] in done.stderr
    assert shop.node.sql(TOTAL) == [(50,)]
    assert "still reading" in shop.node.cli("run", "start", "live", "-f", check=False).stderr
    shop.node.cli("run", "cancel", run["id"])


def test_fresh_reaches_marts_through_views_and_parameters(shop: Shop) -> None:
    shop.node.cli("sync", "erp")
    shop.node.cli("sql", f"CREATE VIEW summary AS {TOTAL}")
    with shop.node.connect() as flight, flight.cursor() as cursor:
        cursor.execute("SET fresh = true")
        shop.read(10, 20)
        cursor.execute("SELECT total FROM summary WHERE current_date + ? > current_date", (1,))
        assert cursor.fetchall() == [(30,)]


def test_fresh_in_transactions(shop: Shop) -> None:
    with psycopg.connect(**shop.node.postgres(options="-c fresh=on"), autocommit=True) as session:
        for amount, begin in enumerate(["BEGIN ISOLATION LEVEL REPEATABLE READ", "BEGIN"], 1):
            session.execute("COMMIT")
            session.execute(begin)
            shop.read(amount)
            assert session.execute(f"{TOTAL} WHERE total > %s", (0,)).fetchall() == [(amount,)]
        shop.read(100)
        assert session.execute(TOTAL).fetchall() == [(100,)]
        session.execute("COMMIT")
        session.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        shop.read(200)
        session.execute("SELECT 1 FROM orders")
        with pytest.raises(psycopg.Error, match="transaction's snapshot"):
            session.execute(TOTAL)


def test_concurrent_syncs_through_every_node(tmp_path: Path) -> None:
    with closing(Cluster(tmp_path, settings=settings(tmp_path))) as cluster:
        shop = Shop(cluster.start().nodes[0], "shop")

        def sync_and_read(node: Node) -> list[tuple[int]]:
            node.cli("sync", "erp", token=shop.node.token)
            return list(node.sql(TOTAL, shop.node.token))

        for amount in (10, 20, 30):
            shop.order(amount)
            with ThreadPoolExecutor() as pool:
                assert list(pool.map(sync_and_read, cluster.nodes)) == [[(amount,)]] * 3
        for amount, node in enumerate(cluster.nodes, 1):
            shop.read(amount)
            rows = node.json("sql", "--set", "fresh=true", TOTAL, token=shop.node.token)
            assert [int(row["total"]) for row in rows] == [amount]


def test_a_stopping_node_fails_the_sync_and_the_next_one_succeeds(tmp_path: Path) -> None:
    with Node(tmp_path, settings(tmp_path)) as node:
        shop = Shop(node, "shop")
        shop.hold()
        with shop.launch("sync", "erp") as sync:
            node.stop(60)
            assert sync.wait(60) == 1
        shop.release()
        node.start()
        node.cli("sync", "erp")
        assert node.sql(TOTAL) == [(10,)]


def test_the_secrets_of_a_webhook_are_replaced(node: Node, tmp_path: Path) -> None:
    node.token, key, file = node.tenant("secrets"), bytes(range(32)), tmp_path / "secret"
    with receiver() as (url, received), receiver() as (other, events):
        node.cli("webhook", "create", "ops", url)
        file.write_text("whsec_c2hvcnQ=")
        rotate = ("webhook", "update", "ops", "--signing-secret-file", str(file))
        assert "24 to 64 bytes" in node.cli(*rotate, check=False).stderr
        file.write_text(f"whsec_{base64.b64encode(key).decode()}")
        node.cli(*rotate)
        node.cli("webhook", "test", "ops")
        (alert,) = wait_until("the alert arrives", lambda: received)
        signed = "{webhook-id}.{webhook-timestamp}.".format_map(alert.headers).encode() + alert.body
        signature = base64.b64encode(hmac.digest(key, signed, "sha256")).decode()
        assert alert.headers["webhook-signature"] == f"v1,{signature}"

        file.write_text("sesame")
        update, with_key = ("webhook", "update", "ops", "--url"), f"--api-key-file={file}"
        node.cli(*update, url, "--format=openlineage", with_key)
        assert "API key again" in node.cli(*update, other, check=False).stderr
        node.cli(*update, other, with_key)
        node.cli("webhook", "test", "ops")
        event = wait_until("the event arrives", lambda: events)[0]
        assert event.headers["authorization"] == "Bearer sesame"
