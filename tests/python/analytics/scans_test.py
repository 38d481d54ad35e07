"""Scans skip files by their statistics, and read S3 data from the disk cache."""

import random
import re
import urllib.request
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path

import pytest
from lake import Node
from stores import Moto

CACHE_BYTES = 1 << 20


@pytest.fixture(scope="module")
def remote(moto: Moto, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    settings = [*moto.settings(prefix="scans"), f"flight.disk_cache_bytes={CACHE_BYTES}"]
    # Otherwise repeated queries would not reach the disk cache.
    settings.append("flight.column_cache_bytes=0")
    with Node(tmp_path_factory.mktemp("scans"), settings) as node:
        node.token = node.tenant("acme")
        yield node


def load(node: Node, table: str, values: dict[int, object]) -> None:
    file = node.source / f"{table}-{len(list(node.source.iterdir()))}.csv"
    file.write_text("id,value\n" + "".join(f"{k},{v}\n" for k, v in values.items()))
    node.cli("load", str(file), "--name", table, "--key", "id")


def cached(node: Node) -> list[Path]:
    return list((node.data / "spill" / "cache").glob("*"))


def bytes_fetched(node: Node, query: str) -> str:
    [(_, plan)] = node.sql(f"EXPLAIN ANALYZE {query}")
    return re.findall(r"bytes_scanned=([\d.]+)", plan)[0]


def test_statistics_skip_files_and_never_answer_a_query(remote: Node) -> None:
    for first in (0, 2000, 4000):
        load(remote, "sales", {i: i * 10 for i in range(first, first + 2000)})
    query = "SELECT count(*) FROM sales WHERE value BETWEEN 25000 AND 26000"
    assert remote.sql(f"EXPLAIN {query}")[-1][1].count(".parquet") == 1
    assert remote.sql(query) == [(101,)]
    # This replaces both extremes and widens the column, which changes the unit of its bounds.
    load(remote, "sales", {0: "25000.25", 5999: "77.50"})
    assert remote.sql(query) == [(102,)]
    assert remote.sql("SELECT min(value), max(value) FROM sales") == [(Decimal(10), Decimal(59980))]


def test_the_disk_cache_serves_repeated_queries_within_its_budget(remote: Node) -> None:
    texts: dict[int, object] = {
        i: "x" + random.Random(i).randbytes(1500).hex() for i in range(1000)
    }
    load(remote, "notes", texts)
    query = "SELECT sum(id) FROM notes"
    assert bytes_fetched(remote, query) != "0"
    assert bytes_fetched(remote, query) == "0"
    for file in cached(remote):
        file.write_bytes(b"")
    assert remote.sql(query) == [(sum(texts),)]
    for _ in range(2):
        assert dict(remote.sql("SELECT id, value FROM notes")) == texts
    assert 0 < sum(file.stat().st_size for file in cached(remote)) <= CACHE_BYTES


def test_an_erasure_empties_the_tenants_disk_cache(remote: Node) -> None:
    remote.token = remote.tenant("club")
    others = set(cached(remote))
    load(remote, "people", {1: "one@example.com", 2: "two@example.com"})
    assert len(remote.sql("SELECT value FROM people")) == 2
    new_files = set(cached(remote)) - others
    assert new_files
    remote.cli("erase", "run", "--yes", "--subject", "one@example.com", "--other-rows", "erase")
    assert new_files.isdisjoint(cached(remote))
    assert remote.sql("SELECT value FROM people") == [("two@example.com",)]


def test_the_default_memory_follows_the_machine(remote: Node) -> None:
    with urllib.request.urlopen(f"http://{remote.addresses()['metrics']}/metrics") as response:
        [limit] = re.findall(r'limit\w*{budget="query_memory"} (\d+)', response.read().decode())
    machine = int(Path("/proc/meminfo").read_text().split()[1]) << 10
    assert 4 * (192 << 20) < int(limit) <= machine // 2
