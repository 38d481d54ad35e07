"""A day of each preset's user in the browser, with and without each optional pack.

One seller pins the optional packs between the two days.
"""

import re
import shlex
from datetime import UTC, date, datetime
from typing import Any

import console_review
import pytest
from access_company import Company, outcome
from console_crawl import crawl
from console_logins import PASSWORD, begin
from console_setup import press
from console_site import Client, Site, Visit
from lake import ROOT, wait_until
from mock_provider import mock_provider
from playwright.sync_api import Page, expect
from settlement.feed_histories import rows

TODAY = datetime.now(UTC).date()
# A relation that finance gets from each optional pack.
OPTIONAL = {
    "aws-feeds": "metrics.settlement",
    "aws-usage": "silver.daily_usage",
    "crm": "metrics.marketing",
}
EVENTS = """id action type amount invoice_id parent payout bank_trace_id
    sale   INVOICED  SELLER_REV_SHARE 9000  7001 .    .      .
    line-1 DISBURSED SELLER_REV_SHARE -9000 .    sale payout .
    payout DISBURSED DISBURSEMENT     9000  .    .    .      02100042
"""
HIDDEN = {
    "finance": "Alder",
    "sales": "Cedar|Dogwood",
    "observer": "Alder|Cedar|Dogwood|[> ]0{11}2",
}
PIPELINE = "SELECT MEASURE(total_pipeline_value) FROM metrics.opportunities"
REVIEWED: set[str] = set()


def review(page: Page, name: str) -> None:
    """Checks each layout on the first day only."""
    if name not in REVIEWED:
        REVIEWED.add(name)
        console_review.review(page, name)


def month(offset: int) -> str:
    year, index = divmod(TODAY.year * 12 + TODAY.month - 1 + offset, 12)
    return f"{date(year, index + 1, 1)}T00:00:00Z"


def opportunity(number: int, owner: str, customer: str, amount: int) -> dict[str, Any]:
    spend = {"Amount": str(amount), "CurrencyCode": "USD", "Frequency": "Monthly"}
    return {
        "Id": f"O{number:07}",
        "Catalog": "AWS",
        **dict.fromkeys(["CreatedDate", "LastModifiedDate"], month(-2)),
        "Customer": {"Account": {"CompanyName": customer, "Industry": "Mining"}},
        "LifeCycle": {"Stage": "Qualified", "TargetCloseDate": month(0)[:10]},
        "Project": {"ExpectedCustomerSpend": [spend | {"TargetCompany": "Self"}]},
        "OpportunityTeam": [{"BusinessTitle": "OpportunityOwner", "Email": owner}],
    }


def agreement(number: int, start: int, mrr: int) -> dict[str, Any]:
    return {
        "agreementId": f"agmt-{number}",
        "acceptor": {"accountId": f"{number:012}"},
        "status": "ACTIVE",
        **dict.fromkeys(["acceptanceTime", "startTime", "lastUpdateTime"], month(start)),
        "endTime": month(start + 12),
        "estimatedCharges": {"currencyCode": "USD", "agreementValue": str(12 * mrr)},
        "proposalSummary": {"offerId": "o", "resources": [{"id": "p", "type": "SaaSProduct"}]},
    }


class Seller(Company):
    def __init__(self, site: Site, slug: str) -> None:
        super().__init__(site, slug)
        self.packs: list[str] = []

    def add_opportunities(self) -> None:
        assigned = opportunity(1, "Sales@x.example", "Alder", 2000)
        self.ingest("opportunity", assigned, opportunity(2, "bo@x.example", "Birchwood", 70000))

    def add_pack(self, pack: str) -> None:
        self.cli("pack", "load", pack, "--pin")
        self.packs.append(pack)
        if pack == "aws-feeds":
            common = {"recipient_account_id": "seller", "end_user_account_id": "a"}
            self.ingest("billingevent_v1", *rows(EVENTS, invoice_date=month(-1), **common))
            self.ingest("account_v1", *rows("account_id tax_legal_name\n a Dogwood"))
        elif pack == "crm":
            lead = {"Id": "l1", "Company": "Elmhurst", "LeadSource": "Web"}
            self.ingest(
                "salesforce_lead",
                lead | dict.fromkeys(["CreatedDate", "SystemModstamp"], month(-1)),
            )

    def await_rule(self, text: str) -> None:
        # The job has a low priority, so it is slow on a busy machine.
        wait_until(text, lambda: text in str(self.cli("access", "list")), 400)

    def token_of(self, email: str) -> str:
        return self.cli("token", "create", "--user", email)["secret"]

    def reads(self, token: str, sql: str) -> object:
        with self.connect(token) as connection:
            return outcome(connection, sql)


