"""Generates a small seller with a few large deals and unreliable payers. It forecasts nothing."""

import random
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, timedelta
from decimal import Decimal

from feed_deals import Deals, month
from feed_histories import Row
from paying_customers import FEE, payday_after

FIRST_MONTH, LAST_MONTH = -23, 15


@dataclass
class Invoice:
    agreement: "Agreement"
    number: int
    day: date
    amount: Decimal
    # None if the customer never pays it.
    collected: date | None

    @property
    def due(self) -> date:
        return self.day + timedelta(self.agreement.net_days)

    @property
    def payable(self) -> Decimal:
        return self.amount - round(self.amount * FEE, 2)

    @property
    def paid(self) -> date | None:
        return self.collected and payday_after(self.collected)


@dataclass
class Agreement:
    """Twelve months, which are numbered as in `month`."""

    customer: str
    year: int
    first_month: int
    day: int
    # The months between instalments.
    step: int
    instalment: Decimal
    net_days: int
    sold: date
    renews: bool
    # The days on which the customer turns renewal off, and on which it cancels.
    opts_out: date = date.max
    cancels: date = date.max
    invoices: list[Invoice] = field(default_factory=list)

    @property
    def id(self) -> str:
        return f"{self.customer}-{self.year}"

    @property
    def start(self) -> date:
        return month(self.first_month, self.day)

    @property
    def end(self) -> date:
        return month(self.first_month + 12, self.day)

    @property
    def charge_months(self) -> range:
        return range(self.first_month, self.first_month + 12, self.step)


class UnevenCustomers:
    """Customers join over three years. The largest tenth brings about 40% of the revenue."""

    def __init__(self, seed: int, customers: int) -> None:
        self.random = random.Random(seed)
        self.agreements: list[Agreement] = []
        for number in range(customers):
            self._customer(f"buyer{number}")
        self.invoices = [invoice for deal in self.agreements for invoice in deal.invoices]

    def _customer(self, name: str) -> None:
        pick = self.random
        usual_delay = pick.choice([-5, 0, 0, 0, 3, 10, 25, 45])
        spread = pick.choice([1, 2, 4, 8])
        first, day = pick.randint(FIRST_MONTH, 12), pick.randint(1, 27)
        step, net_days = pick.choice([1, 1, 3, 3, 12, 12]), pick.choice([30, 30, 30, 45, 60])
        amount = Decimal(step * round(pick.lognormvariate(8, 1)))
        sold, renews = month(first, day), pick.random() < 0.75
        # Each year, about 4% of the customers stop paying, and as many cancel.
        stops, cancels = (sold + timedelta(round(pick.expovariate(0.04 / 365))) for _ in range(2))
        for year, start in enumerate(range(first, LAST_MONTH, 12), 1):
            deal = Agreement(name, year, start, day, step, amount, net_days, sold, renews)
            self.agreements.append(deal)
            if deal.start < cancels < deal.end:
                deal.cancels = cancels
            elif renews and pick.random() < 0.12:
                deal.opts_out = deal.end - timedelta(pick.randint(1, 90))
            for number in deal.charge_months:
                if (issued := month(number, day)) < deal.cancels:
                    delay = usual_delay + round(pick.gauss(0, spread))
                    # One invoice in twelve is mislaid for a while.
                    delay += pick.randint(5, 45) * (pick.random() < 1 / 12)
                    collected = issued + timedelta(max(net_days + delay, 1))
                    paid = collected if issued < stops else None
                    deal.invoices.append(Invoice(deal, number, issued, amount, paid))
            if not renews or min(deal.cancels, deal.opts_out, stops) < deal.end:
                break

    def paid(self, after: date, until: date) -> Decimal:
        """Returns the payouts of a period, from the customers that had bought before it."""
        already_sold = (i for i in self.invoices if i.agreement.sold <= after)
        return sum(
            (i.payable for i in already_sold if i.paid and after < i.paid <= until), Decimal(0)
        )

    def deals(self, today: date) -> Deals:
        """Returns what the feeds and the Marketplace API report on a day."""
        deals = Deals()
        for invoice in (i for i in self.invoices if i.day <= today):
            deal = invoice.agreement
            dates = {"invoice_date": invoice.day, "update_date": invoice.day}
            dates["payment_due_date"] = invoice.due
            period = (deal.id, invoice.number, invoice.number + deal.step)
            key = f"{deal.id}-{invoice.number}"
            sale = {"billing_event_id": f"s{key}", "invoice_id": key}
            fee = sale | {"billing_event_id": f"f{key}", "transaction_type": "AWS_REV_SHARE"}
            for amount, row in ((invoice.amount, sale), (invoice.payable - invoice.amount, fee)):
                charge = deals.bill(*period, amount, **dates | row)
                if invoice.collected:
                    deals.settle(charge, invoice.collected, invoice.paid)
        delivered = str(today + timedelta(1))
        for rows in deals.feeds.values():
            rows[:] = (row for row in rows if row["update_date"] < delivered)
        deals.api["marketplace_agreement"] += self._records(deals, today)
        return deals

    def _records(self, deals: Deals, today: date) -> Iterator[Row]:
        begun = [deal for deal in self.agreements if deal.start <= today]
        for deal in begun:
            is_renewed = any(d.customer == deal.customer and d.year > deal.year for d in begun)
            status = "RENEWED" if is_renewed else "EXPIRED" if deal.end <= today else "ACTIVE"
            changes = (deal.start, deal.opts_out, min(deal.cancels, deal.end))
            renews = deal.renews and min(deal.opts_out, deal.cancels) > today
            days = [str(month(number, deal.day)) for number in deal.charge_months]
            schedule = [{"day": day, "amount": str(deal.instalment)} for day in days]
            value = str(deal.instalment * len(days))
            yield {
                "agreementId": deal.id,
                "initialAgreementId": f"{deal.customer}-1",
                "status": "CANCELLED" if deal.cancels <= today else status,
                "acceptor": {"accountId": deals.numbers[deal.customer]},
                "acceptanceTime": deal.start,
                "startTime": deal.start,
                "endTime": deal.cancels if deal.cancels <= today else deal.end,
                "lastUpdateTime": max(day for day in changes if day <= today),
                "endTimeBehavior": {"type": "RENEW" if renews else "EXPIRE"},
                "estimatedCharges": {"agreementValue": value, "currencyCode": "USD"},
                "proposalSummary": {"resources": [{"id": "p"}]},
                "acceptedTerms": [{"netPaymentTerm": {"paymentDuePeriod": f"P{deal.net_days}D"}}],
                "termSummary": {"agreedEnd": deal.end, "instalments": schedule},
            }
