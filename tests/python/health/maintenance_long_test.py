"""Loads and mixed traffic while nodes stall, drain and restart."""

import signal
import time
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, nullcontext
from pathlib import Path

import psycopg
import pyarrow as pa
import pytest
from balanced import BalancedCluster
from cluster import Cluster
from health.traffic import Traffic
from lake import Node, wait_until

ROWS = 30_000


def start_load(pool: ThreadPoolExecutor, node: Node, table: str) -> Future:
    """Returns once the load holds its table, with many commits still to make."""
    path = node.dir / f"{table}.csv"
    path.write_text("id,note\n" + "".join(f"{n},{'x' * 600}\n" for n in range(ROWS)))
    runs = "SELECT count(*) FROM system.runs"
    before = node.sql(runs)
    load = pool.submit(node.cli, "load", str(path), "--key", "id", timeout=600)
    wait_until("the load runs", lambda: node.sql(runs) != before, 120)
    return load


def test_a_load_outlasts_a_stall_a_drain_and_sigterm(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path, 2, ["ingest.batch_bytes=64KiB", "node.shutdown_timeout=10m"])
    with ThreadPoolExecutor() as pool, closing(cluster):
        other, node = cluster.start().nodes
        node.token = token = other.tenant("acme")

        load = start_load(pool, node, "stalled")
        node.process.send_signal(signal.SIGSTOP)
        (next_file := other.dir / "stalled.csv").write_text("id,note\n-1,x\n")
        # It takes over the table as soon as the first load counts as abandoned.
        waiting = pool.submit(other.cli, "load", str(next_file), token=token, timeout=600)
        wait_until("the node is dead", lambda: cluster.status()[1]["state"] == "dead")
        time.sleep(4)
        assert not load.done(), load.exception()
        assert not waiting.done(), waiting.exception()
        node.process.send_signal(signal.SIGCONT)
        load.result(), waiting.result()
        assert other.sql("SELECT count(*) FROM stalled", token) == [(ROWS + 1,)]

        load = start_load(pool, node, "drained")
        drained = other.cli("cluster", "drain", "2", as_json=False, timeout=600)
        assert "for 1 load on node 2" in drained.stderr and "can be stopped" in drained.stdout
        assert other.sql("SELECT count(*) FROM drained", token) == [(ROWS,)]
        load.result()
        other.cli("cluster", "resume", "2")

        load = start_load(pool, node, "stopped")
        node.stop(600)
        load.result()
        assert other.sql("SELECT count(*) FROM stopped", token) == [(ROWS,)]
        assert node.process.returncode == 0 and '"load": 1' in node.logged()


def test_the_limit_rolls_back_a_transaction_and_a_reader_does_not_reach_it(tmp_path: Path) -> None:
    with Node(tmp_path, ["node.shutdown_timeout=1h"]) as node:
        node.token = node.tenant("acme")
        with closing(psycopg.connect(**node.postgres())) as reader:
            reader.execute("CREATE TABLE t (n int)")
            reader.commit()
            reader.execute("SELECT * FROM t")
            node.stop(30)
        node.settings.append("node.shutdown_timeout=8s")
        node.start()
        with closing(psycopg.connect(**node.postgres())) as writer:
            writer.execute("INSERT INTO t VALUES (1)")
            assert node.stop(60) >= 8 and node.process.returncode == 0
            with pytest.raises(psycopg.OperationalError):
                writer.commit()
        node.start()
        assert node.sql("SELECT * FROM t") == []


class BalancedTraffic(Traffic):
    """Adds Flight SQL writes and loads. Its transactions stay open while a node stops."""

    transaction_seconds = 3

    def __init__(self, front: Node) -> None:
        super().__init__(lambda: nullcontext(front))
        self.writers += [self.driven, self.sent, self.loaded]
        with psycopg.connect(**front.postgres(), autocommit=True) as connection:
            connection.execute("CREATE TABLE driven (id bigint)")

    def driven(self, node: Node, n: int) -> None:
        with node.connect(autocommit=False) as connection, connection.cursor() as cursor:
            cursor.execute(f"INSERT INTO driven VALUES ({n})")
            time.sleep(self.transaction_seconds)
            connection.commit()

    def sent(self, node: Node, n: int) -> None:
        with node.connect() as connection, connection.cursor() as cursor:
            cursor.adbc_ingest(
                "sent", pa.table({"id": [n]}), "create_append", db_schema_name="silver"
            )

    def loaded(self, node: Node, n: int) -> None:
        (path := node.dir / f"{n}.csv").write_text(f"id,note\n{n},x\n")
        node.cli("load", str(path), "--name", "loaded", "--key", "id")


@pytest.mark.parametrize("drains", [True, False], ids=["drained", "only_sigterm"])
def test_a_rolling_restart_fails_no_call(tmp_path: Path, drains: bool) -> None:
    settings = ["node.shutdown_delay=3s", "node.shutdown_timeout=2m"]
    with BalancedCluster(tmp_path, settings) as cluster:
        front = cluster.front
        front.token = front.tenant("acme")
        traffic = BalancedTraffic(front)
        with traffic.running():
            for node in cluster.nodes:
                traffic.await_calls()
                if drains:
                    drain = ["cluster", "drain", str(node.id), "--timeout", "2m"]
                    front.cli(*drain, token=cluster.admin(), timeout=300)
                node.stop(180)
                assert node.process.returncode == 0 and "cancelling" not in node.logged()
                traffic.await_calls()
                node.start(wait=False)
                assert node.is_up(300), node.tail()
                cluster.ready(3, seconds=120)
                cluster.balancer.wait_for(3)
            traffic.await_calls()
        traffic.verify(front)
