"""Calls the metadata functions of real clients. Each function works on any PostgreSQL server."""

import os
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pyodbc
import sqlalchemy

Login = dict[str, Any]


def psql(login: Login, command: str) -> str:
    flags = [f"--{name}={login[name]}" for name in ("host", "port", "user", "dbname")]
    done = subprocess.run(
        ["psql", "-X", *flags, "-c", command],
        env={**os.environ, "PGPASSWORD": login["password"]},
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    return done.stdout + done.stderr


def jdbc(login: Login) -> dict[str, list[str]]:
    url = "jdbc:postgresql://{host}:{port}/{dbname}".format(**login)
    flags = [
        "-XX:TieredStopAtLevel=1",
        "-Duser.timezone=UTC",
        "-cp",
        "/usr/share/java/postgresql.jar",
    ]
    output = subprocess.check_output(
        ["java", *flags, Path(__file__).with_name("Metadata.java"), url, login["user"]],
        env={**os.environ, "PGPASSWORD": login["password"]},
        text=True,
        timeout=280,
    )
    results: dict[str, list[str]] = {}
    for line in output.splitlines():
        name, _, row = line.partition("\t")
        results.setdefault(name, []).append(row)
    return results


def odbc(login: Login, options: str = "") -> pyodbc.Connection:
    target = "Server={host};Port={port};Database={dbname};Uid={user};Pwd={password}".format(**login)
    return pyodbc.connect(f"Driver=PostgreSQL Unicode;{target};{options}")


ODBC_CALLS: dict[str, Callable[[pyodbc.Cursor], pyodbc.Cursor]] = {
    "tables": lambda c: c.tables(schema="silver", table="sal_"),
    "views": lambda c: c.tables(schema="gold", tableType="VIEW"),
    "columns": lambda c: c.columns(schema="silver", table="sale"),
    "primary keys": lambda c: c.primaryKeys("sale", schema="silver"),
    "imported keys": lambda c: c.foreignKeys(foreignTable="sale", foreignSchema="silver"),
    "exported keys": lambda c: c.foreignKeys(table="customer", schema="silver"),
    "statistics": lambda c: c.statistics("sale", schema="silver"),
    "row identifier": lambda c: c.rowIdColumns("sale", schema="silver"),
    "procedures": lambda c: c.procedures(schema="silver"),
    "procedure columns": lambda c: c.procedureColumns(schema="silver"),
    "types": lambda c: c.getTypeInfo(),
    "query": lambda c: c.execute(
        "SELECT sale_no, amount, paid, sold_at, due FROM silver.sale"
        " WHERE line < ? AND {fn ucase(sale_no)} <> ? AND sold_at > {d '2026-01-01'}"
        " ORDER BY 1, line",
        9,
        "S9",
    ),
}


def engine(login: Login) -> sqlalchemy.Engine:
    return sqlalchemy.create_engine(
        "postgresql+psycopg://", connect_args=login, poolclass=sqlalchemy.NullPool
    )


def reflect(database: sqlalchemy.Engine, call: str) -> str:
    return repr(getattr(sqlalchemy.inspect(database), call)(*REFLECTION[call]))


SALE = ("sale", "silver")
REFLECTION: dict[str, tuple[str, ...]] = {
    "get_columns": SALE,
    "get_pk_constraint": SALE,
    "get_foreign_keys": SALE,
    "get_indexes": ("customer", "silver"),
    "get_unique_constraints": ("customer", "silver"),
    "get_check_constraints": SALE,
    "get_table_comment": SALE,
    "get_table_options": SALE,
    "has_table": SALE,
    "has_index": ("customer", "customer_email_key", "silver"),
    "has_schema": ("silver",),
    "has_sequence": SALE,
    "has_type": ("int8",),
    "get_view_names": ("gold",),
    "get_materialized_view_names": ("gold",),
    "get_foreign_table_names": ("silver",),
    "get_sequence_names": ("silver",),
    "get_temp_table_names": (),
    "get_temp_view_names": (),
    "get_enums": ("silver",),
    "get_domains": ("silver",),
}
