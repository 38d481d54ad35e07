"""The schedules of the Hermitage suite through Flight SQL."""

from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any, Self

import psycopg
import pyarrow as pa
import pytest
from listeners.clients import COMMIT, ROLLBACK, Calls

from dbt_projects.isolation_long_test import BEGIN, SCHEDULES, run
from dbt_projects.project import Database, Tenant


class Result:
    def __init__(self, table: pa.Table | None = None) -> None:
        self.description = table is not None
        self.rows = [tuple(row.values()) for row in table.to_pylist()] if table else []

    def __iter__(self) -> Iterator[tuple[Any, ...]]:
        return iter(self.rows)


class Connection:
    """What the schedules use of psycopg. With `uses_actions`, the driver begins the transaction."""

    info = SimpleNamespace(backend_pid=0)

    def __init__(self, calls: Calls, uses_actions: bool) -> None:
        self.calls = calls
        self.transaction = calls.begin() if uses_actions else None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.calls.action("CloseSession")

    def execute(self, sql: str) -> Result:
        try:
            if sql.startswith("SELECT"):
                return Result(
                    self.calls.table("CommandStatementQuery", f1=sql, f2=self.transaction)
                )
            if not self.transaction:
                self.calls.update(sql)
            elif sql in ("COMMIT", "ROLLBACK"):
                self.calls.end(self.transaction, COMMIT if sql == "COMMIT" else ROLLBACK)
            else:
                self.calls.update(sql.replace("BEGIN", "SET TRANSACTION"), self.transaction)
        except pa.ArrowException as error:
            if "gRPC returned aborted" not in str(error):
                raise
            raise psycopg.errors.SerializationFailure from error
        return Result()


class FlightTenant(Tenant):
    """Runs the transactions through Flight SQL, and the other statements as `tenant` does."""

    def __init__(self, tenant: Tenant, uses_actions: bool) -> None:
        self.tenant, self.uses_actions = tenant, uses_actions

    def connect(self) -> Any:
        return Connection(Calls(self.tenant.node, self.tenant.token), self.uses_actions)

    def sql(self, *statements: str) -> list[tuple[Any, ...]]:
        return self.tenant.sql(*statements)


@pytest.mark.parametrize("level", BEGIN)
def test_each_schedule_has_postgresqls_outcome(ours: Tenant, theirs: Database, level: str) -> None:
    for name, schedule in SCHEDULES.items():
        expected = run(theirs, BEGIN[level], schedule)
        if expected.has_waited and level == "READ COMMITTED":
            expected = run(theirs, BEGIN["REPEATABLE READ"], schedule)
        for uses_actions in False, True:
            got = run(FlightTenant(ours, uses_actions), BEGIN[level], schedule)
            assert got == expected, (name, uses_actions)
