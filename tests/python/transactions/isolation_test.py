"""Nothing reads the rows of a load before it commits."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psycopg
import pytest
from lake import clock, wait_until
from loading.loader import Loader

from .server import Server

FILES = 8
METRICS = """models: [{name: levels, table: gauge}]
metrics: [{name: level, expression: SUM(n)}]"""


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("isolation")) as node:
        yield node


def updates(loader: Loader) -> list[str]:
    """Returns files that share a key, and are therefore merged one after another."""
    return [loader.write(f"{n}.csv", f"id,n,note / a,{n},new") for n in range(1, FILES + 1)]


def test_every_reader_sees_all_of_a_load_or_nothing(server: Server, tmp_path: Path) -> None:
    loader = Loader(server, tmp_path)
    loader.load("0.csv", "id,n / a,0", "--name", "gauge", "--key", "id")
    loader.write("pack/entities.yaml", "pack: levels")
    loader.write("pack/metrics.yaml", METRICS)
    server.cli("pack", "load", str(tmp_path / "pack"), "--pin")
    server.cli("sql", "CREATE MATERIALIZED VIEW built AS SELECT id, n FROM gauge")
    wait_until("the mart is built", lambda: server.sql("SELECT n FROM built") == [(0,)])
    queries = [
        "SELECT n FROM gauge WHERE id = 'a'",
        "SELECT max(n) FROM gauge__changes",
        "SELECT n FROM built",
        "SELECT n FROM kept",
    ]
    raw = "SELECT count(*) FROM bronze.files_gauge"
    seen = set()
    shapes = set()
    records = set()
    instants = []
    snapshots = []
    with psycopg.connect(**server.postgres(), autocommit=True) as reader:
        with ThreadPoolExecutor() as pool:
            load = pool.submit(server.cli, "load", *updates(loader), "--name", "gauge")
            while not load.done():
                reader.execute("DROP TABLE IF EXISTS kept")
                reader.execute("CREATE TEMP TABLE kept AS SELECT n FROM gauge")
                seen.update(row for query in queries for row in reader.execute(query))
                records.update(reader.execute(raw))
                whole = reader.execute("SELECT * FROM gauge", prepare=False)
                shapes.add((whole.fetchone()[1], "note" in str(whole.description)))
                [(now, n)] = server.sql("SELECT now()::text, n FROM gauge")
                seen.add((n,))
                instants.append(now)
                if len(snapshots) < 12:
                    connection = psycopg.connect(**server.postgres())
                    connection.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
                    first = [connection.execute(sql).fetchall() for sql in (queries[0], raw)]
                    snapshots.append((connection, first))
        load.result()
        assert seen <= {(0,), (FILES,)}
        assert records <= {(1,), (1 + FILES,)}
        assert shapes <= {(0, False), (FILES, True)}, "a new column appears with its rows"
        for connection, first in snapshots:
            with connection:
                assert [connection.execute(sql).fetchall() for sql in (queries[0], raw)] == first
    for instant in instants:
        earlier = f"SELECT MEASURE(level) FROM metrics.levels WHERE known_at = '{instant}'"
        assert server.sql(earlier) in ([(0,)], [(FILES,)])
    assert server.sql(queries[0]) == [(FILES,)]
    wait_until("the mart follows", lambda: server.sql("SELECT n FROM built") == [(FILES,)])


def test_a_snapshot_from_during_a_load_keeps_its_columns(server: Server, tmp_path: Path) -> None:
    loader = Loader(server, tmp_path)
    loader.load("0.csv", "id,n / a,0", "--name", "dial", "--key", "id")
    with ThreadPoolExecutor() as pool, psycopg.connect(**server.postgres()) as reader:
        reader.isolation_level = psycopg.IsolationLevel.REPEATABLE_READ
        load = pool.submit(server.cli, "load", *updates(loader), "--name", "dial")
        runs = "SELECT count(*) > 1 FROM system.runs WHERE entity = 'dial'"
        wait_until("the load has widened the table", lambda: server.sql(runs) == [(True,)])
        during = reader.execute("SELECT * FROM dial").fetchall()
        load.result()
        assert reader.execute("SELECT * FROM dial").fetchall() == during


def test_a_killed_load_is_never_seen_and_leaves_no_changes(server: Server, tmp_path: Path) -> None:
    loader = Loader(server, tmp_path)
    nested = ["--name", "carts", "--key", "id", "--nested", "tables"]
    loader.load("1.ndjson", '{"id": 71, "n": 1, "lines": [{"n": 1}]}', *nested)
    failing = loader.write("2.ndjson", '{"id": 71, "n": 2, "lines": [{"n": 2}, {"n": 3}]}')
    tables = ["carts", "carts__changes", "carts_lines", "carts_lines__changes"]
    server.crash("load.commit.before", "load", failing, "--name", "carts")
    assert [loader.values(table) for table in tables] == [[1]] * 4
    server.settle("carts")
    assert [loader.values(table) for table in tables] == [[1]] * 4
    assert loader.values("bronze.files_carts", "count(*)") == [1]
    server.cli("load", failing, "--name", "carts")
    assert loader.values("bronze.files_carts", "count(*)") == [2]
    assert loader.values("carts_lines") == [2, 3]

    server.crash("load.commit.before", "load", loader.write("fresh.csv", "id,n / 71,1"))
    assert server.sql("SELECT count(*) FROM fresh") == [(0,)]


def test_a_rollback_restores_rows_whose_records_have_expired(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        loader = Loader(node, tmp_path)
        loader.load("t.csv", "id,n / 71,1 / 84,2", "--key", "id")
        node.cli("retention", "set", "--bronze", "30d", "--tenant", "acme", token=node.admin)
        node.stop()
        node.env = clock(70 * 86_400)
        node.start()
        node.accept_clock()
        node.cli("retention", "run", "--tenant", "acme", token=node.admin)
        wait_until("Bronze expires", lambda: loader.values("bronze.files_t", "count(*)") == [0])
        node.crash("load.commit.before", "load", loader.write("t.csv", "id,n / 71,3 / 95,4"))
        node.settle("t")
        assert loader.values("t") == [1, 2]
        assert loader.load("t.csv", "id,n / 71,5")["updated"] == 1
        node.cli("table", "verify", "t", "--from-bronze")
