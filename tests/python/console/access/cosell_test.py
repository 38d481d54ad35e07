"""An opportunity's page and the reports that lead to it, for an owner and for viewers."""

import html
import re
from datetime import UTC, date, datetime, timedelta
from typing import Any

import pytest
from access_company import Company
from console_review import review
from console_site import Reply, Site, Visit
from lake import INGEST_PACK, wait_until
from playwright.sync_api import Locator, expect

TODAY = datetime.now(UTC).date()
LAUNCH = TODAY - timedelta(40)
LAKE = "Move the claims warehouse to a data lake"
TEAM = [
    {"BusinessTitle": "PDM", "FirstName": "<b>Pat", "LastName": "Doe"},
    {"BusinessTitle": "AWSSalesRep", "FirstName": "Sam", "Email": "sam@aws.example"},
]


def deal(key: str, title: str, stage: str, age: int, **more: str) -> dict[str, Any]:
    """Returns an opportunity that last changed `age` days ago."""
    spend = {"Amount": f"{key[1:]}000", "CurrencyCode": "USD", "TargetCompany": "Self"}
    owner = {"BusinessTitle": "OpportunityOwner", "Email": more.get("owner", "ann@x.example")}
    return {
        "Id": key,
        "Catalog": "AWS",
        "CreatedDate": f"{TODAY - timedelta(200)}T09:00:00Z",
        "LastModifiedDate": f"{TODAY - timedelta(age)}T09:00:00Z",
        "Customer": {"Account": {"CompanyName": f"Customer {key}", "Industry": "Retail"}},
        "LifeCycle": {
            "Stage": stage,
            "ReviewStatus": more.get("review", "Approved"),
            "TargetCloseDate": str(TODAY + timedelta(400)),
        },
        "Project": {
            "Title": title,
            "CustomerBusinessProblem": more.get("problem", LAKE),
            "ExpectedCustomerSpend": [spend],
        },
        "OpportunityTeam": [owner],
        "RelatedEntityIdentifiers": {"Solutions": ["S-1"]},
    }


def part(reply: Reply, section: str) -> str:
    """Returns the words of a section of the page."""
    assert reply.status == 200, reply.text
    match = re.search(rf'<section[^>]* id="{section}">(.*?)</section>', reply.text, re.S)
    assert match, reply.text
    return " ".join(html.unescape(re.sub("<[^>]*>", " ", match[1])).split())


def written(day: date) -> str:
    return f"{day.day} {day:%b %Y}"


@pytest.fixture(scope="module")
def seller(site: Site) -> Company:
    seller = Company(site, "cosell")
    seller.cli("pack", "load", "aws-partner", "--pin")
    seller.ingest(
        "opportunity",
        deal("O1", "Pilot", "Qualified", 45),
        deal("O2", "Rollout", "Committed", 90),
        deal("O2", "Rollout", "Launched", 40),
        deal("O2", "Rollout", "Launched", 2),
        deal("O3", "Migration", "Launched", 100, owner="bo@x.example"),
        deal("O4", "Archive", "Closed Lost", 10)
        | {"Customer": {"Account": {"CompanyName": "Elm"}, "Contacts": [{"Email": "nobody"}]}},
        deal("O5", "Chatbot", "Launched", 10, problem="Answer shoppers faster"),
        deal("O6", "Backup", "Prospect", 1, review="Action Required", owner="bo@x.example"),
    )
    seller.ingest("solution", {"Id": "S-1", "Catalog": "AWS", "Name": "Gateway"})
    summary = {"RelatedOpportunityId": "O1", "Catalog": "AWS", "OpportunityTeam": TEAM}
    seller.ingest("aws_opportunity_summary", summary)
    # Customers are listed once a tenant has more than opportunities.
    seller.ingest("customer_override", {"source": "opportunity", "source_id": "O1", "detach": True})
    for mart in ("stage_visits", "customer_mart", "compliance_mart"):
        seller.cli("mart", "rebuild", mart)
    ready = (
        "SELECT count(aws_sales_rep_email), (SELECT bool_and(chunks > 0 AND NOT stale) "
        "FROM system.indexes) FROM partner_central_opportunity"
    )
    wait_until("the index", lambda: seller.owner.execute(ready).fetchone() == (1, True), 300)
    return seller


