"""Comparing and closing months, with a metric that needs no marts."""

import pytest
from analysis_pages import find, ok
from console_site import Site
from lake import wait_until

HEADER = "id,sold_on,buyer,amount\n"
SALES = "1,2025-01-10,Ada,300000.00\n2,2025-02-05,Ada,30.00\n3,2025-02-06,Bo,45.00\n"
METRICS = """
models: [{name: sales, table: sale, time: sold_on, dimensions: [buyer]}]
metrics: [{name: revenue, expression: "SUM(CAST(amount AS decimal(28, 10)))", format: usd}]
"""


def load(site: Site, token: str, rows: str) -> None:
    (file := site.node.dir / "sale.csv").write_text(HEADER + rows)
    site.cli(token, "load", file, "--key", "id")


@pytest.fixture(scope="module")
def token(site: Site) -> str:
    load(site, token := site.tenant("months"), SALES)
    (pack := site.node.dir / "months").mkdir()
    (pack / "metrics.yaml").write_text(METRICS)
    site.cli(token, "pack", "load", pack, "--pin")
    return token


def test_a_comparison_keeps_the_filters_of_the_explorer(site: Site, token: str) -> None:
    client = site.http(token)
    explorer = ok(client.get("/metrics?metric=revenue&f=buyer%3DAda"))
    page = ok(client.get(find('href="(/compare.*?)"', explorer)[0]))
    assert find("<dd>.*?</dd>", page)[:3] == ["$300,000.00", "$30.00", "-$299,970.00"]
    assert find('<text class="value".*?</text>', page) == ["-$300k"] * 2


def test_a_restatement_is_accepted(site: Site, token: str) -> None:
    client, month = site.http(token), {"month": "2025-01"}
    assert "revision 1" in ok(client.post("/close", month))
    load(site, token, "4,2025-01-20,Bo,-50.00\n")
    changes = ok(client.get("/close/restated?month=2025-01&metric=sales.revenue"))
    assert find("<dd>.*?</dd>", changes) == ["$300,000.00", "$299,950.00", "-$50.00"]
    wait_until("a restatement", lambda: "Accept" in client.get("/close?month=2025-01").text, 120)
    assert "<td>source -50.00</td>" in ok(client.get("/close?month=2025-01"))
    page = ok(client.post("/close", month | {"do": "again"}))
    assert "revision 2" in page and "$299,950.00" in page and "Accept" not in page
    assert "Close the month" in ok(client.post("/close", month | {"do": "reopen"}))
