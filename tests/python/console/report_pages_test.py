"""Every kind of block shows what Python computes from the same rows."""

import csv
import html
import io
import re
from collections import Counter, defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from pathlib import Path
from random import Random
from typing import Any

import openpyxl
import pytest
from console_review import review, review_print
from console_site import PAYLOAD, Client, Site, Visit
from playwright.sync_api import expect
from report_blocks import amount, blocks, dollars, marks, rows, words

METRICS = """
models:
  - name: sales
    table: sale
    time: sold_on
    dimensions:
      - {name: customer_name, label: Customer}
      - {name: reseller, null_label: Direct}
      - {name: stage, order: [first_call, offer_sent, signed]}
  - {name: costs, table: sale, dimensions: [stage]}
metrics:
  - {name: takings, model: sales, expression: SUM(amount), format: usd}
  - {name: typical, model: sales, expression: AVG(amount)}
  - {name: stock, model: sales, expression: SUM(amount), at: last}
  - {name: buyers, model: sales, expression: COUNT(DISTINCT customer_name)}
  - {name: orders, model: sales, expression: COUNT(*), format: integer}
  - {name: all_orders, model: costs, expression: COUNT(*), format: integer}
"""
REPORT = """
title: Shop
position: 1
period: "2025"
filters: [reseller]
needs: [{upload: sale, text: Upload your sales.}]
blocks:
  - {title: Takings, show: figure, metrics: [sales.takings], trend: "2025", headline: [home]}
  - {title: June, show: figure, metrics: [sales.takings], period: 2025-06, trend: "2025"}
  - {title: Counted, show: figure, metrics: [costs.all_orders]}
  - {title: Lines, show: lines, metrics: [sales.takings], by: [month]}
  - {title: Stacks, show: bars, metrics: [sales.takings], by: [month, reseller]}
  - {title: "Buyers: all/any?", show: bars, metrics: [sales.takings], by: [customer_name, stage]}
  - {title: Funnel, show: funnel, metrics: [sales.orders], by: [stage]}
  - {title: Grid, show: grid, metrics: [sales.takings], by: [reseller, stage]}
  - title: Steps
    show: waterfall
    sql: >-
      SELECT sum(amount) FILTER (WHERE amount > 0) AS sold,
      sum(amount) FILTER (WHERE amount < 0) AS refunded, sum(amount) AS kept FROM silver.sale
    totals: [kept]
    period: none
  - title: Largest
    sql: SELECT id, customer_name, sold_on, amount FROM silver.sale
    time: sold_on
    order: [amount desc, id]
    limit: 3
  - {title: Broken, sql: "SELECT 1 / (count(*) - count(*)) AS n FROM silver.sale", period: none}
"""
LATER = """
title: Later
period: "2030"
needs: [{upload: sale, text: Upload your sales.}]
blocks: [{title: Takings, show: figure, metrics: [sales.takings]}]
"""
EMPTY = """
title: Plan
needs: [{upload: plan, columns: [day, amount], text: Upload your plan.}]
blocks: [{title: Planned, sql: SELECT id FROM silver.sale WHERE id < 0}]
"""
STACKS = """
title: Stacks
blocks:
  - {title: Averages, show: bars, metrics: [sales.typical], by: [reseller, stage]}
  - {title: Balances, show: bars, metrics: [sales.stock], by: [reseller, month]}
  - {title: Average, show: bars, metrics: [sales.typical], by: [reseller]}
  - {title: Sums, show: bars, metrics: [sales.takings], by: [reseller, month]}
  - {title: Buyers, show: bars, metrics: [sales.buyers], by: [reseller, stage]}
  - {title: Monthly, show: bars, metrics: [sales.buyers], by: [month, stage]}
  - {title: Metrics, show: bars, metrics: [sales.takings, orders], by: [stage]}
  - {title: Insisted, show: bars, metrics: [sales.typical], by: [reseller, stage], stacked: true}
  - title: Ratios
    show: bars
    sql: >-
      SELECT reseller, stage, sum(share) AS share
      FROM (SELECT reseller, stage, amount / 900.0 AS share FROM silver.sale) AS own GROUP BY 1, 2
    by: [reseller, stage]
  - title: Declared
    show: bars
    sql: SELECT reseller, stage, sum(amount) AS amount FROM silver.sale GROUP BY 1, 2
    by: [reseller, stage]
    stacked: true
"""
LONG = """
title: Long
blocks:
  - {title: All, sql: "SELECT id, sold_on, customer_name, reseller, stage, amount FROM silver.sale"}
  - {title: Top, metrics: [sales.takings], by: [customer_name], order: [takings desc], limit: 2}
"""
STAGES = {"first_call": "First call", "offer_sent": "Offer sent", "signed": "Signed"}
Sale = dict[str, Any]


