"""Records SQL tables in the format of release 1.0, in states that its recorded lake lacks.

The argument is a debug build of 1.1, which writes that format at that release's catalog level.
"""

import json
import sys
import tarfile
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parent / "python")]

from compat.content import today  # noqa: E402
from compat.record import keep, nobodys  # noqa: E402
from dbt_projects.project import Database  # noqa: E402
from lake import Node, clock  # noqa: E402

ARCHIVE = HERE / "1.1" / "early_tables.tar.xz"
LEVEL = {"LAKEWRIGHT_CATALOG_LEVEL": "20"}
MAIL = "ana@x.example"
OPEN = """GRANT USAGE ON SCHEMA silver, gold TO PUBLIC;
    ALTER DEFAULT PRIVILEGES IN SCHEMA silver, gold GRANT SELECT ON TABLES TO PUBLIC"""


def write_first_day(owner: Database) -> None:
    owner.sql(OPEN)
    for table in "lead", "other", "daily":
        owner.sql(f"CREATE TABLE {table} (id int, mail text)")
        with (
            owner.connect() as connection,
            connection.cursor().copy(f"COPY {table} FROM STDIN") as copy,
        ):
            copy.write_row((1, MAIL))
    owner.sql(f"CREATE TABLE sown (id int, mail text); INSERT INTO sown VALUES (1, '{MAIL}')")
    [(seed,)] = owner.sql("SELECT min(tablename) FROM pg_tables WHERE tablename ~ '^seed_sown'")
    owner.sql(
        "CREATE TABLE of_lead AS SELECT mail FROM lead",
        "CREATE TABLE of_other AS SELECT mail FROM other",
        f"CREATE TABLE of_seed AS SELECT mail FROM silver.{seed}",
        "ALTER TABLE lead RENAME TO prospect",
    )


def write_second_day(owner: Database) -> None:
    owner.sql(f"INSERT INTO daily SELECT 2, '{MAIL}'", "CREATE SCHEMA desk")
    for table, kind in ("keyed", "serial"), ("desk.wide", "bigserial"), ("gone", "smallserial"):
        owner.sql(
            f"CREATE TABLE {table} (id {kind} PRIMARY KEY, n int DEFAULT 7)",
            f"INSERT INTO {table} (n) SELECT generate_series FROM generate_series(1, 2)",
        )
    owner.sql(
        "CREATE TABLE unused (id serial)",
        "CREATE MATERIALIZED VIEW total AS SELECT count(*) AS n FROM keyed",
        "DROP TABLE gone",
    )


def record(binary: Path, directory: Path) -> None:
    node = Node(directory / "made", binary=binary)
    # Noon of the previous day.
    node.env = LEVEL | clock(-43_200 - int(time.time()) % 86_400)
    with node:
        node.token = node.tenant("acme", ("admin", "operator", "engineer", "analyst"))
        node.cli("user", "create", "--email", "viewer@acme.example", "--role", "viewer")
        viewer = node.json("token", "create", "--user", "viewer@acme.example")["secret"]
        write_first_day(Database(node.postgres()))
        node.stop()
        node.env = LEVEL
        node.start()
        write_second_day(Database(node.postgres()))
        node.cli("backup", "create", token=(node.data / "admin.token").read_text().strip())
        node.stop()
    kept = directory / "kept"
    keep(node, kept / "stopped")
    manifest = {"made": today(), "tokens": {"owner": node.token, "viewer": viewer}}
    (kept / "made.json").write_text(json.dumps(manifest))
    with tarfile.open(ARCHIVE, "w:xz", preset=9) as tar:
        tar.add(kept, ".", filter=nobodys)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        record(Path(sys.argv[1]), Path(scratch))
