"""Forecasts each quarter of a generated year before it begins, and compares the monthly payouts."""

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from statistics import mean

import pytest
from feed_deals import month
from feed_histories import stamp
from feed_seller import Seller, start_on
from lake import Node
from paying_customers import PayingCustomers
from untidy_outlook_long_test import with_outlook

# No customer buys after the 28th, so a forecast knows every sale of its month.
FORECAST_DAY = 29
# With a few hundred, the payments that fall just before or after a payday move a month by a tenth.
CUSTOMERS = 1000
PAYOUTS = "SELECT month, MEASURE(expected_payouts) FROM metrics.forecast GROUP BY 1"


@dataclass
class Year:
    customers: PayingCustomers
    seller: Seller
    # The expected payouts by the day of the forecast and by month.
    forecasts: dict[date, dict[date, Decimal]] = field(default_factory=dict)

    def forecast(self, today: date) -> None:
        folder = self.seller.dir / "feeds" / "marketplace_agreement"
        folder.mkdir(parents=True, exist_ok=True)
        lines = (json.dumps(row, default=stamp) + "\n" for row in self.customers.agreements(today))
        (folder / f"{today}.ndjson").write_text("".join(lines))
        if not self.forecasts:
            self.seller.connect("feeds", url=str(folder.parent))
        self.seller.ingest(self.customers.deals.feeds, until=today)
        self.seller.cli("mart", "rebuild", "cash_forecast")
        self.forecasts[today] = dict(self.seller.sql(PAYOUTS))


@pytest.fixture(scope="module")
def year(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Year]:
    node = Node(tmp_path_factory.mktemp("backtest"))
    first, *later = (month(number, FORECAST_DAY) for number in (0, 3, 6, 9))
    try:
        start_on(node, first)
        year = Year(PayingCustomers(seed=1, customers=CUSTOMERS), with_outlook(node))
        year.forecast(first)
        for today in later:
            node.stop(60)
            start_on(node, today)
            node.accept_clock()
            year.forecast(today)
        yield year
    finally:
        node.kill()


def test_the_monthly_error_on_known_agreements_is_below_a_tenth(year: Year) -> None:
    errors = {}
    for number in range(1, 13):
        made_on = month((number - 1) // 3 * 3, FORECAST_DAY)
        paid = year.customers.paid(month(number), sold_before=made_on)
        errors[f"{month(number):%b}"] = float(year.forecasts[made_on][month(number)] / paid - 1)
    print({name: f"{error:+.1%}" for name, error in errors.items()})
    assert max(map(abs, errors.values())) < 0.1, errors
    assert abs(mean(errors.values())) < 0.03, errors


def test_the_score_separates_new_sales(year: Year) -> None:
    year.seller.cli("mart", "rebuild", "forecast_errors")
    expected = {}
    for made_on, forecast in year.forecasts.items():
        for target in (first for first in map(month, range(1, 9)) if first > made_on):
            from_existing = year.customers.paid(target, sold_before=made_on)
            new = year.customers.paid(target) - from_existing
            expected[made_on, target] = (from_existing, new, forecast[target] - from_existing)
    rows = year.seller.sql(
        "SELECT made_on, target_month, actual - new_sales, new_sales, known_error "
        "FROM forecast_errors WHERE flow = 'payout'"
    )
    assert {row[:2]: row[2:] for row in rows} == expected
    from_existing, new, missed = (
        sum(map(abs, column)) for column in zip(*expected.values(), strict=True)
    )
    score = "SELECT MEASURE(known_payout_error)::double, MEASURE(new_payout_share)::double"
    assert new > 0
    assert year.seller.sql(f"{score} FROM metrics.forecast_accuracy") == [
        pytest.approx((float(missed / from_existing), float(new / (from_existing + new))))
    ]
