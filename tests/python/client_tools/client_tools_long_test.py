"""Real tools finish their first job on the PostgreSQL listener, with PostgreSQL's results."""

import difflib
import functools
import uuid
from collections.abc import Callable, Iterator
from pathlib import Path

import psycopg
import pytest
import servers
from lake import Node

from client_tools.tools import JOBS, Shop, foreign_tables

# The documented differences, as replacements in PostgreSQL's output. Definitions keep their text.
AS_WRITTEN = {
    "amount >= (0)::numeric": "amount >= 0",
    "amount >= 0::numeric": "amount >= 0",
    "SELECT purchase.customer_id, max(purchase.amount)": "SELECT customer_id, max(amount)",
    "GROUP BY purchase.customer_id": "GROUP BY customer_id",
}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("node"), ["node.pause_busy_tenants=false"]) as node:
        yield node


@pytest.fixture(scope="module")
def expected(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Callable[[str], list[str]]]:
    """Returns the output of a job on PostgreSQL."""
    with servers.listening(search_path="gold") as server:

        @functools.cache
        def run(tool: str) -> list[str]:
            with server.create()[1] as c:
                c.execute("CREATE SCHEMA gold")
                login = {"user": "postgres", "password": "unused", "dbname": c.info.dbname}
            login |= {"host": "127.0.0.1", "port": server.port}
            return JOBS[tool](Shop(login, tmp_path_factory.mktemp(tool) / "home"))

        yield run


def new_shop(node: Node, directory: Path) -> Shop:
    slug = f"t{uuid.uuid4().hex[:8]}"
    token = node.tenant(slug)
    return Shop(node.postgres(token, dbname=slug), directory / "home")


@pytest.mark.parametrize("tool", JOBS)
def test_first_job(
    node: Node, expected: Callable[[str], list[str]], tmp_path: Path, tool: str
) -> None:
    shop = new_shop(node, tmp_path)
    owner = "user@{dbname}.example".format(**shop.login)
    actual = [line.replace(owner, "postgres") for line in JOBS[tool](shop)]
    assert len(actual) > 5
    wanted = expected(tool)
    for old, new in AS_WRITTEN.items():
        wanted = [line.replace(old, new) for line in wanted]
    assert actual == wanted, "\n".join(difflib.unified_diff(wanted, actual, n=0))


def test_postgres_fdw_plans_with_the_size_of_a_table(node: Node, tmp_path: Path) -> None:
    shop = new_shop(node, tmp_path)
    with psycopg.connect(shop.url) as remote:
        remote.execute("CREATE TABLE large AS SELECT n FROM generate_series(1, 20000) n")
    with foreign_tables(shop, use_remote_estimate=True) as local:

        def rows(query: str) -> int:
            [([top],)] = local.execute(f"EXPLAIN (FORMAT JSON) {query}")
            return top["Plan"]["Plan Rows"]

        assert (rows("TABLE large"), rows("TABLE purchase")) == (20_000, 4)
        assert 500 < rows("SELECT * FROM large WHERE n <= 1000") < 2_000
