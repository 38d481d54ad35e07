"""The SQL test files give equal results through both listeners."""

import json
from collections import Counter
from datetime import timedelta
from pathlib import Path
from typing import Any
from unittest.mock import ANY
from uuid import UUID

import adbc_driver_flightsql.dbapi as flight
import psycopg
import pyarrow as pa
import pytest
from dbt_projects.project import ORDERS, Tenant
from lake import Node
from psycopg.types.json import set_json_loads
from sql_compare.postgres import postgres

from listeners.clients import connect, statements

OWN = Path(__file__).with_name("transactions.sql")
# Their own tests compare the PostgreSQL listener with PostgreSQL.
OTHERS = sorted(set((OWN.parents[1] / "dbt_projects").glob("*.sql")))
SCENARIOS = {
    f"{path.stem}-{name}": lines
    for path in (OWN, *OTHERS)
    for name, *lines in map(str.splitlines, path.read_text().split("\n\n-- ")[1:])
}
COUNTED = ("INSERT", "UPDATE", "DELETE", "MERGE")
SESSION = (
    "BEGIN",
    "START",
    "COMMIT",
    "ROLLBACK",
    "SAVEPOINT",
    "RELEASE",
    "SET",
    "RESET",
    "DISCARD",
)


def comparable(value: Any) -> object:
    """Removes the differences in how the two drivers decode a value."""
    if isinstance(value, pa.MonthDayNano):
        return timedelta(days=30 * value.months + value.days, microseconds=value.nanoseconds / 1e3)
    if isinstance(value, dict):
        return json.dumps(value)
    if isinstance(value, UUID):
        return str(value)
    if isinstance(value, list):
        return tuple(map(comparable, value))
    return f"{value:.6g}" if isinstance(value, float) else value


def summary(sql: str, cursor: Any) -> object:
    if sql.upper().startswith(SESSION):
        return None
    if cursor.description:
        # Flight SQL names a column without an alias by its whole expression.
        names = [ANY if "(" in name else name for name, *_ in cursor.description]
        return names, Counter(tuple(map(comparable, row)) for row in cursor.fetchall())
    return cursor.rowcount if sql.upper().startswith(COUNTED) else None


def run(connection: Any, line: str) -> list[object]:
    """Returns the outcome of each statement, up to the first error."""
    outcomes: list[object] = []
    for sql in (parts := statements(line)):
        try:
            with connection.cursor() as cursor:
                cursor.execute(sql)
                outcomes.append(summary(sql, cursor))
        except (psycopg.Error, flight.Error) as error:
            if parts[0] == "BEGIN" and not line.startswith("BEGIN"):
                run(connection, "ROLLBACK")
            return [*outcomes, error]
    return outcomes


@pytest.mark.parametrize("name", SCENARIOS)
def test_the_listeners_agree(node: Node, name: str) -> None:
    first, second = Tenant(node), Tenant(node)
    with first.connect() as wire, connect(node, second.token) as arrow:
        # Flight SQL returns a document as text, which must not be confused with an array.
        set_json_loads(lambda text: bytes(text).decode(), wire)
        # The listeners have different defaults for this.
        for connection in wire, arrow:
            assert not any(run(connection, "SET select_extra = off"))
        for line in SCENARIOS[name]:
            # In Flight SQL, an error does not abort a transaction that has only read.
            checks = [] if line.startswith("BEGIN READ ONLY") else ["SELECT * FROM t"]
            for sql in (line, *checks):
                expected, actual = run(wire, sql), run(arrow, sql)
                if isinstance(expected[-1], psycopg.Error):
                    message = expected.pop().diag.message_primary.replace(first.slug, second.slug)
                    assert message in str(actual.pop()), line
                assert actual == expected, line


@pytest.mark.parametrize("name", [name for name in SCENARIOS if name.startswith(OWN.stem)])
def test_the_results_are_postgresqls(node: Node, name: str) -> None:
    def states(outcomes: list[object]) -> list[object]:
        return [
            outcome.sqlstate if isinstance(outcome, psycopg.Error) else outcome
            for outcome in outcomes
        ]

    with (
        Tenant(node).connect() as lakewright,
        postgres() as reference,
        reference() as postgres_session,
    ):
        postgres_session.execute("CREATE SCHEMA silver")
        postgres_session.execute(
            "CREATE TABLE silver.orders (id int8, customer_id int8, status text)"
        )
        with postgres_session.cursor().copy("COPY silver.orders FROM STDIN CSV HEADER") as copy:
            copy.write(ORDERS)
        for line in SCENARIOS[name]:
            for sql in (line, "SELECT * FROM t"):
                assert states(run(lakewright, sql)) == states(run(postgres_session, sql)), line
