"""Generates histories of Marketplace agreements.

`agreement_histories.py COUNT FILE` writes COUNT agreements as the connector would deliver them.
"""

import calendar
import itertools
import json
import random
import sys
from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any


@dataclass(frozen=True)
class Version:
    """One version of an agreement. Ends are exclusive, and amounts are in cents."""

    customer: str
    chain: str
    agreement: str
    start: date
    term_end: date | None
    value: int
    updated: date
    status: str = "ACTIVE"
    early_end: date | None = None
    currency: str = "USD"
    fee: int = 0
    instalments: tuple[tuple[date, int], ...] = ()
    resource: str = "SaaSProduct"
    offer: str = "offer-1"
    product: str = "prod-1"
    accepted: date | None = None


def add_months(day: date, count: int) -> date:
    year, month = day.year + (day.month + count - 1) // 12, (day.month + count - 1) % 12 + 1
    return date(year, month, min(day.day, calendar.monthrange(year, month)[1]))


def money(cents: int) -> str:
    return str(Decimal(cents).scaleb(-2))


def midnight(day: date) -> datetime:
    return datetime.combine(day, time(), UTC)


def last_instant(end: date | None) -> datetime | None:
    return midnight(end) - timedelta(milliseconds=1) if end else None


def description(v: Version) -> dict[str, Any]:
    """Returns the response of DescribeAgreement, with the update time."""
    end = last_instant(v.early_end or v.term_end)
    return {
        "agreementId": v.agreement,
        "initialAgreementId": v.chain,
        "acceptor": {"accountId": v.customer},
        "status": v.status,
        "acceptanceTime": midnight(v.accepted or v.start),
        "startTime": midnight(v.start),
        "lastUpdateTime": midnight(v.updated),
        "estimatedCharges": {"currencyCode": v.currency, "agreementValue": money(v.value)},
        "proposalSummary": {
            "offerId": v.offer,
            "resources": [{"id": v.product, "type": v.resource}],
        },
    } | ({"endTime": end} if end else {})


def terms(v: Version) -> list[dict[str, Any]]:
    """Returns the response of GetAgreementTerms."""
    schedule = [{"chargeDate": midnight(d), "chargeAmount": money(c)} for d, c in v.instalments]
    candidates = [
        (v.term_end, {"validityTerm": {"agreementEndDate": last_instant(v.term_end)}}),
        (v.fee, {"recurringPaymentTerm": {"billingPeriod": "Monthly", "price": money(v.fee)}}),
        (schedule, {"paymentScheduleTerm": {"schedule": schedule}}),
    ]
    return [term for applies, term in candidates if applies]


def record(v: Version) -> dict[str, Any]:
    """Returns the record that the connector delivers."""
    summary = {
        "agreedEnd": last_instant(v.term_end),
        "monthlyFee": money(v.fee) if v.fee else None,
        "instalments": [{"day": d, "amount": money(c)} for d, c in v.instalments] or None,
    }
    return description(v) | {"termSummary": summary}


def line(value: dict[str, Any]) -> str:
    return json.dumps(value, default=lambda at: at.isoformat()) + "\n"


def sign(rng: random.Random, v: Version, price: int) -> Version:
    """Gives an agreement random terms at about `price` per month."""
    if rng.random() < 0.1:
        return replace(v, fee=rng.choice([0, price]))
    months = rng.choice([1, 3, 6, 12, 12, 12, 24, 36])
    end = add_months(v.start, months) + timedelta(rng.choice([0, 0, 0, 1, 11]))
    value = price * months * rng.choice([0, 80, 100, 100, 100, 110, 125, 150]) // 100
    days = [add_months(v.start, n) for n in range(0, months, 3)] if rng.random() < 0.3 else []
    instalments = tuple((day, value // len(days)) for day in days)
    resource = "ProfessionalServicesProduct" if rng.random() < 0.03 else v.resource
    return replace(v, term_end=end, value=value, instalments=instalments, resource=resource)


def chain(rng: random.Random, customer: str, name: str, today: date) -> Iterator[list[Version]]:
    """Yields the versions of each agreement in a chain."""
    start, price = today - timedelta(rng.randrange(1095)), rng.randrange(5_000, 500_000)
    [currency] = rng.choices(["USD", "EUR", "JPY"], [80, 18, 2])
    product = rng.choice(["prod-1", "prod-2"])
    for number in itertools.count():
        v = Version(customer, f"{name}-0", f"{name}-{number}", start, None, 0, start)
        v = replace(v, product=product, accepted=start - timedelta(rng.choice([0, 0, 40])))
        versions = [v := sign(rng, replace(v, currency=currency), price)]
        end = v.term_end or start + timedelta(720)
        amended, stopped = sorted(rng.sample(range(1, (end - start).days), 2))
        if v.term_end and rng.random() < 0.25:
            end = add_months(end, rng.choice([0, 0, 2]))
            value = v.value * rng.choice([70, 100, 120, 140]) // 100
            v = replace(v, updated=start + timedelta(amended), value=value, term_end=end)
            versions.append(v)
        outcomes = {"REPLACED": 15, "CANCELLED": 5, "TERMINATED": 3, "ARCHIVED": 1}
        outcomes |= {"RENEWED": 55, "EXPIRED": 20, "ROLLED_BACK": 1} if v.term_end else {}
        [status] = rng.choices(list(outcomes), list(outcomes.values()))
        end = end if status in ("RENEWED", "EXPIRED") else start + timedelta(stopped)
        versions.append(replace(v, updated=end, status=status, early_end=rng.choice([end, None])))
        yield [v for v in versions if v.updated <= today]
        start = end + timedelta(rng.choice([0, 0, 0, 0, 20, 45]))
        if start > today or rng.random() > (0.97 if status in ("RENEWED", "REPLACED") else 0.5):
            return
        currency = "USD" if rng.random() < 0.1 else currency


def generate(count: int, today: date, seed: int = 1) -> list[Version]:
    """Returns the versions of `count` agreements from the last three years, oldest first."""
    rng = random.Random(seed)
    agreements = (
        versions
        for customer in itertools.count(1)
        for number in range(rng.choice([1, 1, 1, 2]))
        for versions in chain(rng, f"{customer:012}", f"agmt-{customer:021}-{number}", today)
    )
    versions = itertools.chain.from_iterable(itertools.islice(agreements, count))
    return sorted(versions, key=lambda v: v.updated)


if __name__ == "__main__":
    with Path(sys.argv[2]).open("w") as file:
        history = generate(int(sys.argv[1]), datetime.now(UTC).date())
        file.writelines(line(record(v)) for v in history)
