"""A node and a real PostgreSQL server that have the same table."""

from collections.abc import Iterator
from typing import Any

import psycopg
import pytest
from lake import Node
from sql_compare.postgres import postgres

ORDERS = """id,name,amount,day,at
1,Ann,10.50,2026-01-31,2026-01-31T22:30:00Z
2,O'Neil,-0.01,2026-02-01,2026-07-01T00:00:00Z
3,,,,
"""


@pytest.fixture(scope="package")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    limits = [
        "flight.max_queries=3",
        "flight.max_queued_queries=0",
        "flight.max_idle_cursors=0",
        "postgres.max_tenant_connections=8",
        "postgres.max_connections=12",
    ]
    with Node(
        tmp_path_factory.mktemp("wire"), ["ingest.silver_commit_interval=100ms", *limits]
    ) as node:
        node.token = node.tenant("acme", roles=("admin", "operator", "engineer", "analyst"))
        (node.dir / "orders.csv").write_text(ORDERS)
        node.cli("load", str(node.dir / "orders.csv"))
        yield node


@pytest.fixture(scope="package")
def reference() -> Iterator[dict[str, Any]]:
    """The connection parameters of the PostgreSQL server."""
    with postgres() as connect, connect() as c:
        c.execute(
            "CREATE TABLE orders (id int8, name text, amount numeric, day date, at timestamptz)"
        )
        with c.cursor().copy("COPY orders FROM STDIN CSV HEADER") as copy:
            copy.write(ORDERS)
        c.execute("ALTER ROLE postgres SET default_transaction_read_only = on")
        yield {"host": c.info.host, "port": c.info.port, "user": "postgres", "dbname": "postgres"}


@pytest.fixture
def ours(node: Node) -> Iterator[psycopg.Connection]:
    with psycopg.connect(**node.postgres(), autocommit=True) as connection:
        yield connection


@pytest.fixture
def theirs(reference: dict[str, Any]) -> Iterator[psycopg.Connection]:
    with psycopg.connect(**reference, autocommit=True) as connection:
        yield connection
