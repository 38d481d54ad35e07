"""Simulates a seller's business and writes the data feeds that AWS would deliver for it.

The expected figures are accumulated from the simulated deals, never from the rows of the feeds.
"""

import csv
import random
from collections import Counter, defaultdict
from dataclasses import dataclass
from datetime import date, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

Row = dict[str, Any]
Feeds = dict[str, list[Row]]
# Customer, product, reseller and currency.
Group = tuple[str, str, str | None, str]

SELLER = "acct-seller"
PRODUCTS = {"prod-1": "Gateway", "prod-2": "Archive, Cold"}
# The currency in which sales are paid out, and the percentage at which they are converted.
PAYOUT = {"USD": ("USD", 100), "EUR": ("EUR", 100), "GBP": ("USD", 127)}
TYPES = {
    "invoiced": "SELLER_REV_SHARE",
    "resale_cost": "SELLER_REV_SHARE",
    "listing_fees": "AWS_REV_SHARE",
    "seller_tax": "SELLER_TAX_SHARE",
    "aws_tax": "AWS_TAX_SHARE",
    "deducted_tax": "AWS_TAX_SHARE",
}
JURISDICTIONS = {"seller_tax": "Germany", "aws_tax": "Washington"}
# Abbreviations in the header of `rows`.
COLUMNS = {
    "id": "billing_event_id",
    "type": "transaction_type",
    "parent": "parent_billing_event_id",
    "payout": "disbursement_billing_event_id",
    "user": "end_user_account_id",
    "value": "estimated_agreement_value",
}


def stamp(day: date) -> str:
    return f"{day}T00:00:00Z"


def money(cents: int) -> Decimal:
    return Decimal(cents).scaleb(-2)


def rows(table: str, **common: Any) -> list[Row]:
    """Parses columns that are separated by spaces. A dot is an empty value."""
    header, *lines = (line.split() for line in table.strip().splitlines())
    header = [COLUMNS.get(name, name) for name in header]
    common = {"update_date": "2026-03-01T00:00:00Z"} | common
    return [
        common | {name: value for name, value in zip(header, line, strict=True) if value != "."}
        for line in lines
    ]


def write(root: Path, feeds: Feeds, until: date = date.max) -> None:
    """Writes what was delivered by a day. Files differ in the case and order of their columns."""
    for feed, rows in feeds.items():
        months = defaultdict(list)
        for row in sorted(rows, key=lambda row: row["update_date"]):
            if row["update_date"] <= stamp(until):
                months[row["update_date"][:7]].append(row)
        names = {name for row in rows for name in row}
        for month, delivered in months.items():
            folder = root / f"{feed}Feed_V1" / f"year={month[:4]}" / f"month={month[5:]}"
            folder.mkdir(parents=True, exist_ok=True)
            is_odd = int(month[5:]) % 2 == 1
            columns = sorted(names, reverse=is_odd)
            with (folder / "data.csv").open("w", newline="", encoding="utf-8") as file:
                out = csv.writer(file, quoting=csv.QUOTE_ALL if is_odd else csv.QUOTE_MINIMAL)
                out.writerow(name.upper() if is_odd else name for name in columns)
                out.writerows([row.get(name) for name in columns] for row in delivered)


@dataclass
class Balance:
    """The cents that an invoice has yet to bring."""

    currency: str
    age: str
    agreement: str
    due: date
    outstanding: int = 0
    uncollected: int = 0


@dataclass
class Payment:
    """Money that a buyer has paid and that AWS has yet to pay out."""

    day: date
    charge: Row
    cents: int
    group: Group
    invoice: Balance


