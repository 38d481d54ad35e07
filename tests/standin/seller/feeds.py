"""The data feeds that AWS has delivered for the business, and the seller's own metering log."""

import csv
import io
import json
from collections import defaultdict
from datetime import date, timedelta
from decimal import Decimal
from typing import Any

from .business import (
    PRODUCTS,
    SELLER_ACCOUNT,
    UNIT_PRICE,
    Account,
    Agreement,
    Business,
    Invoice,
    Offer,
    Payout,
    Usage,
)

Row = dict[str, Any]
SELLER, AWS = "acct-seller", "acct-aws"
DIMENSION = "requests"


def stamp(day: date) -> str:
    return f"{day}T00:00:00Z"


def last_second(end: date) -> str:
    return f"{end - timedelta(1)}T23:59:59Z"


def feed_id(account: Account) -> str:
    return f"acct-{int(account.number):x}"


def license_arn(agreement: Agreement) -> str:
    return f"arn:aws:license-manager::{SELLER_ACCOUNT}:license:l-{agreement.id[5:]}"


def files(business: Business) -> dict[str, str]:
    """Returns the CSV files by their paths."""
    by_path = {}
    for feed, rows in Feeds(business).rows.items():
        columns = list({name: None for row in rows for name in row})
        # The current month has a file even if nothing has happened in it.
        months: dict[date, list[Row]] = {business.month(0): []}
        for row in sorted(rows, key=lambda row: row["update_date"]):
            months.setdefault(row["update_date"].replace(day=1), []).append(row)
        for month, delivered in months.items():
            writer = csv.writer(text := io.StringIO())
            writer.writerow(columns)
            for row in delivered:
                values = map(row.get, columns)
                writer.writerow(stamp(v) if isinstance(v, date) else v for v in values)
            by_path[f"{feed}Feed_V1/year={month:%Y}/month={month:%m}/data.csv"] = text.getvalue()
    return by_path


def metering_log(business: Business) -> str:
    """Returns the results of BatchMeterUsage, one per line."""
    results = (
        {
            "MeteringRecordId": f"meter-{use.agreement.id}-{use.day}",
            "Status": "Success",
            "UsageRecord": {
                "CustomerAWSAccountId": use.agreement.account.number,
                "LicenseArn": license_arn(use.agreement),
                "Dimension": DIMENSION,
                "Quantity": use.metered,
                "Timestamp": f"{use.day}T23:00:00Z",
            },
        }
        for use in business.usage
    )
    return "".join(json.dumps(result) + "\n" for result in results)


