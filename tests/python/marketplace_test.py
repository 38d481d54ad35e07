"""AWS Marketplace: what a seller has there becomes tables that follow it."""

import json
import pathlib
import sys

import pytest
from lake import INGEST_PACK, ROOT, run_id, wait_until

sys.path.insert(0, str(pathlib.Path(ROOT) / "tests" / "standin"))
from marketplace import Marketplace, shop

PRODUCTS = """SELECT entity_id, product_code, title, pricing_model FROM marketplace_product
    WHERE entity_id IN ('prod-1', 'prod-2') ORDER BY 1"""
SUBSCRIPTIONS = """SELECT s.agreement_id, s.status, s.subscriber_account_id, s.contract_value,
    p.title FROM subscription AS s
    JOIN marketplace_product AS p ON p.id = s.product_id ORDER BY 1"""

LINKS = "SELECT predicate, dst FROM platinum.edges WHERE src = 'subscription:agmt-1'"
# As docs/concepts/layers.md has it.
KNOWN = """SELECT title FROM marketplace_product__history WHERE entity_id = 'prod-2'
    AND known_from <= '{0}' AND (known_to > '{0}' OR known_to IS NULL)"""


def read(node):
    runs = node.json("run", "start", "--tenant", "acme", "shop")
    for run in runs if isinstance(runs, list) else runs["runs"]:
        done = node.settled(run["id"])
        assert done["status"] == "succeeded", done


def test_a_sellers_products_offers_and_agreements_are_tables(node):
    with shop() as market:
        node.token = node.tenant("acme")
        node.cli("pack", "load", "aws-partner", "--pin", "--tenant", "acme")
        config = {
            "endpoint_url": market.address,
            "access_key_id": "AKIDEXAMPLE",
            "secret_access_key": "a secret",
            "product_codes": ["code-1"],
        }
        create = ["--name", "shop", "--kind", "marketplace", "--config", json.dumps(config)]
        node.cli("connector", "create", "--tenant", "acme", *create)
        assert "SaaS products" in node.cli("connector", "test", "--tenant", "acme", "shop").stdout
        market.throttled = 2
        read(node)
        # The private offer says nothing of what everybody pays.
        wait_until("the pricing model is known", lambda: node.sql(PRODUCTS)[0][3], 30)
        assert node.sql(PRODUCTS) == [
            ("prod-1", "code-1", "Backup for lakes", "usage"),
            ("prod-2", "code-2", "Claims", None),
        ]
        # They find their products once these are there.
        wait_until("both are joined", lambda: len(node.sql(SUBSCRIPTIONS)) == 2, 30)
        assert [(*row[:3], str(row[3]), row[4]) for row in node.sql(SUBSCRIPTIONS)] == [
            ("agmt-1", "active", "012345678901", "1200.50", "Backup for lakes"),
            ("agmt-2", "expired", "012345678901", "0.00", "Claims"),
        ]
        entitled = "SELECT dimension, value FROM marketplace_entitlement ORDER BY 1"
        assert node.sql(entitled) == [("regions", "3"), ("seats", "25")]
        assert node.sql("SELECT count(*) FROM marketplace_product") == [(8,)]

        sold = {
            ("product", "marketplace_product:prod-1"),
            ("subscriber", "aws_account:012345678901"),
        }
        table_count = "SELECT count(*) FROM information_schema.tables WHERE table_name = 'edges'"
        wait_until("the graph is made", lambda: node.sql(table_count) == [(1,)], 300)
        wait_until("it has what is sold", lambda: sold <= set(node.sql(LINKS)), 300)

        # The next run asks for what changed, and for nothing else.
        before = node.sql("SELECT now()")[0][0].isoformat()
        market.calls.clear()
        market.product("prod-2", "Claims, settled", "2026-03-01T00:00:00Z", "code-2", "AmiProduct")
        market.agreement("agmt-1", "prod-1", "2026-03-02T00:00:00Z", "TERMINATED")
        market.entitlements.pop()
        read(node)
        assert node.sql(PRODUCTS)[1][2] == "Claims, settled"
        assert node.sql(KNOWN.format(before)) == [("Claims",)]
        assert node.sql(KNOWN.format("2100-01-01")) == [("Claims, settled",)]
        valid = (
            "SELECT max(valid_from) FROM marketplace_product__history WHERE entity_id = 'prod-2'"
        )
        assert node.sql(valid)[0][0].isoformat() == "2026-03-01T00:00:00+00:00"
        assert node.sql(SUBSCRIPTIONS)[0][1] == "terminated"
        assert node.sql(entitled) == [("seats", "25")]
        described = [call for call in market.calls if call[0].startswith("Describe")]
        assert sorted(described) == [("DescribeAgreement", "agmt-1"), ("DescribeEntity", "prod-2")]
        market.calls.clear()
        read(node)
        assert not [call for call in market.calls if call[0].startswith("Describe")]


def connect(node, market):
    node.token = node.tenant("acme")
    node.cli("pack", "load", "aws-partner", "--pin")
    keys = {"access_key_id": "AKIDEXAMPLE", "secret_access_key": "a secret"}
    config = json.dumps({"endpoint_url": market.address, **keys})
    node.cli("connector", "create", "--name", "shop", "--kind", "marketplace", "--config", config)


