"""Usage revenue when two connectors read one feed, and hold different revisions of it."""

import random
from collections import Counter
from collections.abc import Iterator
from datetime import date, timedelta
from typing import Any

import pytest
from agreement_histories import midnight
from lake import Node
from revenue_seller import TODAY, Seller, serve

Record = dict[str, Any]


@pytest.fixture
def node(tmp_path: Any) -> Iterator[Node]:
    yield from serve(tmp_path)


def revisions(rng: random.Random, revision: int) -> list[Record]:
    """Returns a part of the feed. A revision can move a record to another month, or retract it."""
    updated = midnight(date(2026, 1, 1) + timedelta(revision))
    return [
        {
            "usage_feed_id": f"u{number}",
            "agreement_id": f"a{number % 5}",
            "update_date": updated,
            "usage_date": midnight(TODAY + timedelta(rng.randint(-70, 20))),
            "usage_quantity": "1",
            "estimated_revenue_in_pricing_currency": rng.choice([None, 0, -3, 7, 11, 250]),
            "delete_date": rng.choice([updated, None, None, None]),
        }
        for number in rng.sample(range(120), 70)
    ]


def by_month(records: list[Record]) -> dict[tuple[str, date], int]:
    totals: Counter[tuple[str, date]] = Counter()
    for record in records:
        month = record["usage_date"].date().replace(day=1)
        totals[record["agreement_id"], month] += (
            record["estimated_revenue_in_pricing_currency"] or 0
        )
    return {key: total for key, total in totals.items() if total}


def test_the_newest_revision_of_each_record_counts_once(node: Node) -> None:
    seller, rng, newest = Seller(node), random.Random(1), {}
    node.cli("pack", "load", "aws-usage", "--pin")
    for revision, connector in enumerate(["first", "second", "first", "second"]):
        records = revisions(rng, revision)
        seller.ingest("marketplace_daily_usage", records, connector)
        newest |= {record["usage_feed_id"]: record for record in records}
        seller.build()
        live = [record for record in newest.values() if not record["delete_date"]]
        past = [record for record in live if record["usage_date"].date() <= TODAY]
        for mart, column, expected in [
            ("usage_months", "amount", live),
            ("contract_mart", "usage_usd", past),
        ]:
            rows = node.sql(f"SELECT agreement_id, month, sum({column}) FROM {mart} GROUP BY 1, 2")
            assert {(a, month): total for a, month, total in rows if total} == by_month(expected)
        [(stored,)] = node.sql("SELECT count(*) FROM silver.daily_usage")
        assert node.sql("SELECT count(*) FROM usage_copies") == [(stored - len(newest),)]
