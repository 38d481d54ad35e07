//! Finds what the metrics of an answer lack, and whose rows those are.

use lakewright_metrics::question::{Bound, Measure, Omissions};
use lakewright_metrics::report::MAX_LIMIT;
use lakewright_proto::quote::identifier;
use lakewright_proto::{Error, boxed};

use super::{Purpose, Runner};
use crate::notes::{Notes, OmittedCustomer};
use crate::rows::{Row, Rows};

/// The customers that are named.
const MAX_CUSTOMERS: usize = 1_000;

fn omits_rows(metric: &Measure) -> String {
    format!("MEASURE({}) > 0", identifier(&metric.missing()))
}

/// Returns the query for the groups in which a metric omits rows.
fn omitting_groups(ask: &Bound) -> Result<String, Error> {
    let keys = Vec::from_iter(ask.question.by.iter().map(|name| identifier(name))).join(", ");
    let count = |metric: &Measure| format!("MEASURE({0}) AS {0}", identifier(&metric.missing()));
    let counts = Vec::from_iter(ask.metrics.iter().map(count)).join(", ");
    let any = Vec::from_iter(ask.metrics.iter().map(omits_rows)).join(" OR ");
    Ok(format!("SELECT {keys}, {counts} {} GROUP BY {keys} HAVING {any}", ask.source()?))
}

/// Returns the query for the name and ID of each customer, and for whether each metric omits rows.
fn omitting_customers(ask: &Bound) -> Option<String> {
    let customer = ask.outline.customer.as_ref().filter(|customer| ask.allows(&customer.name))?;
    let name = identifier(&customer.name);
    let id = customer.key.as_deref().filter(|key| ask.allows(key)).map(identifier);
    let mut keys = Vec::new();
    // A balance is read at the end of each group, so the groups must stay.
    let groups = ask.question.by.iter().map(|name| identifier(name));
    for key in [name.clone()].into_iter().chain(id.clone()).chain(groups) {
        if !keys.contains(&key) {
            keys.push(key);
        }
    }
    let conditions = Vec::from_iter(ask.metrics.iter().map(omits_rows));
    let flags = conditions.iter().enumerate().map(|(at, sql)| format!("{sql} AS __omits_{at}"));
    Some(format!(
        "SELECT DISTINCT {name} AS __name, {} AS __id, {} {} GROUP BY {} HAVING {}",
        id.as_deref().unwrap_or("CAST(NULL AS TEXT)"),
        Vec::from_iter(flags).join(", "),
        ask.source().ok()?,
        keys.join(", "),
        conditions.join(" OR ")
    ))
}

impl Runner {
    /// Completes the omissions that were counted in the rows of an answer. The groups beyond a
    /// truncated one can omit rows too.
    #[boxed]
    pub(super) async fn omissions(
        &self,
        ask: &Bound,
        counted: Omissions,
        is_truncated: bool,
    ) -> Result<Omissions, Error> {
        let mut omissions = counted;
        if is_truncated && !ask.question.by.is_empty() {
            let all = self.select(&omitting_groups(ask)?, MAX_LIMIT).await?;
            omissions = ask.omissions(|name| all.total(name));
        }
        // A reader who may not read the parts of a total gets only its currencies.
        if let Some(unknown) = self.optional(omissions.unknown_sql(), usize::MAX).await {
            omissions.add_unknown(&unknown.rows);
        }
        // With only some of its parts, a total would look smaller than it is.
        let parts = self.optional(omissions.parts_sql(), usize::MAX).await;
        if let Some(parts) = parts.filter(|parts| !parts.is_truncated) {
            omissions.add_parts(&parts.rows);
        }
        Ok(omissions)
    }

    /// Adds the omissions of an answer to its notes, and the customers if the purpose needs them.
    #[boxed]
    pub(super) async fn note_omissions(
        &self,
        ask: &Bound,
        counted: Omissions,
        is_truncated: bool,
        notes: &mut Notes,
    ) -> Result<(), Error> {
        let omissions = self.omissions(ask, counted, is_truncated).await?;
        let needs_customers = !omissions.list.is_empty() && self.purpose != Purpose::Rows;
        notes.omissions = Some(omissions);
        // Without the names, the answer and its warning are still correct.
        let sql = omitting_customers(ask).filter(|_| needs_customers);
        let Some(result) = self.optional(sql, MAX_CUSTOMERS).await else { return Ok(()) };
        let customer = |row: &Row| {
            let flags = ask.metrics.iter().zip(&row[2..]);
            let omitting = flags.filter(|(_, flag)| flag.as_deref() == Some("true"));
            let metrics = omitting.map(|(metric, _)| metric.name.clone()).collect();
            Some(OmittedCustomer { name: row[0].clone()?, id: row[1].clone(), metrics })
        };
        notes.customers = result.rows.iter().filter_map(customer).collect();
        notes.has_more_customers = result.is_truncated;
        Ok(())
    }

    async fn optional(&self, sql: Option<String>, max_rows: usize) -> Option<Rows> {
        self.select(&sql?, max_rows).await.ok()
    }
}