class Feeds:
    def __init__(self, business: Business) -> None:
        self.today = business.today
        self.rows: dict[str, list[Row]] = defaultdict(list)
        self.charges: dict[Invoice, list[Row]] = defaultdict(list)
        self.catalog(business.founded)
        for company in business.companies:
            for account in company.accounts:
                self.account(account, company.country, business.founded)
        for offer in business.offers:
            self.offer(offer)
        for agreement in business.agreements:
            self.agreement(agreement)
            if not agreement.reseller:
                self.terms(agreement)
        for use in business.usage:
            self.usage(use)
        for invoice in business.invoices:
            self.invoice(invoice)
        for payout in business.payouts:
            self.payout(payout)

    def add(self, feed: str, day: date, **row: Any) -> None:
        history = {"valid_from": day, "insert_date": day, "update_date": day, "delete_date": None}
        self.rows[feed].append(history | row | {"catalog": "AWSMarketplace"})

    def catalog(self, day: date) -> None:
        self.add("Account", day, account_id=SELLER, aws_account_id=SELLER_ACCOUNT)
        for product, title in PRODUCTS.items():
            row = {"product_id": product, "product_code": f"code-{product}"}
            row["manufacturer_account_id"] = SELLER
            self.add("Product", day, title=f"{title} (preview)", **row)
            self.add("Product", day + timedelta(20), title=title, **row)
            self.add(
                "LegacyIdMapping",
                day,
                mapping_type="PRODUCT",
                legacy_id=product[5:],
                new_id=product,
            )

    def account(self, account: Account, country: str, day: date) -> None:
        address = f"address-{feed_id(account)}"
        self.add(
            "Address",
            day,
            address_id=address,
            aws_account_id=account.number,
            company_name=account.name,
            email_domain=account.domain,
            country_code=country,
            city=None,
        )
        self.add(
            "Account",
            day,
            account_id=feed_id(account),
            aws_account_id=account.number,
            encrypted_account_id=f"buyer{int(account.number):x}",
            mailing_address_id=address,
            tax_address_id=account.tax_number and address,
            tax_registration_number=account.tax_number,
            tax_legal_name=account.tax_number and account.name,
        )

    def offer(self, offer: Offer) -> None:
        day, key = offer.released, {"offer_id": offer.id, "offer_revision": 1}
        name, expires = offer.name, offer.expires or date(9999, 1, 1)
        self.add("Offer", day, name=name, expiration_date=expires, seller_account_id=SELLER, **key)
        self.add("OfferProduct", day, product_id=offer.product, **key)
        if offer.account:
            self.add(
                "OfferTarget",
                day,
                offer_target_id=f"target-{offer.id}",
                target_type="BuyerAccounts",
                polarity="PositiveTargeting",
                value=offer.account.number,
                **key,
            )

    def agreement(self, deal: Agreement) -> None:
        def revise(day: date, value: Decimal, **changes: Any) -> None:
            # A manufacturer does not see the reseller's price.
            changes["estimated_agreement_value"] = None if deal.reseller else value
            self.add("Agreement", day, **row | changes)

        intents = {"RENEWED": "RENEW", "REPLACED": "REPLACE"}
        row = {
            "agreement_id": deal.id,
            "proposer_account_id": feed_id(deal.reseller.accounts[0]) if deal.reseller else SELLER,
            "acceptor_account_id": feed_id(deal.account),
            "recipient_account_id": SELLER,
            "offer_id": deal.offer.id,
            "acceptance_time": deal.accepted,
            "start_time": deal.start,
            "end_time": deal.end and last_second(deal.end),
            "intent": intents[deal.previous.outcome] if deal.previous else "NEW",
            "preceding_agreement_id": deal.previous and deal.previous.id,
            "status": "ACTIVE",
            "currency_code": deal.currency,
        }
        revise(deal.accepted, deal.versions[0].value)
        for version in deal.versions[1:]:
            revise(version.day, version.value, intent="AMEND")
        if undone := deal.rolled_back:
            revise(undone.day, undone.value, intent="AMEND", status="ROLLED_BACK")
        if deal.until <= self.today:
            end = last_second(deal.until)
            revise(deal.until, deal.versions[-1].value, status=deal.outcome, end_time=end)

    def terms(self, deal: Agreement) -> None:
        def term(kind: str, day: date, **configuration: bool) -> None:
            self.add(
                "AgreementTerm",
                day,
                # AWS's example of this feed has another time format.
                valid_from=f"{day} 00:00:00.0",
                agreement_id=deal.id,
                term_id=f"term-{deal.id}-{kind}",
                term_type=kind,
                term_configuration=json.dumps(configuration) if configuration else None,
            )

        if deal.end:
            term(
                "CommitmentTerm" if deal.is_commitment else "FixedUpfrontPricingTerm", deal.accepted
            )
            term("RenewalTerm", deal.accepted, enableAutoRenew=True)
        if deal.has_schedule:
            term("PaymentScheduleTerm", deal.accepted)
        if deal.is_metered:
            term("UsageBasedPricingTerm", deal.accepted)
        if deal.opted_out:
            term("RenewalTerm", self.today - timedelta(9), enableAutoRenew=False)

    def usage(self, use: Usage) -> None:
        deal = use.agreement
        self.add(
            "DailyUsage",
            use.day + timedelta(1),
            usage_feed_id=f"usage-{deal.id}-{use.day}",
            usage_date=str(use.day),
            product_id=deal.product,
            agreement_id=deal.id,
            offer_id=deal.offer.id,
            end_user_account_id=feed_id(deal.account),
            payer_account_id=feed_id(deal.account),
            recipient_account_id=SELLER,
            dimension_key=DIMENSION,
            usage_unit="units",
            usage_quantity=use.quantity,
            usage_rate_per_unit_in_pricing_currency=UNIT_PRICE,
            estimated_revenue_in_pricing_currency=use.amount,
            pricing_currency=deal.currency,
        )

    def event(self, name: str, action: str, day: date, row: Row) -> Row:
        row = row | {"billing_event_id": name, "action": action, "action_date": day}
        self.add("BillingEvent", day, recipient_account_id=SELLER, **row)
        return row

    def invoice(self, invoice: Invoice) -> None:
        deal = invoice.agreement
        variant = "RESALE" if deal.reseller else "PURCHASE"
        sale = {
            "amount": invoice.amount,
            "currency": deal.currency,
            "balance_impacting": 1,
            "from_account_id": feed_id((deal.reseller or deal.company).accounts[0]),
            "to_account_id": SELLER,
            "end_user_account_id": feed_id(deal.account),
            "product_id": deal.product,
            "agreement_id": deal.id,
            "offer_id": deal.offer.id,
            "invoice_id": invoice.id,
            "buyer_invoice_id": invoice.id,
            "buyer_transaction_reference_id": f"ref-{invoice.id}",
            "invoice_date": invoice.day,
            "payment_due_date": invoice.due,
            "usage_period_start_date": invoice.period[0],
            "usage_period_end_date": last_second(invoice.period[1]),
            "broker_id": "AWS_INC" if deal.currency == "USD" else "AWS_EUROPE",
            "invoice_variant": variant,
            "charge_variant": variant,
            "charge_side": "SELLING",
        }
        fee = sale | {"amount": invoice.fee, "from_account_id": SELLER, "to_account_id": AWS}
        fee |= {"charge_variant": "LISTING_FEE", "charge_side": "BUYING"}
        if sale["broker_id"] == "AWS_EUROPE":
            fee |= {"invoice_id": f"EU{invoice.id}", "invoice_variant": "LISTING_FEE"}
            fee["payment_due_date"] = None
        shares = {"SELLER_REV_SHARE": sale, "AWS_REV_SHARE": fee}
        if invoice.tax:
            shares["SELLER_TAX_SHARE"] = sale | {"amount": invoice.tax}
            self.add(
                "TaxItem",
                invoice.day,
                tax_item_id=f"tax-{invoice.id}",
                invoice_id=invoice.id,
                product_id=deal.product,
                tax_liable_party="Seller",
                taxed_jurisdiction=deal.company.country,
                tax_amount=invoice.tax,
                tax_currency=deal.currency,
            )
        for nth, (share, row) in enumerate(shares.items()):
            name = f"event-{invoice.id}-{nth}"
            row["transaction_type"] = f"{share}_REFUND" if invoice.kind == "refund" else share
            child = self.event(name, "INVOICED", invoice.day, row)
            child |= {"parent_billing_event_id": name, "balance_impacting": 0}
            self.charges[invoice].append(child)
            if invoice.collected:
                self.event(f"{name}-collected", "COLLECTED", invoice.collected, child)

    def payout(self, payout: Payout) -> None:
        row = {
            "transaction_type": "DISBURSEMENT",
            "amount": -payout.amount,
            "currency": payout.currency,
            "bank_trace_id": f"0210{payout.day:%y%m%d}{payout.currency}",
        }
        self.event(payout.id, "DISBURSED", payout.day, row)
        charges = (charge for invoice in payout.invoices for charge in self.charges[invoice])
        for nth, charge in enumerate(charges):
            line = {"amount": -charge["amount"], "disbursement_billing_event_id": payout.id}
            self.event(f"{payout.id}-{nth}", "DISBURSED", payout.day, charge | line)
        if payout.failed:
            row |= {"transaction_type": "DISBURSEMENT_FAILURE", "amount": payout.amount}
            row["parent_billing_event_id"] = payout.id
            self.event(f"{payout.id}-failure", "DISBURSED", payout.day + timedelta(2), row)