def invited(admin: Page, page: Page, preset: str) -> Page:
    admin.goto("/invite")
    admin.get_by_label("Email").fill(f"{preset}@x.example")
    admin.get_by_role("radio", name=preset).check()
    if preset == "sales":
        review(admin, "preset-invite")
    admin.get_by_role("button", name="Create invitation").click()
    expect(admin.get_by_role("region", name="Changes of access")).to_contain_text("metrics.")
    if preset == "sales":
        review(admin, "preset-invitation")
    page.set_default_timeout(300_000)
    page.goto(admin.locator("#secret").inner_text())
    page.get_by_label("New password").fill(PASSWORD)
    page.get_by_label("Repeat it").fill(PASSWORD)
    page.get_by_role("button", name="Sign in").click()
    expect(page.get_by_role("heading", name="Home")).to_be_visible()
    return page


SHARED_CHARTS = ':is([aria-label="MRR"], [aria-label="Open pipeline"]) .amount, .block .chart'


def day_of_sales(page: Page) -> None:
    page.goto("/")
    expect(page.locator(".amount")).to_have_text(["$2,000"])
    review(page, "preset-sales-home")
    page.goto("/tables")
    page.get_by_role("link", name="silver.partner_central_opportunity").click()
    expect(page.locator(".cells tbody tr")).to_have_count(1)
    expect(page.locator(".cells")).to_contain_text("Alder")
    review(page, "preset-sales-table")


def compare_this_month(page: Page) -> None:
    page.get_by_role("link", name="Why did MRR change?").click()
    page.locator("#history a rect").first.click()


def day_of_observer(page: Page, charts: list[str]) -> None:
    page.goto("/")
    assert page.locator(SHARED_CHARTS).all_text_contents() == charts
    review(page, "preset-observer-home")
    compare_this_month(page)
    expect(page.locator("#movers > .scroll tbody")).to_contain_text("(hidden)")
    review(page, "preset-observer-compare")
    expect(page.get_by_role("link", name="Month end")).to_have_count(0)


def day_of_finance(page: Page, has_feeds: bool) -> None:
    page.goto("/")
    compare_this_month(page)
    page.locator("#movers > .scroll").get_by_role("link", name="Cedar").click()
    expect(page.locator("details.source[open]")).to_contain_text('"agmt-2"', timeout=300_000)
    review(page, "preset-finance-trace")
    page.goto("/")
    page.get_by_role("link", name="Month end").click()
    press(page, "Close the month")
    press(page, "Confirm and close")
    expect(page.get_by_role("row", name="Revenue MRR $100.00")).to_be_visible()
    review(page, "preset-finance-close")
    if has_feeds:
        page.get_by_role("link", name="02100042").click()
        page.get_by_role("link", name="Dogwood").click()
        expect(page.locator("dialog #trace")).to_contain_text("line-1", timeout=300_000)


@pytest.fixture(scope="module")
def founded(site: Site) -> Seller:
    seller = Seller(site, "day")
    # The presets come first, so that they have to follow the packs.
    for preset in HIDDEN:
        seller.cli("access", "preset", preset)
    seller.add_pack("aws-partner")
    seller.await_rule("metrics.pipeline TO sales")
    seller.add_opportunities()
    seller.ingest(
        "customer_override",
        {"source": "aws_account", "source_id": f"{2:012}", "customer_name": "Cedar"},
    )
    seller.ingest("marketplace_agreement", agreement(1, -3, 100), agreement(2, 0, 300))
    seller.cli("mart", "rebuild", "pipeline_mart")
    return seller


