"""Runs the first job of each tool. A job works on any PostgreSQL server, and returns its output."""

import contextlib
import json
import os
import re
import socket
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import psycopg
import servers
from lake import ROOT

HERE = Path(__file__).parent
MODULES = ROOT / ".node-tools/node_modules"
QUIET = {"SLING_DISABLE_TELEMETRY": "true", "AWS_EC2_METADATA_DISABLED": "true"}
OTHER_SCHEMA = re.compile(r'pgSchema\("(?!gold")')
FOREIGN_STATEMENTS = [
    "SELECT * FROM customer ORDER BY id",
    "SELECT tier, count(*), sum(amount) FROM customer c JOIN purchase ON c.id = customer_id"
    " GROUP BY 1 ORDER BY 1",
    "SELECT * FROM spending WHERE largest > 6",
    "SELECT id, amount FROM purchase JOIN wanted USING (id) ORDER BY id",
    "INSERT INTO purchase VALUES (10, 3, 1.25, false, '2026-03-01 00:00+00') RETURNING id, amount",
    "UPDATE purchase SET amount = amount + 1 WHERE id = 1",
    # A join with a local table makes postgres_fdw read the rows, and change each by its address.
    "UPDATE purchase p SET paid = NOT paid FROM wanted w WHERE w.id = p.id",
    "DELETE FROM purchase p USING wanted w WHERE w.id + 1 = p.id",
    "ANALYZE purchase",
    "SELECT * FROM purchase ORDER BY id",
]


@dataclass
class Shop:
    """A database whose current schema `gold` has the tables of shop.sql."""

    login: dict[str, Any]
    directory: Path

    def __post_init__(self) -> None:
        self.directory.mkdir()
        with psycopg.connect(self.url) as connection:
            connection.execute((HERE / "shop.sql").read_text())

    @property
    def url(self) -> str:
        return "postgresql://{user}:{password}@{host}:{port}/{dbname}".format(**self.login)

    def rows(self, table: str) -> list[str]:
        with psycopg.connect(self.url) as connection:
            return [repr(row) for row in connection.execute(f"SELECT * FROM {table} ORDER BY 1")]

    def run(self, *command: str | Path) -> list[str]:
        """Runs a program without the user's settings, and returns the lines that it prints."""
        # Sling's check for updates has no switch, so HTTP goes to a port that refuses it.
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            proxy = f"http://127.0.0.1:{closed.getsockname()[1]}"
            environment = QUIET | {
                "PATH": os.environ["PATH"],
                "HOME": str(self.directory),
                "LANG": "C.UTF-8",
                "TZ": "UTC",
                "NODE_PATH": str(MODULES),
                "HTTP_PROXY": proxy,
                "HTTPS_PROXY": proxy,
            }
            done = subprocess.run(
                command,
                cwd=self.directory,
                env=environment,
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                timeout=280,
            )
        assert done.returncode == 0, done.stdout[-3000:] + done.stderr[-5000:]
        return done.stdout.splitlines()


def script(environment: str, name: str) -> Callable[[Shop], list[str]]:
    python = ROOT / f".venv-{environment}/bin/python"
    return lambda shop: shop.run(python, HERE / f"jobs/with_{name}.py", shop.url)


def malloy(shop: Shop) -> list[str]:
    return shop.run("node", HERE / "jobs/with_malloy.js", shop.url)


def drizzle_kit(shop: Shop) -> list[str]:
    """Returns the schema that `pull` writes. Its order is that of unsorted catalog queries."""
    (shop.directory / "node_modules").symlink_to(MODULES)
    config = {"dialect": "postgresql", "schemaFilter": ["gold"], "dbCredentials": {"url": shop.url}}
    (shop.directory / "drizzle.config.json").write_text(json.dumps(config))
    shop.run(MODULES / ".bin/drizzle-kit", "pull")
    files = (shop.directory / "drizzle" / name for name in ("schema.ts", "relations.ts"))
    lines = (line for file in files for line in file.read_text().splitlines())
    # It declares all schemas, not only the chosen one.
    return sorted(line for line in lines if line and not OTHER_SCHEMA.search(line))


