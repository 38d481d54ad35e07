"""Source outages, graceful shutdown and a node without a leader."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import psycopg
import pytest
from cluster import Cluster
from lake import INGEST_PACK, Node, generate, run_id, wait_until
from probes import alerts, expect_state, get

ROWS = 100_000
# Exceeds the buffers between the node and a client.
LARGE = f"SELECT n, repeat('y', 800) FROM generate_series(1, {ROWS}) AS t(n)"
OUTAGE = ["source_unavailable", "source_restored"]


@pytest.fixture
def unstarted(tmp_path: Path) -> Iterator[Node]:
    node = Node(tmp_path)
    yield node
    node.kill()


def test_a_stream_outlasts_the_restart_limit_and_its_alert_ends(unstarted: Node) -> None:
    node = unstarted
    node.settings += ["restart.max_restarts=1", "restart.backoff_max=200ms"]
    node.start()
    node.setup(settle_ms=0, poll_ms=50, pack=INGEST_PACK)
    run = run_id(node.cli("run", "start", "opps", "--mode", "streaming").stdout)
    aside = node.source.rename(node.dir / "aside")
    wait_until("retries exceed the limit", lambda: node.logged().count("shard failed") > 5)
    assert wait_until("an alert", lambda: alerts(node, "opps/opportunity")) == OUTAGE[:1]
    assert str(node.source) in node.get_run(run)["waits_for"]

    node.kill()
    node.start()
    generate(aside / "a.ndjson", 20, bad=0, dup=0, upd=0)
    aside.rename(node.source)
    wait_until("the same run resumes", lambda: node.get_run(run)["read"] == 20)
    wait_until("the alert ends", lambda: alerts(node, "opps/opportunity") == OUTAGE)

    node.source.rename(aside)
    wait_until("a second alert", lambda: len(alerts(node, "opps/opportunity")) == 3)
    node.cli("run", "cancel", run)
    wait_until("it ends with the run", lambda: alerts(node, "opps/opportunity") == OUTAGE * 2)


def rejection(node: Node) -> str | None:
    try:
        with psycopg.connect(**node.postgres()) as connection:
            connection.execute("SELECT 1")
    except psycopg.Error as error:
        return str(error)
    return None


def test_a_stopping_node_finishes_queries_and_rejects_new_ones(unstarted: Node) -> None:
    node = unstarted
    node.settings.append("node.shutdown_timeout=1h")
    node.start()
    node.token = node.tenant("acme")
    expect_state(node, "ready")
    with (
        closing(psycopg.connect(**node.postgres())) as idle,
        closing(psycopg.connect(**node.postgres())) as paging,
    ):
        idle.execute("SELECT 1")
        paging.execute(f"DECLARE c CURSOR FOR {LARGE}; FETCH 1 FROM c")
        with node.connect() as flight, flight.cursor() as cursor:
            cursor.execute(LARGE)
            node.process.terminate()
            expect_state(node, "stopping")
            assert "shutting down" in wait_until("new queries fail", lambda: rejection(node))
            assert cursor.fetch_arrow_table().num_rows == ROWS
        assert paging.execute("FETCH ALL FROM c").rowcount == ROWS - 1
        assert node.process.wait(60) == 0


@pytest.mark.parametrize(("timeout", "signals"), [("200ms", 1), ("1h", 2)])
def test_an_abandoned_cursor_does_not_prevent_shutdown(
    unstarted: Node, timeout: str, signals: int
) -> None:
    node = unstarted
    node.settings.append(f"node.shutdown_timeout={timeout}")
    node.start()
    with closing(psycopg.connect(**node.postgres(node.tenant("acme")))) as connection:
        connection.execute(f"DECLARE c CURSOR FOR {LARGE}; FETCH 1 FROM c")
        if signals == 2:
            node.process.terminate()
            expect_state(node, "stopping")
        node.stop(60)
    assert node.process.returncode == 0 and "cancelling" in node.logged()


def test_an_isolated_node_serves_only_with_an_operators_consent(tmp_path: Path) -> None:
    with closing(Cluster(tmp_path, 2, faulty=True)) as cluster:
        leader, node = cluster.start().nodes
        node.token = leader.tenant("acme")
        leader.cli("cluster", "drain", "2")
        expect_state(node, "draining")
        leader.cli("cluster", "resume", "2")
        expect_state(node, "ready")
        with closing(psycopg.connect(**node.postgres())) as earlier:
            cluster.proxy.tell("cut *")
            leader.cli("tenant", "suspend", "acme")
            expect_state(node, "no leader")
            with pytest.raises(psycopg.Error, match="serve-without-leader"):
                earlier.execute("SELECT 1")
        assert "serve-without-leader" in str(rejection(node))
        with pytest.raises(Exception, match="serve-without-leader"):
            node.sql("SELECT 1")
        assert get(node, "admin", "/iceberg/v1/config", node.token)[0] == 503

        lift = ["cluster", "serve-without-leader", "--data-dir", str(node.data)]
        node.cli(*lift)
        expect_state(node, "ready")
        assert node.sql("SELECT 1") == [(1,)]
        node.cli(*lift, "--for", "0s")
        assert "serve-without-leader" in str(rejection(node))

        cluster.proxy.tell("heal *")
        wait_until("it learns of the suspension", lambda: "suspended" in str(rejection(node)), 60)
