"""Bookings after a first sync equal what the seller's customers agreed to pay."""

from collections import Counter

from synced_seller import Synced


def test_bookings_of_every_agreement_and_day(synced: Synced) -> None:
    expected = Counter()
    for deal in synced.business.agreements:
        if deal.reseller:
            first, *later = (due for due in deal.instalments if due.day <= synced.business.today)
            expected[deal.id, deal.accepted] = first.amount
            expected.update({(deal.id, due.day): due.amount for due in later})
            continue
        expected[deal.id, deal.accepted] = deal.versions[0].value
        for before, after in zip(deal.versions, deal.versions[1:], strict=False):
            expected[deal.id, after.day] = after.value - before.value
        unbilled = (due.amount for due in deal.instalments if due.day >= deal.until)
        expected[deal.id, deal.until] = -sum(unbilled)
    rows = synced.sql("SELECT agreement_id, booked_on, amount_local FROM booking_ledger")
    assert sorted(rows) == sorted((*key, amount) for key, amount in expected.items() if amount)
