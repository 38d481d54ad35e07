"""The parts by currency of the built-in metrics, before the seller has exchange rates."""

import re

from console_review import review
from console_setup import press
from console_site import Site, chromium, open_page
from playwright.sync_api import expect
from report_blocks import amount, blocks
from synced_seller import FEEDS, RATES, Synced, World


def test_unconverted_mrr_is_known_in_its_own_currency(synced: Synced) -> None:
    expected = {key: mrr for key, mrr in synced.business.monthly_mrr().items() if key[2] != "USD"}
    rows = synced.sql(
        "SELECT month, customer_name, currency, MEASURE(mrr) "
        "FROM metrics.revenue__unconverted GROUP BY 1, 2, 3"
    )
    assert expected and {tuple(key): mrr for *key, mrr in rows if mrr} == expected


def test_unconverted_sums_equal_their_ledgers(synced: Synced) -> None:
    for model, metric, ledger in (
        ("settlement", "invoiced", "amount) FILTER (WHERE line = 'invoiced') FROM billing_ledger"),
        ("contracts", "bookings", "amount_local) FROM booking_ledger"),
        ("revenue", "billed_revenue", "amount) FROM contract_invoices"),
    ):
        expected = synced.sql(f"SELECT currency, sum({ledger} WHERE currency <> 'USD' GROUP BY 1")
        rows = synced.sql(
            f"SELECT currency, MEASURE({metric}) FROM metrics.{model}__unconverted GROUP BY 1"
        )
        assert expected and {row for row in rows if row[1]} == set(expected), metric


def test_pages_show_the_parts_and_name_their_customers(synced: Synced) -> None:
    web = Site(synced.node).http(synced.token)
    mrr = synced.business.mrr(synced.business.today)
    foreign = {name for name, currency in mrr if currency != "USD"}
    for path in "/", "/reports/revenue":
        page = web.get(path).text
        assert amount(blocks(page)["MRR"]) == "$29,200.00 + 20,000.00 EUR + 4,000.00 GBP"
        warning = page.partition("This concerns")[2].partition("</p>")[0]
        links = {name: href for href, name in re.findall('href="(.*?)">(.*?)</a>', warning)}
        assert foreign and foreign <= links.keys()
    assert "20,000.00 EUR" in web.get(links["Birkenhof Söhne GmbH"]).text
    refusal = web.get("/compare").text
    assert "without an exchange rate for EUR and GBP" in refusal and 'href="/rates"' in refusal


def test_the_first_run_offers_published_rates(synced: Synced) -> None:
    page = (
        Site(synced.node)
        .http(synced.token)
        .get("/new-connector/progress?connector=aws-marketplace")
        .text
    )
    assert "/rates?currency=EUR%2CGBP" in page


def enter_rates(seller: Synced) -> None:
    expect.set_options(timeout=60_000)
    with chromium() as browser, open_page(browser, Site(seller.node), seller.token) as page:
        page.goto("/")
        expect(page.locator("main")).to_contain_text("20,000.00 EUR")
        page.locator("a[href^='/rates']").first.click()
        expect(page.get_by_label("Currency", exact=True)).to_have_value("EUR")
        page.get_by_label("USD per unit").fill("1.1")
        page.get_by_role("textbox", name="From").fill("2020-01-01")
        press(page, "Save rate")
        sheet = b"currency;from;rate\r\nGBP;2020-01-01;1,25\r\n"
        file = {"name": "rates.csv", "mimeType": "text/csv", "buffer": sheet}
        page.get_by_label("CSV file").set_input_files(file)
        press(page, "Upload")
        page.get_by_text("1 GBP = 1.25 USD").click()
        review(page, "rates")


def test_rates_from_the_browser_complete_the_totals(world: World) -> None:
    seller = world.tenant("abroad")
    connected = seller.cli("connect", "aws", FEEDS, "--config", world.aws.config, as_json=False)
    assert "`lakewright pack rates --follow EUR,GBP`" in connected.stderr
    seller.build()
    enter_rates(seller)
    seller.build()
    mrr = world.business.mrr(world.business.today)
    assert seller.sql("SELECT MEASURE(mrr), MEASURE(mrr__missing) FROM metrics.revenue") == [
        (sum(amount * RATES[currency] for (_, currency), amount in mrr.items()), 0)
    ]
    assert seller.sql("SELECT count(*) FROM cash_forecast WHERE amount_usd IS NULL") == [(0,)]
    assert seller.sql("SELECT kind, message FROM system.alerts") == []
