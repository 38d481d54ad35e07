"""A node that starts with a wrong clock, and statements that fail after a view has history."""

from datetime import datetime, timedelta

from aging import DERIVED, ENTITIES, AgingNode, Shop, sale
from lake import wait_until


def state(node: AgingNode) -> str:
    return node.json("cluster", "clock")["state"]


def alerts(node: AgingNode) -> set[str]:
    return {alert["kind"] for alert in node.json("quality", "alerts")}


def test_a_wrong_clock_costs_nothing(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop", {"metrics.yaml": DERIVED["metrics.yaml"]})
    shop("retention", "set", "--silver", "30d", "--current-rows", "expire")
    shop.load(sale("a", 1))
    shop.sql("CREATE MATERIALIZED VIEW v AS SELECT sum(amount) AS n FROM sale")
    before = aging.now()

    aging.go_to(4000, is_right=False)
    assert state(aging) == "jumped"
    assert "cluster clock" in shop.error("retention", "run")
    assert "admin.token" in shop.error("cluster", "clock", "--accept", "--yes")
    assert "nothing expires" in shop("status")["problems"][0]
    shop.load(sale("b", 2))
    shop.sql("REFRESH MATERIALIZED VIEW v")
    shop("schedule", "set", "sales", "0 3 * * *")
    wait_until("the alert", lambda: "clock_jumped" in alerts(aging))

    aging.go_to(0)
    assert state(aging) == "ok"
    assert shop("status")["problems"] == []
    run = shop.load(sale("c", 4))
    assert shop("run", "list")[0]["id"] == run
    shop.sql("REFRESH MATERIALIZED VIEW v")
    assert shop.sql("SELECT n FROM v__days") == [(7,)]
    for at, total in (before, 1), (aging.now(), 7):
        query = f"SELECT MEASURE(total) FROM metrics.sales WHERE known_at = '{at}'"
        assert shop.sql(query) == [(total,)]
    due = datetime.fromisoformat(shop("schedule", "list")[0]["next_at"])
    assert due - datetime.fromisoformat(aging.now()) < timedelta(days=1)
    wait_until("the alert ends", lambda: "clock_settled" in alerts(aging))

    aging.go_to(-400)
    assert state(aging) == "behind"
    aging.go_to(7, is_right=False)
    assert (state(aging), shop.due("run")) == ("ok", {})
    shop.sql("REFRESH MATERIALIZED VIEW v")
    assert shop.count("v__days") == 2
    shop.verify()


def test_a_failed_statement_changes_nothing(aging: AgingNode) -> None:
    aging.go_to(0)
    shop = Shop(aging, "shop")
    shop.load(sale("a", 1))
    shop.sql("CREATE MATERIALIZED VIEW up AS SELECT sum(amount) AS n FROM sale")
    shop.sql("CREATE MATERIALIZED VIEW down AS SELECT 10 / n AS q FROM up")
    aging.go_to(1)
    shop.sql("REFRESH MATERIALIZED VIEW down")

    def everything() -> list[object]:
        days = ["SELECT as_of_date, n FROM up__days", "SELECT as_of_date, q FROM down__days"]
        return [*(sorted(shop.sql(query)) for query in days), shop("pack", "list")]

    before = everything()
    assert shop.count("down__days") == 2
    for view, columns in ("up", "amount n, 1 / (amount - 1) x"), ("down", "amount - 1 n, 1 x"):
        statement = f"CREATE OR REPLACE MATERIALIZED VIEW up AS SELECT {columns} FROM sale"
        assert f"cannot build view {view}" in shop.error("sql", statement)
    (shop.pack / "entities.yaml").write_text(ENTITIES.replace("table: sale", "table: sold"))
    assert "cannot be used" in shop.error("pack", "load", str(shop.pack), "--pin")
    assert everything() == before
