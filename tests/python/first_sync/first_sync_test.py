"""The figures of a first sync equal what happened to the seller."""

from collections import Counter

from demo_screen import screen
from synced_seller import Synced


def test_nothing_needs_attention(synced: Synced) -> None:
    assert synced.sql("SELECT kind, message FROM system.alerts") == []
    assert synced.json("deadletter", "list") == []
    assert synced.sql("SELECT * FROM settlement_checks") == []
    assert synced.sql("SELECT * FROM revenue_assumptions") == []


def test_mrr_of_every_company_and_month(synced: Synced) -> None:
    assert synced.mrr() == synced.business.monthly_mrr()


def test_each_company_is_one_customer(synced: Synced) -> None:
    rows = synced.sql(
        "SELECT array_agg(DISTINCT account_id) FROM contract_mart GROUP BY customer_id"
    )
    assert {frozenset(accounts) for (accounts,) in rows} == {
        frozenset(account.number for account in deal.company.accounts)
        for deal in synced.business.agreements
    }


def test_usage_counts_unless_a_commitment_covers_it(synced: Synced) -> None:
    expected = Counter()
    for use in synced.business.usage:
        if not use.agreement.is_commitment:
            expected[use.day.replace(day=1), use.agreement.company.name] += use.amount
    rows = synced.sql(
        "SELECT month, customer_name, MEASURE(usage_revenue) FROM metrics.revenue GROUP BY 1, 2"
    )
    assert {(month, name): amount for month, name, amount in rows if amount} == expected


def test_invoices_include_their_fees_and_add_up_to_the_payouts(synced: Synced) -> None:
    rows = synced.sql("SELECT invoice_id, payable, outstanding FROM settlement_mart ORDER BY 1")
    assert rows == [
        (invoice.id, invoice.payable, 0 if invoice.paid_out else invoice.payable)
        for invoice in synced.business.invoices
    ]
    assert dict(synced.sql("SELECT payout_id, received FROM payouts WHERE difference = 0")) == {
        payout.id: 0 if payout.failed else payout.amount for payout in synced.business.payouts
    }


def test_the_demo_explains_the_last_month(synced: Synced) -> None:
    text = screen(synced)
    paid = sum(not payout.failed for payout in synced.business.payouts)
    for expected in (
        "MRR went from USD 33,700 + EUR 20,000 + GBP 4,000",
        "to USD 29,200 + EUR 20,000 + GBP 4,000",
        "-7,500  Harbor Freightways (churn)",
        "-1,500  Elm Street Media (contraction)",
        "+4,500  Olive Insurance (new)",
        "pack rates --follow EUR,GBP",
        f"{paid} of {paid} equal their invoices, and 1 more failed",
        "Dunmore Bank (opted out)",
    ):
        assert expected in text
