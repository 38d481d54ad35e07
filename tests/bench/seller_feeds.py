"""Generates a seller's data: yearly agreements with monthly invoices, and usage on every day."""

import csv
import hashlib
import json
from collections import Counter
from collections.abc import Iterator
from datetime import date, timedelta
from itertools import pairwise
from pathlib import Path
from typing import Any, TextIO

Row = dict[str, Any]
# The feed, the day on which it delivers the row, and the row.
Delivery = tuple[str, date, Row]

COLUMNS = {
    "Account": "account_id aws_account_id mailing_address_id",
    "Address": "address_id company_name email_domain country_code",
    "Product": "product_id title",
    "Agreement": "agreement_id proposer_account_id acceptor_account_id offer_id start_time end_time"
    " acceptance_time intent status estimated_agreement_value currency_code",
    "BillingEvent": "billing_event_id action transaction_type amount currency balance_impacting"
    " from_account_id to_account_id end_user_account_id product_id agreement_id offer_id invoice_id"
    " parent_billing_event_id disbursement_billing_event_id invoice_date action_date"
    " payment_due_date usage_period_start_date usage_period_end_date bank_trace_id",
    "TaxItem": "tax_item_id invoice_id product_id tax_amount tax_currency",
    "DailyUsage": "usage_feed_id usage_date product_id agreement_id end_user_account_id"
    " dimension_key usage_quantity pricing_currency estimated_revenue_in_pricing_currency",
}


def add_months(day: date, months: int) -> date:
    year, month = divmod(day.year * 12 + day.month - 1 + months, 12)
    return date(year, month + 1, min(day.day, 28))


def stamp(day: date) -> str:
    return f"{day}T00:00:00Z"


def opaque(*parts: object) -> str:
    """Returns an ID that, like those of AWS, says nothing about the order of rows."""
    return hashlib.sha1(repr(parts).encode()).hexdigest()


def agreement(name: str, customer: int, start: date, price: int, today: date) -> Row:
    """Returns a year's agreement as the Marketplace connector delivers it."""
    end = add_months(start, 12)
    instalments = [{"day": str(add_months(start, n)), "amount": str(price)} for n in range(12)]
    return {
        "agreementId": name,
        "status": "ACTIVE" if end > today else "RENEWED",
        "acceptor": {"accountId": f"{customer:012}"},
        "acceptanceTime": stamp(start),
        "startTime": stamp(start),
        "endTime": stamp(end),
        "lastUpdateTime": stamp(start if end > today else end),
        "estimatedCharges": {"currencyCode": "USD", "agreementValue": str(12 * price)},
        "proposalSummary": {"offerId": f"offer-{name}", "resources": [{"id": "prod-1"}]},
        "termSummary": {"agreedEnd": stamp(end), "instalments": instalments},
    }


def opportunity(customer: int, today: date) -> Row:
    stages = ["Prospect", "Qualified", "Committed", "Launched", "Closed Lost"]
    account = {"CompanyName": f"Company {customer}", "AwsAccountId": f"{customer:012}"}
    return {
        "Id": f"O{customer:07}",
        "Catalog": "AWS",
        "CreatedDate": stamp(add_months(today, -1 - customer % 36)),
        "LastModifiedDate": stamp(today - timedelta(1)),
        "Customer": {"Account": account},
        "LifeCycle": {"Stage": stages[customer % 5], "ReviewStatus": "Approved"},
    }


def offer(name: str, customer: int, released: date, price: int) -> Row:
    """Returns a private offer that can be accepted for 30 days."""
    summary = {
        "ProductId": "prod-1",
        "State": "Released",
        "Targeting": ["BuyerAccounts"],
        "BuyerAccounts": [f"{customer:012}"],
        "ReleaseDate": stamp(released),
        "AvailabilityEndDate": stamp(released + timedelta(30)),
    }
    term = {"Type": "FixedUpfrontPricingTerm", "Price": str(price), "CurrencyCode": "USD"}
    return {
        "EntityId": name,
        "LastModifiedDate": stamp(released),
        "Summary": {"Name": f"Gateway for customer {customer}", "OfferSummary": summary},
        "DetailsDocument": {"Terms": [term]},
    }


def write_records(folder: Path, records: list[Row]) -> None:
    folder.mkdir(exist_ok=True)
    file = folder / f"{len(list(folder.iterdir()))}.ndjson"
    file.write_text("".join(json.dumps(record) + "\n" for record in records))


