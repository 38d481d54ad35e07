"""`metric why` answers alike whether it reads a mart's stored rows or computes them."""

from typing import Any

from lake import Node
from shop import ENTITIES, NEVER, Shop, mart, sales

METRICS = """
models: [{name: model, table: figures, dimensions: [region]}]
metrics: [{name: total, model: model, expression: SUM(n)}]
"""


def now(shop: Shop) -> str:
    return shop.sql("SELECT now()")[0][0].isoformat()


def why(shop: Shop, since: str, until: str) -> dict[str, Any]:
    return shop.json("metric", "why", "total", "--since", since, "--until", until)


def test_a_stored_mart_gives_the_causes_of_a_computed_one(shared_node: Node) -> None:
    shop = Shop(shared_node)
    query = (
        "SELECT id, region, n FROM sale s WHERE NOT EXISTS (SELECT 1 FROM refund WHERE id = s.id)"
    )
    shop.pin(ENTITIES, {"figures": mart(query, grain=["id"])}, METRICS)
    shop.read(sales(a=("x", 1), b=("y", 2)))
    shop.read([{"id": "other"}], "refunds")
    shop.settle()
    since = now(shop)
    shop.read([{"id": "b"}], "refunds")
    shop.settle()
    until = now(shop)
    stored = why(shop, since, until)
    assert "refund" in str(stored["parts"]) and "unknown" not in str(stored["parts"])
    # A later build cannot stand for the instant.
    shop.cli("mart", "rebuild", "figures")
    assert why(shop, since, until) == stored


def test_a_stored_mart_is_not_read_for_other_rates(shared_node: Node) -> None:
    shop = Shop(shared_node)
    query = """SELECT region, n * rate AS n FROM sale JOIN system.rates ON currency = 'EUR'
        AND DATE '2026-04-01' >= valid_from AND DATE '2026-04-01' < valid_to"""
    marts = {"figures": mart(query, grain=["region"], debounce_seconds=NEVER)}
    shop.pin(ENTITIES, marts, METRICS)
    shop.read(sales(a=("x", 4)))
    shop.cli("mart", "rebuild", "figures")
    shop.pin(ENTITIES.replace("1.25", "2"), marts, METRICS)
    since = now(shop)
    shop.pin(ENTITIES, marts, METRICS)
    change = why(shop, since, now(shop))
    assert (float(change["before"]), float(change["after"])) == (8, 5)
