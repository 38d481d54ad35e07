"""Backtests cumulative cash on many small sellers in a model, and compares the product with it."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from statistics import mean

import pytest
from cash_model import Forecast
from feed_deals import month
from feed_seller import start_on
from lake import Node
from uneven_customers import UnevenCustomers
from untidy_outlook_long_test import with_outlook

# The method's constants were chosen on seeds below 100.
SEEDS = range(1000, 1100)
FORECAST_DAY = 28
RANGE = (
    "SELECT month, MEASURE(cumulative_cash_low)::double, MEASURE(cumulative_cash)::double, "
    "MEASURE(cumulative_cash_high)::double FROM metrics.cash_range GROUP BY 1"
)


@dataclass
class Outcome:
    months_ahead: int
    low: float
    expected: float
    high: float
    actual: float


def backtest(customers: int, seeds: range) -> Iterator[Outcome]:
    for seed in seeds:
        seller = UnevenCustomers(seed, customers)
        for number in (0, 3, 6, 9):
            today = month(number, FORECAST_DAY)
            forecast = Forecast(seller, today)
            for ahead in (1, 2, 3, 6):
                actual = seller.paid(today, month(number + ahead + 1) - timedelta(1))
                yield Outcome(ahead, *forecast.cumulative(number + ahead), float(actual))


@pytest.mark.parametrize(("customers", "seeds"), [(75, SEEDS), (250, SEEDS[:25])])
def test_a_quarter_is_within_a_tenth_and_the_range_holds(customers: int, seeds: range) -> None:
    outcomes, errors, hits = list(backtest(customers, seeds)), {}, {}
    for ahead in (1, 2, 3, 6):
        chosen = [o for o in outcomes if o.months_ahead == ahead]
        total = sum(o.actual for o in chosen)
        errors[ahead] = sum(abs(o.expected - o.actual) for o in chosen) / total
        hits[ahead] = mean(o.low - 1 <= o.actual <= o.high + 1 for o in chosen)
        close = mean(abs(o.expected - o.actual) < o.actual / 10 for o in chosen)
        width = sum(o.high - o.low for o in chosen) / total
        print(
            f"{customers} customers, {ahead} months: error {errors[ahead]:.1%}, "
            f"below 10% in {close:.0%}, within the range {hits[ahead]:.0%}, width {width:.0%}"
        )
    assert errors[3] < 0.1
    # A range that always holds would be too wide to use.
    assert 0.8 <= hits[3] < 0.95 and 0.8 <= mean(hits.values()) < 0.95


def test_the_product_equals_the_model_and_scores_itself(tmp_path: Path) -> None:
    customers, node = UnevenCustomers(SEEDS[0], 75), Node(tmp_path)
    today, later = month(3, FORECAST_DAY), month(7, 10)
    try:
        start_on(node, today)
        seller = with_outlook(node)
        customers.deals(today).deliver(seller)
        seller.cli("mart", "rebuild", "cash_range")
        ranges = {first: amounts for first, *amounts in seller.sql(RANGE)}
        model = Forecast(customers, today)
        for number in range(4, 10):
            assert ranges[month(number)] == pytest.approx(model.cumulative(number), rel=0.002)

        node.stop(60)
        start_on(node, later)
        node.accept_clock()
        customers.deals(later).deliver(seller)
        seller.cli("mart", "rebuild", "forecast_errors")
        low, expected, high = ranges[month(6)]
        actual = float(customers.paid(today, month(6, 30)))
        assert seller.sql(
            "SELECT MEASURE(cumulative_cash_error)::double, MEASURE(cash_range_hits)::double "
            "FROM metrics.forecast_accuracy WHERE months_ahead = 3"
        ) == [pytest.approx((abs(expected - actual) / actual, float(low <= actual <= high)))]
    finally:
        node.kill()
