"""A transaction has one value of `now()`, and its statements see the latest commits."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import psycopg
import pytest
from dbt_projects.project import Tenant
from lake import Node

from listeners.clients import connect

CLIENTS = ["postgres", "driver", "block"]


@dataclass
class Client:
    """A connection that is always in a transaction."""

    name: str
    connection: Any

    def run(self, sql: str) -> list[tuple[Any, ...]]:
        with self.connection.cursor() as cursor:
            cursor.execute(sql)
            return cursor.fetchall() if cursor.description else []

    def commit(self) -> None:
        if self.name == "block":
            self.run("COMMIT")
            self.run("BEGIN")
        else:
            self.connection.commit()


@pytest.fixture(params=CLIENTS)
def client(request: pytest.FixtureRequest, node: Node, tenant: Tenant) -> Iterator[Client]:
    if request.param == "postgres":
        connection = psycopg.connect(**tenant.login)
    else:
        connection = connect(node, tenant.token, autocommit=request.param == "block")
    with connection:
        client = Client(request.param, connection)
        if request.param == "block":
            client.run("BEGIN")
        yield client


def test_the_time_is_fixed_until_the_commit(client: Client, tenant: Tenant) -> None:
    table = f"stamps_{client.name}"
    tenant.sql(
        f"CREATE TABLE {table} (at timestamptz DEFAULT now(), n int)",
        f"CREATE VIEW {table}_clock AS SELECT current_timestamp AS at",
    )
    first = client.run("SELECT now()")
    client.run(f"INSERT INTO {table} (n) VALUES (1)")
    client.run("SAVEPOINT s")
    client.run("ROLLBACK TO s")
    client.run(f"INSERT INTO {table} SELECT at, 2 FROM {table}_clock")
    client.run(f"INSERT INTO {table} VALUES (transaction_timestamp(), 3)")
    assert client.run(f"SELECT DISTINCT at FROM {table}") == first
    assert client.run("SELECT clock_timestamp() > now()") == [(True,)]
    assert client.run(f"SELECT count(*) FROM {table} WHERE at < now()") == [(0,)]
    client.commit()
    assert client.run(f"SELECT count(*) FROM {table} WHERE at < now()") == [(3,)]


def test_a_statement_sees_later_commits(client: Client, tenant: Tenant) -> None:
    table = f"visits_{client.name}"
    tenant.sql(f"CREATE TABLE {table} (n int)")
    for count in range(2):
        assert client.run(f"SELECT count(*) FROM {table}") == [(count,)]
        tenant.sql(f"INSERT INTO {table} SELECT 1")


def test_only_one_request_shares_its_time_outside_a_block(node: Node, tenant: Tenant) -> None:
    tenant.sql("CREATE TABLE requests (at timestamptz)")
    insert = "INSERT INTO requests SELECT now()"
    tenant.sql(f"{insert}; {insert}", insert)
    with connect(node, tenant.token) as connection, connection.cursor() as cursor:
        for _ in range(2):
            cursor.executemany(f"{insert} WHERE ? > 0", [(1,), (2,)])
    counts = tenant.sql("SELECT count(*) FROM requests GROUP BY at ORDER BY at")
    assert counts == [(2,), (1,), (2,), (2,)]
