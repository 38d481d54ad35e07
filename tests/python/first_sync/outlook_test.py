"""The outlook after a first sync equals the one computed from the seller's business."""

from decimal import Decimal
from statistics import median

import outlook_model as model
import pytest
from outlook_model import total
from synced_seller import Synced

FORECAST = "SELECT flow, day, customer_id, currency, certainty, amount FROM cash_forecast"
OFFERS = "SELECT offer_id, product, offer_status, days_to_accept FROM private_offers"


def test_the_forecast_keeps_contracted_and_estimated_amounts_apart(synced: Synced) -> None:
    expected = model.forecast(synced.business)
    assert total(synced.sql(FORECAST)) == expected
    kinds = [(c, flow) for c in ("contracted", "estimated") for flow in ("billing", "payout")]
    measures = ", ".join(f"MEASURE({certainty}_{flow}s)" for certainty, flow in kinds)
    months = synced.sql(
        f"SELECT month, {measures} FROM metrics.forecast WHERE currency = 'USD' GROUP BY 1"
    )
    assert total(
        (month, *kind, usd) for month, *row in months for kind, usd in zip(kinds, row, strict=True)
    ) == total(
        (day.replace(day=1), certainty, flow, amount)
        for (flow, day, _, currency, certainty), amount in expected.items()
        if currency == "USD" and certainty != "doubtful"
    )


def test_renewals_at_risk_have_their_reasons(synced: Synced) -> None:
    expected = model.risks(synced.business)
    assert {"opted out", "falling usage", "overdue invoices", None} <= set(expected.values())
    assert dict(synced.sql("SELECT agreement_id, reasons FROM renewal_risks")) == expected
    risky = [d for d in synced.business.agreements if expected.get(d.id) and d.currency == "USD"]
    at_risk = "SELECT MEASURE(arr_at_risk) FROM metrics.renewal_risk"
    assert synced.sql(at_risk) == [(None,)]
    assert synced.sql(f"{at_risk} WHERE currency = 'USD'") == [
        (sum(12 * deal.mrr(synced.business.today) for deal in risky),)
    ]


def test_private_offers_have_a_status_and_a_time_to_acceptance(synced: Synced) -> None:
    expected = set(model.offers(synced.business))
    assert set(synced.sql(OFFERS)) == expected
    assert set(synced.sql("SELECT offer_id, customer_name, offered FROM private_offers")) == {
        (o.id, o.company.name, o.value) for o in synced.business.offers if o.company
    }
    assert synced.sql("SELECT MEASURE(days_to_acceptance) FROM metrics.offer_acceptances") == [
        (median(days for *_, days in expected if days is not None),)
    ]


@pytest.mark.parametrize("by", ["cohort", "country", "product"])
def test_retention_includes_usage_customers(synced: Synced, by: str) -> None:
    rows = synced.sql(
        f"SELECT month, {by}, MEASURE(net_revenue_retention)::double, "
        "MEASURE(gross_revenue_retention)::double, MEASURE(customer_retention)::double "
        "FROM metrics.retention GROUP BY 1, 2"
    )
    expected = model.retention(synced.business, by)
    assert {row[:2]: row[2:] for row in rows if row[4] is not None} == {
        key: pytest.approx(ratios) for key, ratios in expected.items()
    }


def test_retention_with_and_without_usage_has_the_same_months(synced: Synced) -> None:
    ratios = "MEASURE(net_{0}retention)::double, MEASURE(gross_{0}retention)::double"
    complete = f"SELECT month, {ratios.format('mrr_')} FROM metrics.retention GROUP BY 1"
    released = f"SELECT month, {ratios.format('')} FROM metrics.revenue GROUP BY 1"
    actual = {month: pytest.approx(values) for month, *values in synced.sql(complete)}
    past = {month: values for month, *values in synced.sql(released) if month in actual}
    assert past == actual and max(actual) == synced.business.month(-1)
    both = (
        "SELECT MEASURE(net_mrr_retention), MEASURE(net_revenue_retention) FROM metrics.retention"
    )
    assert synced.sql(both) == synced.sql(f"{both} WHERE month = '{max(actual)}'")


def test_receivables_are_known_at_the_end_of_every_month(synced: Synced) -> None:
    columns = "month, invoice_id, days_late, balance, buyer_balance"
    rows = synced.sql(f"SELECT {columns} FROM receivable_months")
    assert sorted(rows) == sorted(model.receivables(synced.business))
    assert total(
        synced.sql(
            "SELECT age, MEASURE(receivable_balance) FROM metrics.receivable_history GROUP BY 1"
        )
    ) == total(synced.sql("SELECT age, MEASURE(outstanding) FROM metrics.receivables GROUP BY 1"))


def test_metered_usage_is_compared_with_billed_usage(synced: Synced) -> None:
    for column, field in (("metered", "metered"), ("billed", "quantity")):
        assert total(
            synced.sql(f"SELECT month, customer_name, {column} FROM metered_usage")
        ) == total(
            (use.day.replace(day=1), use.agreement.company.name, getattr(use, field))
            for use in synced.business.usage
        )
    assert synced.sql(
        "SELECT customer_name, comparison, MEASURE(unbilled_usage) FROM metrics.metering "
        "WHERE comparison <> 'matched' GROUP BY 1, 2"
    ) == [("Iris Analytics", "underbilled", Decimal(100))]


def test_segments_are_the_clusters_of_the_customer_features(synced: Synced) -> None:
    scores = "size_score, usage_score, growth_score, tenure_score"
    rows = synced.sql(f"SELECT customer_id, {scores} FROM platinum.segment_features")
    segments = dict(synced.sql("SELECT customer_id, segment FROM platinum.customer_segments"))
    centres = model.clusters({customer: point for customer, *point in rows}, 6)
    for customer, (size, usage, growth, tenure) in centres.items():
        words = ["Large" if size >= 67 else "Mid-size" if size >= 33 else "Small"]
        words += ["new"] * (tenure < 24) + ["growing"] * (growth >= 60)
        words += ["shrinking"] * (growth <= 40)
        words += ["usage" if usage >= 75 else "mixed" if usage >= 25 else "contract"]
        assert segments[customer] == " ".join([*words, "customers"])
    for deal in synced.business.agreements:
        segment = segments[deal.company.accounts[0].number]
        assert ("usage" in segment) == (deal.end is None), deal.id
        assert (segment == "Unclassified") == (deal.currency != "USD"), deal.id


def test_revenue_adds_up_over_described_segments(synced: Synced) -> None:
    rows = synced.sql(
        "SELECT segment, segment_description, MEASURE(mrr) FROM metrics.revenue GROUP BY 1, 2"
    )
    assert len({row[0] for row in rows}) == len(rows) > 3 and all(row[1] for row in rows)
    mrr = synced.business.mrr(synced.business.today)
    assert sum(row[2] or 0 for row in rows) == sum(n for (_, c), n in mrr.items() if c == "USD")


def test_a_cohort_is_compared_with_its_first_whole_month(synced: Synced) -> None:
    (deal,) = (d for d in synced.business.agreements if d.company.name == "Nettle Labs")
    first, *later = model.usage_by_month(synced.business, deal).values()
    rows = synced.sql(
        "SELECT MEASURE(cohort_revenue_retention)::double, MEASURE(cohort_customer_retention) "
        "FROM metrics.retention WHERE customer_name = 'Nettle Labs' "
        "GROUP BY months_since_start ORDER BY months_since_start"
    )
    kept = [(pytest.approx(float(amount / first)), 1) for amount in later]
    assert first != later[0] and rows == [(1, 1), *kept, *[(0, 0)] * 9]
