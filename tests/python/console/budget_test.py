"""A finance user enters a budget, and reports compare the figures with it."""

import io
import json
import uuid
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

import openpyxl
import pytest
import yaml
from console_review import review
from console_setup import press
from console_site import Site, Visit
from lake import INGEST_PACK
from playwright.sync_api import expect

METRICS = """
models:
  - name: sales
    table: direct_invoice
    time: invoice_date
    dimensions: [product, {name: customer_id, label: Customer}]
metrics:
  - {name: billed, label: Billed revenue, model: sales, expression: SUM(amount), format: usd}
  - {name: typical, model: sales, expression: AVG(amount), format: usd}
"""
INVOICES = """invoice_id,customer_id,product,invoice_date,amount
1,acme,Gateway,2025-01-10,100
2,acme,Scanner,2025-01-20,50
3,birch,Gateway,2025-02-05,300
4,birch,Gateway,2025-06-05,999
"""
BUDGET = """Metric,Month,Amount,Dimension,Dimension value
Billed revenue,2025-01,$200,,
billed,Jan-25,80,Product,gateway
sales.billed,Feb 2025,250,product,Gateway
sales.billed,2025-02-28,10,product,Archive
sales.billed,2025-03,40,,
typical,2025-01,60,,
typical,2025-02,200,,
"""
BLOCKS = {
    "Months": {"metrics": ["sales.billed"], "by": ["month"]},
    "Whole": {"metrics": ["sales.billed"]},
    "Products": {"metrics": ["sales.billed"], "by": ["product"]},
    "Typical": {"metrics": ["sales.typical"]},
}
REPORT = {
    "title": "Plan",
    "period": "2025",
    "filters": ["product", "customer_id"],
    "blocks": [{"title": title, "show": "budget"} | block for title, block in BLOCKS.items()],
}
GRANTS = """GRANT USAGE ON SCHEMA metrics TO "{0}"; GRANT USAGE ON SCHEMA silver TO "{0}";
GRANT SELECT ON metrics.sales TO "{0}" """


@dataclass
class Company:
    site: Site
    slug: str
    owner: str
    finance: str

    def load(self, table: str, text: str, token: str) -> None:
        (file := self.site.node.dir / f"{self.slug}-{table}.csv").write_text(text)
        self.site.cli(token, "load", file, "--name", table, "--reload")

    def blocks(self, *flags: str) -> dict[str, Any]:
        shown = json.loads(self.site.cli(self.finance, "report", "show", "plan", *flags))
        return {block["title"]: block for block in shown["blocks"]}


@pytest.fixture
def company(site: Site) -> Company:
    slug = f"budget-{uuid.uuid4().hex[:6]}"
    owner = site.tenant(slug)
    (pack := site.node.dir / slug / "reports").mkdir(parents=True)
    (pack / "plan.yaml").write_text(yaml.safe_dump(REPORT))
    (pack.parent / "entities.yaml").write_text("pack: plans\n")
    (pack.parent / "metrics.yaml").write_text(METRICS)
    for folder in (INGEST_PACK, pack.parent):
        site.cli(owner, "pack", "load", folder, "--pin")
    company = Company(site, slug, owner, site.user(slug, "viewer"))
    company.load("direct_invoice", INVOICES, owner)
    site.cli(owner, "access", "preset", "finance", "--user", f"viewer@{slug}.example")
    site.cli(owner, "sql", GRANTS.format(f"viewer@{slug}.example"))
    return company


def figure(text: str | None) -> float | None:
    return None if text is None else round(float(text), 3)


def numbers(block: dict[str, Any]) -> list[tuple[object, ...]]:
    """Returns each row's keys, and its four figures as numbers."""
    return [(*row[:-4], *map(figure, row[-4:])) for row in block["rows"]]


