#!/usr/bin/env python3
"""Upgrades a cluster of an earlier build to the current one, under traffic.

    tests/compat/rolling.py EARLIER_BINARY

The clients keep the earlier CLI and call every node in service. No call may fail, and each table
must end with exactly the acknowledged rows.
"""

import itertools
import json
import random
import sys
import tempfile
import threading
import time
import urllib.request
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "python"))

import psycopg
from cluster import Cluster
from lake import BINARY, INGEST_PACK, Node, generate, wait_until
from scale.splits import SETTINGS, Export, last_of_each_key, rows_of

CALLS_PER_STEP = 3
FILE_RECORDS = 20
# The first statement that an earlier node prevents.
NEW_FEATURE = "CREATE SEQUENCE numbers"


class Client(Node):
    """Calls a node with the CLI of another build."""

    def __init__(self, node: Node, binary: Path) -> None:
        super().__init__(node.dir, binary=binary)
        self.token = node.token


class Rotation:
    """The nodes in service. As with a load balancer, a node's calls finish before it leaves."""

    def __init__(self, nodes: list[Node], cli: Path) -> None:
        self.nodes, self.cli = list(nodes), cli
        self.calls: Counter[Node] = Counter()
        self.changed = threading.Condition()

    @contextmanager
    def client(self) -> Iterator[Client]:
        with self.changed:
            node = random.choice(self.nodes)
            self.calls[node] += 1
        try:
            yield Client(node, self.cli)
        finally:
            with self.changed:
                self.calls[node] -= 1
                self.changed.notify_all()

    @contextmanager
    def without(self, node: Node) -> Iterator[None]:
        with self.changed:
            self.nodes.remove(node)
            assert self.changed.wait_for(lambda: not self.calls[node], 300), "a call hangs"
        yield
        with self.changed:
            self.nodes.append(node)


class Traffic:
    """Writers of every kind, a reader and an administrator. Call n of a writer stores n."""

    def __init__(self, rotation: Rotation, source: Path) -> None:
        self.rotation, self.source = rotation, source
        self.stop = threading.Event()
        writers = [self.insert, self.commit, self.load, self.push, self.deliver]
        self.clients = [*writers, self.query, self.administer]
        self.calls = {client.__name__: 0 for client in self.clients}
        self.failures: list[str] = []
        self.exports: list[Export] = []
        with rotation.client() as node:
            with psycopg.connect(**node.postgres(), autocommit=True) as connection:
                for table in ("inserted", "committed"):
                    connection.execute(f"CREATE TABLE {table} (id bigint)")
                count = "SELECT count(*) AS n FROM partner_central_opportunity"
                connection.execute(f"CREATE MATERIALIZED VIEW delivered AS {count}")
            config = json.dumps({"stream": "events"})
            node.cli("connector", "create", "--name", "hook", "--kind", "push", "--config", config)
            for connector in ("hook", "opps"):
                node.cli("run", "start", connector, "--mode", "streaming")

    def repeat(self, client: Callable[[Node, int], None]) -> None:
        for n in itertools.count(1):
            if self.stop.wait(0.5):
                return
            with self.rotation.client() as node:
                try:
                    client(node, n)
                except Exception as error:
                    call = f"{time.strftime('%X')} {client.__name__} on {node.dir.name}"
                    self.failures.append(f"{call}: {error!s:.400}")
            self.calls[client.__name__] = n

    def await_calls(self) -> None:
        goals = {name: calls + CALLS_PER_STEP for name, calls in self.calls.items()}
        wait_until("every client calls", lambda: all(self.calls[c] >= goals[c] for c in goals), 300)

    def insert(self, node: Node, n: int) -> None:
        with psycopg.connect(**node.postgres(), autocommit=True) as connection:
            connection.execute("INSERT INTO inserted VALUES (%s)", [n])

    def commit(self, node: Node, n: int) -> None:
        with psycopg.connect(**node.postgres()) as connection:
            connection.execute("INSERT INTO committed VALUES (0)")
            connection.execute("UPDATE committed SET id = %s WHERE id = 0", [n])

    def load(self, node: Node, n: int) -> None:
        """Half of the keys are updates. The file is large enough for splits and key ranges."""
        self.exports.append(export := Export.random(random.Random(n), 2000, n * 1000))
        path = export.write(self.source.with_name(f"items-{n}.csv"))
        node.cli("load", path, "--name", "items", "--key", "id", timeout=300)

    def push(self, node: Node, n: int) -> None:
        url = f"http://{node.addresses()['admin']}/push/acme/hook"
        headers = {"Authorization": f"Bearer {node.token}"}
        request = urllib.request.Request(url, json.dumps({"id": n}).encode(), headers)
        urllib.request.urlopen(request, timeout=120).close()

    def deliver(self, _: Node, n: int) -> None:
        path = self.source.with_name(f"{n:05}.ndjson")
        generate(path, FILE_RECORDS, seed=n, start_id=n * FILE_RECORDS, dup=0, upd=0, bad=0)
        path.rename(self.source / path.name)

    def query(self, node: Node, _: int) -> None:
        ((rows, distinct),) = node.sql("SELECT count(*), count(DISTINCT id) FROM inserted")
        assert rows == distinct

    def administer(self, node: Node, _: int) -> None:
        node.cli("token", "revoke", node.json("token", "create")["id"])

    def verify(self, node: Node) -> None:
        for table, writer in (("inserted", "insert"), ("committed", "commit")):
            expected = [(n + 1,) for n in range(self.calls[writer])]
            assert node.sql(f"SELECT id FROM {table} ORDER BY id") == expected, table
        assert rows_of(node) == last_of_each_key(*self.exports)
        delivered = self.calls["deliver"] * FILE_RECORDS
        for query, rows in {
            "SELECT count(*) FROM bronze.push_events": self.calls["push"],
            "SELECT count(*) FROM bronze.files_opportunity": delivered,
            "SELECT count(*) FROM partner_central_opportunity": delivered,
            "SELECT n FROM delivered": delivered,
        }.items():
            wait_until(f"{query} is {rows}", lambda q=query, n=rows: node.sql(q) == [(n,)], 120)


