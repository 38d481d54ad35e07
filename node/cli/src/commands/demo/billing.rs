//! Simulates how AWS bills the sample agreements and pays the seller, as seller data feeds.

use std::collections::BTreeMap;
use std::ops::Range;

use chrono::{Datelike as _, Months, TimeDelta};
use serde_json::{Value, json};

use super::streams::{
    BILLING, FEED_ACCOUNTS, FEED_ADDRESSES, FEED_AGREEMENTS, Files, METERING, TAX_ITEMS, Time,
    USAGE,
};

const SELLER: &str = "123456789012";
const RESELLER: &str = "444455556666";

/// An agreement that is invoiced when it starts.
pub(super) struct Sale {
    /// Decides which of the less common events occur.
    pub number: u32,
    pub agreement: String,
    /// The agreement that it renews.
    pub previous: Option<String>,
    pub buyer: String,
    pub product: String,
    pub offer: String,
    pub start: Time,
    pub end: Time,
    pub cents: i64,
    pub is_resold: bool,
}

pub(super) struct Billing {
    now: Time,
    files: Files,
    invoices: u32,
    /// The payout lines of collected events and their cents, by the day of their payout.
    collected: BTreeMap<Time, Vec<(Value, i64)>>,
}

fn dollars(cents: i64) -> String {
    format!("{}{}.{:02}", if cents < 0 { "-" } else { "" }, cents.abs() / 100, cents.abs() % 100)
}

/// The feeds identify accounts by IDs of their own.
fn feed_id(account: &str) -> String {
    format!("acct-{account}")
}

pub(super) fn month_of(time: Time) -> Time {
    time.date_naive().and_time(chrono::NaiveTime::MIN).and_utc()
        - TimeDelta::days(i64::from(time.day0()))
}

impl Billing {
    pub fn new(now: Time) -> Self {
        let mut billing =
            Self { now, files: Files::default(), invoices: 0, collected: BTreeMap::new() };
        billing.account(RESELLER, "Trellis Cloud Partners", "US", now);
        billing
    }

    pub fn account(&mut self, account: &str, name: &str, country: &str, since: Time) {
        let address =
            json!({ "address_id": account, "country_code": country, "valid_from": since });
        self.files.write(FEED_ADDRESSES, &address);
        let record = json!({
            "account_id": feed_id(account),
            "aws_account_id": account,
            "tax_legal_name": name,
            "tax_address_id": account,
            "valid_from": since,
        });
        self.files.write(FEED_ACCOUNTS, &record);
    }

    pub fn sell(&mut self, sale: &Sale, status: &str) {
        let mut agreement = json!({
            "agreement_id": sale.agreement,
            "proposer_account_id": feed_id(if sale.is_resold { RESELLER } else { SELLER }),
            "acceptor_account_id": feed_id(&sale.buyer),
            "offer_id": sale.offer,
            "status": "ACTIVE",
            "preceding_agreement_id": sale.previous,
            "acceptance_time": sale.start,
            "start_time": sale.start,
            "end_time": sale.end,
            "estimated_agreement_value": dollars(sale.cents),
            "currency_code": "USD",
            "valid_from": sale.start,
        });
        self.files.write(FEED_AGREEMENTS, &agreement);
        if sale.end <= self.now {
            agreement["status"] = json!(status);
            agreement["valid_from"] = json!(sale.end);
            self.files.write(FEED_AGREEMENTS, &agreement);
        }
        self.invoice(sale, sale.start, sale.start..sale.end, sale.cents);
        if sale.number.is_multiple_of(13) {
            self.invoice(
                sale,
                sale.start + TimeDelta::days(70),
                sale.start..sale.end,
                -sale.cents / 10,
            );
        }
        if sale.number.is_multiple_of(5) && !sale.is_resold {
            self.meter(sale);
        }
    }

    /// Writes usage beyond the contract, which is invoiced in the following month.
    fn meter(&mut self, sale: &Sale) {
        let mut day = sale.start + TimeDelta::days(10);
        while day < sale.end.min(self.now) {
            let units = sale.cents / 20_000 * i64::from(8 + (sale.number + day.month()) % 7);
            let usage = json!({
                "usage_feed_id": format!("{}-{}", sale.agreement, day.date_naive()),
                "usage_date": day.date_naive(),
                "agreement_id": sale.agreement,
                "product_id": sale.product,
                "dimension_key": "processed_gb",
                "usage_quantity": units,
                "estimated_revenue_in_pricing_currency": dollars(units * 25),
                "pricing_currency": "USD",
                "valid_from": day,
                "update_date": day,
            });
            self.files.write(USAGE, &usage);
            let unbilled = if day.month() == 1 + sale.number % 12 { units / 10 } else { 0 };
            let metered = json!({
                "MeteringRecordId": usage["usage_feed_id"],
                "Status": "Success",
                "UsageRecord": {
                    "CustomerAWSAccountId": sale.buyer,
                    "Dimension": usage["dimension_key"],
                    "Quantity": units + unbilled,
                    "Timestamp": day,
                },
            });
            self.files.write(METERING, &metered);
            let month = month_of(day);
            day = day + Months::new(1);
            self.invoice(sale, month_of(day), month..month_of(day), units * 25);
        }
    }

