"""Generates a seller's agreements, and what its customers pay when. It forecasts nothing."""

import random
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, timedelta
from decimal import Decimal

from feed_deals import Deals, month
from feed_histories import Row

END = month(13)
FEE = Decimal("0.03")


@dataclass
class Contract:
    """An agreement of twelve months. Months are numbered as in `month`."""

    id: str
    chain: str
    first_month: int
    day: int
    # The months between instalments.
    step: int
    instalment: Decimal
    net_days: int
    # None if the agreement does not renew.
    increase_percent: int | None
    # The day on which the chain was sold.
    sold: date

    @property
    def start(self) -> date:
        return month(self.first_month, self.day)

    @property
    def end(self) -> date:
        return month(self.first_month + 12, self.day)

    @property
    def charge_months(self) -> range:
        return range(self.first_month, self.first_month + 12, self.step)


@dataclass
class Payout:
    day: date
    amount: Decimal
    sold: date


def payday_after(collected: date) -> date:
    """AWS pays on the 7th what it collected before, or on Monday if that day is in a weekend."""
    day = month((collected.year - 2026) * 12 + collected.month + (collected.day >= 7), 7)
    return day + timedelta({5: 2, 6: 1}.get(day.weekday(), 0))


class PayingCustomers:
    """Three quarters of the customers buy in the second half of 2025, and the others in 2026."""

    def __init__(self, seed: int, customers: int) -> None:
        self.random, self.deals = random.Random(seed), Deals()
        self.contracts: list[Contract] = []
        self.payouts: list[Payout] = []
        for number in range(customers):
            usual_delay = self.random.choice([-5, 0, 0, 0, 3, 10, 25, 45])
            # One customer in 25 never pays, and one in 50 stops without warning.
            stops = date.min if number % 25 == 0 else date.max
            if number % 50 == 1:
                stops = month(self.random.randint(1, 10))
            for contract in self._chain(f"buyer{number}", is_new=number % 4 == 3):
                self.contracts.append(contract)
                self._bill(contract, usual_delay, stops)

    def _chain(self, name: str, is_new: bool) -> Iterator[Contract]:
        pick = self.random
        first, day = pick.randint(1, 10) if is_new else pick.randint(-6, -1), pick.randint(1, 28)
        step, net_days = pick.choice([1] * 6 + [3] * 3 + [12]), pick.choice([30, 30, 30, 60, 90])
        amount = Decimal(step * round(pick.lognormvariate(7, 0.5)))
        increase, sold = pick.choice([None, 0, 5, 10, 15]), month(first, day)
        yield Contract(name, name, first, day, step, amount, net_days, increase, sold)
        if increase is not None and month(first + 12) < END:
            amount = amount * (100 + increase) / 100
            yield Contract(
                f"{name}-2", name, first + 12, day, step, amount, net_days, increase, sold
            )

    def _bill(self, contract: Contract, usual_delay: int, stops: date) -> None:
        for number in contract.charge_months:
            day = month(number, contract.day)
            due = day + timedelta(contract.net_days)
            dates = {"invoice_date": day, "update_date": day, "payment_due_date": due}
            period = (contract.id, number, number + contract.step)
            sale = self.deals.bill(*period, contract.instalment, **dates)
            cost = round(contract.instalment * FEE, 2)
            of_sale = {"invoice_id": sale["invoice_id"], "transaction_type": "AWS_REV_SHARE"}
            fee = self.deals.bill(*period, -cost, **dates | of_sale)
            collected = due + timedelta(usual_delay + round(self.random.gauss(0, 2)))
            if day < stops:
                paid = payday_after(collected)
                for charge in (sale, fee):
                    self.deals.settle(charge, collected, paid)
                self.payouts.append(Payout(paid, contract.instalment - cost, contract.sold))

    def agreements(self, today: date) -> Iterator[Row]:
        """Yields the records that the Marketplace connector would read on a day."""
        for c in (c for c in self.contracts if c.start < today):
            renews, is_over = c.increase_percent is not None, c.end < today
            terms: list[Row] = [{"netPaymentTerm": {"paymentDuePeriod": f"P{c.net_days}D"}}]
            if renews:
                increase = {"fixedPercentage": {"value": str(c.increase_percent)}}
                terms.append({"renewalTerm": {"priceIncrease": increase}})
            days = [str(month(number, c.day)) for number in c.charge_months]
            schedule = [{"day": day, "amount": str(c.instalment)} for day in days]
            value = str(c.instalment * len(days))
            yield {
                "agreementId": c.id,
                "initialAgreementId": c.chain,
                "status": "ACTIVE" if not is_over else "RENEWED" if renews else "EXPIRED",
                "acceptor": {"accountId": self.deals.numbers[c.chain]},
                "acceptanceTime": c.start,
                "startTime": c.start,
                "endTime": c.end,
                "lastUpdateTime": c.end if is_over else c.start,
                "endTimeBehavior": {"type": "RENEW" if renews else "EXPIRE"},
                "estimatedCharges": {"agreementValue": value, "currencyCode": "USD"},
                "proposalSummary": {"resources": [{"id": "p"}]},
                "acceptedTerms": terms,
                "termSummary": {"agreedEnd": c.end, "instalments": schedule},
            }

    def paid(self, first_day: date, sold_before: date = date.max) -> Decimal:
        """Returns a month's payouts for the chains that were sold before a day."""
        in_month = (p for p in self.payouts if p.day.replace(day=1) == first_day)
        return sum((p.amount for p in in_month if p.sold < sold_before), Decimal(0))
