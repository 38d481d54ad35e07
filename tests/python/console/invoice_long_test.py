"""A finance user follows invoices of both kinds to their payments, journal lines and sources."""

from datetime import UTC, datetime, timedelta

from console_review import review
from console_site import Site, Visit
from lake import ROOT
from playwright.sync_api import Page, expect
from settlement.feed_histories import rows, write

MONTH = f"{datetime.now(UTC).replace(day=1) - timedelta(40):%Y-%m}"
EVENTS = """id action type amount invoice_id parent payout bank_trace_id
    sale   INVOICED  SELLER_REV_SHARE        12000  7001 .    .      .
    fee    INVOICED  AWS_REV_SHARE           -360   7001 .    .      .
    line-1 DISBURSED SELLER_REV_SHARE        -12000 .    sale payout .
    line-2 DISBURSED AWS_REV_SHARE           360    .    fee  payout .
    payout DISBURSED DISBURSEMENT            11640  .    .    .      02100042
    refund INVOICED  SELLER_REV_SHARE_REFUND -500   7002 sale .      .
"""
FILES = {
    "direct_invoice": f"""invoice_id,customer_id,customer_name,corrects,invoice_date,amount,tax
D/1 & co,birch,Birch,,{MONTH}-03,1000,190
C-1,,,D/1 & co,{MONTH}-09,-100,-19""",
    "direct_payment": f"payment_id,invoice_id,paid_on,amount,fee\nP-1,D/1 & co,{MONTH}-20,600,6",
}
MARTS = ("open_items", "payout_invoices", "recognition_mart", "revenue_mart")


def totals(page: Page) -> dict[str, str]:
    texts = page.locator(".stats :is(dt, dd)").all_text_contents()
    return dict(zip(texts[::2], texts[1::2], strict=True))


def test_an_invoice_has_a_page(site: Site, visit: Visit) -> None:
    owner = site.tenant("invoices")
    site.cli(owner, "pack", "load", ROOT / "packs" / "aws-partner", "--pin")
    for table, text in FILES.items():
        (file := site.node.dir / f"{table}.csv").write_text(text)
        site.cli(owner, "load", file, "--name", table)
    folder = site.node.dir / "invoice-feeds"
    day = f"{MONTH}-07T00:00:00Z"
    events = rows(EVENTS, invoice_date=day, recipient_account_id="seller", end_user_account_id="a")
    write(folder, {"BillingEvent": events, "Account": rows("account_id tax_legal_name\n a Alder")})
    site.cli(owner, "connect", "aws", "services=", f"feeds_url={folder}")
    for mart in MARTS:
        site.cli(owner, "mart", "rebuild", mart)
    finance = site.user("invoices", "viewer")
    assert site.http(finance).get("/invoice?id=7001").status == 404
    site.cli(owner, "access", "preset", "finance", "--user", "viewer@invoices.example")

    page = visit(finance)
    page.set_default_timeout(300_000)
    page.goto("/reports/receivables")
    page.get_by_role("link", name="D/1 & co").click()
    assert totals(page) == {
        "Amount before tax": "1,000.00 USD",
        "Tax": "171.00 USD",
        "Fees": "-6.00 USD",
        "Credits": "-100.00 USD",
        "Paid": "600.00 USD",
        "Outstanding": "471.00 USD",
    }
    details = page.get_by_role("region", name="Details")
    expect(details).to_contain_text("overdue")
    review(page, "invoice-direct")
    details.get_by_role("link", name="C-1").click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Credit C-1")
    page.go_back()
    page.get_by_role("link", name="Direct payment").first.click()
    expect(page.locator("dialog #trace")).to_contain_text("P-1", timeout=300_000)
    page.reload()
    details.get_by_role("link", name="Birch").click()
    page.locator("#timeline").get_by_role("link", name="D/1 & co").click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Invoice D/1 & co")

    page.goto("/find?q=7001")
    page.get_by_role("link", name="7001").click()
    assert totals(page) == {
        "Amount before tax": "12,000.00 USD",
        "Fees": "-360.00 USD",
        "Credits": "-500.00 USD",
        "Paid": "11,640.00 USD",
        "Paid out by AWS": "11,640.00 USD",
    }
    review(page, "invoice-aws")
    page.get_by_role("region", name="History").get_by_role("link", name="payout").click()
    page.get_by_role("link", name="7001").click()
    expect(page.get_by_role("region", name="Journal")).to_contain_text("Payout: Bank")

    page.goto("/reports/revenue")
    expect(page.get_by_role("link", name="Enter a budget")).to_have_count(2)

    # Each part needs its own grant, and a mask applies.
    site.cli(owner, "sql", "REVOKE SELECT ON gold.journal FROM finance")
    site.cli(owner, "sql", "REVOKE UNMASK ON gold.contract_details FROM finance")
    site.cli(owner, "sql", "REVOKE UNMASK ON silver.direct_invoice FROM finance")
    page.goto("/invoice?id=C-1")
    expect(details).to_contain_text("(hidden)")
    expect(page.get_by_role("region", name="Journal")).to_have_count(0)
    site.cli(site.admin, "tenant", "delete", "invoices", "--yes")
