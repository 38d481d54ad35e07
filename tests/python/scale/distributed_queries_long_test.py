"""Three nodes return the same results as one, and survive or report the loss of a worker."""

import signal
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from adbc_driver_manager import Error
from analytics.tpc_suites import Suite, assert_same
from cluster import Cluster
from lake import Node, wait_until
from sql_compare.answers import same_rows
from sql_compare.constructs import CONSTRUCTS, STORAGE
from sql_compare.constructs.events import with_events
from sql_compare.dataset import Dataset
from sql_compare.each import instances
from sql_compare.generator import generated

from .query_cluster import Session, attempts, on_every_node, tasks, three_nodes

FAILURES = (Error, OSError, pa.ArrowException)
BY_KIND = "SELECT kind, count(*) FROM event GROUP BY 1"
# The result is far larger than all buffers between the workers and the client.
ENDLESS = "SELECT a.padding FROM event a JOIN event b ON a.event_id % 50 = b.event_id % 50"


@pytest.fixture(scope="module")
def data() -> Dataset:
    return with_events()


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory, data: Dataset) -> Iterator[Cluster]:
    with three_nodes(tmp_path_factory.mktemp("distributed")) as cluster:
        cluster.token = data.load_node(cluster.nodes[0])
        yield cluster


@pytest.fixture
def local(cluster: Cluster) -> Iterator[Session]:
    with Session(cluster.nodes[0], cluster.token, "never") as session:
        yield session


@pytest.fixture
def worker(cluster: Cluster, forced: Session) -> Iterator[Node]:
    """A node that is restarted with its original settings after the test."""
    node = cluster.nodes[2]
    settings = list(node.settings)
    yield node
    node.settings = settings
    restart(cluster, node, forced)


def restart(cluster: Cluster, node: Node, forced: Session) -> None:
    node.kill()
    node.start()
    cluster.ready(3)
    wait_until("all nodes run tasks", lambda: forced.rows(BY_KIND) and all(tasks(cluster)), 60)


def differences(local: Session, forced: Session, queries: list[tuple[str, bool]]) -> list[str]:
    mismatches = []
    for sql, is_ordered in queries:
        try:
            want = local.rows(sql)
        except FAILURES:
            continue
        try:
            if not same_rows(got := forced.rows(sql), want, is_ordered):
                mismatches.append(f"{sql}\n  three nodes: {got!s:.300}\n  one node: {want!s:.300}")
        except FAILURES as error:
            mismatches.append(f"{sql}\n  {error}")
    return mismatches


def test_generated_queries(cluster: Cluster, local: Session, forced: Session) -> None:
    # Some queries are invalid or read no table.
    queries = [generated(46, number) for number in range(1_200)]
    before = attempts(cluster, "started")
    with on_every_node(cluster):
        mismatches = differences(local, forced, [(str(sql), ordered) for sql, ordered in queries])
        assert not mismatches, "\n".join(mismatches)
    assert attempts(cluster, "started") - before >= 1_000


def test_difficult_constructs(cluster: Cluster, local: Session, forced: Session) -> None:
    queries = [query for forms in (*CONSTRUCTS.values(), STORAGE) for query in instances(forms)]
    before = attempts(cluster, "started")
    with on_every_node(cluster):
        mismatches = differences(local, forced, queries)
        assert not mismatches, "\n".join(mismatches)
    assert attempts(cluster, "started") - before >= len(queries) / 2


