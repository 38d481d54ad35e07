"""A figure matches its label, for a viewer in a browser. DuckDB computes the expected values."""

import csv
import io
import json
import re
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

import duckdb
import openpyxl
import pytest
from console_review import review
from console_setup import press
from console_site import Client, Site, Visit
from playwright.sync_api import Page, expect
from report_blocks import amount, blocks, dollars, marks

TODAY = datetime.now(UTC).date()
FIRST_DAY = date(2025, 1, 1)
METRICS = """
calendar: {fiscal_year_starts: February}
models:
  - {name: invoices, table: invoice, time: issued_on, dimensions: [product]}
  - {name: months, table: invoice, time: month, step: month, dimensions: [product]}
metrics:
  - {name: invoiced, model: invoices, expression: SUM(amount), format: usd}
  - {name: typical, model: invoices, expression: AVG(amount), format: usd}
  - {name: billed, model: months, expression: SUM(amount), format: usd}
  - {name: opening, model: months, expression: SUM(amount), at: first, format: usd}
  - {name: level, model: months, expression: SUM(amount), at: last, format: usd}
"""
MONTHLY = """
title: Monthly
period: last_12_months
filters: [product]
blocks:
  - title: Billed
    show: figure
    metrics: [months.billed]
    needs: [{connect: aws, text: Add the feeds.}]
  - {title: Level, show: figure, metrics: [months.level]}
  - {title: Bridge, show: waterfall, metrics: [months.opening, level], totals: [opening, level]}
"""
DAILY = """
title: Daily
period: this_year
filters: [product]
blocks:
  - {title: Invoiced, show: figure, metrics: [invoices.invoiced]}
  - {title: Typical, show: figure, metrics: [invoices.typical]}
  - {title: Billed, show: figure, metrics: [months.billed]}
  - {title: Ever, show: figure, metrics: [invoices.invoiced], period: none}
  - {title: Quarters, show: bars, metrics: [invoices.invoiced], by: [fiscal_quarter]}
"""


@dataclass
class Seller:
    site: Site
    owner: str
    viewer: str
    web: Client
    file: Path

    def total(self, condition: str = "true") -> Decimal:
        rows = f"read_csv('{self.file}', types = {{'amount': 'decimal(18, 2)'}})"
        return duckdb.sql(f"SELECT sum(amount) FROM {rows} WHERE {condition}").fetchall()[0][0]

    def sheet(self, path: str, title: str) -> list[tuple[Any, ...]]:
        """Returns the rows below the header."""
        book = openpyxl.load_workbook(io.BytesIO(self.web.get(path).body))
        return list(book[title].values)[1:]


def write_invoices(file: Path, *more: tuple[object, ...]) -> None:
    """Every third day has an invoice. Archive was sold only in January 2025."""
    with file.open("w", newline="") as out:
        writer = csv.writer(out)
        writer.writerow(["id", "issued_on", "month", "product", "amount"])
        for n in range(0, (TODAY - FIRST_DAY).days + 1, 3):
            day = FIRST_DAY + timedelta(n)
            product = "Archive" if n < 9 else ("Gateway", "Scanner")[n % 2]
            writer.writerow([n + 1, day, day.replace(day=1), product, f"{100 + n}.25"])
        writer.writerows(more)


@pytest.fixture(scope="module")
def seller(site: Site) -> Seller:
    owner = site.tenant("figures")
    pack = site.node.dir / "figures" / "figures"
    (pack / "reports").mkdir(parents=True)
    write_invoices(file := pack.parent / "invoice.csv")
    site.cli(owner, "load", file, "--key", "id")
    for name, text in {
        "metrics": METRICS,
        "reports/monthly": MONTHLY,
        "reports/daily": DAILY,
    }.items():
        (pack / f"{name}.yaml").write_text(text)
    site.cli(owner, "pack", "load", pack, "--pin")
    viewer = site.user("figures", "viewer")
    grants = ["USAGE ON SCHEMA metrics", "SELECT ON metrics.invoices", "SELECT ON metrics.months"]
    site.cli(owner, "sql", "; ".join(f"GRANT {grant} TO PUBLIC" for grant in grants))
    return Seller(site, owner, viewer, site.http(viewer), file)


def choose(page: Page, picker: str, option: str) -> None:
    with page.expect_navigation():
        page.get_by_role("combobox", name=picker).select_option(label=option)


def expect_view(page: Page, period: str, product: str, billed: Decimal) -> None:
    for picker, option in ("Period", period), ("Product", product):
        chosen = page.get_by_role("combobox", name=picker).locator("option:checked")
        expect(chosen).to_have_text(option)
    figure = page.get_by_role("region", name="Billed").locator(".amount")
    expect(figure).to_have_attribute("title", dollars(billed))


