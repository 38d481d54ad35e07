"""Larger generated histories, a bucket, and corrections after the first build."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from feed_histories import History, write
from feed_seller import TODAY, Seller, serve
from lake import Node, wait_until
from stores import Moto
from tiers import SEED


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("settlement"))


def test_a_large_history_in_a_bucket(node: Node, moto: Moto, tmp_path: Path) -> None:
    seller, history = Seller(node), History(SEED + 1, 400, TODAY)
    write(tmp_path, history.feeds)
    (empty := tmp_path / "OfferFeed_V1" / "year=2010" / "month=01").mkdir(parents=True)
    (empty / "data.csv").write_text("offer_id,valid_from,update_date\n")
    for file in tmp_path.rglob("*.csv"):
        with moto.files().open_output_stream(f"lake/feeds/{file.relative_to(tmp_path)}") as out:
            out.write(file.read_bytes())
    seller.connect("feeds", **moto.connector("feeds"))
    seller.cli("run", "start", "feeds", "--follow")
    seller.build()
    seller.check(history)


def test_violations_end_with_a_setting_or_a_correction(node: Node) -> None:
    seller, history = Seller(node), History(SEED + 2, 20, TODAY)
    del history.feeds["TaxItem"]
    history.tax.clear()
    events = history.feeds["BillingEvent"]
    traces = {trace for trace, _ in history.bank}
    late = [event for event in events if event.get("bank_trace_id") in traces]
    seller.ingest(history.feeds | {"BillingEvent": [e for e in events if e not in late]})
    rules = "SELECT DISTINCT rule FROM settlement_checks ORDER BY 1"
    for settings, expected in [
        (["checks_from=2030-01-01"], []),
        (["checks_from=2020-01-01"], [("payout",), ("tax",)]),
        (["check_tax=false"], [("payout",)]),
    ]:
        seller.cli("pack", "set", "aws-feeds", *settings)
        seller.cli("mart", "rebuild", "settlement_checks")
        assert seller.sql(rules) == expected
    seller.ingest(history.feeds)
    wait_until("the checks pass", lambda: not seller.sql(rules), 300)
    seller.build()
    seller.check(history)