class Upgrade:
    """Follows the steps of docs/operations/upgrades.md."""

    def __init__(self, cluster: Cluster, earlier: Path) -> None:
        self.cluster, self.earlier = cluster, earlier
        self.rotation = Rotation(cluster.nodes, earlier)
        self.traffic = Traffic(self.rotation, cluster.source)

    def replace(self, node: Node, binary: Path) -> None:
        print(f"node {node.id}: starting {binary}", flush=True)
        self.traffic.await_calls()
        with self.rotation.without(node):
            node.cli("cluster", "drain", str(node.id), token=self.cluster.admin(), timeout=300)
            node.stop(180)
            assert node.process.returncode == 0
            self.traffic.await_calls()
            node.binary = str(binary)
            node.start()
            self.cluster.ready(3, seconds=120)

    def has_new_feature(self, node: Node) -> bool:
        with psycopg.connect(**node.postgres(), autocommit=True) as connection:
            try:
                connection.execute(NEW_FEATURE)
            except psycopg.Error as error:
                assert "upgrade" in str(error), error
                return False
        return True

    def replace_all(self) -> None:
        first, second, last = self.cluster.nodes
        self.replace(first, BINARY)
        self.replace(second, BINARY)
        assert not self.has_new_feature(first)
        # A node can be downgraded until the last one has been upgraded.
        self.replace(second, self.earlier)
        self.replace(second, BINARY)
        self.replace(last, BINARY)
        wait_until("the new features are available", lambda: self.has_new_feature(first), 60)
        self.traffic.await_calls()

    def run(self) -> None:
        traffic = self.traffic
        with ThreadPoolExecutor(len(traffic.clients)) as pool:
            running = [pool.submit(traffic.repeat, client) for client in traffic.clients]
            try:
                self.replace_all()
            finally:
                traffic.stop.set()
                print(traffic.calls, *traffic.failures, sep="\n")
        for client in running:
            client.result()
        assert not traffic.failures
        for node in self.cluster.nodes:
            traffic.verify(node)
        node.cli("table", "verify", "silver.items", "--from-bronze", timeout=300)


def main(earlier: Path) -> None:
    with (
        tempfile.TemporaryDirectory() as directory,
        closing(Cluster(directory, settings=SETTINGS, binary=earlier)) as cluster,
    ):
        try:
            cluster.start().setup(pack=INGEST_PACK, shards=3, poll_ms=200)
            Upgrade(cluster, earlier).run()
        except BaseException:
            print(cluster.tails())
            raise
    print("passed")


if __name__ == "__main__":
    main(Path(sys.argv[1]).absolute())