def test_days_are_exact_and_whole_months_are_named(seller: Seller) -> None:
    shown = blocks(seller.web.get("/reports/daily?from=2025-11-20&to=2025-12-05").text)
    days = seller.total("issued_on BETWEEN '2025-11-20' AND '2025-12-05'")
    months = seller.total("issued_on BETWEEN '2025-11-01' AND '2025-12-31'")
    assert amount(shown["Invoiced"]) == dollars(days)
    assert amount(shown["Billed"]) == dollars(months)
    assert '<p class="period">November 2025 to December 2025' in shown["Billed"]
    assert "Trend, January 2025 to December 2025" in shown["Invoiced"]
    recent = blocks(seller.web.get("/reports/daily?range=last_30_days").text)
    assert amount(recent["Invoiced"]) == dollars(seller.total(f"issued_on > DATE '{TODAY}' - 30"))
    assert '<p class="period">All time' in recent["Ever"]
    explorer = seller.web.get("/metrics?metric=billed&from=2025-11-20&to=2025-12-05").text
    assert "Billed by Month, November 2025 to December 2025" in explorer


def test_the_pickers_agree_with_the_figures(seller: Seller, visit: Visit) -> None:
    year = f"month > DATE '{TODAY}' - INTERVAL 12 MONTH"
    last_month = f"month = date_trunc('month', DATE '{TODAY}') - INTERVAL 1 MONTH"
    gateway = "product = 'Gateway'"
    page = visit(seller.viewer)
    page.goto("/reports/monthly")
    expect(page.get_by_role("combobox", name="Period")).not_to_contain_text("days")
    choose(page, "Product", "Gateway")
    choose(page, "Period", "Last month")
    page.reload()
    expect_view(page, "Last month", "Gateway", seller.total(f"{last_month} AND {gateway}"))
    page.get_by_role("button", name="Share").click()
    link = page.get_by_label("Link").input_value()
    page.go_back()
    expect_view(page, "Last 12 months", "Gateway", seller.total(f"{year} AND {gateway}"))
    page.go_back()
    expect_view(page, "Last 12 months", "All", seller.total(year))
    page.goto(link)
    expect_view(page, "Last month", "Gateway", seller.total(f"{last_month} AND {gateway}"))

    page.get_by_role("button", name="Other months").click()
    page.get_by_role("textbox", name="From").fill("2025-06")
    page.get_by_role("textbox", name="To").fill("2025-03")
    press(page, "Show these months")
    expect(page.get_by_role("alert")).to_contain_text("after it ends on 31 March 2025")
    page.get_by_role("button", name="Other months").click()
    page.get_by_role("textbox", name="From").fill("2025-02")
    press(page, "Show these months")
    spring = seller.total(f"month BETWEEN '2025-02-01' AND '2025-03-01' AND {gateway}")
    expect_view(page, "From February 2025 up to March 2025", "Gateway", spring)
    page.goto("/reports/monthly?from=2025-02-20&to=2025-03-05&f=product%3DGateway")
    expect_view(page, "February 2025 to March 2025", "Gateway", spring)
    review(page, "figures-months")

    page.goto("/metrics?metric=invoiced&range=last_year")
    page.get_by_label("Date range").select_option(label="Last month")
    press(page, "Apply")
    page.go_back()
    expect(page.locator(".question")).to_contain_text("last year")
    expect(page.get_by_label("Date range")).to_have_value("last_year")


def test_a_filter_is_chosen_with_the_keyboard(seller: Seller, visit: Visit) -> None:
    page = visit(seller.viewer)
    page.goto("/reports/monthly?range=2025")
    product = page.get_by_role("combobox", name="Product")
    product.focus()
    page.keyboard.press("ArrowDown")
    expect(page.locator("select:open")).to_have_count(1)
    page.keyboard.press("ArrowDown")
    page.keyboard.press("ArrowDown")
    with page.expect_navigation():
        page.keyboard.press("Enter")
    expect_view(page, "2025", "Gateway", seller.total("year(month) = 2025 AND product = 'Gateway'"))
    expect(product).to_be_focused()


def test_an_empty_selection_is_not_a_missing_source(seller: Seller) -> None:
    page = seller.web.get("/reports/monthly?range=2025-06&f=product%3DArchive").text
    assert "Billed" in blocks(page) and "Add the feeds" not in page


def test_the_reason_for_a_change_has_the_period_of_the_bridge(seller: Seller, visit: Visit) -> None:
    page = visit(seller.site.user("figures", "analyst"))
    page.goto("/reports/monthly?range=2025-03..2025-06&f=product%3DGateway")
    page.get_by_role("link", name="Why did Level change?").click()
    expect(page.locator(".stats dt")).to_have_text(["February 2025", "June 2025", "Change"])
    levels = [seller.total(f"month = '2025-0{n}-01' AND product = 'Gateway'") for n in (2, 6)]
    expect(page.locator(".stats dd")).to_contain_text([*map(dollars, levels)])


