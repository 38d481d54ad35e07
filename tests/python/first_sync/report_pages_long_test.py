"""The presets' users open the built-in reports in a browser, on the day of the first sync.

The manual's pictures of reports come from here, through CONSOLE_SCREENSHOTS.
"""

import re
from collections import Counter
from collections.abc import Iterator

import pytest
from console_review import review, review_print
from console_site import Site, chromium, open_page
from marketing_year import MarketingYear
from playwright.sync_api import Browser, Page
from report_blocks import amount, blocks, dollars, marks, rows
from synced_seller import RATES, Synced

MENUS = {
    "finance": "Revenue Cash Receivables Reconciliation Renewals Offers Co-sell Customers",
    "observer": "Revenue Renewals Co-sell Customers",
    "sales": "Co-sell Compliance",
    "engineer": (
        "Revenue Cash Receivables Reconciliation Renewals Offers Pipeline Co-sell Customers "
        "Marketing Compliance"
    ),
}
# The sales preset shows a user their own opportunities.
OWNER = "alliance.lead@partner.example"
PHONE = {"width": 390, "height": 664}


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    with chromium() as browser:
        yield browser


def token_of(rated: Synced, preset: str) -> str:
    if preset == "engineer":
        return rated.token
    site, email = Site(rated.node), OWNER if preset == "sales" else f"{preset}@acme.example"
    admin = site.user("acme", "admin")
    if email not in site.cli(admin, "user", "list"):
        site.cli(admin, "user", "invite", email, "--preset", preset)
    return rated.node.json("token", "create", "--user", email, token=admin)["secret"]


def inspect(page: Page, name: str) -> None:
    review(page, name)
    text = page.locator("main").inner_text()
    unwanted = r"NULL|[Pp]assport|[Ss]napshot|offer-\w{8}|lakewright [a-z]+"
    unwanted += "|cannot be computed.*|is not shared"
    assert not re.findall(unwanted, text), name
    figures = page.locator(".amount, .chart .value").all_text_contents()
    repeated = Counter(figure for figure in figures if len(figure) > 4)
    assert max(repeated.values(), default=0) < 3, (name, repeated)
    if page.locator(".figure").count():
        page.set_viewport_size(PHONE)
        box = page.locator(".amount").first.bounding_box()
        assert box and box["y"] + box["height"] < PHONE["height"], name
        page.set_viewport_size({"width": 1280, "height": 800})


@pytest.mark.parametrize("preset", MENUS)
def test_a_user_opens_every_report_of_the_menu(
    browser: Browser, rated: Synced, preset: str
) -> None:
    with open_page(browser, Site(rated.node), token_of(rated, preset)) as page:
        page.set_default_timeout(180_000)
        page.goto("/")
        inspect(page, f"{preset}-home")
        menu = page.locator("#main-menu .report")
        assert menu.all_text_contents() == MENUS[preset].split()
        # The finance preset has the same view of the others.
        for title in ["Compliance"] if preset == "engineer" else MENUS[preset].split():
            with page.expect_navigation():
                menu.get_by_text(title).click()
            inspect(page, f"{preset}-{title.lower()}")
            if preset == "finance":
                assert 1 <= review_print(page, title.lower()) <= 4, title


def test_marketing_has_the_figures_of_leads_deals_and_spend(
    browser: Browser, rated: Synced
) -> None:
    site = Site(rated.node)
    seller = Synced(rated.business, rated.node, site.tenant("marketing"))
    year = MarketingYear([rated.business.month(offset) for offset in range(-11, 1)])
    year.load(seller)
    email = "finance@marketing.example"
    seller.cli("user", "invite", email, "--preset", "finance")
    with open_page(
        browser, site, seller.json("token", "create", "--user", email)["secret"]
    ) as page:
        page.goto("/reports/marketing")
        inspect(page, "finance-marketing")
        assert review_print(page, "marketing") == 1
        shown = blocks(page.content())
        legends = page.locator(".legend").all_inner_texts()
    deals, spent = (
        [entry.won for entry in year.leads if entry.won],
        sum(entry.amount for entry in year.spend),
    )
    assert amount(shown["New customers"]) == str(len(deals))
    assert amount(shown["Spend"]) == dollars(spent)
    assert amount(shown["Cost per customer"]) == dollars(spent / len(deals))
    assert amount(shown["Return on spend"]) == f"{sum(deals) / spent - 1:.1%}"
    assert marks(shown["Spend by channel"]) == {
        f"{entry.day:%b %Y}, {entry.channel.capitalize()}": dollars(entry.amount)
        for entry in year.spend
    }
    # A channel has the same colour in both charts.
    assert len(legends) == 2 and legends[0] == legends[1]
    listed, leads = (
        rows(shown["Channels to review"]),
        Counter(entry.channel for entry in year.leads),
    )
    assert {row[0]: int(row[3]) for row in listed} == {k.capitalize(): n for k, n in leads.items()}
    returns = [float(row[1].rstrip("%")) for row in listed[:-1]]
    assert returns == sorted(returns) and listed[-1][0] == "Partner referral"


def test_an_offer_in_a_list_links_to_its_page(rated: Synced) -> None:
    web = Site(rated.node).http(token_of(rated, "finance"))
    shown = blocks(web.get("/reports/offers").text)
    for title in "Offers to follow up", "Lost offers":
        links = re.findall(r'href="(/offer\?.*?)">(.*?)</a>', shown[title])
        assert links and len(links) == len(rows(shown[title])), title
        assert all(f"<h1>{name}</h1>" in web.get(href).text for href, name in links)


def test_the_figures_are_those_of_the_business(rated: Synced) -> None:
    web, business = Site(rated.node).http(token_of(rated, "finance")), rated.business
    mrr = business.mrr(business.today)
    in_dollars = sum(value * RATES[currency] for (_, currency), value in mrr.items())
    for path in "/", "/reports/revenue":
        page = web.get(path).text
        assert amount(blocks(page)["MRR"]) == dollars(in_dollars)

    name = "Juniper Retail"
    page = web.get(f"/reports/revenue?f=customer_name%3D{name.replace(' ', '+')}").text
    assert amount(blocks(page)["MRR"]) == dollars(mrr[name, "USD"])
