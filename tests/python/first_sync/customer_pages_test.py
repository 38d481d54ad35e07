"""The list of customers, their open invoices, the explorer and Go to, for a finance reader."""

import html
import re
from decimal import Decimal
from urllib.parse import quote

import pytest
from analysis_pages import find, ok
from console_site import Client, Site
from ingestion_pages import words
from synced_seller import Synced


@pytest.fixture(scope="module")
def client(synced: Synced) -> Client:
    return Site(synced.node).http(synced.token)


def table(page: str) -> list[list[str]]:
    body = page.partition("<tbody>")[2].partition("</tbody>")[0]
    return [[cell.strip() for cell in find("<td.*?</td>", row)] for row in body.split("<tr")[1:]]


def hits(client: Client, text: str) -> dict[str, str]:
    """Returns the address of each result by its name and kind."""
    page = ok(client.get(f"/find?q={quote(text)}"))
    entries = re.findall(r'<li><a href="(.*?)">.*?<span>(.*?)</span> <small>(.*?)</small>', page)
    return {html.unescape(f"{name}: {kind}"): html.unescape(href) for href, name, kind in entries}


def test_the_list_has_the_figures_of_the_business(client: Client, synced: Synced) -> None:
    business, listed = synced.business, table(ok(client.get("/customers")))
    mrr = {name: figure for name, figure, *_ in listed}
    for (name, currency), amount in business.mrr(business.today).items():
        expected = f"${amount:,.2f}" if currency == "USD" else f"{amount:,.2f} {currency}"
        assert mrr[name] == expected, name
    owed: dict[str, Decimal] = {}
    for invoice in business.invoices:
        if not invoice.paid_out and invoice.agreement.currency == "USD":
            name = invoice.agreement.company.name
            owed[name] = owed.get(name, Decimal()) + invoice.payable
    ranked = table(ok(client.get("/customers?sort=receivables")))[: len(owed)]
    assert {row[0]: row[2] for row in ranked} == {n: f"${v:,.2f}" for n, v in owed.items()}
    assert [owed[row[0]] for row in ranked] == sorted(owed.values(), reverse=True)
    due = {row[0]: row[3] for row in table(ok(client.get("/customers?sort=renewal")))[:5]}
    assert due["Dunmore Bank"] == f"{business.month(2):%-d %b %Y}"
    names = [row[0] for row in table(ok(client.get("/customers?sort=name&order=desc")))]
    assert names == sorted(mrr, reverse=True)


def test_go_to_leads_to_an_open_invoice_and_its_status(client: Client, synced: Synced) -> None:
    today, invoices = synced.business.today, synced.business.invoices
    open_ones = [i for i in invoices if not i.paid_out and i.amount > 0]
    expected = {
        next(i for i in open_ones if not i.collected and i.due < today).id: "days overdue",
        next(i for i in open_ones if not i.collected and i.due >= today).id: "Unpaid",
        next(i for i in open_ones if i.collected).id: "Paid, awaiting payout",
        next(i for i in invoices if i.paid_out).id: "",
    }
    for invoice in (i for i in invoices if i.id in expected):
        href = hits(client, invoice.id)[
            f"{invoice.id}: Invoice for {invoice.agreement.company.name}"
        ]
        page = words(client.get(href))
        currency = invoice.agreement.currency
        assert f"Amount before tax {invoice.amount:,.2f} {currency}" in page
        if status := expected[invoice.id]:
            assert f"{status}, due {invoice.due:%-d %b %Y}" in page
        else:
            assert ", due" not in page
            assert f"Paid out by AWS {invoice.payable:,.2f} {currency}" in page


def test_go_to_finds_customers_offers_and_reports(client: Client, synced: Synced) -> None:
    assert "Timeline" in words(client.get(hits(client, "juniper r")["Juniper Retail: Customer"]))
    assert hits(client, "renewals")["Renewals: Report"] == "/reports/renewals"
    offer = next(o for o in synced.business.offers if o.expires and not o.accepted)
    for text in (offer.name, offer.id):
        [href] = [href for hit, href in hits(client, text).items() if hit.startswith(offer.name)]
        page = words(client.get(href))
        assert f"Expires {offer.expires:%-d %b %Y}" in page and f"{offer.value:,.2f}" in page


def test_the_explorer_uses_a_readers_words(client: Client) -> None:
    listed = ok(client.get("/metrics"))
    assert not [title for title in find("<h2>.*?</h2>", listed) if "_" in title or title.islower()]
    assert ">MRR<" in listed and "Contract MRR" not in listed
    assert "Contract MRR" in words(client.get("/metrics?metric=contract_mrr"))
    [cohorts] = find('href="([^"]*)"[^>]*>Cohort revenue retention<', listed)
    assert "Months since start" in find('class="question">(.*?)<', ok(client.get(cohorts)))[0]
    page = words(client.get("/metrics?metric=settlement.invoiced&by=reseller&also=refunded"))
    assert "Direct" in page and not re.search("NULL|passport|snapshot", page, re.I)