def test_a_script_loads_a_budget_and_reads_the_variance(company: Company) -> None:
    assert company.blocks()["Months"]["notices"] == ["This period has no budget"]
    company.load("metric_budget", BUDGET, company.finance)
    blocks = company.blocks()
    months = [
        ("2025-01-01", 150, 200, -50, -0.25),
        ("2025-02-01", 300, 260, 40, 0.154),
        ("2025-03-01", 0, 40, -40, -1),
    ]
    assert numbers(blocks["Months"]) == [*months, (None, 450, 500, -50, -0.1)]
    assert blocks["Months"]["notices"] == [
        "The budget is the sum of its parts by Product",
        "Covers only January 2025 to March 2025, to match the budget",
    ]
    assert numbers(blocks["Whole"]) == [(450, 500, -50, -0.1)]
    assert numbers(blocks["Products"]) == [
        ("Archive", 0, 10, -10, -1),
        ("Gateway", 400, 330, 70, 0.212),
        ("Scanner", 50, None, None, None),
        ("Total", 450, 340, 110, 0.324),
    ]
    # Averages of months do not add up.
    assert numbers(blocks["Typical"]) == [(300, 200, 100, 0.5)]

    assert numbers(company.blocks("--filter=product=Gateway")["Whole"]) == [(400, 330, 70, 0.212)]
    undivided = company.blocks("--filter=customer_id=acme")["Whole"]
    assert undivided["rows"] == []
    assert "not divided by Customer" in undivided["notices"][0]
    assert numbers(company.blocks("--period=2025-02")["Whole"]) == [(300, 260, 40, 0.154)]

    download = company.site.http(company.finance).get("/reports/plan/download")
    header, *rows = openpyxl.load_workbook(io.BytesIO(download.body))["Months"].values
    assert header == ("Month", "Actual", "Budget", "Variance", "Variance %")
    assert rows[-1] == ("Total", *(sum(row[at] for row in rows[:-1]) for at in (1, 2, 3)), -0.1)

    # The budget has its own grant.
    revoke = f'REVOKE finance FROM "viewer@{company.slug}.example"'
    company.site.cli(company.owner, "sql", revoke)
    assert "$200" not in company.site.http(company.finance).get("/reports/plan").text


def test_finance_edits_a_budget_in_the_browser(company: Company, visit: Visit) -> None:
    page = visit(company.finance)
    page.goto("/reports/plan")
    months = page.get_by_role("region", name="Months")
    months.get_by_role("link", name="Enter a budget").click()
    expect(page.get_by_label("Year")).to_have_value(str(datetime.now(UTC).year))
    page.get_by_label("Year").fill("2025")
    press(page, "Show")
    page.get_by_label("January").fill("120.5")
    page.get_by_label("February").fill("400")
    press(page, "Save")
    page.reload()
    expect(page.get_by_label("January")).to_have_value("120.5")

    # A file changes the month while the form is open, in another spelling.
    upload = "metric,month,amount\nBilled revenue,Feb 2025,500\nBiled,2025-01,1\n"
    company.load("metric_budget", upload, company.finance)
    page.get_by_label("January").fill("")
    page.get_by_label("February").fill("450")
    press(page, "Save")
    expect(page.get_by_role("alert")).to_contain_text("it is now 500")
    expect(page.get_by_label("February")).to_have_value("450")
    expect(page.get_by_role("row", name="Biled")).to_contain_text("Not used")
    press(page, "Save")
    assert numbers(company.blocks()["Months"]) == [("2025-02-01", 300, 450, -150, -0.333)]
    company.load("metric_budget", upload, company.finance)
    assert numbers(company.blocks()["Months"]) == [("2025-02-01", 300, 500, -200, -0.4)]

    page.get_by_label("For").select_option("product")
    press(page, "Show")
    page.get_by_label("Value").fill("Gateway")
    press(page, "Show")
    page.get_by_label("January").fill("80")
    press(page, "Save")
    review(page, "budget")
    page.goto("/reports/plan")
    products = page.get_by_role("region", name="Products")
    expect(products.get_by_role("row", name="Gateway")).to_contain_text("25.0%")
    review(page, "budget-report")

    page.goto("/add-to-report?address=/metrics%3Fmetric%3Dsales.billed%26range%3D2025")
    page.get_by_label("Show as").select_option("budget")
    page.get_by_label("Title of the new report").fill("Mine")
    press(page, "Add")
    expect(page.get_by_role("columnheader", name="Variance %")).to_be_visible()
