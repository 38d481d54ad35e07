"""An analyst explores opportunities by choosing from lists and selecting bars."""

from datetime import UTC, datetime

from console_review import review
from console_setup import connect_records, pin_builtin, press
from console_site import PAYLOAD, Site, Visit
from playwright.sync_api import expect

YEAR = datetime.now(UTC).year - 1
INDUSTRIES = [f"Industry {number:02}" for number in range(39)]
DEALS = [
    *((industry, stage, YEAR) for industry in INDUSTRIES for stage in ("Launched", "Closed Lost")),
    *((PAYLOAD, stage, YEAR) for stage in ("Launched", "Launched", "Closed Lost", "Prospect")),
    (PAYLOAD, "Qualified", YEAR - 1),
]


def opportunity(number: int, industry: str, stage: str, year: int) -> object:
    return {
        "Id": f"O{number:07}",
        "Catalog": "AWS",
        **dict.fromkeys(["CreatedDate", "LastModifiedDate"], f"{year}-01-01T00:00:00Z"),
        "Customer": {"Account": {"CompanyName": "Alder", "Industry": industry}},
        "LifeCycle": {"Stage": stage, "TargetCloseDate": f"{year}-05-20"},
    }


def test_an_analyst_explores_without_sql(site: Site, visit: Visit) -> None:
    page = visit(site.tenant("explore"))
    pin_builtin(page, "aws-partner")
    deals = (opportunity(number, *deal) for number, deal in enumerate(DEALS))
    connect_records(page, site.node.source / "explore" / "opportunity", deals)
    cells, bars = page.locator(".cells td"), page.locator(".chart title")
    labels = page.locator(".cells td:first-child")

    page.goto("/metrics")
    page.get_by_role("link", name="Win rate", exact=True).click()
    page.get_by_label("Group by").select_option(label="Industry")
    page.get_by_text("More metrics").click()
    page.get_by_label("Opportunities", exact=True).check()
    press(page, "Apply")
    expect(bars.first).to_have_text(f"{PAYLOAD}, Win rate: 66.7%")
    others = ["Other (25), Win rate: 50.0%", "Other (25), Opportunities: 50"]
    expect(bars.filter(has_text="Other")).to_have_text(others)

    page.get_by_role("button", name="Win rate").click()
    expect(labels.last).to_have_text(PAYLOAD)
    page.get_by_role("button", name="Profile").click()
    expect(page.get_by_role("row", name="Win rate 40 0 2 50.0% 66.7%")).to_be_visible()
    for comparison, count in ("< 60%", 39), ("> 2", 1):
        page.get_by_label("Filter rows").fill(comparison)
        expect(labels).to_have_count(count)
    expect(cells).to_have_text([PAYLOAD, "66.7%", "5"])
    review(page, "explore-ranked")

    page.locator(".chart a rect").first.click()
    expect(cells).to_have_text([f"May {YEAR - 1}", "\N{EN DASH}", "1", f"May {YEAR}", "66.7%", "4"])
    page.get_by_label("Date range").select_option(label="Last year")
    press(page, "Apply")
    expect(labels).to_have_text([f"May {YEAR}"])
    page.get_by_role("link", name="Remove filter").click()
    expect(cells.last).to_have_text("82")

    page.goto("/metrics")
    page.get_by_role("link", name="Opportunities", exact=True).click()
    page.get_by_label("Group by").select_option(label="Stage")
    press(page, "Apply")
    expect(labels).to_have_text(["prospect", "qualified", "launched", "closed_lost"])
    page.get_by_label("Filter by").select_option(label="Industry")
    for industry in (PAYLOAD, INDUSTRIES[7]):
        page.get_by_role("checkbox", name=industry).check()
    page.get_by_label("From", exact=True).fill(f"{YEAR}-05-20")
    press(page, "Apply")
    expect(cells).to_have_text(["prospect", "1", "launched", "3", "closed_lost", "2"])
    review(page, "explore-filtered")

    # The preview has fewer rows than the table.
    page.goto("/tables/silver.partner_central_opportunity")
    page.get_by_role("button", name="pc_opportunity_id").dblclick()
    expect(page.locator(".grid-tools > span")).to_contain_text(" rows")
    expect(page.locator(".cells tbody tr").first).to_contain_text("O0000082")
    page.get_by_label("Filter rows").fill("industry ")
    page.locator(".grid-tools > button").click()
    profiles = page.locator(".grid-tools tbody tr")
    expect(profiles).to_have_count(20)
    page.get_by_label("Column", exact=True).select_option("industry")
    profile = ["industry", "78", "0", "39", INDUSTRIES[0], INDUSTRIES[-1]]
    expect(profiles.locator("td")).to_have_text(profile)
