//! The due date and status of a customer's invoices that are not yet paid out.

use std::collections::HashMap;

use chrono::NaiveDate;

use crate::analysis::result::{ResultSet, select};
use crate::web::{Context, Markup, Result, fmt};

pub(super) const TABLE: &str = "gold.open_items";

pub(super) async fn read(cx: &Context, condition: &str) -> Result<ResultSet> {
    let sql = format!(
        "SELECT invoice_id, min(coalesce(due_date, invoice_date)) AS due, current_date AS today, \
                min(currency) AS currency, \
                sum(outstanding) AS outstanding, sum(awaiting_buyer) AS unpaid \
         FROM {TABLE} WHERE is_current AND outstanding <> 0 AND {condition} GROUP BY 1"
    );
    select(cx, &sql, usize::MAX).await
}

/// Returns a badge for each invoice that [`read`] has found.
pub(super) fn statuses(result: &ResultSet) -> HashMap<&str, Markup> {
    let mut all = HashMap::new();
    for row in &result.rows {
        let day = |column: &str| result.get(row, column)?.parse::<NaiveDate>().ok();
        let amount = |column: &str| result.get(row, column)?.parse::<f64>().ok();
        let (Some(id), Some(today), Some(outstanding), Some(unpaid)) =
            (result.get(row, "invoice_id"), day("today"), amount("outstanding"), amount("unpaid"))
        else {
            continue;
        };
        let late = day("due").map_or(0, |due| (today - due).num_days());
        let (tone, status) = if outstanding < 0.0 {
            ("", "Credit not yet settled".to_owned())
        } else if unpaid <= 0.0 {
            ("ok", "Paid, awaiting payout".to_owned())
        } else if late > 0 {
            ("bad", format!("{} overdue", fmt::plural(late.unsigned_abs(), "day")))
        } else {
            ("info", "Unpaid".to_owned())
        };
        let due = day("due").map(|due| due.format(", due %-d %b %Y").to_string());
        all.insert(id, fmt::badge(tone, &format!("{status}{}", due.unwrap_or_default())));
    }
    all
}
