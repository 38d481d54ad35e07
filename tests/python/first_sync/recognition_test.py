"""Recognized and deferred revenue equal what the seller delivered and invoiced."""

from collections import Counter
from datetime import date, timedelta
from decimal import Decimal

import pytest
from seller.business import Agreement, Business
from synced_seller import Synced


def thirtieths(start: date, end: date) -> int:
    months = 12 * (end.year - start.year) + end.month - start.month
    return 30 * months + min(end.day, 30) - min(start.day, 30)


def earned(business: Business, deal: Agreement, last: date) -> Decimal:
    """Returns the revenue of an agreement up to and including a day."""
    end = min(last + timedelta(1), deal.until)
    starts = [min(version.day, end) for version in deal.versions]
    periods = zip(deal.versions, starts, [*starts[1:], end], strict=True)
    total = sum(version.mrr * thirtieths(since, until) / 30 for version, since, until in periods)
    if not deal.is_commitment:
        total += sum(u.amount for u in business.usage if u.agreement is deal and u.day <= last)
    for memo in business.invoices:
        if memo.agreement is deal and memo.kind == "refund" and memo.day <= last:
            since, until = memo.period
            total += memo.amount * thirtieths(since, min(end, until)) / thirtieths(since, until)
    return total


def test_revenue_and_balances_of_every_company_and_month(synced: Synced) -> None:
    business, revenue = synced.business, Counter()
    rows = synced.sql(
        "SELECT month, customer_name, sum(recognized_local), sum(deferred_local - unbilled_local) "
        "FROM recognition_mart GROUP BY 1, 2"
    )
    by_month = {(month, name): figures for month, name, *figures in rows}
    for month in map(business.month, range(-36, 1)):
        last = business.reporting_day(month)
        for company in business.companies:
            deals = [deal for deal in business.agreements if deal.company is company]
            expected = sum(earned(business, deal, last) for deal in deals)
            billed = sum(
                i.amount for i in business.invoices if i.agreement in deals and i.day <= last
            )
            recognized, balance = by_month.get((month, company.name), (0, 0))
            revenue[company.name] += recognized
            assert (revenue[company.name], balance) == pytest.approx(
                (expected, billed - expected), abs=Decimal("0.02")
            ), (month, company.name)


def test_the_metrics_tie_out_in_every_month(synced: Synced) -> None:
    # The seller has no exchange rates.
    foreign = {deal.company.name for deal in synced.business.agreements if deal.currency != "USD"}
    names = ", ".join(f"'{name}'" for name in foreign)

    def monthly(model: str, expression: str) -> dict[date, Decimal]:
        rows = synced.sql(
            f"SELECT month, {expression} FROM metrics.{model} "
            f"WHERE customer_name NOT IN ({names}) GROUP BY 1"
        )
        return {month: amount for month, amount in rows if amount}

    def changes(model: str, expression: str) -> dict[date, Decimal]:
        levels, month = monthly(model, expression), synced.business.month
        steps = {
            month(n): levels.get(month(n), 0) - levels.get(month(n - 1), 0) for n in range(-36, 1)
        }
        return {month: amount for month, amount in steps.items() if amount}

    def total(*names: str) -> str:
        signed = (("-", name[1:]) if name[0] == "-" else ("+", name) for name in names)
        return "0" + "".join(f" {sign} coalesce(MEASURE({name}), 0)" for sign, name in signed)

    for metric, model, name in (
        ("recognition_bookings", "contracts", "bookings"),
        ("recognition_billings", "revenue", "billed_revenue"),
        ("recognition_backlog", "contracts", "backlog"),
        ("revenue_from_usage", "revenue", "usage_revenue"),
    ):
        assert monthly("recognition", total(metric)) == monthly(model, total(name)) != {}, name
    assert changes("contracts", total("backlog")) == monthly(
        "recognition",
        total("recognition_bookings", "-revenue_from_commitments", "backlog_adjustments"),
    )
    assert changes("recognition", total("deferred_revenue", "-unbilled_revenue")) == monthly(
        "recognition", total("recognition_billings", "-recognized_revenue")
    )
    assert monthly("settlement", total("invoiced", "refunded", "forgiven")) == monthly(
        "revenue", total("billed_revenue")
    )
    assert changes("receivable_history", total("receivable_balance")) == monthly(
        "settlement", total("payable", "-paid_out")
    )


def test_paid_invoices_did_not_age(synced: Synced) -> None:
    business, expected = synced.business, set()
    for month in map(business.month, range(-36, 1)):
        last = business.reporting_day(month)
        paid = (i for i in business.invoices if (i.collected or date.max) <= last)
        expected |= {(month, i.id) for i in paid if last < (i.paid_out or date.max)}
    rows = synced.sql("SELECT month, invoice_id FROM receivable_months WHERE age = 'collected'")
    assert set(rows) == expected != set()
