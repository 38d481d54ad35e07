"""An outdated `ctid` names no row, whatever has happened to its table."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from dbt_projects.project import Database

from .server import Server

FILL = "SELECT {} + n AS id, repeat('x', {}) AS s FROM generate_series(1, 3000) n".format
# A statement writes the larger rows to a file of its own.
SMALL, LARGE = 1, 999


class Table:
    """Remembers the row that each `ctid` of the table `t` has named."""

    def __init__(self, node: Server) -> None:
        self.node, self.named = node, dict[str, int]()

    def change(self, *statements: str) -> None:
        owner = Database(self.node.postgres(dbname="acme"))
        rows = dict(owner.sql(*statements, "SELECT ctid, id FROM t"))
        new = rows.keys() - self.named.keys()
        assert new and min(new) > max(self.named, default=""), statements
        assert all(self.named.get(place, row) == row for place, row in rows.items()), statements
        self.named |= rows


@pytest.fixture
def table(tmp_path: Path) -> Iterator[Table]:
    with Server(tmp_path) as node:
        yield Table(node)


def test_a_new_table_with_the_same_name(table: Table) -> None:
    table.change(f"CREATE TABLE t AS {FILL(0, SMALL)}")
    for run, width in enumerate([SMALL, LARGE, LARGE, SMALL], start=1):
        first, second, third = (FILL(run * 100_000 + n * 10_000, width) for n in range(3))
        table.change("DROP TABLE t", f"CREATE TABLE t AS {first}")
        table.change("BEGIN", "DROP TABLE t", f"CREATE TABLE t AS {second}", "COMMIT")
        table.change(f"CREATE TABLE u AS {third}", "DROP TABLE t", "ALTER TABLE u RENAME TO t")


def test_an_erasure(table: Table) -> None:
    table.change(f"CREATE TABLE t AS {FILL(0, SMALL)}")
    for n in range(1, 5):
        table.change(f"UPDATE t SET s = 'p{n}@x.example' WHERE id = {n}")
        table.node.cli(
            "erase", "run", "--other-rows=erase", "--yes", "--subject", f"p{n}@x.example"
        )
        table.change()


def test_restores_of_one_backup(table: Table) -> None:
    table.change(f"CREATE TABLE t AS {FILL(0, SMALL)}")
    backup = table.node.back_up()
    table.change("INSERT INTO t SELECT 10000, ''")
    for n in range(1, 4):
        table.node.restore("--from", backup)
        table.change(f"INSERT INTO t SELECT {10000 + n}, ''")
        table.change(f"INSERT INTO t {FILL(n * 100_000, LARGE)}")
