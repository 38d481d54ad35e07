"""A table with columns of every Arrow type works with the rest of the lake."""

import psycopg
import pyarrow as pa
import pytest
from lake import Node
from pyiceberg.table import StaticTable

from .client import EXACT, Client, connect

EMAILS = ["ann@example.com", "bob@example.com", None]
ROWS = pa.table({"n": [1, 2, 3], "email": EMAILS, **EXACT})


def test_the_table_is_published_and_outlasts_a_restart(node: Node, client: Client) -> None:
    client.send("t", ROWS)
    (path,) = (t["path"] for t in node.json("table", "publish", "gold.t") if t["table"] == "gold.t")
    published = StaticTable.from_metadata(path).scan().to_arrow().sort_by("n")
    for name in ("uint64", "float16", "decimal", "binary", "timestamp_ms_UTC", "struct", "map"):
        assert published[name].to_pylist() == ROWS[name].to_pylist(), name
    node.kill()
    node.start()
    with connect(node) as again:
        assert again.arrow("SELECT * FROM t ORDER BY n").equals(ROWS)


@pytest.mark.parametrize("name", [name for name in EXACT if name != "null"])
def test_queries_compare_and_show_each_type(node: Node, client: Client, name: str) -> None:
    client.send("t", {"value": pa.chunked_array([EXACT[name]] * 1_000)})
    pairs = "SELECT count(*) FROM (SELECT DISTINCT value FROM t) a JOIN t USING (value)"
    if not pa.types.is_nested(EXACT[name].type):
        assert client.rows(pairs) == [(2_000,)]
    with psycopg.connect(**node.postgres(), autocommit=True) as session:
        with session.cursor().copy("COPY t TO STDOUT") as copy:
            lines = [bytes(line) for line in copy]
        assert (len(lines), lines.count(b"\\N\n")) == (3_000, 1_000)


def test_an_erased_person_is_removed_and_not_ingested_again(node: Node) -> None:
    node.token = node.tenant("erasing", ("admin", "operator", "engineer", "analyst"))
    with connect(node) as client:
        client.send("t", ROWS)
        node.cli("erase", "run", "--subject", "ann@example.com", "--yes", timeout=600)
        assert client.send("t", ROWS, "append") == 2
        kept = pa.concat_tables([ROWS.slice(1, 1)] * 2 + [ROWS.slice(2)] * 2)
        assert client.arrow("SELECT * FROM t ORDER BY n").equals(kept)
