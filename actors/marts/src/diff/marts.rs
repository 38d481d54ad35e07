//! Runs each version's mart queries on that version's rows and compares column statistics.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow::util::display::{ArrayFormatter, FormatOptions};
use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_array::{Array as _, RecordBatch};
use arrow_schema::DataType;
use lakewright_actors::error::WorkError;
use lakewright_proto::{Error, ErrorCode, quote};
use lakewright_query::{LoadedPack, QueryEngine, QueryOptions, QuerySession, SessionRequest};
use lakewright_storage::clock::now_us;
use lakewright_storage::deletion_vector::StoredDeletes;
use lakewright_storage::pack::Mart;

use super::definitions::{of_packs, reads_any, redefined};
use super::tables::Tables;
use super::{Job, MetricDiff, Progress};

/// Summary statistics for a mart column.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Numbers {
    /// The number of non-null values.
    pub filled: u64,
    /// The sum, for numeric columns.
    pub sum: Option<String>,
    /// The minimum, for numeric, date and timestamp columns.
    pub least: Option<String>,
    /// The maximum, for the same types.
    pub largest: Option<String>,
}

/// A mart column's statistics in both versions. A side is `None` if it lacks the column.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ColumnDiff {
    /// The column's name.
    pub column: String,
    /// Statistics under the pinned version.
    pub before: Option<Numbers>,
    /// Statistics under the new version.
    pub after: Option<Numbers>,
}

/// A mart whose query or inputs change.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MartDiff {
    /// The mart's name.
    pub mart: String,
    /// The build error under the new version, or empty on success.
    pub failed: String,
    /// Row counts before and after, with `None` if the mart does not exist.
    pub rows: (Option<u64>, Option<u64>),
    /// All columns, in query order.
    pub columns: Vec<ColumnDiff>,
}

/// Rows, and the columns in order.
type Totals = (u64, Vec<(String, Numbers)>);

impl Job<'_> {
    pub(super) async fn marts(
        &self,
        options: &QueryOptions,
        moved: &BTreeSet<&str>,
    ) -> Result<(Vec<MartDiff>, Vec<MetricDiff>), WorkError> {
        self.progress_tx.send_replace(Progress::default());
        let services = self.services;
        let store = &self.store;
        let proposal = &self.ask.proposal;
        let deletes = Arc::new(StoredDeletes(store.clone()));
        let manifests = Arc::clone(&services.manifests);
        // Use a separate engine that can read the scratch files.
        let engine = QueryEngine::new(
            services.catalog.clone(),
            Arc::clone(store.inner()),
            options.clone(),
            deletes,
            manifests,
        );
        let now = now_us();
        let session = |tables: &Tables| {
            let overrides = Some(Arc::new(tables.overrides.clone()));
            engine.open(
                proposal.tenant,
                SessionRequest {
                    version: Some(self.pinned.version),
                    overrides,
                    now_us: Some(now),
                    ..SessionRequest::default()
                },
            )
        };
        // Upstream marts are computed, because their tables have the rows of the pinned version.
        let before = session(&self.before)?.with_inline_marts()?;
        let after = proposal.pinned_in(&engine, session(&self.after)?)?.with_inline_marts()?;
        let mut changed = redefined(&of_packs(&before, proposal)?);
        changed.extend(moved.iter().map(|name| (*name).to_owned()));
        let pinned = before.packs()?;
        let mut out = Vec::new();
        for candidate in proposal.packs.iter().map(|proposed| &proposed.pack) {
            let pinned = pinned.iter().find(|old| old.pack.name() == candidate.pack.name());
            let [old, new] = [pinned, Some(candidate)].map(comparable_marts);
            for name in old.keys().chain(new.keys()).collect::<BTreeSet<_>>() {
                let old = pinned.zip(old.get(name));
                let new = new.get(name);
                if let Some(mart) = new.filter(|_| !changed.contains(name))
                    && (!after.is_required(candidate, mart)?
                        || !reads_any(&after, candidate, mart, &changed).await?)
                {
                    continue;
                }
                let was = match old {
                    // A mart that cannot be built has no baseline.
                    Some((pack, mart)) => totals(&before, pack, mart).await.ok(),
                    None => None,
                };
                let is = match new {
                    Some(mart) => totals(&after, candidate, mart).await.map(Some),
                    None => Ok(None),
                };
                out.push(compare_versions(name, was, is));
            }
        }
        // Metrics can read only the views of a project.
        let has_other_rows =
            !changed.is_empty() || proposal.views.is_some() && after.views()?.project.is_some();
        Ok((out, Box::pin(self.metrics(&before, &after, has_other_rows)).await?))
    }
}