def sling(shop: Shop) -> list[str]:
    """Loads files in each mode, and copies a table within the database."""
    [program] = (ROOT / ".venv-tools").glob("lib/*/site-packages/sling_linux_*/bin/sling-linux-*")
    url, lines = f"{shop.url}?sslmode=disable", []
    file = shop.directory / "items.csv"
    first = "id,name,price,changed\n1,nut,1.50,2026-01-01 10:00:00\n2,bolt,,2026-01-02 10:00:00\n"
    later = "id,name,price,changed,stock\n2,Bolt,2.25,2026-01-03 10:00:00,7\n"
    later += '3,"a ""b"", c",0.05,2026-01-04 10:00:00,\n'
    for rows, mode in (
        (first, "full-refresh"),
        (first, "full-refresh"),
        (later, "incremental"),
        (later, "incremental"),
        (later, "truncate"),
    ):
        file.write_text(rows)
        target = ["--tgt-conn", url, "--tgt-object", "gold.item", "--primary-key", "id"]
        shop.run(program, "run", "--src-stream", f"file://{file}", *target, "--mode", mode)
        lines += shop.rows("(SELECT id, name, price::float8, changed FROM item) i")
    source = ["--src-conn", url, "--src-stream", "gold.purchase", "--update-key", "id"]
    target = ["--tgt-conn", url, "--tgt-object", "gold.copied", "--primary-key", "id"]
    for _ in range(2):
        shop.run(program, "run", *source, *target, "--mode", "incremental")
    # A plain `numeric` does not keep trailing zeros.
    columns = "id, customer_id, amount::numeric(10, 2), paid, bought_at"
    return lines + shop.rows(f"(SELECT {columns} FROM copied) c")


@contextlib.contextmanager
def foreign_tables(shop: Shop, use_remote_estimate: bool) -> Iterator[psycopg.Connection]:
    """Connects to a new PostgreSQL server that imports the shop's tables with postgres_fdw."""
    server = "host '{host}', port '{port}', dbname '{dbname}'".format(**shop.login)
    user = "user '{user}', password '{password}'".format(**shop.login)
    with servers.postgres() as connect, connect() as local:
        local.execute(
            f"""CREATE EXTENSION postgres_fdw;
            CREATE SERVER shop FOREIGN DATA WRAPPER postgres_fdw
                OPTIONS ({server}, use_remote_estimate '{use_remote_estimate}');
            CREATE USER MAPPING FOR postgres SERVER shop OPTIONS ({user});
            IMPORT FOREIGN SCHEMA gold FROM SERVER shop INTO public"""
        )
        yield local


def postgres_fdw(shop: Shop, use_remote_estimate: bool = False) -> list[str]:
    with foreign_tables(shop, use_remote_estimate) as local:
        local.execute("CREATE TABLE wanted AS SELECT * FROM (VALUES (1), (3)) v (id)")
        local.execute("ANALYZE wanted")
        cursors = (local.execute(statement) for statement in FOREIGN_STATEMENTS)
        lines = [f"{c.statusmessage} {c.description and c.fetchall()}" for c in cursors]
    return lines + shop.rows("purchase")


JOBS: dict[str, Callable[[Shop], list[str]]] = {
    "drizzle_kit": drizzle_kit,
    "duckdb": script("drivers", "duckdb"),
    "ibis": script("drivers", "ibis"),
    "malloy": malloy,
    "pgcli": script("tools", "pgcli"),
    "polars": script("drivers", "polars"),
    "postgres_fdw": postgres_fdw,
    "postgres_fdw_estimates": lambda shop: postgres_fdw(shop, use_remote_estimate=True),
    "sling": sling,
    "sqlalchemy": script("drivers", "sqlalchemy"),
}
