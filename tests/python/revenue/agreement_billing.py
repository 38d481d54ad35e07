"""Invents the usage, invoices and payments of generated agreements, and writes them as feeds."""

import random
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Any

from agreement_histories import Version, add_months, midnight, money

PAYDAY = 7


@dataclass
class Deal:
    """An agreement with what happened under it. Amounts are in cents."""

    versions: list[Version]
    # The first day on which it is no longer in force.
    stop: date
    usage: dict[date, int] = field(default_factory=dict)
    refund: tuple[date, int] | None = None
    invoices: list["Invoice"] = field(default_factory=list)

    @property
    def latest(self) -> Version:
        return self.versions[-1]

    @property
    def amendments(self) -> list[Version]:
        return [v for v in self.versions[1:] if v.status == "ACTIVE"]

    def fee_months(self, today: date) -> Iterator[date]:
        """Yields the months on whose last day, or today, the agreement is in force."""
        month = self.latest.start.replace(day=1)
        while month <= today:
            if self.latest.start <= reporting_day(month, today) < self.stop:
                yield month
            month = add_months(month, 1)


@dataclass
class Invoice:
    day: date
    cents: int
    collected: date = date.max
    paid_out: date = date.max

    @property
    def listing_fee(self) -> int:
        return -self.cents * 3 // 100

    @property
    def payable(self) -> int:
        return self.cents + self.listing_fee


def reporting_day(month: date, today: date) -> date:
    return min(add_months(month, 1) - timedelta(1), today)


def charges(rng: random.Random, deal: Deal, owed: int, today: date) -> Iterator[tuple[date, int]]:
    """Yields the days and amounts of the invoices, and records usage and refunds in the deal."""
    first, latest = deal.versions[0], deal.latest
    if first.instalments:
        for due, cents in first.instalments:
            billed = min(cents, owed) if due < deal.stop else 0
            owed -= billed
            yield due, billed
    else:
        yield rng.choice([first.accepted or first.start, first.start]), first.value
    for amended in deal.amendments:
        change = amended.value - first.value
        yield amended.updated, min(max(change, 0), owed) if first.instalments else change
    is_prepaid = not first.instalments and not deal.amendments
    if is_prepaid and latest.status in ("CANCELLED", "TERMINATED") and rng.random() < 0.7:
        deal.refund = (deal.stop + timedelta(rng.randrange(50)), -(latest.value // 3))
        yield deal.refund
    is_used = latest.term_end is None or rng.random() < 0.2
    for month in deal.fee_months(today):
        yield max(month, latest.start), latest.fee
        if is_used:
            deal.usage[max(month, latest.start)] = cents = rng.randrange(1, 90_000)
            yield add_months(month, 1).replace(day=3), cents


def bill(rng: random.Random, deal: Deal, owed: int, today: date) -> None:
    """Invoices a deal under which the buyer has committed to `owed`. Most invoices are paid."""
    for day, cents in charges(rng, deal, owed, today):
        if cents and day <= today:
            deal.invoices.append(invoice := Invoice(day, cents))
            if rng.random() < 0.9:
                invoice.collected = day + timedelta(rng.randrange(10, 70))
                invoice.paid_out = add_months(invoice.collected, 1).replace(day=PAYDAY)


def usage_records(deal: Deal) -> Iterator[dict[str, Any]]:
    for day, cents in deal.usage.items():
        yield {
            "usage_feed_id": f"{deal.latest.agreement}-{day}",
            "agreement_id": deal.latest.agreement,
            "update_date": midnight(day),
            "usage_date": midnight(day),
            "usage_quantity": "1",
            "pricing_currency": deal.latest.currency,
            "estimated_revenue_in_pricing_currency": money(cents),
        }


def billing_events(deal: Deal, today: date) -> Iterator[dict[str, Any]]:
    v = deal.latest
    for nth, invoice in enumerate(deal.invoices):
        suffix = "_REFUND" if invoice.cents < 0 else ""
        for share, cents in (("SELLER", invoice.cents), ("AWS", invoice.listing_fee)):
            charge = f"{v.agreement}-{nth}-{share}"
            common = {
                "transaction_type": f"{share}_REV_SHARE{suffix}",
                "agreement_id": v.agreement,
                "product_id": v.product,
                "currency": v.currency,
                "recipient_account_id": "seller",
                "end_user_account_id": v.customer,
                "invoice_id": f"{v.agreement}-{nth}",
                "invoice_date": midnight(invoice.day),
                "payment_due_date": midnight(invoice.day + timedelta(30)),
            }
            for action, day, sign in (
                ("INVOICED", invoice.day, 1),
                ("COLLECTED", invoice.collected, 1),
                ("DISBURSED", invoice.paid_out, -1),
            ):
                if day <= today:
                    is_charge = action == "INVOICED"
                    yield common | {
                        "billing_event_id": charge if is_charge else f"{charge}-{action}",
                        "parent_billing_event_id": None if is_charge else charge,
                        "disbursement_billing_event_id": f"payout-{day}" if sign < 0 else None,
                        "action": action,
                        "action_date": midnight(day),
                        "update_date": midnight(day),
                        "amount": money(sign * cents),
                    }
