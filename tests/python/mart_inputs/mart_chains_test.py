"""Marts that read marts, system tables and borrowed tables, and tracing values through them."""

from collections.abc import Iterator
from datetime import date
from decimal import Decimal

import psycopg
import pytest
from lake import Node, clock, until_noon, wait_until
from shop import BY_REGION, ENTITIES, NEVER, Shop, mart, sales

TOTAL = "SELECT sum(n) AS n FROM regions"
BOTH = "SELECT (SELECT sum(n) FROM regions) AS mart, (SELECT sum(n) FROM sale) AS silver"
METRICS = """
models:
  - {name: areas, table: regions, dimensions: [region]}
metrics:
  - {name: units, model: areas, expression: SUM(n)}
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    node = Node(tmp_path_factory.mktemp("chains"), ["ingest.silver_commit_interval=100ms"])
    # Start at the next noon, because a new day rebuilds every mart regardless of its debounce.
    node.env = clock(until_noon())
    node.start()
    yield node
    node.kill()


@pytest.fixture(scope="module")
def chain(node: Node) -> Shop:
    """sale -> regions -> total, where the second mart is in another pack."""
    shop = Shop(node, regions=mart(BY_REGION, grain=["region"]))
    shop.pin("pack: above", {"total": mart(TOTAL, debounce_seconds=NEVER)}, METRICS)
    shop.read(sales(a=("x", 1), b=("x", 2), c=("y", 40), gone=("y", 100), bad=("y", "many")))
    shop.settle()
    shop.read([*sales(c=("y", 4), d=(None, 8)), {"id": "gone", "op": "delete"}])
    shop.settle()
    return shop


def test_a_downstream_mart_follows_without_its_debounce(chain: Shop) -> None:
    assert chain.sql("SELECT n FROM total") == [(15,)]
    assert chain.marts()["total"]["reads"] == ["gold.regions"]


def test_a_stale_upstream_mart_is_never_mixed_with_newer_rows(node: Node) -> None:
    marts = {"pair": mart(BOTH), "regions": mart(BY_REGION, debounce_seconds=NEVER)}
    shop = Shop(node, **marts, witness=mart(BY_REGION, debounce_seconds=1))
    shop.read(sales(a=("x", 1)))
    shop.cli("mart", "build", "pair")
    shop.read(sales(b=("x", 2)))
    wait_until("an independent mart is built", lambda: not shop.marts()["witness"]["stale"], 60)
    assert shop.sql("SELECT mart, silver FROM pair") == [(1, 1)]
    assert shop.marts()["pair"]["stale"]
    assert not shop.json("mart", "rebuild", "pair")["stale"]
    assert shop.sql("SELECT mart, silver FROM pair") == [(3, 3)]


@pytest.mark.parametrize(
    ("marts", "message"),
    [
        ({"a": mart("SELECT n FROM b"), "b": mart("SELECT n FROM a")}, "cycle: a -> b -> a"),
        ({"a": mart("SELECT n FROM a__days")}, "cycle: a -> a"),
        ({"a": mart("SELECT email FROM system.users")}, "system.users"),
        ({"a": mart("SELECT count(*) AS n FROM audit")}, "audit"),
        ({"a": mart("SELECT count(*) AS n FROM bronze.files_sales")}, "can read only"),
        ({"a": mart("SELECT count(*) AS n FROM daily_usage")}, "daily_usage"),
        ({"a": mart(TOTAL, requires=["nothing"])}, "`requires` names nothing"),
        ({"a": mart(TOTAL, grain=["nothing"])}, "does not return"),
        ({"a": mart(TOTAL, by="nothing")}, "`by` names nothing"),
        ({"regions": mart("SELECT 1 AS n")}, "pack shop already defines gold.regions"),
    ],
)
def test_invalid_marts_are_refused(chain: Shop, marts: dict[str, dict], message: str) -> None:
    assert message in chain.refusal("pack: other", marts)


def test_a_pack_cannot_break_the_marts_of_another(chain: Shop) -> None:
    assert "cycle" in chain.refusal(ENTITIES, {"regions": mart("SELECT n FROM total")})
    for marts in ({}, {"regions": mart("SELECT region FROM sale")}):
        assert "mart total of pack above" in chain.refusal(ENTITIES, marts)
    assert "not a built-in pack" in chain.refusal("pack: other\nreads: [shop]", {})


def test_system_tables_and_rates_are_watched(node: Node) -> None:
    marts = {
        "rejected": mart("SELECT count(*) AS n FROM system.dead_letters"),
        "checked": mart("SELECT count(*) AS n FROM data_quality_results"),
        "acts": mart("SELECT sum(actions) AS n FROM system.audit_days"),
        "fx": mart("SELECT valid_from, valid_to, rate FROM rates"),
    }
    shop = Shop(node, **marts)
    other = "pack: other\nrates: {GBP: [{from: 2026-01-01, rate: %s}]}"
    shop.pin(other % 2, {})
    shop.cli("sql", "CREATE MATERIALIZED VIEW highest AS SELECT max(rate) AS rate FROM rates")
    for n in (1, 2):
        shop.pin(other % (n + 2), {})
        shop.read(sales(**{f"good{n}": ("x", 1), f"bad{n}": ("x", "many")}))
        shop.settle()
        [(acts,)] = shop.sql("SELECT sum(actions) FROM system.audit_days")
        rows = shop.sql("SELECT r.n r, c.n c, a.n a FROM rejected r, checked c, acts a")
        assert rows == [(n, 2 * n, acts)]
        assert shop.sql("SELECT * FROM highest") == [(n + 2,)]
    assert shop.sql("SELECT valid_from, valid_to, rate FROM fx ORDER BY 1") == [
        (date(2026, 1, 1), date(2026, 3, 1), Decimal("1.1")),
        (date(2026, 3, 1), date(9999, 12, 31), Decimal("1.25")),
    ]
    sources = shop.json("explain", "cell", "gold.rejected", "n")["sources"]
    assert sorted(s["origin"]["payload"]["id"] for s in sources) == ["bad1", "bad2"]
    assert shop.passport("SELECT * FROM acts")["tables"][0]["through"] == ["system.audit_days"]


def test_an_unrequired_mart_says_so_and_is_empty_downstream(node: Node) -> None:
    shop = Shop(
        node,
        refunds=mart("SELECT count(*) AS n FROM refund", requires=["refund"]),
        always=mart("SELECT count(*) AS n FROM refund"),
        counts=mart(
            "SELECT * FROM refunds UNION ALL SELECT * FROM always UNION ALL SELECT n FROM sale"
        ),
    )
    assert "once refund has rows" in shop.error("sql", "SELECT * FROM always")
    shop.read(sales(a=("x", 7)))
    shop.settle()
    why = "gold.refunds has never been built: it is built once refund has rows"
    assert why in shop.error("sql", "SELECT * FROM refunds")
    assert why in shop.error("explain", "cell", "gold.refunds", "n")
    assert why.endswith(shop.marts()["refunds"]["waiting"])
    assert shop.sql("SELECT n FROM counts ORDER BY n") == [(0,), (7,)]
    shop.read([{"id": "a"}], "refunds")
    shop.settle()
    assert shop.sql("SELECT n FROM counts ORDER BY n") == [(1,), (1,), (7,)]


def test_a_failed_upstream_mart_is_named(node: Node) -> None:
    duplicated = mart("SELECT region, n FROM sale", grain=["region"])
    shop = Shop(node, regions=duplicated, pair=mart(BOTH))
    shop.read(sales(a=("x", 1), b=("x", 2)))
    wait_until("the build fails", lambda: shop.marts()["pair"]["error"], 60)
    assert "gold.regions could not be built" in shop.error("sql", "SELECT * FROM pair")
    assert "pair reads gold.regions" in shop.error("mart", "rebuild", "pair")


def test_reads_lends_empty_tables_until_the_pack_is_pinned(node: Node) -> None:
    shop = Shop(node)
    sql = "SELECT count(*) AS n FROM marketing_spend, (SELECT count(*) FROM crm_lead__history) h"
    shop.pin("pack: other\nreads: [crm]", {"spend": mart(sql)})
    shop.cli("mart", "rebuild", "spend")
    assert shop.sql("SELECT n FROM spend") == [(0,)]
    assert "not found" in shop.error("sql", "SELECT * FROM marketing_spend")
    shop.cli("pack", "load", "crm", "--pin")
    spend = {"day": "2026-01-01", "channel": "web", "campaign": "c", "amount": 5}
    shop.read([spend], "marketing_spend")
    wait_until("the real table is read", lambda: shop.sql("SELECT n FROM spend") == [(1,)], 90)


def test_the_passport_reaches_silver_through_marts(chain: Shop) -> None:
    [silver] = chain.passport("SELECT * FROM sale")["tables"]
    for query in ("SELECT MEASURE(units) FROM metrics.areas", "SELECT * FROM total"):
        [table] = chain.passport(query)["tables"]
        assert [source["table"] for source in table["made_of"]] == ["sale"]
        assert (table["open_dead_letters"], table["stale"]) == (1, False)
        assert table["fresh_as_of"] == silver["fresh_as_of"]
    assert table["through"] == ["gold.regions"]


def test_the_first_rows_of_an_input_make_the_passport_stale(node: Node) -> None:
    ids = mart("SELECT id FROM sale UNION ALL SELECT id FROM refund", debounce_seconds=NEVER)
    shop = Shop(node, ids=ids, reader=mart("SELECT id FROM ids"))

    def stale() -> list[bool]:
        return [table["stale"] for table in shop.passport("SELECT 1 FROM ids, reader")["tables"]]

    shop.read(sales(a=("x", 1)))
    shop.cli("mart", "rebuild", "reader")
    assert stale() == [False, False]
    shop.read([{"id": "r"}], "refunds")
    assert stale() == [True, True]


def test_a_keyed_mart_of_metrics_reports_why_it_is_built_in_full(node: Node) -> None:
    shop = Shop(node, regions=mart(BY_REGION))
    sql = "SELECT region, MEASURE(units) AS n FROM metrics.areas GROUP BY 1"
    shop.pin("pack: above", {"measured": mart(sql, by="region")}, METRICS)
    shop.read(sales(a=("x", 1)))
    shop.settle()
    assert shop.marts()["measured"]["full_reason"].startswith("the query reads metrics")


def test_lineage_passes_through_marts(chain: Shop) -> None:
    for start in ("gold.total", "metrics.areas"):
        up = chain.cli("lineage", "walk", start).stdout
        assert "gold.regions of" in up and "source sales" in up
    assert "gold.total of" in chain.cli("lineage", "walk", "silver.sale", "--down").stdout
    edges = "SELECT from_kind FROM system.lineage WHERE \"table\" = 'gold.total'"
    assert chain.sql(edges) == [("gold",)]


@pytest.mark.parametrize(
    ("cell", "value", "through"),
    [
        ("gold.total n", 15, ["gold.regions"]),
        ("gold.regions n region=", 8, []),
        ("metrics.areas units region=x", 3, ["gold.regions"]),
        ("metrics.areas units", 15, ["gold.regions"]),
    ],
)
def test_a_cell_leads_to_its_bytes(chain: Shop, cell: str, value: int, through: list[str]) -> None:
    explained = chain.json("explain", "cell", *cell.split())
    assert explained["notices"] == []
    assert (
        explained["value"]
        == value
        == sum(s["origin"]["payload"]["n"] for s in explained["sources"])
    )
    assert all(source["through"] == through for source in explained["sources"])


@pytest.mark.parametrize(
    ("sql", "key", "keys"),
    [
        ("SELECT n % 2 AS k, avg(n) AS v FROM sale WHERE n < 8 GROUP BY 1", "k=0", "bc"),
        ("SELECT region AS k, sum(n) AS v FROM sale GROUP BY ROLLUP (region)", "v=15", "abcd"),
        ("SELECT region AS k, sum(n) AS v FROM sale GROUP BY ROLLUP (region)", "v=8", "d"),
        ("SELECT s.id k, r.n v FROM sale s LEFT JOIN regions r USING (region)", "k=a", "ab"),
        ("SELECT s.id k, t.n v FROM sale s LEFT JOIN sale t ON t.n = s.n * 2", "k=d", "d"),
        ("SELECT id k, sum(n) OVER (PARTITION BY region) v FROM sale", "k=b", "ab"),
        ("SELECT id k, n v FROM sale UNION ALL SELECT region, n FROM regions", "k=y", "c"),
        ("SELECT id k, unnest([n, -n]) v FROM sale ORDER BY 2 LIMIT 2", "v=-4", "c"),
        ("SELECT to_timestamp(n)::timestamp k, n v FROM sale", "k=1970-01-01 00:00:02", "b"),
        ("SELECT count(*) AS v FROM sale__history WHERE id = 'c'", "v=2", "cc"),
        ("SELECT region k, MEASURE(units) v FROM metrics.areas GROUP BY 1", "k=x", "ab"),
    ],
)
def test_a_materialized_view_is_traced(chain: Shop, sql: str, key: str, keys: str) -> None:
    chain.cli("sql", f"CREATE OR REPLACE MATERIALIZED VIEW traced AS {sql}")
    explained = chain.json("explain", "cell", "gold.traced", "v", key)
    assert "".join(sorted(source["key"] for source in explained["sources"])) == keys


def notices(shop: Shop, query: str) -> str:
    """Returns a query's notices, which must be the same on every interface."""
    expected, received = shop.passport(query).get("notices", []), []
    with psycopg.connect(**shop.node.postgres(shop.token), autocommit=True) as connection:
        connection.add_notice_handler(lambda notice: received.append(notice.message_primary))
        connection.execute(query)
        [(column,)] = connection.execute("SELECT DISTINCT notices FROM system.passport")
    printed = shop.cli("sql", query).stderr.replace("notice: ", "")
    assert expected == received == printed.splitlines() == (column or "").splitlines()
    return " ".join(expected)


