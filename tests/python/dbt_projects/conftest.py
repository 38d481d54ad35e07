"""A node, and a PostgreSQL server with the same source table as its tenants."""

from collections.abc import Iterator

import pytest
from lake import Node
from sql_compare.postgres import postgres

from dbt_projects.project import ORDERS, Database, Tenant


@pytest.fixture(scope="package")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    settings = ["ingest.silver_commit_interval=100ms", "node.pause_busy_tenants=false"]
    with Node(tmp_path_factory.mktemp("dbt"), settings) as node:
        yield node


@pytest.fixture
def ours(node: Node) -> Tenant:
    return Tenant(node)


@pytest.fixture
def theirs() -> Iterator[Database]:
    with postgres() as connect, connect() as c:
        c.execute("CREATE SCHEMA silver")
        c.execute("CREATE TABLE silver.orders (id int8, customer_id int8, status text)")
        with c.cursor().copy("COPY silver.orders FROM STDIN CSV HEADER") as copy:
            copy.write(ORDERS)
        login = {"user": "postgres", "password": "", "dbname": "postgres"}
        yield Database({"host": c.info.host, "port": c.info.port, **login})
