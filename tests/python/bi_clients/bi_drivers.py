"""Calls the metadata functions of real clients. Each function works on any PostgreSQL server."""

import contextlib
import os
import socket
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any
from urllib.parse import quote

import pyodbc
import sqlalchemy
from lake import ROOT, free_ports, wait_until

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


def url(login: Login) -> str:
    return "postgresql://{0}:{password}@{host}:{port}/{dbname}".format(
        quote(login["user"]), **login
    )


def output(*command: str | Path, **environment: str) -> str:
    done = subprocess.run(
        command,
        env={**os.environ, **environment},
        capture_output=True,
        text=True,
        timeout=280,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def pg_dump(login: Login, *flags: str) -> list[str]:
    """Returns the sorted lines of a dump, without comments and psql's random key."""
    lines = output("pg_dump", *flags, url(login)).splitlines()
    return sorted(line for line in lines if line and not line.startswith(("--", "\\")))


@contextlib.contextmanager
def pgbouncer(login: Login) -> Iterator[Login]:
    """Shares one server connection between all clients, one transaction at a time."""
    [port] = free_ports(1)
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        directory.chmod(0o755)
        (directory / "users").write_text('"{user}" "{password}"\n'.format(**login))
        settings = [
            "[databases]",
            "* = host={host} port={port}".format(**login),
            "[pgbouncer]",
            "listen_addr = 127.0.0.1",
            f"listen_port = {port}",
            "unix_socket_dir =",
            f"auth_file = {directory / 'users'}",
            "pool_mode = transaction",
            "default_pool_size = 1",
            # It refuses to run as root.
            "user = nobody" if os.getuid() == 0 else "",
        ]
        (directory / "ini").write_text("\n".join(settings))

        def is_listening() -> bool:
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", port)) == 0

        with subprocess.Popen([ROOT / ".pgbouncer/usr/sbin/pgbouncer", directory / "ini"]) as pool:
            try:
                wait_until("PgBouncer listens", is_listening)
                yield {**login, "port": port}
            finally:
                pool.kill()


def jdbc(login: Login, schema: str = "silver") -> dict[str, list[str]]:
    url = "jdbc:postgresql://{host}:{port}/{dbname}".format(**login)
    flags = [
        "-XX:TieredStopAtLevel=1",
        "-Duser.timezone=UTC",
        "-cp",
        "/usr/share/java/postgresql.jar",
    ]
    output = subprocess.check_output(
        ["java", *flags, Path(__file__).with_name("Metadata.java"), url, login["user"], schema],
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