def test_readers_of_a_stale_or_failed_mart_get_a_notice(node: Node) -> None:
    shop = Shop(
        node,
        regions=mart("SELECT region, n FROM sale", grain=["region"]),
        total=mart(TOTAL),
        slow=mart(BY_REGION, debounce_seconds=NEVER),
    )
    shop.pin("pack: above", {}, METRICS)
    shop.read(sales(a=("secret", 1)))
    shop.cli("mart", "rebuild", "slow")
    shop.settle()
    shop.cli("sql", "CREATE VIEW totals AS SELECT n FROM total")
    readers = ["SELECT * FROM totals", "SELECT MEASURE(units) FROM metrics.areas"]
    shop.read(sales(b=("secret", 2)))
    wait_until("the build fails", lambda: shop.marts()["regions"]["error"], 60)
    assert "gold.slow is out of date, because its inputs" in notices(shop, "SELECT * FROM slow")
    for query in readers:
        text = notices(shop, query)
        assert "the last build of gold.regions failed" in text and "secret" not in text
    shop.read(sales(b=("y", 2)))
    shop.cli("mart", "rebuild", "total")
    assert [notices(shop, query) for query in readers] == ["", ""]


def test_a_failed_rebuild_is_reported_once(node: Node) -> None:
    waiting = {"debounce_seconds": NEVER, "freshness_seconds": NEVER}
    shop = Shop(node, regions=mart("SELECT region, n FROM sale", grain=["region"], **waiting))
    shop.read(sales(a=("x", 1)))
    shop.cli("mart", "rebuild", "regions")
    shop.read(sales(b=("x", 2)))
    for _ in range(2):
        shop.error("mart", "rebuild", "regions")
    assert "the last build of gold.regions failed" in notices(shop, "SELECT * FROM regions")
    assert shop.sql("SELECT count(*) FROM system.alerts WHERE kind = 'mart_failed'") == [(1,)]


