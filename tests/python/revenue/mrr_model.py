"""Computes the MRR bridge and bookings in plain Python, by the rules of docs/marts."""

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import date, timedelta
from fractions import Fraction
from itertools import pairwise
from typing import Any

from agreement_histories import Version, add_months

Rates = dict[str, dict[date, str]]
# The nonzero columns of a mart, with amounts in cents, by customer and month. An amount that
# lacks a rate is None.
Bridge = dict[tuple[str, date], dict[str, int | None]]
# MRR without a rate, by product and currency.
Unconverted = Counter[tuple[str, str]]


@dataclass
class Contract:
    """An agreement with its stop day, and its MRR and ARR without the fee by first day."""

    latest: Version
    stop: date
    schedule: dict[date, list[int]]

    def mrr(self, day: date) -> int:
        return self.schedule[max(d for d in self.schedule if d <= day)][0] + self.latest.fee

    def arr(self, day: date) -> int:
        return self.schedule[max(d for d in self.schedule if d <= day)][1] + 12 * self.latest.fee

    def paid_period(self) -> tuple[date, date] | None:
        days = [day for day in self.schedule if day < self.stop]
        paid = [(a, b) for a, b in pairwise([*days, self.stop]) if self.mrr(a)]
        return (paid[0][0], paid[-1][1]) if paid else None


def grouped(items: Iterable[Any], key: Callable[[Any], str]) -> Iterable[list[Any]]:
    groups = defaultdict(list)
    for item in items:
        groups[key(item)].append(item)
    return groups.values()


def half_up(amount: Fraction) -> int:
    return math.floor(amount + Fraction(1, 2))


