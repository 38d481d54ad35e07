"""The past days of chained marts share their upstream marts only where those had the same rows."""

from pathlib import Path

import psycopg
from club import Club
from lake import Node, clock, until_noon
from lineage_test import exceptions, load

DEPTH = 3


def keep_roster(node: Node, table: str) -> None:
    node.cli("mart", "rebuild", f"v{DEPTH}")
    query = f"SELECT string_agg(name, '+' ORDER BY name) AS names FROM v{DEPTH}"
    with psycopg.connect(**node.postgres(), autocommit=True) as session:
        session.execute(f"CREATE TABLE {table} AS {query}")


def test_a_killed_erasure_recomputes_each_state_of_a_chain(tmp_path: Path) -> None:
    node = Node(tmp_path, ["ingest.silver_commit_interval=100ms"])
    node.env = clock(until_noon())
    with node:
        club = Club(node)
        load(club, f"id,name / 1,Kai / 2,{club.marker}")
        # No search for the person's values finds a reversed name.
        node.cli("sql", "CREATE MATERIALIZED VIEW v0 AS SELECT reverse(name) AS name FROM staff")
        for n in range(DEPTH):
            query = f"SELECT name FROM v{n} UNION SELECT name FROM v0"
            node.cli("sql", f"CREATE MATERIALIZED VIEW v{n + 1} AS {query}")
        keep_roster(node, "morning")
        load(club, "id,name / 1,Lea")
        keep_roster(node, "evening")

        node.stop()
        node.env = clock(until_noon() + 86_400)
        node.start("erasure.day.replaced:3")
        node.cli("erase", "run", "--yes", "--no-wait", "--subject", club.marker, check=False)
        node.process.wait(120)
        node.start()

        assert "derived" not in exceptions(club.certificate())
        assert node.sql("SELECT m.names, e.names FROM morning m, evening e") == [("iaK", "aeL")]
        for n in range(DEPTH + 1):
            assert node.sql(f"SELECT name FROM v{n}__days") == [("aeL",)] * 2
