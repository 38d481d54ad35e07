"""Three nodes with mutual TLS, and sessions that force or forbid distribution."""

import contextlib
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pyarrow as pa
from adbc_driver_manager import AdbcStatement
from cluster import Cluster
from lake import Node
from sql_compare.answers import plain


@contextlib.contextmanager
def three_nodes(folder: Path) -> Iterator[Cluster]:
    certs = folder / "certs"
    settings = [f"cluster.ca={certs}/ca.pem", "ingest.silver_commit_interval=200ms"]
    with contextlib.closing(Cluster(folder, settings=settings)) as cluster:
        command = [cluster.nodes[0].binary, "cluster"]
        subprocess.run([*command, "init-ca", certs], check=True, capture_output=True)
        for node in cluster.nodes:
            issue = ["issue", certs, "--node", str(node.id), "--address", node.host]
            subprocess.run([*command, *issue], check=True, capture_output=True)
            stem = certs / f"node-{node.id}"
            node.settings += [f"cluster.cert={stem}.pem", f"cluster.key={stem}.key"]
        yield cluster.start()


def tasks(cluster: Cluster) -> list[float]:
    """Returns the number of tasks that each node has started."""
    return [sum(cluster.metrics(node, "query_tasks_total").values()) for node in cluster.nodes]


def attempts(cluster: Cluster, outcome: str) -> float:
    """Counts the first node's attempts to distribute a query."""
    counts = cluster.metrics(cluster.nodes[0], "distributed_queries_total")
    return counts.get(f'{{outcome="{outcome}"}}', 0)


@contextlib.contextmanager
def on_every_node(cluster: Cluster) -> Iterator[None]:
    """Asserts that all nodes take part in the block's queries, and that none is retried."""
    before, retried = tasks(cluster), attempts(cluster, "retried")
    yield
    assert attempts(cluster, "retried") == retried, cluster.tails(10)
    assert all(new > old for old, new in zip(before, tasks(cluster), strict=True))


class Session(contextlib.AbstractContextManager["Session"]):
    """A Flight SQL session with a value for `distributed_queries`."""

    def __init__(self, node: Node, token: str, mode: str) -> None:
        self.connection = node.connect(token, 120)
        self.rows(f"SET distributed_queries = {mode}")

    def __exit__(self, *_: object) -> None:
        self.connection.close()

    @contextlib.contextmanager
    def stream(self, sql: str) -> Iterator[pa.RecordBatchReader]:
        with AdbcStatement(self.connection.adbc_connection) as statement:
            statement.set_sql_query(sql)
            with pa.RecordBatchReader.from_stream(statement.execute_query()[0]) as reader:
                yield reader

    def table(self, sql: str) -> pa.Table:
        with self.stream(sql) as reader:
            return reader.read_all()

    def rows(self, sql: str) -> list[list[Any]]:
        columns = [column.to_pylist() for column in self.table(sql).columns]
        return [[plain(value) for value in row] for row in zip(*columns, strict=True)]