def sale(id: int) -> Sale:
    random = Random(id)
    return {
        "id": id,
        # March has no sales.
        "sold_on": date(2025, random.choice([1, 2, 4, 5, 6]), random.randint(1, 28)),
        "customer_name": random.choice(["Alder", "Birch", "=1+1", PAYLOAD]),
        "reseller": random.choice(["North", "South", None]),
        "stage": random.choice([*STAGES]),
        "amount": random.randint(-100, 900),
    }


UNPRICED = sale(999) | {"customer_name": "Gorse", "reseller": "North", "amount": None}
SALES = [sale(id) for id in range(1, 120)]


def totals(key: Callable[[Sale], str]) -> dict[str, str]:
    sums: Counter[str] = Counter()
    for sale in SALES:
        sums[key(sale)] += sale["amount"]
    return {name: dollars(total) for name, total in sums.items() if total}


def total(**chosen: Any) -> int:
    return sum(sale["amount"] for sale in SALES if chosen.items() <= sale.items())


@dataclass
class Shop:
    site: Site
    token: str
    folder: Path
    web: Client

    def load(self, sales: list[Sale]) -> None:
        with (file := self.folder / "sale.csv").open("w") as out:
            csv.writer(out).writerows([sales[0], *(sale.values() for sale in sales)])
        self.site.cli(self.token, "load", file, "--key", "id")


@pytest.fixture(scope="module")
def shop(site: Site) -> Shop:
    token, pack = site.tenant("report-pages"), site.node.dir / "report-pages" / "shop"
    (pack / "reports").mkdir(parents=True)
    shop = Shop(site, token, pack.parent, site.http(token))
    shop.load([*SALES, UNPRICED])
    files = {"metrics": METRICS, "reports/shop": REPORT, "reports/later": LATER}
    files |= {"reports/stacks": STACKS, "reports/long": LONG, "reports/plan": EMPTY}
    for name, text in files.items():
        (pack / f"{name}.yaml").write_text(text)
    site.cli(token, "pack", "load", pack, "--pin")
    return shop


def test_each_kind_of_block(shop: Shop) -> None:
    page = shop.web.get("/reports/shop").text
    shown = blocks(page)
    assert amount(shown["Takings"]) == dollars(total()) and 'class="spark"' in shown["Takings"]
    may, june = (sum(s["amount"] for s in SALES if s["sold_on"].month == m) for m in (5, 6))
    change = f"{june / may - 1:+.1%} from May".replace("-", "\N{MINUS SIGN}")
    assert change in words(shown["June"]) and " from " not in words(shown["Takings"])
    assert "Not limited to the period" in shown["Counted"]

    assert marks(shown["Lines"]) == totals(lambda s: f"{s['sold_on']:%b %Y}, Takings")
    by_month = totals(lambda s: f"{s['sold_on']:%b %Y}, {s['reseller'] or 'Direct'}")
    assert marks(shown["Stacks"]) == by_month and ">Mar</text>" in shown["Stacks"]
    by_buyer = totals(lambda s: f"{s['customer_name']}, {STAGES[s['stage']]}")
    assert by_buyer.items() <= marks(shown["Buyers: all/any?"]).items()
    counts = Counter(sale["stage"] for sale in [*SALES, UNPRICED])
    assert [*marks(shown["Funnel"]).items()] == [(STAGES[s], str(counts[s])) for s in STAGES]
    assert [
        *map(html.unescape, re.findall('<td class="shade[^>]*title="(.*?)"', shown["Grid"]))
    ] == [
        dollars(total(reseller=reseller, stage=stage))
        for reseller in ("North", "South", None)
        for stage in STAGES
    ]
    sold = sum(max(sale["amount"], 0) for sale in SALES)
    steps = {"Sold": sold, "Refunded": total() - sold, "Kept": total()}
    assert {k: float(v.replace(",", "")) for k, v in marks(shown["Steps"]).items()} == steps
    largest = sorted(SALES, key=lambda sale: (-sale["amount"], sale["id"]))[:3]
    assert rows(shown["Largest"]) == [
        [str(s["id"]), s["customer_name"], f"{s['sold_on']:%d %b %Y}", str(s["amount"])]
        for s in largest
    ]
    assert "first 3 rows" in shown["Largest"] and "by zero" in shown["Broken"]
    assert PAYLOAD not in page and not re.findall("NULL|Passport|Snapshot", words(page))


