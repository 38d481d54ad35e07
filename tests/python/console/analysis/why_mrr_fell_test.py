"""An analyst follows a fall of MRR from the home page to an agreement's source record."""

from datetime import UTC, date, datetime
from typing import Any

from console_review import review
from console_setup import connect_records, pin_builtin, press
from console_site import PAYLOAD, Site, Visit
from playwright.sync_api import expect

TODAY = datetime.now(UTC).date()
# The last accounts leave, and the last of all is the largest.
ACCOUNTS, STAYING = 43, 30


def month(offset: int) -> date:
    year, index = divmod(TODAY.year * 12 + TODAY.month - 1 + offset, 12)
    return date(year, index + 1, 1)


def agreement(number: int) -> dict[str, Any]:
    """Returns an annual agreement with an MRR of 100 times its number."""
    start, stays = (-8, True) if number <= STAYING else (-15, False)
    return {
        "agreementId": f"agmt-{number}",
        "acceptor": {"accountId": f"{number:012}"},
        "status": "ACTIVE" if stays else "EXPIRED",
        **dict.fromkeys(
            ["acceptanceTime", "startTime", "lastUpdateTime"], f"{month(start)}T00:00:00Z"
        ),
        "endTime": f"{month(start + 12)}T00:00:00Z",
        "termSummary": {"agreedEnd": f"{month(start + 12)}T00:00:00Z"},
        "estimatedCharges": {"currencyCode": "USD", "agreementValue": str(1200 * number)},
        "proposalSummary": {"offerId": "o", "resources": [{"id": "p", "type": "SaaSProduct"}]},
    }


def test_three_clicks_lead_from_home_to_the_lost_agreement(site: Site, visit: Visit) -> None:
    setup, source = visit(site.tenant("falling")), site.node.source / "falling"
    pin_builtin(setup, "aws-partner")
    names = {ACCOUNTS: "Zenith Freight", ACCOUNTS - 1: PAYLOAD}
    overrides = [
        {"source": "aws_account", "source_id": f"{number:012}", "customer_name": name}
        for number, name in names.items()
    ]
    connect_records(setup, source / "customer_override", overrides)
    connect_records(setup, source / "marketplace_agreement", map(agreement, range(1, ACCOUNTS + 1)))
    press(setup, "See your numbers")

    page = visit(site.user("falling", "analyst"))
    page.goto("/")
    page.get_by_role("link", name="Why did MRR change?").click()
    page.locator("#history a:has(.loss) rect").click()
    expect(page.locator(".stats dd")).to_contain_text(["$94,600.00", "$46,500.00", "$48,100.00"])
    rows = page.locator("#movers > .scroll tbody tr")
    expect(rows).to_have_count(11)
    expect(rows.first.locator("td")).to_contain_text(["Zenith Freight", "$4,300.00", "$4,300.00"])
    expect(rows.last.locator("td")).to_contain_text(["Other (3)", "$9,600.00"])
    page.set_viewport_size({"width": 390, "height": 800})
    expect(page.locator("#history .axis text").first).to_be_hidden()
    review(page, "compare")

    rows.first.get_by_role("link", name="Zenith Freight").click()
    expect(page.locator("details.source[open]")).to_contain_text('"agmt-43"')
    review(page, "compare-trace")