def test_a_mart_within_its_freshness_target_gives_no_notice(node: Node) -> None:
    shop = Shop(
        node,
        usual=mart(BY_REGION, debounce_seconds=290),
        daily=mart(BY_REGION, debounce_seconds=NEVER, freshness_seconds=NEVER),
        strict=mart(BY_REGION, debounce_seconds=290, freshness_seconds=1),
    )
    shop.read(sales(a=("x", 1)))
    for name in shop.marts():
        shop.cli("mart", "rebuild", name)
    shop.read(sales(b=("x", 2)))
    wait_until("the target is missed", lambda: "notices" in shop.passport("SELECT * FROM strict"))
    for name in ("usual", "daily"):
        passport = shop.passport(f"SELECT * FROM {name}")
        assert passport["tables"][0]["stale"] and "notices" not in passport


def test_a_check_warns_readers_while_it_has_rows(node: Node) -> None:
    negative = mart("SELECT region FROM regions WHERE n < 0", checks=["regions"])
    shop = Shop(node, regions=mart(BY_REGION), total=mart(TOTAL), negative=negative)
    for n in (-1, -2, 3):
        shop.read(sales(a=("x", n)))
        shop.settle()
        assert ("gold.negative lists" in notices(shop, "SELECT * FROM total")) == (n < 0)
    alerts = "SELECT subject FROM system.alerts WHERE kind = 'mart_check_failed'"
    assert shop.sql(alerts) == [("negative",)]
    assert "must name other marts" in shop.refusal(ENTITIES, {"negative": negative})


