"""Small writers on several nodes, on another day, and through a restore."""

from pathlib import Path

import psycopg
from cluster import Cluster
from transactions.server import Server

from dbt_projects.project import Database, Tenant
from dbt_projects.writers import WRITERS, at_once, check_increments


def insert(connection: psycopg.Connection, number: int) -> None:
    for step in range(5):
        connection.execute("INSERT INTO t VALUES (%s)", [number * 10 + step])


def test_writers_succeed_through_all_nodes(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    try:
        cluster.start()
        token = Tenant(cluster.nodes[0]).token
        sides = [Database(node.postgres(token)) for node in cluster.nodes]
        check_increments(sides, 10)
        sides[0].sql("CREATE TABLE t (id int PRIMARY KEY)")
        at_once(sides, insert)
        assert sides[1].sql("SELECT count(DISTINCT id), count(*) FROM t") == [(5 * WRITERS,) * 2]
    finally:
        cluster.close()


def test_a_new_day_copies_nothing_and_a_restore_loses_nothing(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        tenant = Tenant(node)

        def stored() -> set[Path]:
            return {path for path in (node.lake / "gold").rglob("*.parquet")}

        tenant.sql("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (-1)")
        node.back_up()
        first = stored()
        node.set_clock(1)
        tenant.sql("INSERT INTO t VALUES (-2)")
        (added,) = stored() - first
        assert {path.parent for path in first} == {added.parent}
        at_once([tenant], insert)
        assert not node.restore()["gone"]
        assert tenant.sql("SELECT count(*) FROM t") == [(5 * WRITERS + 2,)]
        assert tenant.error("INSERT INTO t VALUES (-1)").startswith("23505")