class Feeds:
    """Writes the feeds up to the day before yesterday, and keeps yesterday's rows back."""

    def __init__(self, folder: Path, customers: int, years: int, today: date) -> None:
        self.folder, self.today, self.years = folder, today, years
        self.agreements: list[Row] = []
        self.payouts: Counter[date] = Counter()
        self.rows = self.used = self.invoiced = 0
        self.held: list[Delivery] = []
        self.deliver(self.history(customers), today - timedelta(2))

    def deliver(self, deliveries: Iterator[Delivery], until: date) -> None:
        """Appends to the file of each month."""
        files: dict[tuple[str, int, int], TextIO] = {}
        for feed, day, row in deliveries:
            if day > until:
                if day < self.today:
                    self.held.append((feed, day, row))
                continue
            columns = COLUMNS[feed].split()
            if (key := (feed, day.year, day.month)) not in files:
                path = self.folder / f"{feed}Feed_V1/year={day:%Y}/month={day:%m}/data.csv"
                path.parent.mkdir(parents=True, exist_ok=True)
                files[key] = path.open("a", newline="")
                if not files[key].tell():
                    common = ["valid_from", "update_date", "recipient_account_id"]
                    csv.writer(files[key]).writerow(common + columns)
            csv.writer(files[key]).writerow(
                [stamp(day), stamp(day), "seller", *map(row.get, columns)]
            )
            self.rows += 1
            self.used += row.get("estimated_revenue_in_pricing_currency", 0)
            if (row.get("action"), row.get("transaction_type")) == ("INVOICED", "SELLER_REV_SHARE"):
                self.invoiced += row["amount"]
        for file in files.values():
            file.close()

    def deliver_yesterday(self) -> None:
        self.deliver(iter(self.held), self.today)

    def history(self, customers: int) -> Iterator[Delivery]:
        opened = add_months(self.today, -12 * self.years - 1)
        yield "Product", opened, {"product_id": "prod-1", "title": "Gateway"}
        for n in range(1, customers + 1):
            address = {"address_id": f"address{n}", "company_name": f"Company {opaque(n)[:10]}"}
            yield (
                "Address",
                opened,
                address | {"email_domain": f"c{n}.example", "country_code": "US"},
            )
            account = {"account_id": f"account{n}", "aws_account_id": f"{n:012}"}
            yield "Account", opened, account | {"mailing_address_id": f"address{n}"}
            first = add_months(self.today - timedelta(1 + n % 28), 1 - 12 * self.years)
            for year in range(self.years):
                yield from self.year(n, add_months(first, 12 * year), 100 * (2 + n % 59 + year))
        for day, amount in self.payouts.items():
            yield (
                "BillingEvent",
                day,
                {
                    "billing_event_id": f"payout-{day}",
                    "action": "DISBURSED",
                    "transaction_type": "DISBURSEMENT",
                    "amount": amount,
                    "currency": "USD",
                    "balance_impacting": 1,
                    "from_account_id": "aws",
                    "to_account_id": "seller",
                    "action_date": stamp(day),
                    "bank_trace_id": f"{day:%Y%m%d}",
                },
            )

    def year(self, customer: int, start: date, price: int) -> Iterator[Delivery]:
        name, buyer = f"agmt-{opaque(customer, start)[:25]}", f"account{customer}"
        self.agreements.append(agreement(name, customer, start, price, self.today))
        deal = {"agreement_id": name, "offer_id": f"offer-{name}", "product_id": "prod-1"}
        yield (
            "Agreement",
            start,
            deal
            | {
                "proposer_account_id": "seller",
                "acceptor_account_id": buyer,
                "acceptance_time": stamp(start),
                "start_time": stamp(start),
                "end_time": stamp(add_months(start, 12)),
                "intent": "NEW",
                "status": "ACTIVE",
                "estimated_agreement_value": 12 * price,
                "currency_code": "USD",
            },
        )
        deal["end_user_account_id"] = buyer
        for first, end in pairwise(add_months(start, n) for n in range(13)):
            yield from self.invoice(deal, first, end, price)
            for day in (first + timedelta(n) for n in range((end - first).days)):
                amount = 1 + (customer * 7 + day.toordinal()) % 40
                yield (
                    "DailyUsage",
                    day,
                    deal
                    | {
                        "usage_feed_id": opaque(name, day),
                        "usage_date": day,
                        "dimension_key": "calls",
                        "usage_quantity": amount,
                        "pricing_currency": "USD",
                        "estimated_revenue_in_pricing_currency": amount,
                    },
                )

    def invoice(self, deal: Row, day: date, end: date, price: int) -> Iterator[Delivery]:
        """Yields a sale with its tax and fee, and their collection and payout."""
        number, buyer = opaque(deal["agreement_id"], day, "invoice"), deal["end_user_account_id"]
        common = deal | {
            "invoice_id": number[:12],
            "currency": "USD",
            "invoice_date": stamp(day),
            "payment_due_date": stamp(day + timedelta(30)),
            "usage_period_start_date": stamp(day),
            "usage_period_end_date": f"{end - timedelta(1)}T23:59:59Z",
        }
        collected = day + timedelta(3 + int(number[:4], 16) % 48)
        paid = add_months(collected.replace(day=8), 1)
        tax = {"tax_item_id": number, "tax_amount": price // 10, "tax_currency": "USD"}
        yield "TaxItem", day, common | tax
        for kind, amount, payer, payee in [
            ("AWS_TAX_SHARE", price // 10, buyer, "aws"),
            ("SELLER_REV_SHARE", price, buyer, "seller"),
            ("AWS_REV_SHARE", -price * 3 // 100, "seller", "aws"),
        ]:
            charge = common | {
                "transaction_type": kind,
                "from_account_id": payer,
                "to_account_id": payee,
            }
            is_payable, parent = kind != "AWS_TAX_SHARE", opaque(number, kind, "INVOICED")
            events: list[tuple[str, date, Row]] = [
                ("INVOICED", day, {"balance_impacting": int(is_payable)})
            ]
            if is_payable:
                link = {"parent_billing_event_id": parent, "balance_impacting": 0}
                payout = {"amount": -amount, "disbursement_billing_event_id": f"payout-{paid}"}
                events += [("COLLECTED", collected, link), ("DISBURSED", paid, link | payout)]
                self.payouts[paid] += amount
            for action, on, more in events:
                event = {"billing_event_id": opaque(number, kind, action), "amount": amount}
                yield (
                    "BillingEvent",
                    on,
                    charge | event | {"action": action, "action_date": stamp(on)} | more,
                )
