"""Computes the outlook in plain Python from the seller's business, by the rules of docs/marts."""

import math
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import date, timedelta
from decimal import ROUND_HALF_UP, Decimal
from itertools import count
from statistics import median
from typing import Any

from synced_seller import Business

# isort: split
from seller.business import PAYDAY, PAYMENT_TERM, PRODUCTS, Agreement, Invoice, add_months

Amounts = dict[tuple[Any, ...], Any]


def rounded(amount: Decimal) -> Decimal:
    return amount.quantize(Decimal("0.01"), ROUND_HALF_UP)


def total(entries: Iterable[tuple[Any, ...]]) -> Amounts:
    """Adds up the last value of each entry by the others, and omits zeros."""
    sums: Counter[tuple[Any, ...]] = Counter()
    for *key, amount in entries:
        sums[tuple(key)] += amount or 0
    return {key: amount for key, amount in sums.items() if amount}


def usage_by_month(business: Business, deal: Agreement) -> dict[date, Decimal]:
    used = total((u.day.replace(day=1), u.amount) for u in business.usage if u.agreement is deal)
    return {month: amount for (month,), amount in used.items()}


@dataclass
class Charge:
    day: date
    certainty: str
    amount: Decimal


def charges(business: Business, deal: Agreement, api: bool, feeds: bool) -> Iterator[Charge]:
    """Yields an agreement's future invoices, as far as the connected services reveal them."""
    today, has_terms = business.today, api and not deal.reseller
    if deal.until <= today or not (has_terms or feeds):
        return
    renews, value = not (deal.reseller or deal.opted_out), deal.versions[-1].value
    if not has_terms and deal.start > today:
        yield Charge(deal.start, "estimated", value)
        return
    for due in deal.instalments:
        if due.day > today:
            yield Charge(due.day, "contracted" if has_terms else "estimated", due.amount)
        if renews and has_terms and deal.increase_percent:
            half = rounded(value * (100 + deal.increase_percent) / 200)
            for months in (0, 6):
                yield Charge(add_months(deal.until, months), "estimated", half)
            half = rounded(half * (100 + deal.increase_percent) / 100)
            yield Charge(add_months(deal.until, 12), "estimated", half)
        elif renews:
            term = 12 * (deal.until.year - deal.start.year) + deal.until.month - deal.start.month
            for times in (1, 2):
                yield Charge(add_months(due.day, term * times), "estimated", due.amount)
    used = usage_by_month(business, deal) if feeds else {}
    past = [amount for month, amount in sorted(used.items()) if month < business.month(0)]
    average = rounded(sum(past[-3:]) / len(past[-3:])) if past else Decimal(0)
    if today < business.month(0, 3):
        yield Charge(business.month(0, 3), "estimated", used.get(business.month(-1), Decimal(0)))
    within_term = [n for n in range(12) if business.month(n) < deal.until]
    coming = [max(average, used.get(business.month(n), average)) for n in range(12)]
    for n in range(12) if renews else within_term:
        yield Charge(business.month(n + 1, 3), "estimated", coming[n])
    if deal.is_commitment:
        yield Charge(deal.until, "estimated", value - sum(past) - sum(coming[: len(within_term)]))


def median_days(spans: Iterable[timedelta]) -> timedelta:
    return timedelta(math.ceil(median(span.days for span in spans)))


def payout_day(business: Business, collected: date) -> date:
    """Returns the first payday after a collection that has not had its payout."""
    after = max(collected, business.payouts[-1].day)
    paydays = (business.month(n, PAYDAY) for n in count())
    return max(next(day for day in paydays if day > after), business.today)


def arrears(business: Business, billed: list[Invoice]) -> timedelta:
    """Returns the age of the oldest invoice that fell due after the customer's last payment."""
    last = max((i.collected for i in billed if i.collected and i.amount > 0), default=date.min)
    ages = (business.today - i.due for i in billed if not i.collected and i.due > last)
    return max(ages, default=timedelta(0))


def forecast(business: Business, api: bool = True, feeds: bool = True) -> Amounts:
    """Returns amounts by flow, day, customer ID, currency and certainty."""
    today, flows = business.today, []
    paid = [i for i in business.invoices if i.collected and i.amount > 0]
    for deal in business.agreements:
        company = deal.company
        key = (company.accounts[0].number if feeds else deal.account.number, deal.currency)
        company_invoices = [i for i in paid if i.agreement.company is company]
        delay = median_days(i.collected - i.due for i in company_invoices)
        billed = [i for i in business.invoices if i.agreement.company is company]
        behind = arrears(business, billed)
        has_stopped = behind.days > 90
        if behind.days > 0 and not has_stopped:
            delay = max(delay, 2 * behind - delay)
        share = round(sum(i.payable for i in billed) / sum(i.amount for i in billed), 6)
        term = (api and deal.payment_term) or PAYMENT_TERM
        for charge in charges(business, deal, api, feeds):
            flows.append(("billing", charge.day, *key, charge.certainty, charge.amount))
            day = payout_day(business, charge.day + term + delay)
            certainty = "doubtful" if has_stopped else charge.certainty
            flows.append(("payout", day, *key, certainty, rounded(charge.amount * share)))
        for invoice in (i for i in billed if i.agreement is deal and not i.paid_out):
            day = payout_day(business, invoice.collected or max(invoice.due + delay, today))
            is_doubtful = not invoice.collected and (has_stopped or (today - invoice.due).days > 90)
            certainty = "doubtful" if is_doubtful else "contracted"
            flows.append(("payout", day, *key, certainty, invoice.payable))
    return total(e for e in flows if e[1] < business.month(13) and (feeds or e[0] == "billing"))