class History:
    def __init__(self, seed: int, customers: int, today: date) -> None:
        self.random, self.today = random.Random(seed), today
        self.start = today - timedelta(330)
        self.feeds: Feeds = defaultdict(list)
        # The expected cents.
        self.totals: dict[Group, Counter[str]] = defaultdict(Counter)
        self.balances: list[Balance] = []
        self.tax: Counter[tuple[str, str]] = Counter()
        self.booked: Counter[str] = Counter()
        self.bank: dict[tuple[str, str], int] = {}
        self.breakdown: Counter[tuple[str, str]] = Counter()
        self.failed: set[str] = set()
        self.pending: list[Payment] = []
        self.serial = 0

        for product, title in PRODUCTS.items():
            self.revise("Product", {"product_id": product}, "title", title)
        self.revise("Account", {"account_id": "acct-partner"}, "tax_legal_name", "Partner AG")
        for number in range(customers):
            self.customer(number)
        for days in range(20, 325, 30):
            for currency in ("USD", "EUR"):
                self.pay_out(self.start + timedelta(days), currency)

    @property
    def by_age(self) -> Counter[tuple[str, str]]:
        cents: Counter[tuple[str, str]] = Counter()
        # What credit memos offset, oldest first, on each side of an agreement.
        sides: Counter[tuple[str, bool]] = Counter()
        for entry in self.balances:
            sides[entry.agreement, entry.uncollected < 0] += entry.uncollected
        for entry in sorted(self.balances, key=lambda balance: balance.due):
            other = entry.agreement, entry.uncollected > 0
            offset = min(abs(entry.uncollected), abs(sides[other]))
            offset *= -1 if entry.uncollected > 0 else 1
            sides[other] -= offset
            age = entry.age if entry.uncollected + offset else "collected"
            cents[entry.currency, age] += entry.outstanding + offset
        return cents

    def happens(self, percent: int) -> bool:
        return self.random.randrange(100) < percent

    def new_id(self, prefix: str) -> str:
        self.serial += 1
        return f"{prefix}{self.serial:06}"

    def deliver(self, feed: str, row: Row, day: date, late: int = 0) -> None:
        times = {"valid_from": stamp(day), "update_date": stamp(day + timedelta(late))}
        self.feeds[feed].append(row | times)

    def revise(self, feed: str, row: Row, column: str, value: Any) -> None:
        """Delivers a value among a superseded, a corrected and a retracted revision."""
        first, second, third = (self.start + timedelta(days) for days in (0, 5, 9))
        wrong = row | {column: "1"}
        self.deliver(feed, wrong, first, late=200)
        self.deliver(feed, wrong, second)
        self.deliver(feed, row | {column: value}, second, late=40)
        self.deliver(feed, wrong, third)
        self.deliver(feed, wrong | {"delete_date": stamp(third)}, third, late=60)

    def event(self, action: str, day: date, cents: int, row: Row) -> Row:
        row = row | {
            "billing_event_id": self.new_id("e"),
            "action": action,
            "action_date": stamp(day),
            "amount": money(cents),
            "recipient_account_id": SELLER,
        }
        if self.happens(10):
            self.deliver("BillingEvent", row | {"amount": money(cents * 3)}, day)
            self.deliver("BillingEvent", row, day - timedelta(1), late=45)
        else:
            self.deliver("BillingEvent", row, day)
        if self.happens(5):
            copy = row | {"billing_event_id": self.new_id("e")}
            self.deliver("BillingEvent", copy, day)
            self.deliver("BillingEvent", copy | {"delete_date": stamp(day)}, day, late=35)
        return row

    def customer(self, number: int) -> None:
        account, name = f"acct-{number}", f"Müller & Co. {number}"
        row = {"account_id": account, "aws_account_id": f"{number + 1:012}"}
        column = self.random.choice(["tax_legal_name", "tax_address_id", "mailing_address_id"])
        self.revise("Account", row, column, name if column == "tax_legal_name" else account)
        self.deliver("Address", {"address_id": account, "company_name": name}, self.start)
        for _ in range(self.random.randint(1, 2)):
            self.agreement(account, name)

    def agreement(self, account: str, name: str) -> None:
        product, currency = self.random.choice(list(PRODUCTS)), self.random.choice(list(PAYOUT))
        role = self.random.choice(["direct", "direct", "manufacturer", "reseller"])
        is_resold = role == "manufacturer"
        group = (name, PRODUCTS[product], "Partner AG" if is_resold else None, currency)
        start = self.start + timedelta(self.random.randrange(325))
        price, instalments = self.random.randrange(10_000, 9_000_000), self.random.randint(1, 3)
        row = {
            "agreement_id": self.new_id("agmt-"),
            "acceptor_account_id": account,
            "proposer_account_id": "acct-partner" if is_resold else SELLER,
            "status": "Active",
            "start_time": stamp(start),
            "end_time": stamp(start + timedelta(365)),
            "currency_code": currency,
        }
        self.revise("Agreement", row, "estimated_agreement_value", money(price * instalments))
        self.booked[currency] += 0 if is_resold else price * instalments
        shares = {"invoiced": price, "listing_fees": -price * 3 // 100}
        shares[self.random.choice(["seller_tax", "aws_tax"])] = price * 19 // 100
        if self.happens(30):
            shares["deducted_tax"] = -price // 200
        if role == "reseller":
            shares["resale_cost"] = -price * 7 // 10
        sale = {
            "agreement_id": row["agreement_id"],
            "product_id": product,
            "currency": currency,
            "from_account_id": "acct-partner" if is_resold else "acct-payer",
            "to_account_id": SELLER,
            "end_user_account_id": None if is_resold else account,
        }
        for nth in range(instalments):
            self.invoice(group, sale, start + timedelta(90 * nth), shares, "")
        if self.happens(30):
            refund = {line: -cents // 4 for line, cents in shares.items()}
            suffix = self.random.choice(["_REFUND", "_CREDIT"])
            self.invoice(group, sale, start + timedelta(50), refund, suffix)

    def invoice(
        self, group: Group, sale: Row, day: date, shares: dict[str, int], suffix: str
    ) -> None:
        if day > self.today:
            return
        due = day + timedelta(self.random.choice([30, 45]))
        overdue = (self.today - due).days
        age = ["not due", "1-30", "31-60", "61-90", "over 90"][min(max((overdue + 29) // 30, 0), 4)]
        sale = sale | {
            "invoice_id": self.new_id("0"),
            "invoice_date": stamp(day),
            "payment_due_date": stamp(due),
        }
        fate = self.random.choice(["whole", "whole", "parts", "parts", "unpaid", "forgiven"])
        totals, currency = self.totals[group], group[3]
        self.balances.append(balance := Balance(currency, age, sale["agreement_id"], due))
        for line, cents in shares.items():
            row = sale | {
                "transaction_type": TYPES[line] + suffix,
                "balance_impacting": int(line != "aws_tax"),
            }
            if line in ("listing_fees", "deducted_tax", "resale_cost"):
                row |= {"from_account_id": SELLER, "to_account_id": "acct-other"}
            if line in ("seller_tax", "aws_tax"):
                item = {key: sale[key] for key in ("invoice_id", "product_id")}
                item["tax_item_id"] = self.new_id("t")
                item["taxed_jurisdiction"] = JURISDICTIONS[line]
                self.revise("TaxItem", item, "tax_amount", money(cents))
                self.tax[JURISDICTIONS[line], currency] += cents
            charge = self.event("INVOICED", day, cents, row)
            totals["refunded" if suffix and line == "invoiced" else line] += cents
            if fate == "forgiven":
                self.event("FORGIVEN", min(due, self.today), -cents, self.child(charge))
                totals["forgiven" if line == "invoiced" else line] -= cents
                continue
            if line == "invoiced" and group[2]:
                self.booked[currency] += cents
            is_owed = line != "aws_tax"
            totals["payable"] += cents * is_owed
            totals["awaiting_buyer"] += cents * is_owed
            balance.outstanding += cents * is_owed
            balance.uncollected += cents * is_owed
            parts = {"whole": [cents], "parts": [cents // 3, cents - cents // 3], "unpaid": []}
            for nth, part in enumerate(parts[fate]):
                if (paid := day + timedelta(15 + 60 * nth)) <= self.today:
                    self.event("COLLECTED", paid, part, self.child(charge))
                    if is_owed:
                        totals.update(collected=part, awaiting_buyer=-part, awaiting_payout=part)
                        balance.uncollected -= part
                        self.pending.append(Payment(paid, charge, part, group, balance))

    def child(self, charge: Row) -> Row:
        """Returns an event that refers to a charge, with all or few of its columns."""
        kept = charge if self.happens(50) else ("transaction_type", "currency")
        link = {"parent_billing_event_id": charge["billing_event_id"]}
        return {name: charge[name] for name in kept} | link

    def pay_out(self, day: date, currency: str) -> None:
        def converted(payment: Payment) -> int:
            return payment.cents * PAYOUT[payment.group[3]][1] // 100

        def transfer(row: Row, sign: int) -> str:
            cents = total * self.random.choice([1, -1])
            event = self.event("DISBURSED", day, cents, row | {"currency": currency})
            for payment in due if sign else []:
                line = self.child(payment.charge) | {"balance_impacting": 0}
                line["disbursement_billing_event_id"] = event["billing_event_id"]
                if payment.group[3] != currency or self.happens(50):
                    line["disbursement_amount"] = money(sign * converted(payment))
                    line["disbursement_currency"] = currency
                self.event("DISBURSED", day, sign * payment.cents, line)
            return event["billing_event_id"]

        due = [p for p in self.pending if p.day <= day and PAYOUT[p.group[3]][0] == currency]
        if (total := sum(map(converted, due))) <= 0:
            return
        trace = self.new_id("00")
        payout = transfer({"transaction_type": "DISBURSEMENT", "bank_trace_id": trace}, -1)
        if self.happens(25):
            failure = {
                "transaction_type": "DISBURSEMENT_FAILURE",
                "parent_billing_event_id": payout,
            }
            transfer(failure, len(self.failed) % 2)
            self.failed.add(payout)
            return
        self.bank[trace, currency] = total
        for payment in due:
            self.pending.remove(payment)
            self.totals[payment.group].update(
                paid_out=payment.cents, awaiting_payout=-payment.cents
            )
            payment.invoice.outstanding -= payment.cents
            self.breakdown[payout, payment.charge["invoice_id"]] += converted(payment)
