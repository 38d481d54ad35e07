"""The MRR bridge equals the model after late records, refreshes and rebuilds."""

import random
from collections.abc import Iterator
from datetime import timedelta

import pytest
from agreement_histories import generate
from lake import Node
from mrr_model import bridge
from revenue_seller import MARTS, RATES, TODAY, Seller, serve


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("revenue"))


def test_bridge_follows_late_and_repeated_records(node: Node) -> None:
    rng, seller = random.Random(2), Seller(node)
    arrivals = generate(1500, TODAY, seed=2)
    arrivals += rng.sample(arrivals, 100)
    arrivals.sort(key=lambda v: v.updated + timedelta(rng.choice([0, 0, 0, rng.randrange(200)])))
    done, figures_at = 0, {}
    # The total of all customers is null, because some lack a rate.
    mrr = "SELECT month, customer_id, MEASURE(mrr) FROM metrics.revenue {} "
    mrr += "GROUP BY 1, 2 ORDER BY 1, 2"
    # The small batches are refreshed by key.
    for end in (1000, len(arrivals) - 40, len(arrivals) - 20, len(arrivals)):
        seller.sign(arrivals[done:end])
        seller.wait_for_refresh()
        assert seller.bridge() == bridge(arrivals[:end], RATES, TODAY)
        [(now,)] = node.sql("SELECT now()")
        done, figures_at[now] = end, node.sql(mrr.format(""))
    refreshes = [mart["refresh"] for mart in node.json("mart", "list") if mart["name"] in MARTS]
    assert len(refreshes) == len(MARTS) and "full" not in refreshes
    recognized = "SELECT * FROM recognition_mart ORDER BY agreement_id, month"
    refreshed = node.sql(recognized)
    node.cli("table", "rebuild", "silver.subscription")
    seller.build()
    node.cli("mart", "rebuild", "recognition_mart", timeout=600)
    assert node.sql(recognized) == refreshed
    assert seller.bridge() == bridge(arrivals, RATES, TODAY)
    for instant, figures in figures_at.items():
        assert node.sql(mrr.format(f"WHERE known_at = '{instant.isoformat()}'")) == figures
