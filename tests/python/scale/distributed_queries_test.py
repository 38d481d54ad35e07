"""Queries on three nodes, over a table with updated and deleted rows."""

from collections import Counter
from collections.abc import Iterator
from zoneinfo import ZoneInfo

import grpc
import psycopg
import pytest
from cluster import Cluster
from sql_compare.dataset import Dataset
from sql_compare.tables import COLUMNS, records, rows

from .query_cluster import Session, on_every_node, tasks, three_nodes

SALES = [dict(zip(COLUMNS["sale"], row, strict=True)) for row in rows("sale")]
BY_STATUS = "SELECT status, count(*) FROM sale GROUP BY 1"
STATUSES = Counter(sale["status"] for sale in SALES)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    data = Dataset(
        "shop", {"sale": COLUMNS["sale"]}, {"sale": rows("sale")}, {"sale": records("sale")}
    )
    with three_nodes(tmp_path_factory.mktemp("distributed")) as cluster:
        cluster.token = data.load_node(cluster.nodes[0])
        yield cluster


def test_workers_skip_deleted_rows(cluster: Cluster, forced: Session) -> None:
    assert forced.rows("SELECT sum(deleted_rows) FROM system.files")[0][0] > 0
    with on_every_node(cluster):
        assert dict(forced.rows(BY_STATUS)) == STATUSES


def test_a_join_on_a_computed_nullable_key(cluster: Cluster, forced: Session) -> None:
    sql = "SELECT count(*) FROM sale a JOIN sale b ON a.qty + 1 IS NOT DISTINCT FROM b.qty + 1"
    with on_every_node(cluster):
        assert forced.rows(sql) == [[sum(a["qty"] == b["qty"] for a in SALES for b in SALES)]]


def test_workers_use_the_session_time_zone(cluster: Cluster, forced: Session) -> None:
    zone = ZoneInfo("America/New_York")
    forced.rows(f"SET timezone = '{zone}'")
    days = Counter(s["sold_at"] and str(s["sold_at"].astimezone(zone).date()) for s in SALES)
    sql = "SELECT sold_at::date::text, count(*) FROM sale GROUP BY 1"
    with on_every_node(cluster):
        assert dict(forced.rows(sql)) == days


def test_any_node_coordinates_for_a_postgres_client(cluster: Cluster) -> None:
    with psycopg.connect(**cluster.nodes[2].postgres(cluster.token), autocommit=True) as client:
        client.execute("SET fresh = true")
        client.execute("SET distributed_queries = always")
        with on_every_node(cluster):
            assert dict(client.execute(BY_STATUS).fetchall()) == STATUSES


def test_the_cli_sets_the_option(cluster: Cluster) -> None:
    with on_every_node(cluster):
        cluster.nodes[0].cli("sql", "--set", "distributed_queries=always", BY_STATUS)


def test_a_small_query_stays_local(cluster: Cluster) -> None:
    before = tasks(cluster)
    assert dict(cluster.nodes[0].sql(BY_STATUS)) == STATUSES
    assert "Stage" not in str(cluster.nodes[0].sql(f"EXPLAIN {BY_STATUS}"))
    assert tasks(cluster) == before


def test_explain_shows_the_stages(forced: Session) -> None:
    plans = dict(forced.rows(f"EXPLAIN {BY_STATUS}"))
    assert plans["distribution"] == "runs on 3 nodes"
    assert "Stage 1" in plans["distributed_plan"]
    analyzed = str(forced.rows(f"EXPLAIN ANALYZE {BY_STATUS}"))
    assert "output_rows" in analyzed.partition("Stage 1")[2]


def test_only_members_reach_the_worker_service(cluster: Cluster) -> None:
    def status(channel: grpc.Channel) -> grpc.StatusCode:
        call = channel.unary_unary("/worker.WorkerService/GetWorkerInfo")
        with channel, pytest.raises(grpc.RpcError) as refusal:
            call(b"", timeout=30, metadata=[("authorization", f"Bearer {cluster.admin()}")])
        return refusal.value.code()

    def with_tls(*files: str) -> grpc.Channel:
        pems = [(cluster.dir / "certs" / file).read_bytes() for file in files]
        return grpc.secure_channel(cluster.addresses[1], grpc.ssl_channel_credentials(*pems))

    for listener in ("admin", "flight"):
        channel = grpc.insecure_channel(cluster.nodes[0].addresses()[listener])
        assert status(channel) == grpc.StatusCode.UNIMPLEMENTED
    assert status(grpc.insecure_channel(cluster.addresses[1])) == grpc.StatusCode.UNAVAILABLE
    assert status(with_tls("ca.pem")) == grpc.StatusCode.UNAVAILABLE
    # A certificate is not enough without the cluster key.
    assert status(with_tls("ca.pem", "node-2.key", "node-2.pem")) == grpc.StatusCode.UNAUTHENTICATED


def test_workers_read_a_renamed_column(cluster: Cluster, forced: Session) -> None:
    node, path = cluster.nodes[0], cluster.nodes[0].dir / "renamed.csv"
    path.write_text("id,n\n" + "".join(f"{i},{i % 3}\n" for i in range(300)))
    node.cli("load", str(path), "--key", "id", token=cluster.token)
    node.cli("table", "rename-column", "renamed", "n", "kind", "--yes", token=cluster.token)
    with on_every_node(cluster):
        rows = forced.rows("SELECT kind, count(*) FROM renamed WHERE kind > 0 GROUP BY 1")
    assert dict(rows) == {1: 100, 2: 100}