def with_history(suite: Suite) -> Dataset:
    """Loads each table in three parts, which also correct and delete wrong rows of the first."""
    kinds = {"int32": "int", "int64": "int", "string": "text", "date32[day]": "date"}
    data = Dataset("tpch", {}, {}, {})
    for name, file in suite.files.items():
        table = pq.read_table(file)
        columns = {field.name: kinds.get(str(field.type), "num(15,2)") for field in table.schema}
        final = [{**row, "id": n, "version": 2} for n, row in enumerate(table.to_pylist(), 1)]
        wrong = [{**final[0], "id": row["id"], "version": 1} for row in final[1::30]]
        extra = [{**row, "id": -row["id"]} for row in final[::30]]
        deletes = [{"id": row["id"], "version": 3, "operation": "delete"} for row in extra]
        data.columns[name] = {"id": "int", **columns}
        data.rows[name] = [tuple(row[column] for column in data.columns[name]) for row in final]
        data.files[name] = [final[::3] + wrong + extra, final[1::3], final[2::3] + deletes]
    return data


def test_tpch(cluster: Cluster, tmp_path: Path) -> None:
    suite, node = Suite("tpch", 0.005, tmp_path), cluster.nodes[0]
    token = with_history(suite).load_node(node)
    with Session(node, token, "always") as forced, Session(node, token, "never") as local:
        deleted = "SELECT sum(deleted_rows) FROM system.files WHERE \"table\" = 'lineitem'"
        assert local.rows(deleted)[0][0] > 0
        assert len(suite.queries) == 22
        for sql in suite.queries.values():
            with on_every_node(cluster):
                result = forced.table(sql)
            assert result.equals(local.table(sql)), sql
            assert_same(result, suite.db.execute(sql).to_arrow_table())


def test_a_large_mart_is_distributed(cluster: Cluster, data: Dataset, local: Session) -> None:
    # Repeated scans reach the size at which a query uses three nodes by default.
    scans = " UNION ALL ".join(["SELECT kind FROM event"] * 90)
    sql = f"SELECT kind, count(*) AS n FROM ({scans}) t GROUP BY 1"
    with on_every_node(cluster):
        cluster.nodes[0].cli("sql", f"CREATE MATERIALIZED VIEW kinds AS {sql}", token=cluster.token)
    stored = dict(local.rows("SELECT kind, n FROM kinds"))
    cluster.nodes[0].cli("sql", "DROP MATERIALIZED VIEW kinds", token=cluster.token)
    assert stored == Counter(row[2] for row in data.rows["event"] * 90)


def test_an_error_on_a_worker_keeps_its_message(local: Session, forced: Session) -> None:
    for session in (local, forced):
        with pytest.raises(FAILURES, match="out of range.*InvalidArgument"):
            session.rows("SELECT max(event_id * 9223372036854775807) FROM event")


def test_a_worker_applies_its_tenant_budget(
    cluster: Cluster, forced: Session, worker: Node
) -> None:
    # The shuffle spreads a few rows, each of which exceeds the reduced budget.
    rows = "SELECT DISTINCT event_id, kind FROM event WHERE event_id < 11"
    sql = f"SELECT sum(octet_length(repeat(kind, 17000000))) FROM ({rows}) t"
    with on_every_node(cluster):
        want = forced.rows(sql)
    worker.settings.append("flight.query_memory_bytes=16MiB")
    restart(cluster, worker, forced)
    with pytest.raises(FAILURES, match="ResourceExhausted"):
        forced.rows(f"EXPLAIN ANALYZE {sql}")
    # An ordinary query falls back to the coordinator, which has enough memory.
    assert forced.rows(sql) == want


@pytest.mark.parametrize("fault", ["SIGKILL", "SIGSTOP"])
def test_a_worker_lost_before_the_first_row(
    cluster: Cluster, data: Dataset, forced: Session, worker: Node, fault: str
) -> None:
    before = attempts(cluster, "retried")
    worker.process.send_signal(signal.Signals[fault])
    assert dict(forced.rows(BY_KIND)) == Counter(row[2] for row in data.rows["event"])
    assert attempts(cluster, "retried") > before


def test_a_worker_lost_after_the_first_row(forced: Session, worker: Node) -> None:
    with forced.stream(ENDLESS) as reader:
        assert reader.read_next_batch().num_rows
        worker.kill()
        with pytest.raises(FAILURES, match="Unavailable"):
            for _ in reader:
                pass