    /// Writes an invoice, or a refund if `cents` is negative, and its collection.
    fn invoice(&mut self, sale: &Sale, at: Time, period: Range<Time>, cents: i64) {
        if at > self.now {
            return;
        }
        self.invoices += 1;
        let invoice = (700_000_000 + self.invoices).to_string();
        let delay = if self.invoices.is_multiple_of(9) { 170 } else { 10 + self.invoices % 45 };
        let paid = at + TimeDelta::days(i64::from(delay));
        let mut shares = vec![("SELLER_REV_SHARE", cents), ("AWS_REV_SHARE", -cents * 3 / 100)];
        if sale.number.is_multiple_of(4) {
            shares.push(("SELLER_TAX_SHARE", cents * 8 / 100));
            let item = json!({
                "tax_item_id": format!("tax-{invoice}"),
                "invoice_id": invoice,
                "product_id": sale.product,
                "tax_amount": dollars(cents * 8 / 100),
                "tax_currency": "USD",
                "valid_from": at,
            });
            self.files.write(TAX_ITEMS, &item);
        }
        for (nth, (share, amount)) in shares.into_iter().enumerate() {
            let kind = format!("{share}{}", if cents < 0 { "_REFUND" } else { "" });
            let id = format!("{invoice}-{nth}");
            let charge = json!({
                "transaction_type": kind,
                "balance_impacting": true,
                "agreement_id": sale.agreement,
                "product_id": sale.product,
                "invoice_id": invoice,
                "invoice_date": at,
                "usage_period_start_date": period.start,
                "usage_period_end_date": period.end - TimeDelta::seconds(1),
                "payment_due_date": at + TimeDelta::days(30),
            });
            self.event(&id, "INVOICED", at, amount, charge);
            if paid <= self.now {
                let link = json!({ "transaction_type": kind, "parent_billing_event_id": id });
                self.event(&format!("{id}-c"), "COLLECTED", paid, amount, link.clone());
                let payday = month_of(paid) + Months::new(1) + TimeDelta::days(6);
                self.collected.entry(payday).or_default().push((link, amount));
            }
        }
    }

    fn event(&mut self, id: &str, action: &str, at: Time, cents: i64, mut record: Value) {
        record["billing_event_id"] = json!(id);
        record["action"] = json!(action);
        record["amount"] = json!(dollars(cents));
        record["currency"] = json!("USD");
        record["recipient_account_id"] = json!(feed_id(SELLER));
        record["action_date"] = json!(at);
        record["valid_from"] = json!(at);
        self.files.write(BILLING, &record);
    }

    /// Writes the monthly payouts. One fails, and the next includes its lines.
    pub fn finish(mut self) -> Files {
        let collected = std::mem::take(&mut self.collected);
        let mut lines = Vec::<(Value, i64)>::new();
        let failure = month_of(self.now) - Months::new(3);
        for (day, new) in collected.range(..=self.now) {
            lines.extend(new.iter().cloned());
            let total: i64 = lines.iter().map(|(_, cents)| cents).sum();
            let id = format!("payout-{}", day.date_naive());
            let trace = day.format("0210%Y%m%d").to_string();
            let payout = json!({ "transaction_type": "DISBURSEMENT", "bank_trace_id": trace });
            self.event(&id, "DISBURSED", *day, total, payout);
            for (nth, (mut line, cents)) in lines.iter().cloned().enumerate() {
                line["disbursement_billing_event_id"] = json!(id);
                self.event(&format!("{id}-{nth}"), "DISBURSED", *day, -cents, line);
            }
            if month_of(*day) == failure {
                let kind = "DISBURSEMENT_FAILURE";
                let link = json!({ "transaction_type": kind, "parent_billing_event_id": id });
                self.event(&format!("{id}-failure"), "DISBURSED", *day, -total, link);
            } else {
                lines.clear();
            }
        }
        self.files
    }
}
