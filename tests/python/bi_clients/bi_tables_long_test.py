"""Drivers describe SQL tables and parameters as they do on PostgreSQL."""

from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
import sqlalchemy
from bi_drivers import Login, engine, jdbc, output, psql, url
from bi_tables import Twins, open_twins
from lake import ROOT

HERE = Path(__file__).parent
SETUP, *PARAMETERS = (HERE / "parameters.sql").read_text().splitlines()[1:]
ASYNCPG = """
import asyncio, asyncpg, datetime, sys, uuid
async def main(url):
    c = await asyncpg.connect(url)
    print(await c.fetchval("SELECT span * $1 FROM (SELECT interval '1 day' AS span) t", 1.5))
    print(await c.fetchval("SELECT to_timestamp($1)", 1769898600))
    token = uuid.UUID("00000000-0000-4000-8000-000000000007")
    print(await c.fetchval('SELECT sale FROM shop."Refund" WHERE token = $1', token))
asyncio.run(main(sys.argv[1]))
"""


@pytest.fixture(scope="module")
def twins(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Twins]:
    with open_twins(tmp_path_factory.mktemp("tables")) as twins:
        for login in (twins.lake, twins.postgres):
            assert "ERROR" not in psql(login, SETUP)
        yield twins


def test_jdbc(twins: Twins) -> None:
    actual, expected = (jdbc(login, "shop") for login in (twins.lake, twins.postgres))
    calls = ["primary keys", "imported keys", "exported keys", "cross reference", "indexes"]
    for call in [*calls, "columns", "row identifier"]:
        assert len(expected[call]) > 1, call
        rows = [side[call] for side in (actual, expected)]
        if call == "indexes":
            # The number of rows and pages are estimates.
            rows = [[row.split("|")[:10] + row.split("|")[12:] for row in side] for side in rows]
        assert rows[0] == rows[1], call


@pytest.mark.parametrize("table", ["customer", "sale"])
def test_sqlalchemy_reflection(twins: Twins, table: str) -> None:
    actual, expected = (sqlalchemy.inspect(engine(login)) for login in (twins.lake, twins.postgres))
    constraints = ["pk_constraint", "foreign_keys", "unique_constraints", "check_constraints"]
    for subject in ["columns", "indexes", "table_comment", *constraints]:
        lake, postgres = (
            repr(getattr(i, f"get_{subject}")(table, "shop")) for i in (actual, expected)
        )
        assert lake == postgres, subject
    assert sorted(actual.get_sequence_names("shop")) == sorted(expected.get_sequence_names("shop"))


def test_parameter_types(twins: Twins) -> None:
    def types(login: Login) -> dict[str, list[int]]:
        parameter_types = {}
        with psycopg.connect(**login, autocommit=True) as c:
            for sql in PARAMETERS:
                c.pgconn.prepare(b"", sql.encode())
                described = c.pgconn.describe_prepared(b"")
                assert described.nparams, (sql, described.error_message)
                parameter_types[sql] = [described.param_type(at) for at in range(described.nparams)]
        return parameter_types

    assert types(twins.lake) == types(twins.postgres)


@pytest.mark.parametrize(
    ("sql", "values"),
    [
        ("SELECT 1 UNION SELECT $1 ORDER BY 1", ["2"]),
        ("SELECT * FROM (VALUES (1, date '2026-01-01'), ($1, $2)) v", ["2", "2026-02-01"]),
        ("SELECT 1 FROM (SELECT 1) a JOIN (SELECT 2) b ON $1", ["t"]),
        (
            "SELECT round(power(1.5, $1), 2), width_bucket($2, $3, $4, $5)",
            ["2", "2.5", "0", "9", "3"],
        ),
        ("SELECT d @> $1, d ? $2, d || $1 FROM (SELECT '{\"a\": 1}'::jsonb AS d) s", ["{}", "a"]),
        ("SELECT typname FROM pg_type WHERE oid = $1 OR oid = ANY ($2) ORDER BY 1", ["16", "{25}"]),
    ],
)
def test_inferred_parameters_take_values(twins: Twins, sql: str, values: list[str]) -> None:
    def result(login: Login) -> list[list[bytes | None]]:
        with psycopg.connect(**login, autocommit=True) as c:
            rows = c.pgconn.exec_params(sql.encode(), [value.encode() for value in values])
            assert rows.ntuples, rows.error_message
            columns = range(rows.nfields)
            return [[rows.get_value(row, at) for at in columns] for row in range(rows.ntuples)]

    assert result(twins.lake) == result(twins.postgres)


def test_asyncpg_binds_by_the_described_types(twins: Twins) -> None:
    lines = output(ROOT / ".venv-drivers/bin/python", "-c", ASYNCPG, url(twins.lake)).splitlines()
    assert lines == ["1 day, 12:00:00", "2026-01-31 22:30:00+00:00", "10"]