def test_fiscal_periods_have_names_and_ranges(seller: Seller) -> None:
    shown = blocks(seller.web.get("/reports/daily?range=FY2026").text)
    shifted = "(month - INTERVAL 1 MONTH)"
    quarters = {
        f"FY2026 Q{n}, Invoiced": dollars(
            seller.total(f"year{shifted} = 2025 AND quarter{shifted} = {n}")
        )
        for n in range(1, 5)
    }
    assert marks(shown["Quarters"]) == quarters
    for unit, months in ("quarter", 3), ("year", 12):
        for name, back in ("this", 0), ("last", months):
            start = f"date_trunc('{unit}', DATE '{TODAY}' - INTERVAL {1 + back} MONTH)"
            expected = seller.total(f"date_trunc('{unit}', month - INTERVAL 1 MONTH) = {start}")
            page = seller.web.get(f"/reports/daily?range={name}_fiscal_{unit}").text
            assert f"selected>{name.title()} fiscal {unit}<" in page
            # The first days of a period may have no invoice yet.
            assert amount(blocks(page)["Invoiced"]) == (dollars(expected) if expected else "–")
    script = ["report", "show", "daily", "--block=Invoiced", "--period=FY2026-Q1"]
    ((value,),) = json.loads(seller.site.cli(seller.viewer, *script))["blocks"][0]["rows"]
    assert Decimal(value) == seller.total("month BETWEEN '2025-02-01' AND '2025-04-01'")


def test_a_list_follows_the_period_once_it_has_a_date_column(seller: Seller, visit: Visit) -> None:
    page = visit(seller.site.user("figures", "analyst"), viewport={"width": 1280, "height": 800})
    page.goto("/add-to-report?q=SELECT id, issued_on FROM silver.invoice")
    page.get_by_label("Heading").fill("Invoices")
    page.get_by_label("Title of the new report").fill("Mine")
    press(page, "Add")
    report = page.url
    page.goto(f"{report}/edit")
    page.locator("#period").select_option(label="Last quarter")
    press(page, "Save")
    expect(page.get_by_role("region", name="Invoices")).to_contain_text("not of the chosen period")
    page.goto(f"{report}/edit")
    page.get_by_label("Date column").select_option(label="Issued on")
    expect(page.locator("#period-0 option:checked")).to_have_text("The report's")
    review(page, "figures-editor")
    press(page, "Save")
    quarter = f"date_trunc('quarter', DATE '{TODAY}') - INTERVAL 3 MONTH"
    dated = f"SELECT id FROM '{seller.file}' WHERE date_trunc('quarter', issued_on) = {quarter}"
    listed = page.locator("main tbody td:first-child").all_inner_texts()
    assert {int(id) for id in listed} == {id for (id,) in duckdb.sql(dated).fetchall()}

    page.goto("/add-to-report?q=SELECT 1 AS one")
    page.get_by_label("Heading").fill("One")
    page.get_by_label("Add to").select_option(label="A new report")
    page.get_by_label("Title of the new report").fill("Mine")
    press(page, "Add")
    expect(page.get_by_role("alert")).to_have_text(re.compile("choose another title.?$"))


def test_a_trace_has_no_padding(seller: Seller) -> None:
    sql = "SELECT sum(amount::decimal(28, 14)) AS total FROM silver.invoice"
    analyst = seller.site.http(seller.site.user("figures", "analyst"))
    (cell,) = re.findall('name="cell" value="(.*?)"', analyst.post("/sql", {"q": sql}).text)
    trace = analyst.post("/explain", {"q": sql, "cell": cell}).text
    assert re.findall('class="traced-value.*?>(.*?)<', trace) == [str(seller.total())]


def test_the_sheet_of_a_figure_adds_up(seller: Seller) -> None:
    path = "/reports/daily/download?from=2025-01-20&to=2025-03-05"
    january = seller.total("issued_on BETWEEN '2025-01-20' AND '2025-01-31'")
    february = seller.total("month = '2025-02-01'")
    march = seller.total("issued_on BETWEEN '2025-03-01' AND '2025-03-05'")
    parts = [
        ("20 January 2025 to 31 January 2025", january),
        ("February 2025", february),
        ("1 March 2025 to 5 March 2025", march),
    ]
    assert seller.sheet(path, "Invoiced") == [*parts, ("Total", january + february + march)]
    assert seller.sheet(path, "Typical")[-1][0] == "Whole period"
    level = seller.sheet("/reports/monthly/download?range=2025-Q1", "Level")
    assert level[-1] == ("End of the period", seller.total("month = '2025-03-01'"))

    seller.site.cli(seller.owner, "metric", "close", "2025-02")
    write_invoices(seller.file, (2, "2025-02-10", "2025-02-01", "Gateway", "5000.00"))
    seller.site.cli(seller.owner, "load", seller.file, "--key", "id")
    total = ("Total", january + february + march + 5000)
    assert seller.sheet(path, "Invoiced") == [*parts, ("Changes after closing", 5000), total]