def length(start: date, end: date | None) -> Fraction:
    if end is None or end <= start:
        return Fraction(0)
    whole = max(n for n in range((end - start).days // 28 + 1) if add_months(start, n) <= end)
    return Fraction(30 * whole + (end - add_months(start, whole)).days, 30)


def priced_end(v: Version) -> date | None:
    if v.term_end is None:
        return None
    days, eve = (v.term_end - v.start).days, v.term_end - timedelta(1)
    if eve in [add_months(v.start, n) for n in range(1, 99)]:
        return eve
    return v.term_end if days % 365 else add_months(v.start, days // 365 * 12)


def stop_day(versions: list[Version], successor: date | None) -> date:
    v = versions[-1]
    ends = [v.early_end, v.term_end, successor, date.max]
    if v.status in ("CANCELLED", "TERMINATED", "ARCHIVED", "REPLACED"):
        ends += [other.updated for other in versions if other.status == v.status]
    stop = min(end for end in ends if end)
    return (successor or stop + timedelta(31)) if v.status in ("RENEWED", "REPLACED") else stop


def contracts(chain: list[list[Version]]) -> Iterator[Contract]:
    chain = sorted(chain, key=lambda versions: versions[-1].start)
    successors = [versions[-1].start for versions in chain[1:]]
    before, rates, term_end = None, [0, 0], None
    ends: dict[date | None, date | None] = {}
    for versions, successor in zip(chain, [*successors, None], strict=True):
        now = Contract(latest := versions[-1], stop_day(versions, successor), {})
        if before and before.stop == latest.start and before.latest.currency == latest.currency:
            counted = sum(cents for due, cents in before.latest.instalments if due >= latest.start)
        else:
            counted, rates = 0, [0, 0]
        for v in versions:
            if now.schedule and v.status != "ACTIVE":
                continue
            day = max(v.start, v.updated) if now.schedule else v.start
            end = ends.setdefault(v.term_end, priced_end(v))
            months = length(day, end) or length(day, v.term_end)
            left = length(day, ends[term_end]) if term_end and term_end > day else 0
            if not now.schedule or (counted, term_end) != (v.value, v.term_end):
                totals = [
                    rate * left + (v.value - counted) * n
                    for rate, n in zip(rates, (1, 12), strict=True)
                ]
                rates = [max(half_up(total / months), 0) if months else 0 for total in totals]
                now.schedule[day] = rates
            counted, term_end = v.value, v.term_end
        yield (before := now)


def to_usd(rates: Rates, cents: int, currency: str, day: date) -> int | None:
    since = max((d for d in rates.get(currency, {}) if d <= day), default=None)
    return half_up(cents * Fraction(rates[currency][since])) if since else None


def apply_grace(own: list[Contract], grace: int) -> None:
    paid = [(c, *period) for c in own if (period := c.paid_period())]
    starts = {(c.latest.chain, start) for c, start, _ in paid}
    stops = {(c.latest.chain, stop) for c, _, stop in paid}
    for c, start, stop in paid:
        renewals = [
            begins
            for other, begins, ends in paid
            if other.latest.product == c.latest.product
            and (other.latest.chain, begins) not in stops
            and begins > start
            and ends > stop
            and abs((begins - stop).days) <= grace
        ]
        if renewals and stop == c.stop and (c.latest.chain, stop) not in starts:
            c.stop = max(stop, min(renewals))


def unknown_movements(kind: str, change: int, before: Unconverted, now: Unconverted) -> set[str]:
    """Returns the movements that depend on a missing rate. `change` is that of the other MRR."""
    rises = bool(now - before)
    falls = bool(before - now)
    if not rises and not falls:
        return set()
    if kind not in ("expansion_usd", "contraction_usd"):
        return {kind}
    directions = {"expansion_usd": rises or change > 0, "contraction_usd": falls or change < 0}
    return {name for name, is_possible in directions.items() if is_possible}


def customer_bridge(own: list[Contract], rates: Rates, today: date) -> Bridge:
    rows: defaultdict[date, Counter[str]] = defaultdict(Counter)
    month, had_mrr = min(c.latest.start for c in own).replace(day=1), False
    balances: Counter[str] = Counter()
    unconverted: Unconverted = Counter()
    unknown: defaultdict[date, set[str]] = defaultdict(set)
    while month <= today:
        day, next_day = (min(add_months(month, n) - timedelta(1), today) for n in (1, 2))
        row, next_row = rows[month], rows[add_months(month, 1)]
        held_before, balances = balances, Counter()
        unconverted_before = unconverted
        unconverted = Counter()
        for c in (c for c in own if c.latest.start <= day < c.stop and c.mrr(day)):
            usd, later = (to_usd(rates, c.mrr(day), c.latest.currency, d) for d in (day, next_day))
            row.update(unpriced=int(usd is None), unpriced_mrr=int(usd is None))
            row["is_active"] = next_row["was_active"] = 1
            balances[c.latest.product] += later if usd else 0
            if usd is None:
                unconverted[c.latest.product, c.latest.currency] += c.mrr(day)
                unknown[month] |= {"mrr_usd", "arr_usd"}
                unknown[add_months(month, 1)] |= {"opening_usd", "fx_usd"}
                unknown[add_months(month, 12)].add("mrr_year_ago_usd")
            elif usd:
                row.update(mrr_usd=usd, arr_usd=to_usd(rates, c.arr(day), c.latest.currency, day))
                next_row.update(opening_usd=usd, fx_usd=later - usd)
                rows[add_months(month, 12)]["mrr_year_ago_usd"] += usd
        row["product_churn_usd"] = -sum(
            n for product, n in held_before.items() if product not in balances
        )
        change = row["mrr_usd"] - row["opening_usd"] - row["fx_usd"]
        if not had_mrr:
            kind = "new_usd"
        elif not row["is_active"]:
            kind = "churn_usd"
        elif not row["was_active"]:
            kind = "reactivation_usd"
        else:
            kind = "expansion_usd" if change > 0 else "contraction_usd"
        row[kind] = change
        unknown[month] |= unknown_movements(kind, change, unconverted_before, unconverted)
        if any(product not in balances for product, _ in unconverted_before):
            unknown[month].add("product_churn_usd")
        had_mrr |= row["mrr_usd"] > 0 or bool(unconverted)
        month = add_months(month, 1)
    figures = {
        month: {name: n for name, n in rows[month].items() if n} | dict.fromkeys(unknown[month])
        for month in rows.keys() | unknown.keys()
        if month <= today
    }
    return {(own[0].latest.customer, month): row for month, row in figures.items() if row}


def bridge(arrivals: list[Version], rates: Rates, today: date, grace: int = 30) -> Bridge:
    agreements = []
    for first, *others in grouped(arrivals, lambda v: v.agreement):
        kept = [v for _, v in sorted({v.updated: v for v in (first, *others)}.items())]
        if kept[-1].status not in ("ROLLED_BACK", "SUPERSEDED") and first.resource == "SaaSProduct":
            agreements.append(kept)
    all_contracts = (
        c for chain in grouped(agreements, lambda a: a[0].chain) for c in contracts(chain)
    )
    result: Bridge = {}
    for customer_contracts in grouped(all_contracts, lambda c: c.latest.customer):
        apply_grace(customer_contracts, grace)
        result |= customer_bridge(customer_contracts, rates, today)
    return result


def commitments(history: list[Version]) -> dict[str, int]:
    """Returns the cents that the buyer owes in all under each agreement, if any."""
    latest = [v for *_, v in grouped(history, lambda v: v.agreement) if v.status != "ROLLED_BACK"]
    owed = {}
    for chain in grouped(latest, lambda v: v.chain + v.resource):
        for v, following in pairwise([*sorted(chain, key=lambda v: v.start), None]):
            owed[v.agreement] = v.value
            stop = following.start if following and v.status == "REPLACED" else v.updated
            is_early = v.status not in ("ACTIVE", "RENEWED", "EXPIRED")
            if is_early and any(cents and due >= stop for due, cents in v.instalments):
                billed = sum(cents for due, cents in v.instalments if due < stop)
                unscheduled = max(v.value - sum(cents for _, cents in v.instalments), 0)
                owed[v.agreement] = min(v.value, billed + unscheduled)
    return {agreement: cents for agreement, cents in owed.items() if cents}