def is_overdue(invoice: Invoice, day: date) -> bool:
    return invoice.due < day < (invoice.collected or date.max)


def risks(business: Business) -> dict[str, str | None]:
    """Returns the reasons of each agreement that ends within 90 days."""
    warnings = {}
    for deal in business.agreements:
        if 0 < (deal.until - business.today).days <= 90:
            used = usage_by_month(business, deal)
            *before, last = (used.get(business.month(n), 0) for n in range(-6, 0))
            billed = (i for i in business.invoices if i.agreement.company is deal.company)
            signs = {
                "opted out": deal.opted_out,
                "falling usage": any(before) and last * 5 <= sum(before) * Decimal("0.8"),
                "overdue invoices": any(is_overdue(i, business.today) for i in billed),
            }
            warnings[deal.id] = ", ".join(sign for sign, holds in signs.items() if holds) or None
    return warnings


def offers(business: Business) -> Iterator[tuple[Any, ...]]:
    """Yields the ID, product, status and days to acceptance of each private offer."""
    for offer in filter(lambda offer: offer.company, business.offers):
        if offer.accepted:
            outcome = "accepted", (offer.accepted - offer.released).days
        else:
            left = (offer.expires - business.today).days
            outcome = "expired" if left < 0 else "expiring" if left <= 14 else "open", None
        yield offer.id, PRODUCTS[offer.product], *outcome


def retention(business: Business, by: str) -> Amounts:
    """Returns net, gross and customer retention by month and group. Only USD has a rate."""
    series: dict[tuple[Any, ...], Counter[int]] = defaultdict(Counter)
    for deal in business.agreements:
        used = {} if deal.is_commitment else usage_by_month(business, deal)
        for n in range(-36, 0):
            month = business.month(n)
            if amount := deal.mrr(business.reporting_day(month)) + used.get(month, 0):
                series[deal.company, by == "product" and PRODUCTS[deal.product]][n] += amount
    groups = defaultdict(list)
    for (company, product), paid in series.items():
        names = {"cohort": business.month(min(paid)), "country": company.country}
        for n in (n + 12 for n in paid if n + 12 < 0):
            pair = (paid[n - 12], paid[n], company.currency)
            groups[business.month(n), names.get(by, product)].append(pair)
    by_group = {}
    for key, pairs in groups.items():
        has_rates = all(currency == "USD" for *_, currency in pairs)
        priced = [(then, now) for then, now, _ in pairs if has_rates]
        base = sum(then for then, _ in priced)
        kept = sum(now for _, now in priced), sum(map(min, priced))
        staying = sum(now > 0 for _, now, _ in pairs) / len(pairs)
        by_group[key] = (*(float(amount / base) if base else None for amount in kept), staying)
    return by_group


def receivables(business: Business) -> Iterator[tuple[Any, ...]]:
    """Yields the month, invoice, days late, balance and uncollected part of each open invoice."""
    for month in map(business.month, range(-36, 1)):
        day = business.reporting_day(month)
        for i in business.invoices:
            if i.day <= day < (i.paid_out or date.max):
                uncollected = i.payable if day < (i.collected or date.max) else 0
                yield month, i.id, (day - i.due).days, i.payable, uncollected


def clusters(points: dict[str, list[int]], size: int) -> dict[str, list[float]]:
    """Returns each point's centre after Lloyd's algorithm, seeded with the farthest points."""

    def distance(name: str, centre: list[float]) -> float:
        return sum((a - b) ** 2 for a, b in zip(points[name], centre, strict=True))

    groups = dict.fromkeys(sorted(points), 0)
    for step in range(1, size + 11):
        centres = {}
        for group in sorted(set(groups.values())):
            members = [points[name] for name in groups if groups[name] == group]
            centres[group] = [sum(axis) / len(axis) for axis in zip(*members, strict=True)]
        nearest = {n: min((distance(n, c), g) for g, c in centres.items()) for n in groups}
        groups = {name: group for name, (_, group) in nearest.items()}
        if step < size:
            groups[max(nearest, key={n: d for n, (d, _) in nearest.items()}.get)] = step
    return {name: centres[group] for name, group in groups.items()}
