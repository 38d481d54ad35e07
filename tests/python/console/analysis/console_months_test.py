"""Comparing and closing months, with a metric that needs no marts."""

import io
import json

import openpyxl
import pytest
from analysis_pages import find, ok, rows
from closing_forms import close_month, reviewed
from console_site import Site
from lake import wait_until

HEADER = "id,sold_on,buyer,amount\n"
SALES = "1,2025-01-10,Ada,300000.00\n2,2025-02-05,Ada,30.00\n3,2025-02-06,Bo,45.00\n"
METRICS = """
models:
  - {name: sales, table: sale, time: sold_on, dimensions: [buyer]}
  - {name: stocks, table: sale, time: sold_on, step: month, closes: false}
metrics:
  - {name: revenue, model: sales, expression: "SUM(CAST(amount AS decimal(28, 10)))", format: usd}
  - {name: stock, model: stocks, expression: SUM(amount)}
"""
REPORT = """
title: Sales
blocks:
  - {title: Revenue, show: figure, metrics: [revenue], headline: [month_end]}
  - {title: All, show: figure, metrics: [stock], period: none}
"""


def load(site: Site, token: str, lines: str) -> None:
    (file := site.node.dir / "sale.csv").write_text(HEADER + lines)
    site.cli(token, "load", file, "--key", "id")


@pytest.fixture(scope="module")
def token(site: Site) -> str:
    load(site, token := site.tenant("months"), SALES)
    (pack := site.node.dir / "months").mkdir()
    (pack / "metrics.yaml").write_text(METRICS)
    (pack / "reports").mkdir()
    (pack / "reports" / "sales.yaml").write_text(REPORT)
    site.cli(token, "pack", "load", pack, "--pin")
    return token


def test_a_comparison_keeps_the_filters_of_the_explorer(site: Site, token: str) -> None:
    client = site.http(token)
    explorer = ok(client.get("/metrics?metric=revenue&f=buyer%3DAda"))
    page = ok(client.get(find('href="(/compare.*?)"', explorer)[0]))
    assert find("<dd>.*?</dd>", page)[:3] == ["$300,000.00", "$30.00", "-$299,970.00"]
    assert find('<text class="value".*?</text>', page) == ["-$300k"] * 2


def test_a_closed_figure_is_shown_until_its_restatement_is_accepted(site: Site, token: str) -> None:
    client, month = site.http(token), "2025-01"
    assert "revision 1" in ok(close_month(client, month))
    load(site, token, "4,2025-01-20,Bo,-50.00\n")
    changes = ok(client.get("/close/restated?month=2025-01&metric=sales.revenue"))
    assert find("<dd>.*?</dd>", changes) == ["$300,000.00", "$299,950.00", "-$50.00"]

    note = "Revenue of January 2025 is shown as closed; it is now $299,950.00"
    question = "/metrics?metric=revenue&by=month"
    explorer = ok(client.get(question))
    assert note in explorer and rows(explorer)[0] == ["Jan 2025", "$300,000.00"]
    [sql, *_] = find('name="q" value="(.*?)"', explorer)
    assert "2025-01-01,300000.00" in client.post("/sql/csv", {"q": sql, "question": question}).text
    card = ok(client.get("/close?month=2025-01"))
    assert note in card and 'title="$300,000.00"' in card
    workbook = openpyxl.load_workbook(io.BytesIO(client.get("/close/download?month=2025-01").body))
    assert [*workbook["Revenue"].values][1:] == [("January 2025", 300_000), ("Total", 300_000)]
    about = " ".join(str(cell) for row in workbook["About"].values for cell in row)
    assert note in about and "January 2025 was closed by" in about
    [figure, _] = json.loads(site.cli(token, "report", "show", "sales", "--period", month))[
        "blocks"
    ]
    assert figure["rows"] == [["300000.0000000000"]] and figure["notices"] == [note]

    wait_until("a restatement", lambda: "Restated" in client.get("/close?month=2025-01").text, 120)
    assert "<td>source -50.00</td>" in ok(client.get("/close?month=2025-01"))
    finance = site.user("months", "viewer")
    privileges = "SELECT, UNMASK, BYPASSRLS, CLOSE ON metrics.sales"
    grants = f"GRANT USAGE ON SCHEMA metrics TO PUBLIC; GRANT {privileges} TO PUBLIC"
    site.cli(token, "sql", grants)
    assert "Restated since closing" in ok(site.http(finance).get("/"))
    by_buyer = ok(client.get("/metrics?metric=revenue&by=buyer"))
    assert "Includes changes made after the closing of January 2025" in by_buyer

    seen = reviewed(client, month)
    load(site, token, "5,2025-01-21,Bo,-40.00\n")
    refusal = client.post("/close", seen)
    assert refusal.status == 409 and "have changed since you reviewed them" in refusal.text
    page = ok(close_month(client, month))
    assert "revision 2" in page and "$299,910.00" in page and "Restated" not in page
    assert "$300,000.00" in ok(client.get("/close?month=2025-01&revision=1"))
    assert "Close the month" in ok(client.post("/close", {"month": month, "do": "reopen"}))


def test_whoever_reads_a_whole_metric_sees_its_closed_total(site: Site, token: str) -> None:
    month, reader = "2025-03", site.user("months", "viewer", "operator")
    load(site, token, "6,2025-03-03,Ada,700.00\n7,2025-03-04,Bo,70.00\n")
    site.cli(token, "metric", "close", month)
    load(site, token, "8,2025-03-05,Bo,7.00\n")
    grants = "GRANT USAGE ON SCHEMA metrics TO PUBLIC; GRANT SELECT ON metrics.sales TO PUBLIC"
    site.cli(token, "sql", f"REVOKE ALL ON metrics.sales FROM PUBLIC; {grants}")

    def totals() -> tuple[float, str]:
        answer = json.loads(site.cli(reader, "report", "show", "sales", "--period", month))
        explorer = dict(rows(ok(site.http(reader).get("/metrics?metric=revenue&by=month"))))
        return float(answer["blocks"][0]["rows"][0][0]), explorer["Mar 2025"]

    assert totals() == (770, "$770.00")
    assert site.node.cli("metric", "closed", month, token=reader, check=False).returncode
    policy = "CREATE POLICY own ON sale USING (buyer = 'Bo')"
    site.cli(token, "sql", f"ALTER TABLE sale ENABLE ROW LEVEL SECURITY; {policy}")
    assert totals() == (77, "$77.00")
    site.cli(token, "sql", "GRANT BYPASSRLS ON metrics.sales TO PUBLIC")
    assert totals() == (770, "$770.00")


def test_a_block_says_that_it_covers_another_period(site: Site, token: str) -> None:
    def notices(period: str) -> list[str]:
        answer = json.loads(site.cli(token, "report", "show", "sales", "--period", period))
        return answer["blocks"][1]["notices"]

    assert notices("2025-02") == ["As of today, not of the chosen period"]
    assert notices("this_year") == []
    query = ["metric", "query", "stock", "--period"]
    assert "Covers February 2025" in site.node.cli(*query, "2025-02-05", token=token).stderr
    assert "Covers" not in site.node.cli(*query, "2025-02-01..2025-02-28", token=token).stderr
