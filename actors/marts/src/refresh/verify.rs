//! Compares the result of a day's refreshes with a full build, in constant memory. Marts take turns.
//!
//! Rows are summed into digests that do not depend on their order. A first pass sums by buckets of
//! keys. If a bucket differs, a second pass sums by its keys to name one.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use arrow::compute::cast;
use arrow_array::RecordBatch;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Float64Type;
use arrow_schema::DataType;
use futures::TryStreamExt as _;
use lakewright_actors::services::Services;
use lakewright_catalog::command::{Command, CommitGold};
use lakewright_catalog::reads::lake::days::COLUMN;
use lakewright_catalog::records::{Alert, GoldBuild};
use lakewright_proto::Error;
use lakewright_query::QueryEngine;
use lakewright_storage::error::Result;
use lakewright_storage::paths::Day;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::job::Job;
use super::stored::{Part, Stored};
use super::{Start, compute, days};
use crate::grain::{format_key, hashes, select};
use crate::task::Task;

const BUCKETS: usize = 1 << 16;
/// The relative error allowed for each float, because a sum depends on the order of its terms.
const TOLERANCE: f64 = 1e-8;

/// The microseconds of full builds that a tenant's verification may take in a day, after the first.
const BUDGET_US: i64 = 1_000_000;

/// What a build found out about the previous day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verified {
    /// It was not the mart's turn.
    No,
    /// The day could not be computed again.
    Skipped,
    Equal,
    Different,
}

/// Returns the positions of the marts whose turn it is, given their last builds: those that have
/// waited longest, within the budget. The marts that were verified today count against it.
pub(crate) fn due(builds: &[Option<&GoldBuild>], today: u32) -> Vec<usize> {
    let mut waiting = Vec::new();
    for (at, build) in builds.iter().enumerate() {
        let Some((build, refresh)) = build.and_then(|b| Some((b, b.refresh.as_ref()?))) else {
            continue;
        };
        let is_done = refresh.verified_on == Some(today);
        let is_unverified = refresh.is_unverified || build.changed_keys() > Some(0);
        if is_done || is_unverified && build.date < today {
            let cost = refresh.cost.map_or(BUDGET_US, |cost| cost.full_us);
            // A mart that cannot be built never takes its turn, so older builds come last.
            waiting.push((!is_done, (Reverse(build.date), refresh.verified_on), at, cost));
        }
    }
    waiting.sort_unstable();
    let mut spent = 0_i64;
    let mut due = Vec::new();
    for (turn, (is_waiting, _, at, cost)) in waiting.into_iter().enumerate() {
        spent = spent.saturating_add(cost);
        if is_waiting && (turn == 0 || spent <= BUDGET_US) {
            due.push(at);
        }
    }
    due
}

/// Passes the state of the rotation from a mart's last build to its next.
pub(crate) fn note(build: &mut GoldBuild, last: Option<&GoldBuild>, verified: Verified) {
    let date = build.date;
    let changed_keys = build.changed_keys();
    let Some(refresh) = &mut build.refresh else { return };
    let last = last.and_then(|last| last.refresh.as_deref());
    let was_unverified = last.is_some_and(|last| last.is_unverified) && verified != Verified::Equal;
    refresh.is_unverified = changed_keys.is_some_and(|keys| keys > 0 || was_unverified);
    refresh.verified_on = match verified {
        Verified::No => last.and_then(|last| last.verified_on),
        _ => Some(date),
    };
}

/// Computes the previous day in full at its own snapshot, and raises an alert if the stored rows
/// differ. Returns the commit that then replaces them.
pub(crate) async fn last_day(
    services: &Services,
    engine: &QueryEngine,
    task: &Task,
    last: &Stored,
) -> std::result::Result<(Option<CommitGold>, Verified), Error> {
    let Some(job) = Box::pin(Job::repeat(services, engine, task, &last.build)).await? else {
        return Ok((None, Verified::No));
    };
    let whole = Box::pin(compute(&job, Start::Full("the daily verification"))).await?;
    if let Some(alert) = compare(&job, last, &whole).await? {
        services.catalog.propose("node", Command::RaiseAlert(alert)).await?;
        return Ok((Some(whole), Verified::Different));
    }
    for file in &whole.files {
        services.store.delete(&file.path).await?;
    }
    Ok((None, Verified::Equal))
}

/// A sum over rows.
#[derive(Clone, Copy, Default)]
struct Digest {
    /// Hashes of everything but finite floats.
    exact: u64,
    /// Floats on a logarithmic scale, each weighted by its column and the rest of its row.
    floats: f64,
    /// The allowed error of `floats`.
    tolerance: f64,
}

impl Digest {
    fn add(&mut self, row: Self) {
        self.exact = self.exact.wrapping_add(row.exact);
        self.floats += row.floats;
        self.tolerance += row.tolerance;
    }

    fn negated(self) -> Self {
        Self { exact: self.exact.wrapping_neg(), floats: -self.floats, ..self }
    }

    fn is_zero(&self) -> bool {
        self.exact == 0 && self.floats.abs() <= self.tolerance
    }
}