/// Clustering depends on the previous build, which a trial run does not have.
fn comparable_marts(pack: Option<&Arc<LoadedPack>>) -> BTreeMap<String, Mart> {
    let marts = pack.into_iter().flat_map(|loaded| loaded.pack.marts());
    marts.filter(|m| m.clustering.is_none()).map(|m| (m.name.clone(), m.clone())).collect()
}

fn compare_versions(
    name: &str,
    was: Option<Totals>,
    is: Result<Option<Totals>, Error>,
) -> MartDiff {
    let mut out = MartDiff { mart: name.to_owned(), ..MartDiff::default() };
    let is = is.unwrap_or_else(|e| {
        out.failed = e.message;
        None
    });
    out.rows = (was.as_ref().map(|(rows, _)| *rows), is.as_ref().map(|(rows, _)| *rows));
    let was = was.map(|(_, c)| c).unwrap_or_default();
    let is = is.map(|(_, c)| c).unwrap_or_default();
    for (column, after) in &is {
        let before = was.iter().find(|(name, _)| name == column).map(|(_, n)| n.clone());
        out.columns.push(ColumnDiff { column: column.clone(), before, after: Some(after.clone()) });
    }
    for (column, before) in
        was.into_iter().filter(|(name, _)| is.iter().all(|(other, _)| other != name))
    {
        out.columns.push(ColumnDiff { column, before: Some(before), after: None });
    }
    out
}

/// Computes a mart's row count and column statistics.
async fn totals(
    session: &QuerySession,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
) -> Result<Totals, Error> {
    let schema = Arc::clone(&session.mart_shape(pack, mart).await?.schema);
    let session = session.for_mart(pack, mart)?;
    let mut aggregates = vec!["count(*)".to_owned()];
    for field in schema.fields() {
        let column = quote::identifier(field.name());
        aggregates.push(format!("count({column})"));
        let kind = field.data_type();
        let ordered =
            kind.is_numeric() || matches!(kind, DataType::Date32 | DataType::Timestamp(..));
        aggregates.push(if kind.is_numeric() {
            format!("sum({column})")
        } else {
            "NULL".to_owned()
        });
        aggregates.extend(
            ["min", "max"].map(
                |f| {
                    if ordered { format!("{f}({column})") } else { "NULL".to_owned() }
                },
            ),
        );
    }
    let named: Vec<String> =
        aggregates.iter().enumerate().map(|(i, what)| format!("{what} AS n{i}")).collect();
    // The query may end in a comment.
    let batches = session
        .collect(&format!("SELECT {} FROM (\n{}\n) AS mart", named.join(", "), mart.sql))
        .await?;
    let row = batches.iter().find(|b| b.num_rows() == 1);
    let row = row.ok_or_else(|| {
        Error::new(
            ErrorCode::Internal,
            format!("the statistics query for mart {} returned no row", mart.name),
        )
    })?;
    let columns = schema.fields().iter().enumerate().map(|(i, field)| {
        let at = 1 + i * 4;
        let numbers = Numbers {
            filled: count(row, at),
            sum: value(row, at + 1)?,
            least: value(row, at + 2)?,
            largest: value(row, at + 3)?,
        };
        Ok((field.name().clone(), numbers))
    });
    Ok((count(row, 0), columns.collect::<Result<_, Error>>()?))
}

fn count(row: &RecordBatch, at: usize) -> u64 {
    row.column(at).as_primitive_opt::<Int64Type>().map_or(0, |c| c.value(0).unsigned_abs())
}

fn value(row: &RecordBatch, at: usize) -> Result<Option<String>, Error> {
    let column = row.column(at);
    if column.is_null(0) || column.data_type() == &DataType::Null {
        return Ok(None);
    }
    let failed = |e: arrow_schema::ArrowError| {
        Error::new(ErrorCode::Internal, format!("cannot format a column statistic: {e}"))
    };
    let text = ArrayFormatter::try_new(column, &FormatOptions::default())
        .and_then(|f| f.value(0).try_to_string())
        .map_err(failed)?;
    Ok(Some(if column.data_type().is_floating() { rounded(&text) } else { text }))
}

/// Rounds a float to 12 digits, so that summation order does not appear as a difference.
fn rounded(text: &str) -> String {
    let value = text.parse::<f64>().and_then(|v| format!("{v:.11e}").parse::<f64>());
    value.map_or_else(|_| text.to_owned(), |v| v.to_string())
}

#[cfg(test)]
mod unit {
    use super::rounded;

    #[test]
    fn sums_of_floats_are_equal_where_only_their_order_differs() {
        assert_eq!(rounded("0.30000000000000004"), rounded("0.3"));
        assert_eq!(
            (rounded("12.5"), rounded("-100000.0")),
            ("12.5".to_owned(), "-100000".to_owned())
        );
        assert_ne!(rounded("0.30001"), rounded("0.3"));
    }
}
