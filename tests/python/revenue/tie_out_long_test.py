"""Bookings, billings, revenue, backlog and cash of generated agreements tie out in every month."""

import random
from collections import Counter
from collections.abc import Iterator
from datetime import date
from typing import Any

import pytest
from agreement_billing import Deal, bill, billing_events, reporting_day, usage_records
from agreement_histories import add_months, generate
from journal_rules import BALANCES, MOVEMENTS, RECEIVABLES, broken_roll_forwards, unbalanced_entries
from journal_rules import differences as account_differences
from lake import ROOT, Node
from mrr_model import commitments
from recognition_model import differences, to_date, tracks
from revenue_seller import TODAY, Seller, serve
from tiers import SEED

MONTHS = [add_months(TODAY.replace(day=1), n) for n in range(-40, 1)]
Cents = Counter[tuple[Any, ...]]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("tie-out"))


@pytest.fixture(scope="module")
def sold(node: Node) -> list[list[Deal]]:
    history, rng, seller = generate(300, TODAY, SEED), random.Random(SEED), Seller(node)
    sold, owed = list(tracks(history)), commitments(history)
    deals = [deal for track in sold for deal in track]
    for deal in deals:
        bill(rng, deal, owed.get(deal.latest.agreement, 0), TODAY)
    assert any(d.refund for d in deals) and any(d.amendments for d in deals)
    for pack in ("aws-usage", "aws-feeds", "aws-outlook"):
        node.cli("pack", "load", str(ROOT / "packs" / pack), "--pin", timeout=600)
    seller.sign(history)
    seller.ingest("marketplace_daily_usage", (r for deal in deals for r in usage_records(deal)))
    seller.ingest("billingeventfeed", (e for deal in deals for e in billing_events(deal, TODAY)))
    for mart in ("recognition_mart", "receivable_months", "trial_balance"):
        node.cli("mart", "rebuild", mart, timeout=900)
    return sold


def cents(node: Node, keys: str, amount: str, table: str) -> Cents:
    rows = node.sql(f"SELECT {keys}, (sum({amount}) * 100)::bigint FROM {table} GROUP BY ALL")
    return Counter({tuple(key): total for *key, total in rows if total})


def changes(levels: Cents) -> Cents:
    """Returns the monthly changes of balances whose keys end with the month."""
    steps = Counter(levels)
    for (*key, month), level in levels.items():
        if month < MONTHS[-1]:
            steps[*key, add_months(month, 1)] -= level
    return steps


def first_day(day: date) -> date:
    return day.replace(day=1)


def test_revenue_equals_the_model(node: Node, sold: list[list[Deal]]) -> None:
    recognized = cents(node, "chain_id, currency, month", "recognized_local", "recognition_mart")
    assert differences(sold, recognized, TODAY) == []


def test_deferred_revenue_is_billed_and_not_earned(node: Node, sold: list[list[Deal]]) -> None:
    keys, balance = "chain_id, currency, month", "deferred_local - unbilled_local"
    balances = cents(node, keys, balance, "recognition_mart")
    for name, currency in {(d.latest.chain, d.latest.currency) for track in sold for d in track}:
        chain = [track for track in sold if track[0].latest.chain == name]
        invoices = [
            i for t in chain for d in t if d.latest.currency == currency for i in d.invoices
        ]
        for month in MONTHS:
            billed = sum(i.cents for i in invoices if i.day <= reporting_day(month, TODAY))
            earned = to_date(chain, currency, month, TODAY)
            error = balances[name, currency, month] - (billed - earned.cents)
            assert abs(error) <= earned.tolerance, (name, month)


def test_backlog_is_booked_and_not_earned(node: Node, sold: list[list[Deal]]) -> None:
    keys = "chain_id, currency, month"
    flows = "booked_local - from_commitments_local + backlog_adjustment_local"
    backlog = cents(node, keys, "backlog_local", "contract_mart")
    assert changes(backlog) == cents(node, keys, flows, "recognition_mart")
    booked: Cents = Counter()
    for track in sold:
        owed = commitments([v for deal in track for v in deal.versions])
        for deal in track:
            key = deal.latest.chain, deal.latest.currency
            booked[key] += owed.get(deal.latest.agreement, 0)
            if deal.latest.status in ("CANCELLED", "TERMINATED"):
                last = (i for i in deal.invoices if (deal.stop - i.day).days <= 31)
                booked[key] += sum(min(invoice.cents, 0) for invoice in last)
    assert cents(node, "chain_id, currency", "booked_local", "recognition_mart") == +booked
    # Only an early end takes value out of the backlog without earning it.
    ended = {
        d.latest.chain for track in sold for d in track if d.stop < (d.latest.term_end or d.stop)
    }
    ended |= {
        chain
        for (chain,) in node.sql(
            "SELECT chain_id FROM contract_details WHERE status = 'rolled_back'"
        )
    }
    adjusted = cents(node, "chain_id", "backlog_adjustment_local", "recognition_mart")
    assert {chain for (chain,) in adjusted} <= ended


@pytest.mark.usefixtures("sold")
def test_the_journal_balances_and_equals_the_metrics(node: Node) -> None:
    assert unbalanced_entries(node) == broken_roll_forwards(node) == []
    metrics = {"recognition.recognized_revenue": MOVEMENTS["recognition.recognized_revenue"]}
    metrics |= BALANCES | RECEIVABLES
    assert account_differences(node, metrics, TODAY, "currency = 'USD'") == []


def test_billings_become_cash(node: Node, sold: list[list[Deal]]) -> None:
    billed, paid, owed = Counter(), Counter(), Counter()
    for deal in (deal for track in sold for deal in track):
        for invoice in deal.invoices:
            billed[deal.latest.currency, first_day(invoice.day)] += invoice.cents
            owed[deal.latest.currency, first_day(invoice.day)] += invoice.payable
            if invoice.paid_out <= TODAY:
                paid[deal.latest.currency, first_day(invoice.paid_out)] += invoice.payable
    owed.subtract(paid)
    by_day = "currency, date_trunc('month', day)::date"
    assert cents(node, "currency, month", "billed_local", "recognition_mart") == billed
    assert cents(node, by_day, "amount", "billing_ledger WHERE line = 'paid_out'") == paid
    assert changes(cents(node, "currency, month", "balance", "receivable_months")) == owed


@pytest.mark.usefixtures("sold")
def test_dollars_tie_out_with_their_currency_effects(node: Node) -> None:
    def usd(amount: str, table: str = "recognition_mart") -> Cents:
        # A currency effect is unknown if any of its amounts lacks a rate.
        effect = "backlog_fx_usd + deferred_fx_usd"
        unknown = f"SELECT chain_id FROM recognition_mart WHERE {effect} IS NULL"
        return cents(node, "currency, month", amount, f"{table} WHERE chain_id NOT IN ({unknown})")

    for column in ("booked_usd", "billed_usd", "backlog_usd"):
        assert usd(column) == usd(column, "contract_mart")
    assert changes(usd("backlog_usd")) == usd(
        "booked_usd - from_commitments_usd + backlog_adjustment_usd + backlog_fx_usd"
    )
    assert changes(usd("coalesce(deferred_usd, 0) - coalesce(unbilled_usd, 0)")) == usd(
        "billed_usd - coalesce(recognized_usd, 0) + deferred_fx_usd"
    )
    # The currency effects must not absorb an error.
    effects = usd("abs(backlog_fx_usd) + abs(deferred_fx_usd)")
    assert {currency for currency, _ in effects} == {"EUR"}
