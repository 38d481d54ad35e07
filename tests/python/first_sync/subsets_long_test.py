"""Each part of a seller's account gives its figures without the others."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from lake import wait_until
from synced_seller import FEEDS, RATES, TIMEOUT, World

ALERTS = "SELECT kind, message FROM system.alerts"


@pytest.mark.parametrize(
    ("services", "has_feeds"),
    [
        ("", True),
        ("marketplace", False),
        ("partner_central", False),
        ("partner_central", True),
        ("partner_central,marketplace", False),
    ],
)
def test_a_subset_can_be_connected_twice(world: World, services: str, has_feeds: bool) -> None:
    seller, aws, business = (
        world.tenant(f"s{len(services)}-{has_feeds:d}"),
        world.aws,
        world.business,
    )
    access = (FEEDS, "--config", aws.config) if has_feeds else ("--config", json.dumps(aws.keys))
    for _ in range(2):
        seller.cli("connect", "aws", f"services={services}", *access)
    seller.add_rates()
    seller.build()
    assert seller.sql(ALERTS) == []
    if has_feeds:
        assert seller.mrr() == business.monthly_mrr()
    elif "marketplace" in services:
        direct = [a for a in business.agreements if not a.reseller]
        mrr = sum(agreement.mrr(business.today) * RATES[agreement.currency] for agreement in direct)
        assert seller.sql("SELECT MEASURE(mrr) FROM metrics.revenue") == [(mrr,)]
    if has_feeds or "marketplace" in services:
        assert seller.sql("SELECT MEASURE(expected_billings) > 0 FROM metrics.forecast") == [
            (True,)
        ]
    if "partner_central" in services:
        assert seller.sql("SELECT sum(pipeline_value_usd) FROM pipeline_mart") == [(144_000,)]


def test_the_feeds_give_revenue_while_the_api_is_throttled(world: World) -> None:
    seller, shop = world.tenant("patient"), world.aws.shop
    command = ("connect", "aws", "services=marketplace", FEEDS, "--config", world.aws.config)
    expected = world.business.monthly_mrr()

    def has_revenue() -> bool:
        built = [mart["name"] for mart in seller.json("mart", "list") if mart["built_at"]]
        return "revenue_mart" in built and seller.mrr() == expected

    shop.refused["agmt-cedar1"] = "ThrottlingException"
    with ThreadPoolExecutor() as pool:
        connecting = pool.submit(seller.cli, *command)
        try:
            wait_until("the feeds give every month's MRR", has_revenue, TIMEOUT / 2)
            assert not connecting.done()
        finally:
            shop.refused.clear()
        connecting.result()
    seller.build()
    assert seller.mrr() == expected and seller.sql(ALERTS) == []
