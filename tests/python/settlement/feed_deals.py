"""Writes agreements, invoices and usage as the feeds and the Marketplace API deliver them."""

import json
from collections import defaultdict
from datetime import date, timedelta
from typing import Any

from feed_histories import Feeds, Row, stamp
from feed_seller import Seller


def month(number: int, day: int = 1) -> date:
    """Month 1 is January 2026."""
    year, index = divmod(2026 * 12 + number - 1, 12)
    return date(year, index + 1, day)


class Deals:
    """The agreements `name` and `name-2` belong to the company `name`."""

    def __init__(self) -> None:
        self.feeds: Feeds = defaultdict(list)
        self.api: Feeds = defaultdict(list)
        self.numbers: dict[str, str] = {}
        self.resold: set[str] = set()
        self.payouts: dict[date, Row] = {}
        self.account("partner", "partner.example", "GB555000111")
        self.add("Product", month(-20), product_id="p", title="Gateway")

    def add(self, feed: str, day: date, **row: Any) -> Row:
        row = {"valid_from": day, "update_date": day, "recipient_account_id": "seller"} | row
        self.feeds[feed].append({k: stamp(v) if isinstance(v, date) else v for k, v in row.items()})
        return row

    def account(self, name: str, domain: str = "", tax: str = "", country: str = "DE") -> str:
        name = name.partition("-")[0]
        if name not in self.numbers:
            self.numbers[name] = f"{len(self.numbers) + 1:012}"
            place = {"company_name": name, "email_domain": domain, "country_code": country}
            self.add("Address", month(-20), address_id=name, **place)
            ids = {"account_id": name, "aws_account_id": self.numbers[name]}
            self.add(
                "Account", month(-20), mailing_address_id=name, tax_registration_number=tax, **ids
            )
        return name

    def revise(
        self, name: str, start: int, end: int | None, value: object, on: int = 0, **more: Any
    ) -> None:
        row = {
            "agreement_id": name,
            "proposer_account_id": "partner" if name in self.resold else "seller",
            "acceptor_account_id": self.account(name),
            "offer_id": f"offer-{name}",
            "acceptance_time": month(start),
            "start_time": month(start),
            "end_time": end and month(end),
            "status": "ACTIVE",
            "estimated_agreement_value": value,
        }
        self.add("Agreement", month(on or start), **row | more)

    def resell(self, name: str, start: int, end: int | None, **more: Any) -> None:
        self.resold.add(name)
        self.revise(name, start, end, None, **more)

    def bill(
        self, name: str, start: int, end: int, amount: object, on: int = 0, **more: Any
    ) -> Row:
        number = str(len(self.feeds["BillingEvent"]))
        row = {
            "billing_event_id": number,
            "invoice_id": number,
            "action": "INVOICED",
            "transaction_type": "SELLER_REV_SHARE",
            "amount": amount,
            "agreement_id": name,
            "product_id": "p",
            "end_user_account_id": self.account(name),
            "invoice_date": month(on or start),
            "usage_period_start_date": month(start),
            "usage_period_end_date": month(end) - timedelta(1),
        }
        return self.add("BillingEvent", month(on or start), **row | more)

    def settle(self, charge: Row, collected: date, paid: date | None = None) -> None:
        """Adds the collection of a row that `bill` returned, and its line in a payout."""
        key, amount = charge["billing_event_id"], charge["amount"]
        dates = ("valid_from", "update_date")
        child = {name: value for name, value in charge.items() if name not in dates}
        child["parent_billing_event_id"] = key
        collection = {"billing_event_id": f"c{key}", "action": "COLLECTED"}
        self.add("BillingEvent", collected, **child | collection, action_date=collected)
        if not paid:
            return
        payout = {"billing_event_id": f"p{paid}", "action": "DISBURSED", "action_date": paid}
        if paid not in self.payouts:
            self.add("BillingEvent", paid, transaction_type="DISBURSEMENT", amount=0, **payout)
            self.payouts[paid] = self.feeds["BillingEvent"][-1]
        self.payouts[paid]["amount"] += amount
        line = payout | {"billing_event_id": f"d{key}", "amount": -amount}
        self.add("BillingEvent", paid, **child | line, disbursement_billing_event_id=f"p{paid}")

    def use(self, name: str, on: int, amount: object, **more: Any) -> None:
        row = {
            "usage_feed_id": len(self.feeds["DailyUsage"]),
            "usage_date": month(on, 5),
            "agreement_id": name,
            "product_id": "p",
            "end_user_account_id": self.account(name),
            "usage_quantity": 1,
            "estimated_revenue_in_pricing_currency": amount,
        }
        self.add("DailyUsage", month(on, 6), **row | more)

    def describe(
        self, name: str, start: int, end: int, value: int, on: int = 0, **more: Any
    ) -> None:
        record = {
            "agreementId": name,
            "status": "ACTIVE",
            "acceptor": {"accountId": self.numbers[self.account(name)]},
            "acceptanceTime": month(start),
            "startTime": month(start),
            "endTime": month(end),
            "lastUpdateTime": month(on or start),
            "estimatedCharges": {"agreementValue": str(value), "currencyCode": "USD"},
            "proposalSummary": {"resources": [{"id": "p"}]},
            "termSummary": {"agreedEnd": month(end)},
        }
        self.api["marketplace_agreement"].append(record | more)

    def deliver(self, seller: Seller) -> None:
        """Writes and reads everything. A later call appends what was added since."""
        is_new = not (root := seller.dir / "feeds").exists()
        root.mkdir(parents=True, exist_ok=True)
        for stream, records in self.api.items():
            (root / stream).mkdir(exist_ok=True)
            lines = (json.dumps(record, default=stamp) + "\n" for record in records)
            (root / stream / "1.ndjson").write_text("".join(lines))
        if is_new:
            seller.connect("feeds", url=str(root))
        seller.ingest(self.feeds)
