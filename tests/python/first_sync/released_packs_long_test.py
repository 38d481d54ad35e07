"""A tenant that keeps the packs of 1.0.0 has a Home and a Month end with its business's figures."""

from datetime import timedelta
from decimal import Decimal

import pytest
from console_site import Client, Site
from earlier_packs import extract_packs
from report_blocks import amount, blocks, dollars, marks, rows, words
from synced_seller import RATES, Business, Synced, World

PACKS = ("aws-partner", "aws-usage", "aws-feeds", "aws-outlook")


@pytest.fixture(scope="module")
def seller(world: World, tmp_path_factory: pytest.TempPathFactory) -> Synced:
    seller, folder = world.tenant("released"), tmp_path_factory.mktemp("released")
    extract_packs("1.0", folder)
    for pack in PACKS:
        seller.cli("pack", "load", str(folder / "packs" / pack), "--pin")
    seller.add_rates(str(folder / "packs" / PACKS[0]))
    seller.connect(world.aws)
    seller.build()
    assert "recognition_mart" not in [mart["name"] for mart in seller.json("mart", "list")]
    return seller


@pytest.fixture(scope="module", params=["engineer", "finance"])
def web(seller: Synced, request: pytest.FixtureRequest) -> Client:
    site, token = Site(seller.node), seller.token
    if request.param == "finance":
        admin, email = site.user("released", "admin"), "finance@released.example"
        site.cli(admin, "user", "invite", email, "--preset", "finance")
        token = seller.node.json("token", "create", "--user", email, token=admin)["secret"]
    return site.http(token)


def mrr(business: Business, offset: int) -> Decimal:
    amounts = business.mrr(business.reporting_day(business.month(offset)))
    return sum((amount * RATES[currency] for (_, currency), amount in amounts.items()), Decimal(0))


def test_home(seller: Synced, web: Client) -> None:
    page, business = web.get("/").text, seller.business
    assert "cannot be computed" not in page
    shown = blocks(page)
    assert amount(shown["MRR"]) == dollars(mrr(business, 0))
    bridge = marks(shown["MRR bridge"])
    assert bridge["Opening"] == dollars(mrr(business, -12))
    assert bridge["Closing"] == dollars(mrr(business, 0))
    assert amount(shown["Open pipeline"]) == dollars(144_000)
    unpaid = [invoice for invoice in business.invoices if invoice.collected is None]
    late = [invoice for invoice in unpaid if invoice.due < business.today]
    overdue = sum(invoice.payable * RATES[invoice.agreement.currency] for invoice in late)
    assert late and amount(shown["Overdue"]) == dollars(overdue)
    last = business.today + timedelta(89)
    for title, query in {
        "Payouts in a quarter": f"expected_payouts) FROM metrics.forecast WHERE day <= '{last}'",
        "ARR at risk": "arr_at_risk) FROM metrics.renewal_risk",
        "Open offers": "open_offer_value) FROM metrics.offers",
    }.items():
        assert amount(shown[title]) == dollars(seller.sql(f"SELECT MEASURE({query}")[0][0]), title
    assert marks(shown["Pipeline funnel"])


def test_month_end(seller: Synced, web: Client) -> None:
    business = seller.business
    start, end = business.month(-1), business.month(0)
    page = web.get(f"/close?month={start:%Y-%m}").text
    assert "cannot be computed" not in page
    shown = blocks(page)
    assert amount(shown["MRR"]) == dollars(mrr(business, -1))
    billed = [entry for entry in business.invoices if start <= entry.day < end]
    in_dollars = sum(entry.amount * RATES[entry.agreement.currency] for entry in billed)
    assert amount(shown["Billed revenue"]) == dollars(in_dollars)
    paid = {
        (entry.currency, f"{entry.amount:,.2f}")
        for entry in business.payouts
        if start <= entry.day < end
    }
    assert paid and {(row[4], row[3]) for row in rows(shown["Payouts"])} == paid
    assert "The feeds agree with each other" in words(shown["Failed checks"])
