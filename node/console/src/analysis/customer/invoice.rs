//! One invoice or credit memo of any channel, with its payments and its lines in the journal.
//!
//! Each part of the page is one query, and is left out unless the reader may read its table. A
//! *correction* is a credit memo or a write-off that names the invoice.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use chrono::NaiveDate;
use lakewright_proto::quote::literal;

use super::directory::href;
use super::open_invoices;
use super::parts::Parts;
use super::queries::{any_of, readable};
use crate::analysis::look::{DASH, HIDDEN, Look};
use crate::analysis::result::grid::grain_link;
use crate::analysis::result::{MAX_ROWS, ResultSet, Row, select};
use crate::analysis::{Link, page};
use crate::web::{Context, Error, Markup, Response, Result, fmt, url};

pub(crate) const TABLE: &str = "gold.contract_invoices";
const CONTRACTS: &str = "gold.contract_details";
const EVENTS: &str = "gold.invoice_events";
const JOURNAL: &str = "gold.journal";
const PAYOUTS: &str = "gold.payout_invoices";
/// The tables that state an invoice's terms, and the SQL for the invoice that it corrects, its due
/// date and its service period, whose end is exclusive.
const TERMS: [(&str, [&str; 4]); 3] = [
    ("gold.direct_invoices", ["corrects", "due_date", "service_start", "service_end"]),
    ("gold.feed_postings", ["corrects", "NULL::date", "service_start", "service_end"]),
    ("gold.billing_ledger", ["NULL::text", "due_date", "NULL::date", "NULL::date"]),
];
/// The totals at the top, each with the kind of event that it adds up.
const TOTALS: [(&str, &str); 5] = [
    ("Tax", "tax"),
    ("Fees", "fee"),
    ("Credits", CORRECTION),
    ("Paid", "payment"),
    ("Paid out by AWS", "payout"),
];
const CORRECTION: &str = "correction";

struct Fact {
    label: &'static str,
    /// Those without an address are plain text.
    values: Vec<Link>,
}

/// A row of the history or of the journal.
struct Line {
    day: String,
    text: String,
    amounts: Vec<String>,
    link: Link,
}

#[derive(Default, Template)]
#[template(path = "analysis/invoice.html")]
struct Invoice {
    title: String,
    status: Markup,
    totals: Vec<(&'static str, String)>,
    facts: Vec<Fact>,
    history: Vec<Line>,
    journal: Vec<Line>,
    parts: Parts,
}

/// Reads the parts of one page.
struct Reader<'a> {
    cx: &'a Context,
    id: &'a str,
    tables: BTreeSet<String>,
    page: Invoice,
}

/// Returns the address of an invoice's page.
pub(crate) fn address(id: &str) -> String {
    url("/invoice", &[("id", id)])
}

fn plain(text: &str) -> Link {
    Link { text: text.to_owned(), href: String::new() }
}

fn invoice_link(id: &str) -> Link {
    Link { text: id.to_owned(), href: address(id) }
}

fn date(text: &str) -> String {
    let day = text.parse::<NaiveDate>();
    day.map_or_else(|_| text.to_owned(), |day| day.format("%-d %b %Y").to_string())
}

fn money(amount: &str, currency: &str) -> String {
    format!("{} {currency}", Look::new("", None).or("#,##0.00").show(amount)).trim_end().to_owned()
}

/// Returns a value, or what stands for its absence.
fn shown(result: &ResultSet, row: &Row, column: &str, show: impl Fn(&str) -> String) -> String {
    let absent = if result.passport.is_masked(column) { HIDDEN } else { DASH };
    result.get(row, column).map_or_else(|| absent.to_owned(), show)
}

fn amount_of(result: &ResultSet, row: &Row, column: &str) -> String {
    let currency = result.get(row, "currency").unwrap_or_default();
    shown(result, row, column, |amount| money(amount, currency))
}

fn distinct<'a>(result: &'a ResultSet, column: &str) -> BTreeSet<&'a str> {
    result.rows.iter().filter_map(|row| result.get(row, column)).collect()
}

pub(crate) async fn show(cx: Context) -> Result<Response> {
    cx.flight()?;
    let id = cx.param("id");
    let tables = readable(&cx).await?;
    let mut reader = Reader { cx: &cx, id, tables, page: Invoice::default() };
    Box::pin(reader.add_heading()).await?;
    let corrections = Box::pin(reader.add_terms()).await?;
    let documents = any_of("invoice_id", corrections.iter().map(String::as_str).chain([id]));
    Box::pin(reader.add_history(&documents)).await?;
    Box::pin(reader.add_journal(&documents)).await?;
    Box::pin(reader.add_status()).await?;
    let body = reader.page;
    if body.totals.is_empty() && body.journal.is_empty() && body.parts.notes.is_empty() {
        return Err(Error::not_found("there is no such invoice among those that you may see"));
    }
    cx.render(page("customers", &body.title).parent("Customers", "/customers"), &body)
}

