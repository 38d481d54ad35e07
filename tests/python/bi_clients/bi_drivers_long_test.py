"""The metadata calls of real drivers and the statements of BI tools, compared with PostgreSQL."""

import subprocess
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from bi_drivers import (
    ODBC_CALLS,
    REFLECTION,
    engine,
    jdbc,
    odbc,
    output,
    pg_dump,
    psql,
    reflect,
    url,
)
from bi_shop import USER, Shop, open_shop, result, statements
from lake import ROOT, Node, wait_until

TOOLS = statements(
    "datagrip", "grafana", "looker_studio", "metabase", "power_bi", "quicksight", "tableau"
)
SAME_OUTPUT = [
    "d+ sale",
    "d customer",
    "d totals",
    "d sale_pkey",
    "di",
    "dv",
    "dm",
    "ds",
    "df+",
    "dT+",
    "dD",
    "da",
    "dd",
    "ddp",
    "do",
    "dO",
    "des",
    "det",
    "dy",
    "dP",
    "dRp",
    "dRs",
    "dX",
    "dc",
    "drds",
    "dl",
    "du+ user*",
]
OUTPUT_CONTAINS = {
    "d": "customer",
    "dt+": "bytes",
    "dn+": "metrics",
    "l+": "acme",
    "dp sale": f"{USER}=r/",
    "d+ totals": "GROUP BY",
    "sv totals": "GROUP BY",
    "db+": "pg_default",
    "dA": "btree",
    "dx": "(0 rows)",
    "dL": "(0 rows)",
    "dC": "(0 rows)",
    "dconfig time*": "UTC",
}
FLIGHTSQL_DBAPI = """
import sys, flightsql, flightsql.sqlalchemy, sqlalchemy
address, token = sys.argv[1:]
url = f"datafusion+flightsql://{address}?insecure=true&token={token}"
query = "SELECT email FROM sale WHERE sale_no = ? AND line = ? AND amount > ? AND paid = ?"
cursor = sqlalchemy.create_engine(url).raw_connection().cursor()
for sale in ("s1", "s3"):
    print(cursor.execute(query, (sale, 1, 0.5, True)).fetchall()[0][0])
prepared = sqlalchemy.create_engine(url + "&feature-sqlalchemy-prepared-statements=on")
query = sqlalchemy.text("SELECT email FROM sale WHERE sale_no = :sale")
for sale in ("s1", "s3"):
    print(prepared.execute(query, {"sale": sale}).scalar())
"""


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    with open_shop(tmp_path_factory.mktemp("shop")) as shop:
        yield shop


@pytest.mark.parametrize("line", SAME_OUTPUT)
def test_psql_matches_postgresql(shop: Shop, line: str) -> None:
    assert psql(shop.lake, f"\\{line}") == psql(shop.postgres, f"\\{line}")


@pytest.mark.parametrize("line", OUTPUT_CONTAINS)
def test_psql_describes_the_lake(shop: Shop, line: str) -> None:
    assert OUTPUT_CONTAINS[line] in psql(shop.lake, f"\\{line}")


def test_pgjdbc(shop: Shop) -> None:
    actual, expected = jdbc(shop.lake), jdbc(shop.postgres)
    assert [rows for rows in actual.values() if "ERROR" in rows[-1]] == []
    types = set(actual.pop("types"))
    assert len(types) > 50
    assert types <= set(expected.pop("types"))
    for results in (actual, expected):
        # The indexes have no size, the default isolation differs, and PostgreSQL quotes the user.
        results["indexes"] = [row.rsplit("|", 3)[0] for row in results["indexes"]]
        del results["isolation"]
        for call in ("table privileges", "column privileges"):
            results[call] = [row.split("|")[-2] for row in results[call]]
    assert actual == expected


@pytest.mark.parametrize("call", ODBC_CALLS)
def test_psqlodbc(shop: Shop, call: str) -> None:
    # Columns after the 18th are the driver's own and include OIDs.
    actual, expected = (
        [tuple(row)[:18] for row in ODBC_CALLS[call](odbc(login).cursor())]
        for login in (shop.lake, shop.postgres)
    )
    assert actual == expected


def test_psqlodbc_fetches_through_a_cursor(shop: Shop) -> None:
    cursor = odbc(shop.lake, "UseDeclareFetch=1;Fetch=3").cursor()
    assert [row[0] for row in ODBC_CALLS["query"](cursor)] == ["s1", "s1", "s2", "s3"]


@pytest.mark.parametrize("call", REFLECTION)
def test_sqlalchemy(shop: Shop, call: str) -> None:
    assert reflect(engine(shop.lake), call) == reflect(engine(shop.postgres), call)


@pytest.mark.parametrize("name", TOOLS)
def test_tool_statement(shop: Shop, name: str) -> None:
    shop.compare(TOOLS[name])


def test_parallel_dump_restores_into_postgresql(shop: Shop, tmp_path: Path) -> None:
    admin = {**shop.postgres, "user": "postgres"}
    psql(admin, "CREATE DATABASE restored")
    target, dump = {**admin, "dbname": "restored"}, tmp_path / "dump"
    pg_dump(shop.lake, "--format=directory", "--jobs=2", "--inserts", f"--file={dump}")
    output("pg_restore", "--exit-on-error", f"--dbname={url(target)}", dump)
    for table in "silver.sale", "gold.totals":
        query = f"SELECT * FROM {table} ORDER BY 1, 2"
        assert result(target, query) == result(shop.postgres, query)


def test_catalog_describes_every_relation_of_the_demo(tmp_path: Path) -> None:
    listing = """SELECT attrelid::regclass::text, array_agg(attname ORDER BY attnum)
                 FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
                 WHERE relkind <> 'i' AND relname NOT IN ('routines', 'parameters') GROUP BY 1"""
    with Node(tmp_path) as node:
        node.token = node.demo("acme")
        with psycopg.connect(**node.postgres(), autocommit=True) as c:
            # The graph is built after the command returns, and its `nodes` hides `system.nodes`.
            graph = "SELECT to_regclass('platinum.nodes'), to_regclass('platinum.edges')"
            wait_until("the graph is built", lambda: all(c.execute(graph).fetchone()), 300)
            listed = dict(c.execute(listing).fetchall())
            assert len(listed) > 250
            for table, names in listed.items():
                columns = c.execute(f"SELECT * FROM {table} LIMIT 1").description
                assert [column.name for column in columns] == names, table
            c.execute("SET search_path = metrics")
            assert c.execute("SELECT MEASURE(mrr) > 0 FROM revenue").fetchone() == (True,)
            for table in "revenue", "revenue_mart":
                assert c.execute(f"SELECT obj_description('{table}'::regclass)").fetchone()[0]


def test_flightsql_dbapi_binds_parameters(shop: Shop) -> None:
    python = ROOT / ".venv-flightsql-dbapi" / "bin" / "python"
    command = [python, "-c", FLIGHTSQL_DBAPI, shop.node.addresses()["flight"], shop.node.token]
    output = subprocess.check_output(command, text=True, timeout=120)
    assert output.split() == ["a@example.com", "b@example.com"] * 2
