"""A refresh derives its keys from the plan, and reads little more than their rows."""

import re
import urllib.request
from collections import Counter
from collections.abc import Iterator

import pytest
from generated_marts import check, start_by_key
from lake import Node, wait_until
from refresh_shop import SETTINGS, Record

VIEWS = {
    "accounts": "SELECT account, sum(amount) AS total FROM event GROUP BY 1",
    "months": """SELECT date_trunc('month', day)::date AS month, account % 2 AS half, count(*) AS n,
        sum(amount) AS total FROM event GROUP BY 1, 2""",
    "running": "SELECT id, sum(amount) OVER (PARTITION BY account ORDER BY id) AS total FROM event",
}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    node = start_by_key(Node(tmp_path_factory.mktemp("keys"), SETTINGS))
    yield node
    node.kill()


def scanned(node: Node, tenant: str) -> Counter[str]:
    with urllib.request.urlopen(
        f"http://{node.addresses()['metrics']}/metrics", timeout=30
    ) as page:
        pattern = rf'^lakewright_mart_rows_scanned_total\{{tenant="{tenant}",mart="(\w+)"\}} (\d+)'
        return Counter(
            {name: int(n) for name, n in re.findall(pattern, page.read().decode(), re.M)}
        )


def settled(node: Node) -> dict[str, Record]:
    def current() -> dict[str, Record]:
        views = {view["name"]: view for view in node.json("mart", "list") if view["name"] in VIEWS}
        return {} if any(view["stale"] for view in views.values()) else views

    return wait_until("the views are refreshed", current, 120)


def test_generated_marts_equal_a_full_build(node: Node) -> None:
    check(node, seed=1, count=8, changes=3)


def test_a_materialized_view_reads_only_what_a_change_affects(node: Node) -> None:
    node.token = node.tenant("events")
    node.cli(
        "sql",
        """CREATE TABLE event AS SELECT n AS id, n / 4 AS account, n % 7 AS amount, 'a' AS note,
          DATE '2024-01-01' + (n / 100)::int AS day FROM generate_series(1, 12000) AS series (n)""",
    )
    for name, sql in VIEWS.items():
        node.cli("sql", f"CREATE MATERIALIZED VIEW {name} AS {sql}")
    settled(node)
    before = scanned(node, "events")
    assert min(before[name] for name in VIEWS) >= 12000

    node.cli("sql", "INSERT INTO event VALUES (20000, 9000, 5, 'a', DATE '2026-05-05')")
    views, after = settled(node), scanned(node, "events")
    assert {name: view["changed_keys"] for name, view in views.items()} == dict.fromkeys(VIEWS, 1)
    assert all(0 < after[name] - before[name] < 10 for name in VIEWS), after - before
    files = "SELECT files FROM system.mart_builds WHERE mart = 'running'"
    assert node.sql(files) == [(2,)], "only the difference is stored"

    node.cli("sql", "UPDATE event SET note = 'b' WHERE id < 500")
    assert {view["changed_keys"] for view in settled(node).values()} == {0}
    assert scanned(node, "events") == after

    node.cli("sql", "UPDATE event SET account = 9000, day = day + 400 WHERE id IN (5, 9)")
    assert {view["refresh"] for view in settled(node).values()} == {"incremental"}
    for name, sql in VIEWS.items():
        assert Counter(node.sql(f"SELECT * EXCEPT (as_of_date) FROM {name}")) == Counter(
            node.sql(sql)
        )


def test_many_scattered_keys_are_found_by_an_index(node: Node) -> None:
    node.token = node.tenant("copies")
    rows = "SELECT md5(n::text) AS id FROM generate_series({}, {}) AS series (n)"
    node.cli("sql", f"CREATE TABLE usage AS {rows.format(1, 20000)}")
    counts = "SELECT id, count(*) AS n FROM usage GROUP BY 1"
    node.cli("sql", f"CREATE MATERIALIZED VIEW counts AS {counts}")

    def rows_scanned() -> int:
        wait_until("a refresh", lambda: not any(m["stale"] for m in node.json("mart", "list")), 120)
        return scanned(node, "copies")["counts"]

    totals = [rows_scanned()]
    # Half of the first keys are old. The second lookup in a file builds its index.
    for first in (19901, 20101):
        node.cli("sql", f"INSERT INTO usage {rows.format(first, first + 199)}")
        totals.append(rows_scanned())
    assert 200 <= totals[-1] - totals[-2] < 1000, totals
    assert Counter(node.sql("SELECT id, n FROM counts")) == Counter(node.sql(counts))