impl Reader<'_> {
    /// Runs a query of a table, unless the reader may not read that.
    async fn read(&mut self, part: &str, table: &str, sql: &str) -> Result<Option<ResultSet>> {
        if !self.tables.contains(table) {
            return Ok(None);
        }
        let result = self.page.parts.admit(part, select(self.cx, sql, MAX_ROWS).await)?;
        if result.as_ref().is_some_and(|result| result.is_truncated) {
            self.page.parts.notes.push(format!("{part}: only the first rows are shown."));
        }
        Ok(result)
    }

    fn add_fact(&mut self, label: &'static str, values: impl IntoIterator<Item = Link>) {
        let values = Vec::from_iter(values);
        self.page.facts.extend((!values.is_empty()).then_some(Fact { label, values }));
    }

    /// Adds the amount, the customer and the contracts.
    async fn add_heading(&mut self) -> Result<()> {
        self.page.title = format!("Invoice {}", self.id);
        let sql = format!(
            "SELECT agreement_id, day, channel, currency, \
                    sum(amount) OVER (PARTITION BY currency) AS amount \
             FROM {TABLE} WHERE invoice_id = {}",
            literal(self.id)
        );
        let invoice = self.read("The invoice", TABLE, &sql).await?;
        let Some(invoice) = invoice.filter(|invoice| !invoice.rows.is_empty()) else {
            return Ok(());
        };
        if distinct(&invoice, "amount").iter().any(|amount| amount.starts_with('-')) {
            self.page.title = format!("Credit {}", self.id);
        }
        let amounts = invoice.rows.iter().map(|row| amount_of(&invoice, row, "amount"));
        let amounts = Vec::from_iter(BTreeSet::from_iter(amounts)).join(" + ");
        self.page.totals.push(("Amount before tax", amounts));
        let agreements = distinct(&invoice, "agreement_id");
        let sql = format!(
            "SELECT DISTINCT customer_id, customer_name, product, reseller FROM {CONTRACTS} \
             WHERE {} ORDER BY 2, 1",
            any_of("agreement_id", agreements.iter().copied().chain([""]))
        );
        if let Some(contracts) = self.read("The customer", CONTRACTS, &sql).await? {
            let customer = |row: &Row| Link {
                text: shown(&contracts, row, "customer_name", str::to_owned),
                href: contracts.get(row, "customer_id").map(href).unwrap_or_default(),
            };
            let mut customers = Vec::from_iter(contracts.rows.iter().map(customer));
            customers.dedup_by(|a, b| a.href == b.href);
            self.add_fact("Customer", customers);
            self.add_fact("Reseller", distinct(&contracts, "reseller").into_iter().map(plain));
            self.add_fact("Product", distinct(&contracts, "product").into_iter().map(plain));
        }
        // An invoice without a contract is its own.
        let contracts = agreements.into_iter().filter(|id| !id.starts_with("invoice:"));
        self.add_fact("Contract", contracts.map(plain));
        let channel = |name: &str| match name {
            "aws" => plain("AWS Marketplace"),
            other => plain(&fmt::label(other)),
        };
        self.add_fact("Channel", distinct(&invoice, "channel").into_iter().map(channel));
        let days = distinct(&invoice, "day").into_iter();
        self.add_fact("Issued", days.map(|day| plain(&date(day))));
        Ok(())
    }

    /// Adds the due date and the service period. Returns the IDs of the corrections.
    async fn add_terms(&mut self) -> Result<BTreeSet<String>> {
        let id = literal(self.id);
        let mut corrections = BTreeSet::new();
        let mut corrected = BTreeSet::new();
        let mut due_dates = BTreeSet::new();
        let mut periods = BTreeSet::new();
        for (table, [corrects, due, start, end]) in TERMS {
            let sql = format!(
                "SELECT DISTINCT invoice_id, {corrects} AS corrected, {due} AS due, \
                        {start} AS first_day, {end} - 1 AS last_day \
                 FROM {table} WHERE invoice_id = {id} OR {corrects} = {id}"
            );
            let Some(terms) = self.read("The terms", table, &sql).await? else { continue };
            for row in terms.rows {
                let Ok([document, corrects, due, first, last]) = <[_; 5]>::try_from(row) else {
                    continue;
                };
                if document.as_deref() != Some(self.id) {
                    corrections.extend(document);
                    continue;
                }
                corrected.extend(corrects.filter(|other| other != self.id));
                due_dates.extend(due);
                periods.extend(first.zip(last));
            }
        }
        self.add_fact("Due", due_dates.iter().map(|day| plain(&date(day))));
        let period = |(first, last): (String, String)| {
            plain(&format!("{} to {}", date(&first), date(&last)))
        };
        self.add_fact("Service period", periods.into_iter().map(period));
        self.add_fact("Corrects", corrected.iter().map(|id| invoice_link(id)));
        self.add_fact("Corrected by", corrections.iter().map(|id| invoice_link(id)));
        Ok(corrections)
    }

    /// Adds what was charged, credited and paid, and its totals. `documents` is a SQL condition.
    async fn add_history(&mut self, documents: &str) -> Result<()> {
        let sql = format!(
            "SELECT *, sum(amount) OVER (PARTITION BY kind, currency) AS total FROM (\
               SELECT day, entry, invoice_id, currency, sum(amount) AS amount, \
                 CASE WHEN source_table = 'direct_payment' THEN source_id END AS payment_id, \
                 CASE WHEN invoice_id <> {} AND entry IN ('credit', 'write_off') THEN '{CORRECTION}' \
                      WHEN entry = 'collection' THEN 'payment' ELSE entry END AS kind \
               FROM {EVENTS} WHERE {documents} GROUP BY 1, 2, 3, 4, 6) AS events \
             ORDER BY day, entry <> 'invoice', entry = 'payout', invoice_id, payment_id, entry DESC",
            literal(self.id)
        );
        let Some(events) = self.read("The history", EVENTS, &sql).await? else { return Ok(()) };
        for (label, kind) in TOTALS {
            let rows = events.rows.iter().filter(|row| events.get(row, "kind") == Some(kind));
            let totals = BTreeSet::from_iter(rows.map(|row| amount_of(&events, row, "total")));
            if !totals.is_empty() {
                self.page.totals.push((label, Vec::from_iter(totals).join(" + ")));
            }
        }
        let sql = format!(
            "SELECT DISTINCT day, payout_id, seller, currency FROM {PAYOUTS} WHERE {documents}"
        );
        let mut payouts = BTreeMap::new();
        for row in self.read("The payouts", PAYOUTS, &sql).await?.into_iter().flat_map(|r| r.rows) {
            let [day, id, seller, currency] =
                [0, 1, 2, 3].map(|at: usize| row[at].as_deref().unwrap_or_default());
            let href =
                url("/close/payout", &[("seller", seller), ("id", id), ("currency", currency)]);
            payouts.insert(day.to_owned(), (id.to_owned(), href));
        }
        for row in &events.rows {
            let [day, entry, document, payment] = ["day", "entry", "invoice_id", "payment_id"]
                .map(|column| events.get(row, column).unwrap_or_default());
            let link = match payouts.get(day).filter(|_| entry == "payout") {
                Some((id, href)) => Link { text: id.clone(), href: href.clone() },
                None if document != self.id => invoice_link(document),
                None => plain(payment),
            };
            let text = match entry {
                "collection" => "Collected by AWS, after its fees".to_owned(),
                "charge" => "Other charge".to_owned(),
                other => fmt::label(other),
            };
            let amounts = vec![amount_of(&events, row, "amount")];
            self.page.history.push(Line { day: date(day), text, amounts, link });
        }
        Ok(())
    }

    /// Adds the lines of the journal, each of which leads to its source records.
    async fn add_journal(&mut self, documents: &str) -> Result<()> {
        let sql = format!(
            "SELECT day, entry, account, account_number, is_correction, currency, amount_local, \
                    CASE WHEN amount_usd >= 0 THEN amount_usd END AS debit, \
                    CASE WHEN amount_usd < 0 THEN -amount_usd END AS credit, source_table, line_id \
             FROM {JOURNAL} WHERE {documents} ORDER BY day, entry <> 'invoice', line_id"
        );
        let Some(lines) = self.read("The journal", JOURNAL, &sql).await? else { return Ok(()) };
        for row in &lines.rows {
            let [day, entry, account, number, is_correction, source] =
                ["day", "entry", "account", "account_number", "is_correction", "source_table"]
                    .map(|column| lines.get(row, column).unwrap_or_default());
            let name = fmt::label(&account.replace("aws_", "AWS_"));
            let mut text = format!("{}: {name}", fmt::label(entry));
            text.extend((number != account).then(|| format!(" ({number})")));
            text.extend((is_correction == "true").then_some(", correcting a closed month"));
            let usd = |column: &str| match lines.get(row, column) {
                None if !lines.passport.is_masked(column) => String::new(),
                _ => shown(&lines, row, column, |amount| money(amount, "")),
            };
            let trace = url("/explain", &[("table", JOURNAL), ("column", "amount_usd")]);
            let href = grain_link(&lines, row, trace, &["line_id".to_owned()]);
            let href = href.filter(|_| lines.passport.can_trace()).unwrap_or_default();
            self.page.journal.push(Line {
                day: date(day),
                text,
                amounts: vec![usd("debit"), usd("credit"), amount_of(&lines, row, "amount_local")],
                link: Link { text: fmt::label(source), href },
            });
        }
        Ok(())
    }

    /// Says whether the invoice is still open.
    async fn add_status(&mut self) -> Result<()> {
        if self.tables.contains(open_invoices::TABLE) {
            let open = open_invoices::read(self.cx, &any_of("invoice_id", [self.id])).await;
            let Some(open) = self.page.parts.admit("The status", open)? else { return Ok(()) };
            self.page.status = open_invoices::statuses(&open).remove(self.id).unwrap_or_default();
            let outstanding = |row: &Row| ("Outstanding", amount_of(&open, row, "outstanding"));
            self.page.totals.extend(open.rows.first().map(outstanding));
        }
        Ok(())
    }
}
