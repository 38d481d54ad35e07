"""A tenant with the released packs adopts this release's, one at a time."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from earlier_packs import extract_packs
from feed_deals import Deals, month
from feed_seller import Seller, serve
from lake import Node, wait_until

OWN_PACK = """pack: own
entities:
  - name: Listing
    table: feed_offer_product
    streams: [offerproductfeed_v1]
    key: {path: $.offer_id}
    fields: [{name: listed, type: string, from: $.offer_id}]
  - name: Use
    table: use
    streams: [dailyusagefeed_v1]
    key: {path: $.usage_feed_id}
    fields: [{name: deal, type: string, from: $.agreement_id}]
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("upgrade"))


def february(seller: Seller) -> list[tuple[Any, ...]]:
    def is_current() -> bool:
        marts = json.loads(seller.cli("mart", "list"))
        assert not [mart["error"] for mart in marts if mart["error"]]
        return not any(m["stale"] for m in marts if m["name"] in ("revenue_mart", "reconciliation"))

    wait_until("the marts are current", is_current, 500)
    return seller.sql(
        "SELECT customer_name, mrr_usd, booked_usd, usage_usd FROM contract_mart "
        f"WHERE month = '{month(2)}' ORDER BY 1"
    )


@pytest.mark.parametrize("order", ["aws-feeds aws-partner", "aws-partner aws-feeds"])
def test_packs_are_updated_in_any_order(node: Node, tmp_path: Path, order: str) -> None:
    extract_packs("0.4", tmp_path)
    seller, deals = Seller(node, tmp_path / "packs/aws-feeds"), Deals()
    seller.cli("pack", "load", str(tmp_path / "packs/aws-partner"), "--pin")
    deals.revise("amended", 1, 13, 1200)
    deals.revise("amended", 1, 13, 2100, on=4, intent="AMEND")
    deals.describe("amended", 1, 13, 2100, on=4)
    deals.use("amended", 2, 7)
    deals.resell("resold", 2, 14)
    deals.bill("resold", 2, 14, 600)
    deals.deliver(seller)
    resold = ("resold", 50, 600, 0)
    assert february(seller) == [("amended", 175, 0, 0), resold]
    seller.cli("metric", "close", "2026-02", "--metric", "mrr", "--metric", "invoiced")

    first, second = order.split()
    seller.cli("pack", "load", first, "--pin")
    amended, unchanged = february(seller)
    assert (amended[1], unchanged) == (175, resold)
    seller.cli("pack", "load", second, "--pin")
    expected = [("amended", 100, 0, 7), resold]
    wait_until("the new definitions apply", lambda: february(seller) == expected, 500)
    figures = json.loads(seller.cli("metric", "closed", "2026-02"))["figures"]
    assert [figure["value"] for figure in figures] == ["225.00", "600.00"]


def test_an_own_pack_keeps_the_feeds_that_the_release_did_not_read(node: Node) -> None:
    seller, deals = Seller(node), Deals()
    (pack := node.dir / "own").mkdir()
    (pack / "entities.yaml").write_text(OWN_PACK)
    seller.cli("pack", "load", str(pack), "--pin")
    deals.add("OfferProduct", month(1), offer_id="o", product_id="p")
    deals.use("a", 1, 5)
    seller.ingest({feed: deals.feeds[feed] for feed in ("OfferProduct", "DailyUsage")})
    assert seller.sql('SELECT listed, deal FROM feed_offer_product, "use"') == [("o", "a")]