@pytest.fixture(scope="module", params=[[], [*OPTIONAL]], ids=["without", "with"])
def seller(founded: Seller, request: pytest.FixtureRequest) -> Seller:
    for pack in request.param:
        founded.add_pack(pack)
        founded.await_rule(f"{OPTIONAL[pack]} TO finance")
    assert founded.packs[1:] == request.param
    optional = ["marketing_mart", "reconciliation", "settlement_checks"]
    for mart in ["revenue_mart", *optional * bool(request.param)]:
        founded.cli("mart", "rebuild", mart)
    return founded


@pytest.mark.parametrize("preset", HIDDEN)
def test_a_day(seller: Seller, visit: Visit, preset: str) -> None:
    email, has_feeds = f"{preset}@x.example", "aws-feeds" in seller.packs
    if email in str(seller.cli("user", "list")):
        page = visit(seller.token_of(email))
    else:
        page = invited(visit(seller.token), visit(None), preset)
    page.set_default_timeout(300_000)
    token = seller.token_of(email)
    if preset == "sales":
        day_of_sales(page)
    elif preset == "finance":
        day_of_finance(page, has_feeds)
        seller.cli("metric", "reopen", month(-1)[:7])
    else:
        admin = visit(seller.token)
        admin.goto("/")
        day_of_observer(page, admin.locator(SHARED_CHARTS).all_text_contents())
        by_id = f"""SELECT customer_id, MEASURE(mrr) FROM metrics.revenue
            WHERE month = '{month(0)[:10]}' GROUP BY 1"""
        assert seller.reads(token, by_id) == [(None, 400)]

    for table in seller.cli("access", "show", email)["tables"]:
        assert table["readable"] or "has never been built" in table["reason"], table
        assert "some metrics" not in table["masked"], table
        assert not (preset == "finance" and table["table"].startswith("gold.") and table["masked"])
    # All metrics share one template, and the list above has planned each of them.
    for link, reply in crawl(seller.site.http(token), alike="metrics").items():
        leaks = re.findall(
            f"{HIDDEN[preset]}|Birchwood|bo@x|Elmhurst|permission denied.*", reply.text
        )
        assert (reply.status, leaks) == (200, []), link


def test_a_report_names_the_grant_that_a_reader_of_the_mart_lacks(founded: Seller) -> None:
    client, to = founded.site.http(founded.viewer("marts")), 'TO "marts@x.example"'
    founded.cli(
        "sql", f"GRANT USAGE ON SCHEMA gold, metrics {to}; GRANT SELECT ON gold.pipeline_mart {to}"
    )
    assert "share metrics.opportunities" in client.get("/reports/co-sell").text
    founded.cli("sql", f"GRANT SELECT, BYPASSRLS ON metrics.opportunities {to}")
    assert "Open pipeline" in client.get("/").text


def test_go_to_and_the_customer_list_follow_rights_and_masks(founded: Seller) -> None:
    founded.cli("mart", "rebuild", "revenue_mart")
    clients = {name: founded.site.http(founded.viewer(name)) for name in ("cfo", "masked", "none")}
    founded.cli("access", "preset", "finance", "--user=cfo@x.example")
    to = 'TO "masked@x.example"'
    tables = "gold.contract_details, silver.partner_central_opportunity"
    founded.cli(
        "sql", f"GRANT USAGE ON SCHEMA gold, silver {to}; GRANT SELECT, BYPASSRLS ON {tables} {to}"
    )

    def found(name: str, text: str) -> list[str]:
        page = clients[name].get(f"/find?q={text}").text
        assert "search failed" not in page
        return re.findall("<span>([^<]*)</span> <small>([^<]*)", page)

    assert found("cfo", "ceda") == [("Cedar", "Customer")]
    assert found("masked", "ceda") == found("none", "ceda") == found("cfo", "O0000002") == []
    assert found("masked", "O0000002") == [("O0000002", "Opportunity")]
    assert re.search(r"Cedar</a>.*?\$300.00", clients["cfo"].get("/customers").text)
    for name in ("masked", "none"):
        page = clients[name].get("/customers")
        assert page.status == 200 and "Cedar" not in page.text and "300.00" not in page.text


