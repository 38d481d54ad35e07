"""Retention periods, legal holds and Silver without its Bronze."""

import json

import pytest
from aging import DERIVED, ENTITIES, AgingNode, Shop, sale
from lake import wait_until

BRONZE = "bronze.files_sales"


def total(at: str) -> str:
    return f"SELECT MEASURE(total) FROM metrics.sales WHERE known_at = '{at}'"


def test_silver_outlives_its_bronze(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop")
    shop.ingest("buyers", "csv", "id,city,phone\nb,Oslo,111\nc,Rome,222\n")
    old = [
        sale("kept", 1, 5, buyer="b", tax=7),
        sale("changed", 2),
        sale("gone", 3, 5, op="delete"),
    ]
    shop.load(*old, {"amount": "no key"})
    assert shop.due("run") == {}
    assert shop.due("plan", "--after", "730d") == {}
    shop("deadletter", "dismiss", "--all")
    assert shop.due("plan", "--after", "732d")[BRONZE] == 4

    aging.go_to(733)
    shop.ingest("buyers", "csv", "id,city\nb,Bern\n")
    shop.load(sale("kept", 9, 4), sale("changed", 20, 2, tax=8), sale("gone", 9, 4))
    shop("retention", "run")
    assert (shop.count(BRONZE), shop.count("system.dead_letters")) == (3, 0)
    assert shop.count("system.lineage WHERE from_kind = 'source'") == 2
    origin = shop("explain", "row", "silver.sale", "kept")["origin"]
    assert f"expired on {aging.now()[:4]}" in origin["expired"]
    assert not shop("explain", "row", "silver.sale", "changed")["origin"]["expired"]

    shop.rebuild("buyer")
    buyers = shop.sql("SELECT id, city, phone FROM buyer ORDER BY id")
    assert buyers == [("b", "Bern", "111"), ("c", "Rome", "222")]
    shop.pin({"entities.yaml": ENTITIES + "      - {name: tax, type: int64, from: $.tax}\n"})
    expected = [("changed", 20, None, 8, "source"), ("kept", 1, "Bern", None, "carried")]
    query = "SELECT id, amount, city, tax, _origin FROM sale ORDER BY id"
    wait_until("the table is rebuilt", lambda: shop.sql(query) == expected)
    shop.verify()
    with pytest.raises(AssertionError, match="cannot change the version"):
        shop.pin({"entities.yaml": ENTITIES.replace("$.at", "$.other")})
    with pytest.raises(AssertionError, match="cannot remove stream sales"):
        shop.pin({"entities.yaml": ENTITIES.replace("[sales]", "[orders]")})


def test_current_rows_expire_only_by_choice(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop")
    shop.load(sale("idle", 1), sale("changed", 2))
    shop.load(sale("changed", 3, 2))
    aging.go_to(1900)
    shop("retention", "run")
    assert (shop.amounts(), shop.count("sale__changes")) == ({"idle": 1, "changed": 3}, 0)
    shop.rebuild()
    assert shop("retention", "show")["current_rows"] == "keep"
    assert shop.due("plan", "--silver", "9d", "--current-rows", "expire")["silver.sale"] == 2
    for period in "5y", "9d":
        assert shop("retention", "set", "--silver", period)["current_rows"] == "keep"
        assert shop.due("run") == {}
    alerts = "system.alerts WHERE kind = 'rows_expiring'"
    assert shop.count(alerts) == 0
    shop.expire_current_rows()
    assert (shop.count(alerts), shop.count("sale")) == (1, 2)
    shop("retention", "run")
    assert shop.amounts() == {}


def test_undecided_records_outlast_the_bronze_period(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop")
    shop.load(sale("early", 1))
    shop.load({"amount": "no key"})
    shop.ingest("unknown", "csv", "id,n\n1,2\n")
    seats = aging.dir / "seats"
    seats.mkdir()
    config = json.dumps({"url": str(seats), "stream": "seats"})
    shop("connector", "create", "--name", "seats", "--kind", "files", "--config", config)
    for month in "2026-01", "2026-02":
        rows = "".join(f"{n},{month},{n}{month[-1]}\n" for n in (1, 2, 3))
        (seats / f"{month}.csv").write_text("id,month,n\n" + rows)
        if month == "2026-01":
            infer = ("pack", "infer", "--connector", "seats")
            (pack := aging.dir / "inferred").mkdir()
            (pack / "entities.yaml").write_text(
                aging.cli(*infer, token=shop.token, as_json=False).stdout
            )
            shop("pack", "load", str(pack), "--pin")
        aging.cli("sync", "seats", token=shop.token, check=False)

    aging.go_to(800)
    kept = {
        report["table"]: report["undecided"]
        for report in shop("retention", "run")
        if report["undecided"]
    }
    assert kept == {
        BRONZE: "open dead letters",
        "bronze.files_seats": "a held file",
        "bronze.files_unknown": "a stream that no pack maps",
        "system.dead_letters": "open dead letters",
    }
    assert shop.due("plan", "--undecided", "expire").keys() >= kept.keys()
    shop("resolve", "seats", "append", "--yes")
    assert shop.count("seats") == 6
    shop("deadletter", "dismiss", "--all")
    shop("retention", "run")
    assert [shop.count(table) for table in sorted(kept)] == [0, 0, 1, 0]
    assert shop("retention", "set", "--undecided", "expire", "--yes")["undecided"] == "expire"
    shop("retention", "run")
    assert shop.count("bronze.files_unknown") == 0


def test_an_open_dead_letter_keeps_all_shards_of_its_table(aging: AgingNode) -> None:
    """If only the later shard expired, a rebuild would have the record that it replaced."""
    aging.go_to(0)
    shop = Shop(aging, "shop", {"entities.yaml": ENTITIES.replace("[sales]", "[sales, returns]")})
    shop.load({"amount": "no key"}, sale("a", 1))
    shop.ingest("returns", "ndjson", json.dumps(sale("a", 0, 2)) + "\n")

    aging.go_to(800)
    kept = {row["table"]: row["undecided"] for row in shop("retention", "run")}
    assert kept[BRONZE] == kept["bronze.files_returns"] == "open dead letters"
    assert shop.count("bronze.files_returns") == 1
    shop("deadletter", "dismiss", "--all")
    shop("retention", "run")
    assert shop.count("bronze.files_returns") == shop.count(BRONZE) == 0
    shop.rebuild()
    assert shop.amounts() == {"a": 0}


def test_a_recent_dead_letter_keeps_no_old_records(aging: AgingNode) -> None:
    """The old dead letter of another table must not make it count as old."""
    aging.go_to(0)
    shop = Shop(aging, "shop", {"entities.yaml": ENTITIES.replace("[sales]", "[sales, returns]")})
    shop.ingest("buyers", "ndjson", '{"city": "no key"}\n{"id": "b", "city": "Oslo"}\n')
    shop.load(sale("a", 1))
    shop.ingest("returns", "ndjson", json.dumps(sale("a", 0, 2)) + "\n")

    aging.go_to(800)
    shop.load({"amount": "no key"}, sale("b", 2))
    shop("retention", "run")
    counts = [shop.count(f"bronze.files_{stream}") for stream in ("buyers", "sales", "returns")]
    assert counts == [2, 2, 0]


def test_each_layer_expires_after_its_period(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop", DERIVED)
    shop.expire_current_rows()
    shop.ingest("buyers", "csv", "id,city\nb,Oslo\n")
    idle = sale("idle", 1, 5, note="old-marker")
    shop.load(idle, sale("resent", 10), sale("changed", 50))
    shop.load(sale("changed", 100, 2))
    shop("mart", "rebuild", "daily")
    shop("mart", "rebuild", "states")
    first = aging.now()
    for table, days in [("platinum.states", 366), (BRONZE, 731), ("silver.sale", 1827)]:
        assert table not in shop.due("plan", "--after", f"{days - 1}d")
        assert table in shop.due("plan", "--after", f"{days + 1}d")

    aging.go_to(1800)
    shop.load(sale("resent", 10), sale("changed", 200, 3, buyer="b"), sale("idle2", 0))
    # A build that overlaps the expiry would keep its old rows until the next run.
    shop("mart", "rebuild", "states")
    shop("retention", "run")
    assert shop.sql(total(first)) == [(111,)]
    states = "SELECT amount FROM platinum.states ORDER BY 1"
    # The next build follows a pause of ten times the duration of the last one.
    kept = [0, 1, 10, 100, 200]
    wait_until("old features go", lambda: [n for (n,) in shop.sql(states)] == kept, 120)

    # The unchanged delivery must outlast its Bronze record.
    due = shop.due("plan", "--bronze", "7d", "--after", "20d")
    assert BRONZE in due and "system.data_quality_results" not in due

    # Killing the node during a build would leave the marker in an orphan, which is swept later.
    shop("mart", "rebuild", "daily")
    aging.go_to(1830)
    shop("retention", "run")
    assert shop.amounts() == {"resent": 10, "changed": 200, "idle2": 0}
    wait_until("lookups follow", lambda: shop.count("sale WHERE city IS NOT NULL") == 0)
    history = shop.sql("SELECT DISTINCT amount FROM sale__history ORDER BY 1")
    assert history == [(0,), (10,), (100,), (200,)]
    assert shop.count("sale__versions") == 4
    assert "expired" in shop.error("sql", total(first))
    second = aging.now()
    shop.load(sale("idle", 2, 4), *(sale(f"new{n}", 1000) for n in range(20)))
    assert shop.sql(total(second)) == [(210,)]
    shop.rebuild()
    assert "idle" not in shop.amounts()
    shop("mart", "rebuild", "daily")
    assert "gold.daily" not in shop.due("plan", "--after", "726d")
    assert shop.due("plan", "--after", "728d")["gold.daily"] == 3

    shop("retention", "set", "--gold", "1d", "--yes")
    shop("mart", "rebuild", "states")
    shop("retention", "run")
    aging.sweep()
    wait_until("the expired row is in no file", lambda: not aging.stores("old-marker"))
    shop.load(idle)
    shop("retention", "run")
    assert shop.amounts()["idle"] == 1
    shop.verify()


def test_holds_and_a_tenant_without_retention(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop")
    shop("retention", "disable")
    shop.ingest("buyers", "csv", "id,city\nb,Oslo\n")
    shop.load(sale("a", 1))
    shop.load(sale("b", 2, note="kim@example.com"))

    aging.go_to(3000)
    assert shop("retention", "show")["retention"] == "off"
    assert "retention enable" in shop.error("retention", "run")
    assert shop.due("plan")[BRONZE] == shop.count(BRONZE) == 2
    assert "--yes" in shop.error("retention", "enable")
    assert "expected days" in shop.error("retention", "set", "--bronze", "0d")
    assert "100 years" in shop.error("retention", "set", "--bronze", "200y")
    assert "local directory" in shop.error("storage", "tier")
    assert "does not exist" in shop.error("hold", "create", "typo", "--table", "silver.sail")
    denied = aging.cli("retention", "disable", token=aging.tenant("other"), check=False)
    assert "manage retention" in denied.stderr

    shop("hold", "create", "all")
    shop("hold", "create", "sales", "--table", "silver.sale")
    shop("hold", "create", "person", "--subject", "kim@example.com")
    assert [hold["scope"] for hold in shop("hold", "list")] == ["tenant", "subject", "silver.sale"]
    shop("retention", "enable", "--current-rows", "expire")
    assert shop.due("run") == {}
    assert "legal hold" in aging.cli("tenant", "delete", "shop", "--yes", check=False).stderr
    for hold, left in [("all", 2), ("sales", 1), ("person", 0)]:
        shop("hold", "release", hold)
        shop("retention", "run")
        assert (shop.count(BRONZE), shop.count("sale"), shop.count("buyer")) == (left, left, 0)
        assert ("b" in shop.amounts()) == (left > 0)
    shop.rebuild()
