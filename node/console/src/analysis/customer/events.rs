//! What happened to customers, in sentences. Each kind of event is one query of the built-in marts.

use std::collections::BTreeSet;

use chrono::NaiveDate;

use super::invoice;
use crate::analysis::look::Look;
use crate::analysis::opportunity;
use crate::analysis::result::passport::HIDDEN;
use crate::analysis::result::{MAX_ROWS, ResultSet, select};
use crate::web::{Context, Markup, Result, fmt, url};

/// A query with the columns `customer_id`, `day`, `subject`, `verb`, `amount`,
/// `unit` and `reference`, and those of its link.
pub(super) struct Source {
    pub kind: &'static str,
    tables: &'static [&'static str],
    sql: &'static str,
}

macro_rules! source {
    ($kind:expr, $file:literal, $tables:expr) => {
        Source { kind: $kind, tables: &$tables, sql: include_str!($file) }
    };
}

pub(super) const INVOICE: &str = "Invoice";
pub(super) const OPPORTUNITY: &str = "Opportunity";
pub(super) const CONTRACTS: Source =
    source!("Contract", "contracts.sql", ["gold.contract_details", "gold.contract_spans"]);
pub(super) static SOURCES: [Source; 6] = [
    source!("Payout", "payouts.sql", ["gold.payout_invoices"]),
    source!(INVOICE, "invoices.sql", ["gold.contract_details", "gold.contract_invoices"]),
    source!("Usage", "usage.sql", ["gold.contract_mart"]),
    source!("MRR", "mrr.sql", ["gold.contract_mart"]),
    CONTRACTS,
    source!(
        OPPORTUNITY,
        "opportunities.sql",
        ["gold.customer_links", "silver.partner_central_opportunity"]
    ),
];

pub(super) struct Event {
    pub kind: &'static str,
    pub day: Option<NaiveDate>,
    /// Such as "Gateway was cancelled".
    pub text: String,
    pub amount: String,
    pub reference: String,
    pub href: String,
    /// The invoice that a payout is for, or empty.
    pub invoice: String,
    /// The badge of an open invoice.
    pub status: Markup,
}

impl Event {
    pub fn new(kind: &'static str, result: &ResultSet, row: &[Option<String>]) -> Self {
        let text = |column: &str| result.get(row, column).unwrap_or_default();
        let is_hidden = |column: &str| result.passport.is_masked(column);
        let amount = match result.get(row, "amount") {
            Some(amount) => {
                format!("{} {}", Look::new("", None).or("number").show(amount), text("unit"))
            }
            None if is_hidden("amount") => HIDDEN.to_owned(),
            None => String::new(),
        };
        let href = match result.get(row, "seller") {
            Some(seller) => url(
                "/close/payout",
                &[("seller", seller), ("id", text("reference")), ("currency", text("unit"))],
            ),
            None if kind == INVOICE => invoice::address(text("reference")),
            None if kind == OPPORTUNITY => opportunity::address(text("reference")),
            None => String::new(),
        };
        let sentence = format!("{} {}", text("subject"), text("verb"));
        Self {
            kind,
            day: text("day").parse().ok(),
            text: sentence,
            amount,
            reference: text("reference").to_owned(),
            href,
            invoice: text("invoice_id").to_owned(),
            status: Markup::default(),
        }
    }

    pub fn date(&self) -> String {
        self.day.map_or_else(|| "No date".to_owned(), |day| day.format("%-d %B %Y").to_string())
    }

    pub fn badge(&self) -> Markup {
        fmt::badge(if self.kind == CONTRACTS.kind { "info" } else { "" }, self.kind)
    }
}

impl Source {
    pub fn is_among(&self, readable: &BTreeSet<String>) -> bool {
        self.tables.iter().all(|table| readable.contains(*table))
    }

    /// Reads the newest events that satisfy a condition.
    pub async fn read(&self, cx: &Context, condition: &str) -> Result<ResultSet> {
        let sql = format!(
            "SELECT * FROM (\n{}) AS events WHERE {condition} ORDER BY day DESC, reference, verb, amount",
            self.sql
        );
        select(cx, &sql, MAX_ROWS).await
    }
}
