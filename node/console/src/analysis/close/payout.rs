//! One payout with its invoices, each amount of which leads to its source records.

use askama::Template;
use lakewright_proto::quote::literal;

use crate::analysis::customer::invoice;
use crate::analysis::look::Look;
use crate::analysis::page;
use crate::analysis::result::grid::{Grid, grain_link};
use crate::analysis::result::{MAX_ROWS, ResultSet, Row, in_place, select};
use crate::web::{Context, Error, Response, Result, url};

const MONEY: &str = "#,##0.00";
/// The last columns of the query for the invoices, which serve only the links.
const GRAIN: [&str; 7] =
    ["seller", "payout_id", "invoice_id", "agreement_id", "product_id", "account_id", "currency"];

#[derive(Template)]
#[template(path = "analysis/close/payout.html")]
struct Payout {
    title: String,
    /// The tone and the text of a notice.
    verdict: (&'static str, String),
    facts: Vec<(&'static str, String)>,
    sql: String,
    invoices: Option<(Grid, ResultSet)>,
    error: String,
}

async fn invoices(cx: &Context, sql: &str) -> Result<(Grid, ResultSet)> {
    let mut result = select(cx, sql, MAX_ROWS).await?;
    let fields = result.schema.fields().clone();
    let mut looks = Vec::new();
    for (at, field) in fields.iter().enumerate().take(fields.len().saturating_sub(GRAIN.len())) {
        if !result.passport.is_masked(field.name()) {
            for row in &mut result.rows {
                row[at].get_or_insert_default();
            }
        }
        let look = Look::new(field.name(), None);
        looks.push(if field.data_type().is_numeric() { look.or(MONEY) } else { look });
    }
    let link = |row: &Row, column: &str| {
        if column == "invoice" {
            return result.get(row, column).map(invoice::address);
        }
        let column = if column == "customer" { "amount" } else { column };
        let href = url("/explain", &[("table", "gold.payout_invoices"), ("column", column)]);
        grain_link(&result, row, href, &GRAIN.map(str::to_owned))
    };
    let mut grid = Grid::new(&result, GRAIN.len(), None, &link);
    grid.apply(&looks);
    Ok((grid, result))
}

/// Compares a payout with its invoices.
pub(super) async fn show(cx: Context) -> Result<Response> {
    let [seller, id, currency] = ["seller", "id", "currency"].map(|name| literal(cx.param(name)));
    let chosen = format!("seller = {seller} AND payout_id = {id} AND currency = {currency}");
    let sql =
        format!("SELECT *, abs(difference) < 0.01 AS agrees FROM gold.payouts WHERE {chosen}");
    let payouts = select(&cx, &sql, 1).await?;
    let row = payouts.rows.first().ok_or_else(|| Error::not_found("the payout does not exist"))?;
    let text = |column: &str| payouts.get(row, column).unwrap_or_default().to_owned();
    let look = Look::new("", None).or(MONEY);
    let money = |column: &str| format!("{} {}", look.show(&text(column)), text("currency"));
    let verdict = match text("status").as_str() {
        "failed" => {
            let amount = money("amount");
            let day = text("failed_on");
            ("warn", format!("This payout of {amount} failed on {day}, so it paid no invoice."))
        }
        "missing" => ("bad", "The feed has these lines, but not their payout.".to_owned()),
        _ if text("agrees") == "true" => ("ok", "The payout equals its invoices.".to_owned()),
        _ => ("bad", format!("The payout differs from its invoices by {}.", money("difference"))),
    };
    let sql = format!(
        "SELECT invoice_id AS invoice, customer_name AS customer, amount, sales, refunds, \
           listing_fees, tax, resale_cost, other, product, reseller, {} \
         FROM gold.payout_invoices WHERE {chosen} ORDER BY amount DESC, 1",
        GRAIN.join(", ")
    );
    let (invoices, error) = in_place(invoices(&cx, &sql).await)?;
    let day = text("day");
    let reference = payouts.get(row, "bank_trace_id").unwrap_or(cx.param("id"));
    let facts = vec![
        ("Day", day.clone()),
        ("Received", money("received")),
        ("Invoices", money("line_total")),
        ("Difference", money("difference")),
    ];
    let title = format!("Payout {reference}");
    let month = url("/close", &[("month", day.get(..7).unwrap_or_default())]);
    let page = page("close", &title).parent("Month end", month);
    cx.render(page, &Payout { title, verdict, facts, sql, invoices, error })
}
