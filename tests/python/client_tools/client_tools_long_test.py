"""Real tools finish their first job on the PostgreSQL listener, with PostgreSQL's results."""

import functools
import uuid
from collections.abc import Callable, Iterator
from pathlib import Path

import psycopg
import pytest
import servers
from lake import Node

from client_tools.tools import JOBS, Shop, foreign_tables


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


def new_shop(node: Node, directory: Path, compatibility: str) -> Shop:
    slug = f"t{uuid.uuid4().hex[:8]}"
    token, admin = node.tenant(slug), (node.data / "admin.token").read_text().strip()
    node.cli("tenant", "update", slug, "--postgres-compatibility", compatibility, token=admin)
    return Shop(node.postgres(token, dbname=slug), directory / "home")


@pytest.mark.parametrize("compatibility", ["off", "on"])
@pytest.mark.parametrize("tool", JOBS)
def test_first_job(
    node: Node, expected: Callable[[str], list[str]], tmp_path: Path, tool: str, compatibility: str
) -> None:
    shop = new_shop(node, tmp_path, compatibility)
    owner = "user@{dbname}.example".format(**shop.login)
    found = [line.replace(owner, "postgres") for line in JOBS[tool](shop)]
    assert len(found) > 5
    assert found == expected(tool)


def test_postgres_fdw_plans_with_the_size_of_a_table(node: Node, tmp_path: Path) -> None:
    shop = new_shop(node, tmp_path, "off")
    with psycopg.connect(shop.url) as remote:
        remote.execute("CREATE TABLE large AS SELECT n FROM generate_series(1, 20000) n")
    with foreign_tables(shop, use_remote_estimate=True) as local:

        def rows(query: str) -> int:
            [([top],)] = local.execute(f"EXPLAIN (FORMAT JSON) {query}")
            return top["Plan"]["Plan Rows"]

        assert (rows("TABLE large"), rows("TABLE purchase")) == (20_000, 4)
        assert 500 < rows("SELECT * FROM large WHERE n <= 1000") < 2_000