def test_bars_stack_only_what_adds_up(shop: Shop) -> None:
    shown = blocks(shop.web.get("/reports/stacks").text)
    assert "cannot be computed" not in "".join(shown.values())
    assert [title for title, body in shown.items() if "chart lines" in body] == ["Monthly"]
    # The parts of a stack have one vertical position.
    places = {title: re.findall(r'<svg y="(\d+)"', body) for title, body in shown.items()}
    assert [title for title, members in places.items() if len(set(members)) < len(members)] == [
        "Sums",
        "Declared",
    ]
    buyers = defaultdict(set)
    for sale in [*SALES, UNPRICED]:
        buyers[f"{sale['reseller'] or 'Direct'}, {STAGES[sale['stage']]}"].add(
            sale["customer_name"]
        )
    assert marks(shown["Buyers"]) == {name: str(len(members)) for name, members in buyers.items()}
    assert len(places["Averages"]) == len(places["Ratios"]) == len(buyers)


def test_a_warning_names_its_customer(shop: Shop) -> None:
    for path in "/reports/shop", "/metrics?metric=sales.takings", "/":
        assert words(shop.web.get(path).text).count("This concerns Gorse.") == 1, path


def test_a_limited_list_warns_of_the_rows_beyond_it(shop: Shop) -> None:
    page = shop.web.get("/reports/long").text
    top = blocks(page)["Top"]
    largest = sorted({total(customer_name=sale["customer_name"]) for sale in SALES})[:-3:-1]
    assert [row[1] for row in rows(top)] == [*map(dollars, largest)]
    assert "first 2 rows" in top and "This concerns Gorse." in words(page)


def test_the_filter_and_the_period_apply_to_all_blocks(shop: Shop) -> None:
    page = shop.web.get("/reports/shop?f=reseller&range=2025-Q1").text
    shown = blocks(page)
    chosen = [s for s in SALES if s["reseller"] is None and s["sold_on"].month <= 3]
    assert amount(shown["Takings"]) == dollars(sum(sale["amount"] for sale in chosen))
    assert {row[2][3:6] for row in rows(shown["Largest"])} <= {"Jan", "Feb"}
    assert "Not filtered by Reseller" in shown["Largest"] and "Gorse" not in page
    assert 'value="reseller" selected>Direct<' in page
    assert "invalid period" in shop.web.get("/reports/shop?range=soon").text


def test_the_workbook_has_a_sheet_for_each_answer(shop: Shop) -> None:
    reply = shop.web.get("/reports/shop/download")
    assert "-rows-omitted.xlsx" in reply.headers["content-disposition"]
    book = openpyxl.load_workbook(io.BytesIO(reply.body))
    assert book.sheetnames == [
        *("Takings", "June", "Counted", "Lines", "Stacks", "Buyers  all any"),
        *("Funnel", "Grid", "Steps", "Largest", "About"),
    ]
    assert [*book["Takings"].values][-1] == ("Total", total())
    assert ("Direct", "Signed", total(reseller=None, stage="signed")) in book["Grid"].values
    assert book["Largest"].max_row == len(SALES) + 2
    assert {cell.data_type for cell in book["Largest"]["B"]} == {"s"}
    about = " ".join(line for (line,) in book["About"].values)
    assert "Period: 2025" in about and "Broken: Cannot be computed" in about and "Gorse" in about


