"""A month that was closed under the packs of 1.0 keeps its figures under this release's."""

import json
import re
import subprocess
import sys
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
from console_site import Site
from feed_histories import History
from feed_seller import TODAY, Seller, serve
from lake import ROOT, Node, wait_until

sys.path.insert(0, str(ROOT / "tests"))

from compat.released import RELEASES, git

PACKS = ("aws-partner", "aws-feeds", "aws-outlook")
MONTH = "2026-03"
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


def is_checked_since(seller: Seller, instant: datetime) -> bool:
    page = Site(seller.node).http(seller.token).get(f"/close?month={MONTH}").text
    found = re.search(r'Last compared with the current figures <time datetime="([^"]+)"', page)
    return bool(found and datetime.fromisoformat(found[1]) >= instant.replace(microsecond=0))


def test_a_closed_month_is_not_restated_by_the_update(node: Node, tmp_path: Path) -> None:
    archive = git("archive", RELEASES["1.0"], "packs")
    subprocess.run(["tar", "-x", "-C", tmp_path], input=archive, check=True)
    seller = Seller(node, tmp_path / "packs" / PACKS[0])
    for pack in PACKS[1:]:
        seller.cli("pack", "load", str(tmp_path / "packs" / pack), "--pin")
    seller.ingest(History(1, 12, TODAY).feeds)
    settle(seller)
    seller.cli("metric", "close", MONTH)

    def closed() -> dict[str, Any]:
        return json.loads(seller.cli("metric", "closed", MONTH))

    figures = closed()["figures"]
    values = {figure["metric"]: figure["value"] for figure in figures}
    assert all(values[name] for name in ("revenue.mrr", "receivable_history.overdue_balance"))
    assert seller.sql(COLLECTED) == [(0,)]

    for pack in PACKS:
        [(updated_at,)] = seller.sql("SELECT now()")
        seller.cli("pack", "load", pack, "--pin")
    wait_until("the new definitions apply", lambda: seller.sql(COLLECTED) != [(0,)], 900)
    settle(seller)
    for name, value in values.items():
        model, metric = name.split(".")
        query = f"SELECT MEASURE({metric})::double FROM metrics.{model} WHERE month = '{MONTH}-01'"
        assert seller.sql(query) == [(None if value is None else pytest.approx(float(value)),)], (
            name
        )
    wait_until("the month is checked", lambda: is_checked_since(seller, updated_at), 900)
    assert closed()["figures"] == figures
    alerts = "SELECT message FROM system.alerts WHERE kind LIKE 'metric%'"
    assert seller.sql(alerts) == []
