"""Agreement terms and invoices, from the Marketplace connector to the revenue mart."""

from collections.abc import Iterator
from datetime import date

import pytest
from agreement_histories import Version, description, terms
from lake import Node
from revenue_seller import Seller, serve

# isort: split
from marketplace import KEY, Marketplace

LIST = "ListAgreementInvoiceLineItems"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("invoices"))


def test_invoices_are_optional_resumable_and_shown_beside_mrr(node: Node) -> None:
    seller, start = Seller(node), date(2026, 4, 1)
    with Marketplace() as market:
        for v in (
            Version("1", "a", "a", start, date(2026, 7, 1), 30_000, start),
            Version("1", "b", "b", start, None, 0, start, fee=4900),
        ):
            market.agreements[v.agreement], market.terms[v.agreement] = description(v), terms(v)
        for n in range(1, 5):
            market.invoice("a", f"i{n}", f"2026-04-0{n}T00:00:00Z", "75")
        market.invoice("b", "i1", "2026-04-01T00:00:00Z", "49")
        market.invoice("b", "i5", "2026-06-02T00:00:00Z", "50", currency="EUR")
        access = {"endpoint_url": market.address, "access_key_id": KEY, "secret_access_key": "s"}
        seller.connect("plain", "marketplace", **access)
        seller.connect("billing", "marketplace", **access, invoices=True)
        invoices = ("billing", "--stream", "marketplace_invoice")

        market.refused = {LIST: "AccessDeniedException"}
        node.cli("run", "start", "plain", "--follow")
        tested = node.cli("connector", "test", "billing", check=False)
        assert tested.returncode and LIST in tested.stdout + tested.stderr

        market.refused = {"b": "AccessDeniedException"}
        assert seller.run(*invoices)["status"] == "failed"
        market.refused = {}
        assert seller.run(*invoices)["read"] == 2

        # Credit memos reduce the total whichever sign they have.
        market.invoice("a", "c1", "2026-06-01T00:00:00Z", "5", "CREDIT_MEMO")
        market.invoice("a", "c2", "2026-06-09T00:00:00Z", "-7", "CREDIT_MEMO")
        assert seller.run(*invoices)["read"] == 3
    seller.build()
    expected = [(149, 349), (149, None), (149, 48)]
    assert node.sql("SELECT mrr_usd, billed_usd FROM revenue_mart ORDER BY month") == expected
    assert node.sql("SELECT MEASURE(billed_revenue) FROM metrics.revenue") == [(397,)]


def test_terms_correct_the_value_of_an_agreement(node: Node) -> None:
    seller, start, end = Seller(node), date(2026, 1, 1), date(2027, 1, 1)
    card = {"selector": {"value": "P12M"}, "rateCard": [{"dimensionKey": "users", "price": "120"}]}
    bought = {
        "selectorValue": "P12M",
        "dimensions": [{"dimensionKey": "users", "dimensionValue": 30}],
    }
    users = {"configurableUpfrontPricingTerm": {"rateCards": [card], "configuration": bought}}
    capped = {"variablePaymentTerm": {"maxTotalChargeAmount": "9000"}}
    with Marketplace() as market:
        for v, term in (
            (Version("capped", "a", "a", start, end, 900_000, start), capped),
            (Version("no-end", "b", "b", start, None, 360_000, start), users),
            (Version("upgraded", "c", "c", start, end, 300_000, date(2026, 4, 1)), users),
        ):
            market.agreements[v.agreement], market.terms[v.agreement] = description(v), [term]
        access = {"endpoint_url": market.address, "access_key_id": KEY, "secret_access_key": "s"}
        seller.connect("shop", "marketplace", **access)
        seller.run("shop", "--stream", "marketplace_agreement")
    seller.build()
    assert node.sql(
        "SELECT customer_id, max(mrr_usd), sum(unpriced), sum(booked_usd) "
        "FILTER (WHERE month = '2026-01-01') "
        "FROM contract_mart GROUP BY 1 ORDER BY 1"
    ) == [("capped", 0, 0, None), ("no-end", 300, 0, 3600), ("upgraded", 300, 3, 3000)]