@pytest.mark.parametrize("first", ["product", "agreement"])
def test_a_subscription_finds_its_product_whichever_comes_first(node, first):
    with shop() as market:
        connect(node, market)
        for stream in sorted(["product", "agreement"], key=lambda stream: stream != first):
            assert node.sql(SUBSCRIPTIONS) == []
            node.cli("run", "start", "shop", "--stream", f"marketplace_{stream}", "--follow")
        wait_until("both are joined", lambda: len(node.sql(SUBSCRIPTIONS)) == 2, 30)


def test_what_was_metered_is_usage_once(node):
    node.setup(pack=INGEST_PACK, stream="marketplace_usage")
    usage = {"Dimension": "seats", "Quantity": 7, "Timestamp": "2026-03-01T10:00:00Z"}
    usage["CustomerAWSAccountId"] = "012345678901"
    usage["CustomerIdentifier"] = "buyer"
    refused = usage | {"Quantity": 80}
    results = [
        {"MeteringRecordId": "m-1", "Status": "Success", "UsageRecord": usage},
        {"MeteringRecordId": "m-1", "Status": "Success", "UsageRecord": usage},
        {"MeteringRecordId": "m-1", "Status": "DuplicateRecord", "UsageRecord": refused},
        {"MeteringRecordId": "m-2", "Status": "DuplicateRecord", "UsageRecord": refused},
        {"Status": "CustomerNotSubscribed", "UsageRecord": usage},
    ]
    (node.source / "usage.ndjson").write_text("".join(json.dumps(r) + "\n" for r in results))
    assert node.settled(node.run())["rejected"] == 0
    metered = "SELECT correlation_id, dimension, quantity, customer_account_id FROM meter_usage"
    assert node.sql(metered) == [("m-1", "seats", 7, "012345678901")]
    assert node.sql("SELECT customer_identifier FROM meter_usage") == [("buyer",)]


def test_a_first_pass_goes_on_behind_a_kill(node):
    with Marketplace() as market:
        for n in range(30):
            market.product(f"prod-{n}", "Backup", f"2026-01-01T00:{n:02}:00Z")
        connect(node, market)
        node.stop()
        node.start(crash_at="bronze.commit.after:1")
        run = run_id(node.cli("run", "start", "shop", "--stream", "marketplace_product").stdout)
        wait_until("the node dies behind its first commit", lambda: not node.alive())
        node.start()
        assert node.settled(run)["read"] == 30
        assert market.calls.count(("DescribeEntity", "prod-0")) == 1
        assert node.sql("SELECT count(*) FROM marketplace_product") == [(30,)]


def test_the_daily_feed_is_corrected_by_what_is_appended(node):
    node.setup(pack=INGEST_PACK, stream="marketplace_daily_usage")
    node.cli("pack", "load", "aws-usage", "--pin")
    (feed := node.source / "year=2026" / "month=03" / "data.csv").parent.mkdir(parents=True)
    day, later = "2026-03-01T00:00:00Z", "2026-03-03T00:00:00Z"
    lines = [
        "valid_from,update_date,delete_date,usage_feed_id,usage_date,dimension_key,usage_quantity",
        f"{day},{day},,u-1,{day},seats,1.250",
        f"{day},{day},,u-2,{day},seats,4",
    ]
    total = "SELECT CAST(sum(quantity) AS DOUBLE) FROM daily_usage WHERE deleted_at IS NULL"
    corrections = [
        f"{later},{later},,u-1,{day},seats,2.5",
        f"{day},{later},{later},u-2,{day},seats,4",
    ]
    for appended, quantity in (([], 5.25), (corrections, 2.5)):
        feed.write_text("\n".join([*lines, *appended, ""]))
        assert node.settled(node.run())["rejected"] == 0
        assert node.sql(total) == [(quantity,)]


def test_values_that_nobody_knows_yet_are_kept(node):
    with shop() as market:
        market.agreement("agmt-3", "prod-1", "2026-02-03T00:00:00Z", "HIBERNATED")
        market.agreements["agmt-3"]["newInAWS"] = {"season": "winter"}
        market.agreement("agmt-4", "prod-1", "2026-02-04T00:00:00Z", value="upon request")
        market.offer("offer-3", "prod-2", ["BarterTerm"], "2026-01-05T00:00:00Z")
        connect(node, market)
        read(node)
        raw = (
            "SELECT count(*) FROM bronze.marketplace_{} WHERE CAST(payload AS VARCHAR) LIKE '%{}%'"
        )
        for stream, text in (("agreement", "winter"), ("agreement", "upon"), ("offer", "Barter")):
            assert node.sql(raw.format(stream, text)) == [(1,)], text
        flagged = "SELECT status, _flags FROM subscription WHERE agreement_id = 'agmt-3'"
        assert node.sql(flagged) == [("HIBERNATED", ["unknown:status"])]
        unread = "SELECT contract_value, _flags FROM subscription WHERE agreement_id = 'agmt-4'"
        [(value, [flag])] = node.sql(unread)
        assert value is None and "contract_value" in flag
