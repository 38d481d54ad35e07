#!/usr/bin/env python3
"""Upgrades a cluster of an earlier build to the current one, under traffic.

    tests/compat/rolling.py EARLIER_BINARY

The clients keep the earlier CLI and call every node in service. No call may fail, and each table
must end with exactly the acknowledged rows.
"""

import random
import sys
import tempfile
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "python"))

import psycopg
from cluster import Cluster
from health.traffic import Traffic
from lake import BINARY, Node, generate, wait_until
from scale.splits import SETTINGS, Export, last_of_each_key, rows_of

CALLS_PER_STEP = 3
FILE_RECORDS = 20
# A command that an earlier node prevents.
NEW_FEATURE = ["retention", "set", "--tenant", "acme", "--undecided", "expire"]
# The earlier build may be unable to read the current built-in packs.
PACK = """
pack: sales
entities:
  - name: Opportunity
    table: partner_central_opportunity
    streams: [opportunity]
    key: {path: $.Id}
    version: {path: $.LastModifiedDate, type: timestamp}
    fields:
      - {name: opportunity_id, type: string, from: $.Id}
      - {name: stage, type: string, from: $.LifeCycle.Stage}
"""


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


class IngestingTraffic(Traffic):
    """Adds loads that overlap, and files for a streaming run that a materialized view counts."""

    pause_seconds = 0.5

    def __init__(self, rotation: Rotation, source: Path) -> None:
        super().__init__(rotation.client)
        self.others += [self.load, self.deliver]
        self.source = source
        self.exports: list[Export] = []
        with rotation.client() as node:
            with psycopg.connect(**node.postgres(), autocommit=True) as connection:
                count = "SELECT count(*) AS n FROM partner_central_opportunity"
                connection.execute(f"CREATE MATERIALIZED VIEW delivered AS {count}")
            node.cli("run", "start", "opps", "--mode", "streaming")

    def load(self, node: Node, n: int) -> None:
        """Half of the keys are updates. The file is large enough for splits and key ranges."""
        self.exports.append(export := Export.random(random.Random(n), 2000, n * 1000))
        path = export.write(self.source.with_name(f"items-{n}.csv"))
        node.cli("load", path, "--name", "items", "--key", "id", timeout=300)

    def deliver(self, _: Node, n: int) -> None:
        path = self.source.with_name(f"{n:05}.ndjson")
        generate(path, FILE_RECORDS, seed=n, start_id=n * FILE_RECORDS, dup=0, upd=0, bad=0)
        path.rename(self.source / path.name)

    def verify(self, node: Node) -> None:
        super().verify(node)
        assert rows_of(node) == last_of_each_key(*self.exports)
        rows = self.calls["deliver"] * FILE_RECORDS
        for query in (
            "SELECT count(*) FROM bronze.files_opportunity",
            "SELECT count(*) FROM partner_central_opportunity",
            "SELECT n FROM delivered",
        ):
            wait_until(f"{query} is {rows}", lambda q=query: node.sql(q) == [(rows,)], 120)


class Upgrade:
    """Follows the steps of docs/operations/upgrades.md."""

    def __init__(self, cluster: Cluster, earlier: Path) -> None:
        self.cluster, self.earlier = cluster, earlier
        self.rotation = Rotation(cluster.nodes, earlier)
        self.traffic = IngestingTraffic(self.rotation, cluster.source)

    def replace(self, node: Node, binary: Path) -> None:
        print(f"node {node.id}: starting {binary}", flush=True)
        self.traffic.await_calls(CALLS_PER_STEP)
        with self.rotation.without(node):
            node.cli("cluster", "drain", str(node.id), token=self.cluster.admin(), timeout=300)
            node.stop(180)
            assert node.process.returncode == 0
            self.traffic.await_calls(CALLS_PER_STEP)
            node.binary = str(binary)
            node.start()
            self.cluster.ready(3, seconds=120)

    def has_new_feature(self, node: Node) -> bool:
        done = node.cli(*NEW_FEATURE, token=self.cluster.admin(), check=False)
        assert not done.returncode or "upgrade" in done.stderr, done.stderr
        return not done.returncode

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
        self.traffic.await_calls(CALLS_PER_STEP)

    def run(self) -> None:
        with self.traffic.running():
            self.replace_all()
        for node in self.cluster.nodes:
            self.traffic.verify(node)
        node.cli("table", "verify", "silver.items", "--from-bronze", timeout=300)


def main(earlier: Path) -> None:
    with (
        tempfile.TemporaryDirectory() as directory,
        closing(Cluster(directory, settings=SETTINGS, binary=earlier)) as cluster,
    ):
        pack = Path(directory, "pack")
        pack.mkdir()
        (pack / "entities.yaml").write_text(PACK)
        try:
            cluster.start().setup(pack=pack, shards=3, poll_ms=200)
            Upgrade(cluster, earlier).run()
        except BaseException:
            print(cluster.tails())
            raise
    print("passed")


if __name__ == "__main__":
    main(Path(sys.argv[1]).absolute())