@pytest.fixture(scope="module")
def ann(seller: Company) -> str:
    token = seller.viewer("ann")
    seller.cli("access", "preset", "sales", "--user", "ann@x.example")
    return token


def test_a_search_hit_leads_to_the_team_and_to_similar_wins(seller: Company, visit: Visit) -> None:
    page = visit(seller.token)
    page.goto("/search?q=pilot")
    page.get_by_role("link", name="Pilot").click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Pilot")
    expect(page.locator("#team li")).to_have_text(
        [re.compile("<b>Pat Doe.*Partner development"), re.compile("Sam.*sam@aws.example")]
    )
    assert sorted(page.locator("#similar h3").all_inner_texts()) == ["Migration", "Rollout"]
    review(page, "opportunity")
    page.get_by_role("link", name="Rollout").click()
    expect(page.locator(".stats")).to_contain_text(f"Launched on{written(LAUNCH)}")
    page.get_by_role("link", name="Customer O2").click()
    won = page.get_by_role("row").filter(has_text="Rollout was won")
    expect(won).to_contain_text(re.compile(f"{LAUNCH.day} {LAUNCH:%b}[a-z]* {LAUNCH.year}"))
    expect(won.get_by_role("link")).to_have_attribute("href", "/opportunity?id=O2")


def test_sales_sees_only_its_own_deals(seller: Company, ann: str) -> None:
    client = seller.site.http(ann)
    allowed = client.get("/opportunity?id=O1")
    assert "sam@aws.example" in part(allowed, "team")
    assert "Rollout" in part(allowed, "similar") and "Migration" not in allowed.text
    assert "masked" not in allowed.text
    for other in ("O3", "O9", "O1' OR '1'='1".replace(" ", "+"), ""):
        assert client.get(f"/opportunity?id={other}").status == 404
    report = client.get("/reports/co-sell").text
    assert "/opportunity?id=O1" in report and "Backup" not in report
    assert "Gateway" in report and "masked" not in report


def test_reports_list_what_to_act_on(seller: Company, visit: Visit) -> None:
    page = visit(seller.token)

    def block(title: str) -> Locator:
        heading = page.get_by_role("heading", name=title, exact=True)
        return page.locator("section").filter(has=heading).last

    page.goto("/reports/co-sell")
    expect(block("Deals that need action").locator("tbody tr")).to_have_text(
        [re.compile("Backup.*Answer AWS", re.S)]
    )
    expect(block("Stalled deals").locator("tbody tr")).to_have_text(
        [re.compile(r"Pilot.*Qualified.*45.*\$1,000", re.S)]
    )
    expect(block("Results by solution")).to_contain_text(re.compile(r"Gateway\s*3\s*1\s*\$10,000"))
    page.goto("/reports/compliance")
    violations = block("Violations by kind")
    expect(violations).to_contain_text("Contact email")
    expect(violations).not_to_contain_text(re.compile("Pin pack|Approved"))
    expect(page.get_by_role("main")).to_contain_text("Needs a sync before and after a decision")
    page.goto("/reports/marketing")
    expect(page.get_by_role("main")).to_contain_text(re.compile("marketing_spend.*day, channel"))


def test_personal_data_is_masked(seller: Company) -> None:
    client = seller.site.http(seller.viewer("vi"))
    assert client.get("/opportunity?id=O1").status == 404
    seller.owner.execute('GRANT USAGE ON SCHEMA silver TO "vi@x.example"')
    seller.owner.execute('GRANT SELECT, BYPASSRLS ON partner_central_opportunity TO "vi@x.example"')
    reply = client.get("/opportunity?id=O1")
    assert "hidden from you" in part(reply, "team")
    assert "Customer (hidden)" in part(reply, "facts") and "Rollout" in part(reply, "similar")
    assert not re.search(r"aws\.example|ann@|Customer O\d", reply.text)


def test_the_page_says_how_to_get_a_search_index(site: Site) -> None:
    plain = Company(site, "cosell-plain")
    plain.cli("pack", "load", INGEST_PACK, "--pin")
    plain.ingest("opportunity", deal("O1", "Pilot", "Qualified", 1))
    reply = site.http(plain.token).get("/opportunity?id=O1")
    assert "pins the built-in pack aws-partner" in part(reply, "similar")
