//! Reports what the metrics of a question lack, for answers that the node itself computes.

use futures::TryStreamExt as _;
use lakewright_metrics::question::{Bound, Measure, Omissions, Sort};
use lakewright_proto::Error;
use lakewright_query::QuerySession;

use crate::why::text::{self, Row};

/// Returns a caveat for each metric that omits rows or is unknown.
pub async fn omissions(session: &QuerySession, ask: &Bound) -> Result<Vec<String>, Error> {
    let omitted = Box::pin(find(session, ask)).await?;
    Ok(omitted.list.iter().map(ToString::to_string).collect())
}

/// Returns what the metrics lack. A user who may not read the parts of a total gets none.
pub(crate) async fn find(session: &QuerySession, ask: &Bound) -> Result<Omissions, Error> {
    let names = Vec::from_iter(ask.metrics.iter().map(Measure::missing));
    let counts = rows(session, &ask.select(&names, Sort::Defined)?).await?;
    let mut omitted = ask.omissions(|column| {
        let at = names.iter().position(|name| name == column).map(|at| ask.question.by.len() + at);
        counts.iter().filter_map(|row| row[at?].as_deref()?.parse::<f64>().ok()).sum()
    });
    if let Some(sql) = omitted.unknown_sql() {
        omitted.add_unknown(&rows(session, &sql).await?);
    }
    if let Some(sql) = omitted.parts_sql() {
        omitted.add_parts(&rows(session, &sql).await.unwrap_or_default());
    }
    Ok(omitted)
}

async fn rows(session: &QuerySession, sql: &str) -> Result<Vec<Row>, Error> {
    text::query(session, sql).await?.try_collect().await
}
