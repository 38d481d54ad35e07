"""A month that was closed under the packs of 1.0 keeps its figures under this release's.

The journal has other rules, so some of them are restated, and the pack is named as the cause.
"""

import json
import re
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
from console_site import Client, Site
from earlier_packs import extract_packs
from feed_histories import History
from feed_seller import TODAY, Seller, serve
from lake import Node, wait_until

PACKS = ("aws-partner", "aws-feeds", "aws-outlook")
# At its end, two invoices had been collected and not paid out.
MONTH = "2026-02"
COLLECTED = (
    f"SELECT count(*) FROM receivable_months WHERE month = '{MONTH}-01' AND age = 'collected'"
)


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("closing"))


def settle(seller: Seller) -> None:
    def is_current() -> bool:
        marts = json.loads(seller.cli("mart", "list"))
        assert not [mart["error"] for mart in marts if mart["error"]]
        # Every command changes the inputs of the compliance mart.
        return not any(m["stale"] for m in marts if m["name"] != "compliance_mart")

    wait_until("the marts are current", is_current, 900)


def is_checked_since(console: Client, instant: datetime) -> bool:
    page = console.get(f"/close?month={MONTH}").text
    match = re.search(r'Last compared with the current figures <time datetime="([^"]+)"', page)
    return bool(match and datetime.fromisoformat(match[1]) >= instant.replace(microsecond=0))


def test_the_update_keeps_closed_figures_and_names_itself_as_a_cause(
    node: Node, tmp_path: Path
) -> None:
    extract_packs("1.0", tmp_path)
    seller = Seller(node, tmp_path / "packs" / PACKS[0])
    # A month can be closed only if all of its amounts have a rate.
    rates = tmp_path / "rates.yaml"
    rates.write_text("EUR: [{from: 2000-01-01, rate: 1.1}]\nGBP: [{from: 2000-01-01, rate: 1.25}]")
    seller.cli("pack", "load", str(tmp_path / "packs" / PACKS[0]), "--pin", "--rates", str(rates))
    for pack in PACKS[1:]:
        seller.cli("pack", "load", str(tmp_path / "packs" / pack), "--pin")
    seller.ingest(History(1, 12, TODAY).feeds)
    settle(seller)
    seller.cli("metric", "close", MONTH)

    def closed() -> dict[str, Any]:
        return json.loads(seller.cli("metric", "closed", MONTH))

    figures = closed()["figures"]
    # An empty figure can come from a mart that was never built, and so cannot be queried.
    values = {f["metric"]: value for f in figures if (value := float(f["value"] or 0))}
    assert {"revenue.mrr", "receivable_history.overdue_balance"} <= set(values)
    assert seller.sql(COLLECTED) == [(0,)]

    for pack in PACKS:
        seller.cli("pack", "load", pack, "--pin")
    settle(seller)
    assert seller.sql(COLLECTED) == [(2,)]
    # A restart ends the pause after the last check, which lasts minutes in a debug build.
    [(updated_at,)] = seller.sql("SELECT now()")
    node.stop(60)
    node.start()
    console = Site(node).http(seller.token)
    wait_until("the month is checked", lambda: is_checked_since(console, updated_at), 300)
    wait_until("the causes are known", lambda: "not yet determined" not in str(closed()), 300)
    checked = closed()["figures"]
    assert [(f["metric"], f["value"]) for f in checked] == [
        (f["metric"], f["value"]) for f in figures
    ]
    causes = {f["metric"]: f["why"] for f in checked if f["restated"]}
    # The journal rounds each line to cents.
    assert "receivable_history.overdue_balance" in causes
    for name, cause in causes.items():
        assert re.match(r"changed definitions or rates .*in packs? .*aws-partner", cause), name
    for name in set(values) - set(causes):
        model, metric = name.split(".")
        query = f"SELECT MEASURE({metric})::double FROM metrics.{model} WHERE month = '{MONTH}-01'"
        assert seller.sql(query) == [(pytest.approx(values[name]),)], name
    assert seller.sql("SELECT 1 FROM system.alerts WHERE kind = 'metric_restated'")
