"""AWS charges the seller 3%, which is too much for a renewal and too little for a resale."""

from datetime import date
from decimal import Decimal

from outlook_model import total
from synced_seller import Synced

# isort: split
from seller.business import Agreement, Business


def expected_rate(business: Business, deal: Agreement) -> Decimal | None:
    if deal.offer is business.public_offer:
        return Decimal("0.03")
    # Earlier rates are not published, and the sync has no exchange rates for the tiers.
    if deal.accepted < date(2024, 1, 5):
        return None
    if deal.reseller:
        return Decimal("0.035")
    sold = [other for other in business.agreements if other.company is deal.company]
    if any(other.product == deal.product and other.end == deal.start for other in sold):
        return Decimal("0.015")
    return Decimal("0.03") if deal.currency == "USD" else None


def test_each_invoice_is_compared_with_its_rate(synced: Synced) -> None:
    rates = {i: expected_rate(synced.business, i.agreement) for i in synced.business.invoices}
    rows = synced.sql("SELECT invoice_id, expected_rate FROM listing_fees")
    assert dict(rows) == {invoice.id: rate for invoice, rate in rates.items()}
    excess = total((i.agreement.id, -i.fee - i.amount * rate) for i, rate in rates.items() if rate)
    checked = "SELECT agreement_id, so_far FROM fee_differences WHERE fee_status <> 'not checked'"
    assert dict(synced.sql(checked)) == {
        agreement: amount for (agreement,), amount in excess.items() if abs(amount) > 1
    }
    # The seller has not confirmed the renewals.
    assert synced.sql("SELECT * FROM fee_checks") == []


def test_the_range_surrounds_the_running_total_of_the_forecast(synced: Synced) -> None:
    payouts = synced.sql(
        "SELECT day, currency, amount FROM cash_forecast "
        "WHERE flow = 'payout' AND certainty <> 'doubtful'"
    )
    ranges = synced.sql(
        "SELECT month, currency, low, expected, high FROM cash_range WHERE scope = 'currency'"
    )
    for month, currency, low, expected, high in ranges:
        due = (n for day, code, n in payouts if code == currency and day.replace(day=1) <= month)
        assert low <= expected == sum(due) <= high
    assert any(low < expected < high for _, _, low, expected, high in ranges)
