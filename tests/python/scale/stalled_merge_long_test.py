"""A stalled merge pauses a divided load, and the other nodes release the rows that they hold."""

import random
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

from cluster import Cluster
from lake import Node, wait_until
from object_store.meter import Call, Meter
from stores import Moto

from .splits import SETTINGS, Export, join_tenant, last_of_each_key, rows_of

RECORDS = 60_000


class SilverGate(Meter):
    """Holds the writes of Silver files while it is closed."""

    def __init__(self, upstream: int) -> None:
        self.is_open, self.has_waiter = threading.Event(), threading.Event()
        self.is_open.set()
        super().__init__(upstream)

    def admit(self, call: Call) -> None:
        if call.method == "PUT" and "/silver/" in call.target and not self.is_open.is_set():
            self.has_waiter.set()
            self.is_open.wait(180)


def credit(cluster: Cluster, node: Node) -> float:
    return sum(cluster.metrics(node, "credit_in_use_bytes").values())


def validated(node: Node) -> int:
    [(records,)] = node.sql("SELECT count(*) FROM data_quality_results")
    return records


def test_a_stalled_merge_pauses_the_reader_and_frees_other_nodes(
    tmp_path: Path, moto: Moto
) -> None:
    rng, path = random.Random(1), tmp_path / "items.csv"
    first, second = Export.random(rng, 2000), Export.random(rng, RECORDS, 1000)
    settings = [*SETTINGS, "ingest.tenant_credit_bytes=1MiB", "ingest.max_record_bytes=64KiB"]
    with SilverGate(moto.port) as gate, ThreadPoolExecutor(1) as pool:
        storage = moto.settings(gate.server_port, prefix="stalled-merge")
        with closing(Cluster(tmp_path, 1, settings, storage=storage)) as cluster:
            [owner] = cluster.start().nodes
            join_tenant([owner], "acme")
            owner.cli("load", first.write(path), "--key", "id")
            other = cluster.add()
            cluster.ready(2)

            gate.is_open.clear()
            load = pool.submit(
                owner.cli, "load", second.write(path), "--key", "id", "--reload", timeout=600
            )
            assert gate.has_waiter.wait(60)
            time.sleep(10)
            assert credit(cluster, other) > 0
            wait_until("the other node releases its rows", lambda: not credit(cluster, other), 60)
            assert validated(owner) < RECORDS / 2
            gate.is_open.set()

            load.result()
            assert validated(owner) >= RECORDS
            assert cluster.parcels()["read again"] > 0
            assert rows_of(owner) == last_of_each_key(first, second)
            owner.cli("table", "verify", "silver.items", "--from-bronze", timeout=300)
        gate.shutdown()
