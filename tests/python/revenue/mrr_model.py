"""Computes the MRR bridge in plain Python, by the rules of docs/marts/revenue.md."""

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import date, timedelta
from fractions import Fraction
from typing import Any

from agreement_histories import Version, add_months

Rates = dict[str, dict[date, str]]
# The nonzero columns of a mart, with amounts in cents, by customer and month.
Bridge = dict[tuple[str, date], dict[str, int]]


@dataclass
class Contract:
    """An agreement with its stop day, and its MRR without the fee by first day."""

    latest: Version
    stop: date
    schedule: dict[date, int]

    def mrr(self, day: date) -> int:
        return self.schedule[max(d for d in self.schedule if d <= day)] + self.latest.fee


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
    before, monthly, term_end = None, 0, None
    for versions, successor in zip(chain, [*successors, None], strict=True):
        now = Contract(latest := versions[-1], stop_day(versions, successor), {})
        if before and before.stop == latest.start and before.latest.currency == latest.currency:
            counted = sum(cents for due, cents in before.latest.instalments if due >= latest.start)
        else:
            counted = monthly = 0
        for v in versions:
            if now.schedule and v.status != "ACTIVE":
                continue
            day = max(v.start, v.updated) if now.schedule else v.start
            remaining = monthly * length(day, term_end) + v.value - counted
            months = length(day, v.term_end)
            now.schedule[day] = monthly = max(half_up(remaining / months), 0) if months else 0
            counted, term_end = v.value, v.term_end
        yield (before := now)


def to_usd(rates: Rates, cents: int, currency: str, day: date) -> int | None:
    since = max((d for d in rates.get(currency, {}) if d <= day), default=None)
    return half_up(cents * Fraction(rates[currency][since])) if since else None


def customer_bridge(own: list[Contract], rates: Rates, today: date) -> Bridge:
    rows: defaultdict[date, Counter[str]] = defaultdict(Counter)
    month, paid = min(c.latest.start for c in own).replace(day=1), set()
    while month <= today:
        day, next_day = (min(add_months(month, n) - timedelta(1), today) for n in (1, 2))
        row, next_row, is_first = rows[month], rows[add_months(month, 1)], not paid
        for c in (c for c in own if c.latest.start <= day < c.stop):
            usd, later = (to_usd(rates, c.mrr(day), c.latest.currency, d) for d in (day, next_day))
            row["unpriced"] += usd is None and c.mrr(day) > 0
            if usd:
                paid.add(c.latest.chain)
                row.update(mrr_usd=usd, arr_usd=12 * usd)
                next_row.update(opening_usd=usd, fx_usd=later - usd)
                rows[add_months(month, 12)]["mrr_year_ago_usd"] += usd
            if c.latest.chain in paid:
                row["is_active"] = next_row["was_active"] = 1
        change = row["mrr_usd"] - row["opening_usd"] - row["fx_usd"]
        if not row["is_active"]:
            row["churn_usd"] = change
        elif not row["was_active"]:
            row["new_usd" if is_first else "reactivation_usd"] = change
        else:
            row["expansion_usd" if change > 0 else "contraction_usd"] = change
        month = add_months(month, 1)
    return {
        (own[0].latest.customer, month): {name: n for name, n in row.items() if n}
        for month, row in rows.items()
        if month <= today and any(row.values())
    }


def bridge(arrivals: list[Version], rates: Rates, today: date) -> Bridge:
    agreements = []
    for first, *others in grouped(arrivals, lambda v: v.agreement):
        kept = [first]
        for v in others:
            kept += [v] if v.updated > kept[-1].updated else []
        if kept[-1].status not in ("ROLLED_BACK", "SUPERSEDED") and first.resource == "SaaSProduct":
            agreements.append(kept)
    found = (c for chain in grouped(agreements, lambda a: a[0].chain) for c in contracts(chain))
    result: Bridge = {}
    for own in grouped(found, lambda c: c.latest.customer):
        result |= customer_bridge(own, rates, today)
    return result