def test_a_report_without_data_says_what_it_needs(shop: Shop) -> None:
    page = shop.web.get("/reports/plan").text.partition("<main")[2]
    assert "Upload your plan. The table must be named plan and have the columns day, amount" in page
    assert 'href="/load"' in page and not blocks(page)
    # Only its period is empty.
    later = shop.web.get("/reports/later").text
    assert "Takings" in blocks(later) and "Upload your" not in later


def test_a_viewer_gets_only_the_granted_blocks(shop: Shop) -> None:
    viewer = shop.site.http(shop.site.user("report-pages", "viewer"))
    assert "/reports/shop" not in viewer.get("/").text
    assert "share metrics.costs, metrics.sales" in viewer.get("/reports/shop").text
    assert viewer.get("/reports/shop/download").status == 403
    to = 'TO "viewer@report-pages.example"'
    grants = f"GRANT USAGE ON SCHEMA metrics {to}; GRANT SELECT ON metrics.costs {to}"
    shop.site.cli(shop.token, "sql", grants)
    page = viewer.get("/reports/shop").text
    assert [*blocks(page)] == ["Counted"] and "Alder" not in page and "North" not in page
    book = openpyxl.load_workbook(io.BytesIO(viewer.get("/reports/shop/download").body))
    assert book.sheetnames == ["Counted", "About"]
    assert "/reports/shop" in (home := viewer.get("/").text) and not blocks(home)


def test_a_masked_input_is_not_a_missing_grant(shop: Shop) -> None:
    token = shop.site.tenant("report-masks")
    shop.site.cli(token, "load", shop.folder / "sale.csv", "--key", "id")
    shop.site.cli(token, "pack", "load", shop.folder / "shop", "--pin")
    viewer = shop.site.http(shop.site.user("report-masks", "viewer"))
    to = 'TO "viewer@report-masks.example"'
    grants = f"GRANT USAGE ON SCHEMA metrics {to}; GRANT SELECT ON metrics.sales {to}"
    shop.site.cli(token, "sql", f"{grants}; ALTER TABLE silver.sale ALTER COLUMN amount SET MASK")
    page = viewer.get("/reports/shop").text
    shown = blocks(page)
    assert "masked for you" in shown["Takings"] and marks(shown["Funnel"])
    # The model costs and the table are not granted.
    assert "Not shared with you: 4 of" in page
    alone = words(viewer.get("/reports/later").text)
    assert "masked for you" in alone and not re.search("not shared|to share|Upload your", alone)
    book = openpyxl.load_workbook(io.BytesIO(viewer.get("/reports/shop/download").body))
    assert "Takings: Hidden" in " ".join(line for (line,) in book["About"].values)


def test_an_open_report_follows_its_filter_and_its_table(shop: Shop, visit: Visit) -> None:
    page = visit(shop.token)
    page.goto("/")
    page.get_by_role("navigation", name="Main").get_by_role("link", name="Shop").click()
    review(page, "report-blocks")
    with page.expect_navigation():
        page.get_by_role("combobox", name="Reseller").select_option(label="South")
    figure = page.get_by_role("region", name="Takings").locator(".amount")
    expect(figure).to_have_attribute("title", dollars(total(reseller="South")))
    shop.load([*SALES, UNPRICED, sale(500) | {"reseller": "South", "amount": 5000}])
    expect(figure).to_have_attribute("title", dollars(total(reseller="South") + 5000))


def test_a_long_list_is_printed_in_full(shop: Shop, visit: Visit) -> None:
    page = visit(shop.token)
    page.goto("/reports/long")
    assert 3 <= review_print(page, "report-long") <= 5