def test_a_notice_replaces_the_alert_unless_the_check_asks_for_both(node: Node) -> None:
    negative = "SELECT region FROM regions WHERE n < 0"
    quiet = mart(negative, checks=["regions"], notice="a total is doubtful")
    loud = mart(negative, checks=["regions"], notice="a total is negative", alert=True)
    shop = Shop(node, regions=mart(BY_REGION), quiet=quiet, loud=loud)
    shop.read(sales(a=("x", -1)))
    shop.settle()
    assert "a total is negative; see gold.loud" in notices(shop, "SELECT * FROM regions")
    alerts = "SELECT message FROM system.alerts WHERE kind = 'mart_check_failed'"
    wait_until("the alert is raised", lambda: shop.sql(alerts))
    assert shop.sql(alerts) == [("a total is negative; violations in gold.loud: 1",)]


def test_settings_survive_new_versions_and_a_printed_pack(node: Node) -> None:
    shop, pack = Shop(node), "pack: tuned\nsettings: {factor: 1, regions: [x]}"
    query = "SELECT sum(n) * ${factor} AS n FROM sale WHERE region IN (${regions})"

    def total() -> int:
        shop.cli("mart", "rebuild", "total")
        return shop.sql("SELECT n FROM total")[0][0]

    shop.pin(pack, {"total": mart(query)})
    shop.read(sales(a=("x", 1), b=("o'y", 2), c=("z", 4)))
    assert total() == 1
    shop.cli("pack", "set", "tuned", "factor=10", "regions=x,o'y")
    assert "whole number" in shop.error("pack", "set", "tuned", "regions=z", "factor=1.5")
    assert "did you mean factor" in shop.error("pack", "set", "tuned", "facter=2")
    shop.pin(pack, {"total": mart(query + " AND n > 1")})
    assert total() == 20

    text = shop.cli("pack", "show", "tuned", as_json=False).stdout
    (directory := node.dir / shop.slug).mkdir()
    for path, least, expected in ((directory, 0, 30), (directory / "entities.yaml", 1, 20)):
        (directory / "entities.yaml").write_text(text.replace("n > 1", f"n > {least}"))
        shop.cli("pack", "load", str(path), "--pin")
        assert total() == expected
    listed = shop.json("pack", "set", "tuned", "factor=")
    assert ([setting["value"] for setting in listed], total()) == (["1", "x,o'y"], 2)