/// Returns the digest of each row, without system columns.
fn digests(batch: &RecordBatch) -> Result<Vec<Digest>> {
    let columns = batch.schema_ref().fields().iter().zip(batch.columns());
    let (floats, exact): (Vec<_>, Vec<_>) = columns
        .filter(|(field, _)| !matches!(field.name().as_str(), "_built_at" | "_snapshot"))
        .map(|(_, column)| column.clone())
        .partition(|column| column.data_type().is_floating());
    let row = |hash: u128| Digest { exact: hash as u64, ..Digest::default() };
    let mut rows: Vec<Digest> = hashes(&exact)?.into_iter().map(row).collect();
    for column in floats {
        let values = cast(&column, &DataType::Float64)?;
        for (row, value) in rows.iter_mut().zip(values.as_primitive::<Float64Type>()) {
            let class = match value {
                None => 0,
                Some(value) if value.is_nan() => 1,
                Some(value) if value.is_finite() => 2,
                Some(value) => 3 + u8::from(value > 0.0),
            };
            row.exact = xxh3_64_with_seed(&[class], row.exact);
            let weight = 1.0 + row.exact as f64 / u64::MAX as f64;
            let value = value.filter(|value| value.is_finite()).unwrap_or_default();
            row.floats += weight * value.abs().ln_1p().copysign(value);
            row.tolerance += TOLERANCE;
        }
    }
    Ok(rows)
}

/// Calls `visit` with the bucket, digest, key columns and position of each row. The digests of the
/// second build are negated.
async fn subtract(
    job: &Job<'_>,
    builds: &[Vec<Part>; 2],
    shared_day: Option<u32>,
    mut visit: impl FnMut(usize, Digest, &RecordBatch, usize) -> Result<()> + Send,
) -> Result<()> {
    let key = if job.mart.by.is_empty() { &job.mart.grain } else { &job.mart.by };
    let key = if key.is_empty() { vec![COLUMN.to_owned()] } else { key.clone() };
    for (side, parts) in builds.iter().enumerate() {
        for part in parts {
            let mut rows = part.read(&job.services.store, None).await?;
            while let Some(mut batch) = rows.try_next().await? {
                if let Some(day) = shared_day {
                    batch = days::with_day(&batch, day)?;
                }
                let keys = select(&batch, &key)?;
                let both = hashes(keys.columns())?.into_iter().zip(digests(&batch)?);
                for (row, (key, digest)) in both.enumerate() {
                    let digest = if side == 0 { digest } else { digest.negated() };
                    visit(key as usize % BUCKETS, digest, &keys, row)?;
                }
                tokio::task::yield_now().await;
            }
        }
    }
    Ok(())
}

/// Returns an alert if the stored rows differ from those of the full build.
async fn compare(job: &Job<'_>, stored: &Stored, full: &CommitGold) -> Result<Option<Alert>> {
    let mut builds = [Vec::new(), full.files.iter().map(Part::whole).collect()];
    for file in &stored.files {
        builds[0].push(Part::open(&job.services.store, file).await?);
    }
    // Shared files have the date of the day that wrote them.
    let shared_day = stored.build.is_shared().then_some(stored.build.date);
    let mut buckets = vec![Digest::default(); BUCKETS];
    subtract(job, &builds, shared_day, |bucket, digest, _, _| {
        buckets[bucket].add(digest);
        Ok(())
    })
    .await?;
    let Some(first) = buckets.iter().position(|sum| !sum.is_zero()) else { return Ok(None) };
    let mut keys = BTreeMap::<String, Digest>::new();
    subtract(job, &builds, shared_day, |bucket, digest, columns, row| {
        if bucket == first {
            keys.entry(format_key(columns, row)?).or_default().add(digest);
        }
        Ok(())
    })
    .await?;
    let message = format!(
        "gold.{} differed from a full build on {} for at least {} of its keys, such as {}; the \
         full build replaces that day's rows. Check that the query is deterministic, for example \
         that no window's ORDER BY has ties",
        job.mart.name,
        Day::of_micros(job.now).0,
        buckets.iter().filter(|sum| !sum.is_zero()).count(),
        keys.iter().find(|(_, sum)| !sum.is_zero()).map_or("", |(key, _)| key.as_str()),
    );
    Ok(Some(Alert::new(full.tenant, "mart_differs", job.mart.name.clone(), message)))
}

#[cfg(test)]
mod tests {
    //! Tests which differences the digests detect.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::Arc;

    use arrow_array::{ArrayRef, Float64Array, Int64Array};

    use super::*;

    fn of(rows: &[(i64, Option<f64>)]) -> Vec<Digest> {
        let keys: ArrayRef = Arc::new(Int64Array::from_iter_values(rows.iter().map(|r| r.0)));
        let values: ArrayRef = Arc::new(rows.iter().map(|r| r.1).collect::<Float64Array>());
        digests(&RecordBatch::try_from_iter([("k", keys), ("v", values)]).unwrap()).unwrap()
    }

    #[test]
    fn only_row_order_and_float_rounding_are_ignored() {
        let matches = |rows: &[(i64, Option<f64>)]| {
            let mut sum = Digest::default();
            of(&[(1, Some(0.3)), (2, Some(0.0))]).into_iter().for_each(|row| sum.add(row));
            of(rows).into_iter().for_each(|row| sum.add(row.negated()));
            sum.is_zero()
        };
        assert!(matches(&[(2, Some(0.0)), (1, Some(0.1 + 0.2))]));
        assert!(!matches(&[(1, Some(0.0)), (2, Some(0.3))]));
        assert!(!matches(&[(1, Some(0.3))]));
        for other in [None, Some(f64::NAN), Some(f64::INFINITY), Some(0.001)] {
            assert!(!matches(&[(1, Some(0.3)), (2, other)]), "{other:?}");
        }
    }
}