def test_every_shipped_report_is_copied_and_saved_unchanged(founded: Seller, visit: Visit) -> None:
    page, reports = visit(founded.token), founded.cli("report", "list")
    copies = []
    for report in reports:
        editor = founded.site.http(founded.token).post(f"/reports/{report['id']}/copy")
        # This seller lacks some packs.
        if "has no block yet" in editor.text:
            continue
        assert editor.status == 200, editor.text.partition("<main")[2]
        copies.append(report["id"])
        page.goto(editor.path)
        copied = page.locator("[name=definition]").input_value()
        if report["id"] == "revenue":
            review(page, "report-copy")
        press(page, "Preview")
        assert page.locator("[name=definition]").input_value() == copied, report["id"]
        press(page, "Delete report")
    assert {"revenue", "co-sell", "compliance"} <= set(copies)


def test_the_recipe_of_the_manual_and_later_changes(site: Site) -> None:
    seller = Seller(site, "recipe")
    seller.add_pack("aws-partner")
    seller.add_opportunities()
    earlier, rep = seller.viewer("earlier"), seller.viewer("sales")
    to = 'TO "earlier@x.example", "sales@x.example"'
    seller.cli(
        "sql", f"GRANT USAGE ON SCHEMA metrics {to}; GRANT ALL ON metrics.opportunities {to}"
    )
    manual = (ROOT / "docs/operations/presets.md").read_text()
    *commands, sso = re.findall(r"^lakewright (.*)", manual, re.M)
    for command in commands:
        seller.cli(*shlex.split(command))
    assert seller.reads(seller.token_of("ann@acme.example"), PIPELINE) in ([(None,)], [(0,)])
    assert "loses rows" in str(seller.cli("access", "preset", "sales", "--user=sales@x.example"))
    assert [seller.reads(reader, PIPELINE) for reader in (earlier, rep)] == [[(72000,)], [(2000,)]]

    observer = seller.token_of("kim@agency.example")
    seller.cli("sql", "REVOKE ALL ON metrics.opportunities FROM observer")
    seller.cli("pack", "load", "crm", "--pin")
    seller.await_rule("metrics.marketing TO observer")
    assert seller.reads(observer, PIPELINE) == "denied"
    seller.cli("access", "preset", "observer", "--restore")
    assert seller.reads(observer, PIPELINE) == [(72000,)]

    with mock_provider() as provider:
        seller.cli("sso", "set", *provider.flags, *shlex.split(sso[sso.index("--group") :]))
        for group, amount in (("Account executives", 70000), ("Controlling", 72000)):
            client = Client(site.url)
            client.get(begin(client, "recipe", provider, email="bo@x.example", groups=[group]))
            assert f">{amount}" in client.post("/sql", {"q": PIPELINE}).text


def test_a_rep_has_no_grant_while_the_policy_is_gone(site: Site) -> None:
    seller = Seller(site, "dropped")
    seller.add_pack("aws-partner")
    rep = seller.viewer("sales")
    seller.cli("access", "preset", "sales", "--user=sales@x.example")
    # The table can be deleted only while no mart or metric reads it.
    bare = seller.directory / "entities.yaml"
    bare.write_text(
        "pack: aws-partner\nentities:\n  - {name: Note, table: note, streams: [note], "
        "key: {path: $.id}, fields: [{name: id, type: string, from: $.id}]}\n"
    )
    seller.cli("pack", "load", bare, "--pin")
    seller.cli("table", "delete", "partner_central_opportunity", "--yes")
    assert "metrics.opportunities" not in str(seller.cli("access", "list"))
    seller.add_pack("aws-partner")
    seller.add_opportunities()
    seller.await_rule("metrics.opportunities TO sales")
    assert seller.reads(rep, PIPELINE) == [(2000,)]