def test_a_trace_ranks_its_rows_before_it_truncates(node: Node) -> None:
    shop = Shop(node, regions=mart(BY_REGION, grain=["region"]), total=mart(TOTAL))
    shop.pin("pack: above", {}, METRICS)
    amounts = dict.fromkeys(range(3000), 1) | {2998: 50, 1700: -70}
    shop.read([{"id": f"s{at}", "region": f"r{at}", "n": n} for at, n in amounts.items()])
    shop.settle()
    for cell in (["gold.total", "n"], ["metrics.areas", "units"]):
        explained = shop.json("explain", "cell", *cell, "--limit", "2")
        assert [row["n"] for row in explained["contributing"]] == [-70, 50]
        assert [source["key"] for source in explained["sources"]] == ["s1700", "s2998"]
        assert cell[0] != "gold.total" or "at least 998" in explained["notices"][-1]
    assert explained["other"] == {"rows": 2998, "amount": "2998"}


def test_a_change_stops_at_the_first_mart_that_it_does_not_affect(node: Node) -> None:
    count = "SELECT count(*) AS n FROM regions"
    shop = Shop(
        node,
        regions=mart("SELECT DISTINCT region FROM sale"),
        counted=mart(count),
        timed=mart(f"{count} WHERE now() IS NOT NULL"),
        sold=mart(f"SELECT sum(n) + ({count}) AS n FROM sale"),
    )
    for sale, kept, rows in (
        (sales(a=("x", 1)), [], (1, 1, 2)),
        (sales(b=("x", 2)), ["counted"], (1, 1, 4)),
        (sales(b=("y", 2)), [], (2, 2, 5)),
    ):
        shop.read(sale)
        shop.settle()
        skipped = {n: m["took_seconds"] for n, m in shop.marts().items() if m["refresh"] != "full"}
        assert skipped == dict.fromkeys(kept, 0)
        assert shop.sql("SELECT c.n, t.n AS t, s.n AS s FROM counted c, timed t, sold s") == [rows]
