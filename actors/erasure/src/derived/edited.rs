//! Tells the rows that a SQL table's queries supplied from those that got there in another way.
//!
//! A row that a client wrote can have the [label](super::recompute) of one that a query returns. It
//! counts as the query's only if its other columns are equal too, and each returned row accounts for
//! one stored row.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::{Mutex, PoisonError};

use arrow::array::{AsArray as _, RecordBatch, new_null_array};
use arrow::datatypes::{DataType, Int64Type};
use futures::TryStreamExt as _;
use lakewright_proto::invalid;
use lakewright_query::tables::Supply;
use lakewright_storage::Result;

use super::days::{Day, Queries};
use super::recompute::{Batches, Lineage, check_size, hash_column};
use super::values::Scale;
use crate::journal::Baseline;

/// The sum of the hashes of a result's labels, and those of its other columns.
#[derive(Default)]
struct Checksums {
    labels: u64,
    columns: BTreeMap<String, u64>,
}

impl Checksums {
    async fn of(lineage: &Lineage, mut batches: Batches) -> Result<Self> {
        let mut sums = Self::default();
        while let Some(rows) = batches.try_next().await? {
            sums.labels = lineage.labels(&rows)?.into_iter().fold(sums.labels, u64::wrapping_add);
            for name in &lineage.others {
                let mut hashes = vec![DefaultHasher::new(); rows.num_rows()];
                hash_other(&rows, name, &mut hashes)?;
                let sum = sums.columns.entry(name.clone()).or_default();
                *sum = hashes.iter().map(DefaultHasher::finish).fold(*sum, u64::wrapping_add);
            }
            tokio::task::yield_now().await;
        }
        Ok(sums)
    }
}

/// The files from before a column was added lack it.
fn hash_other(rows: &RecordBatch, name: &str, hashes: &mut [DefaultHasher]) -> Result<()> {
    match rows.column_by_name(name) {
        Some(column) => hash_column(column, false, hashes),
        None => hash_column(&new_null_array(&DataType::Utf8, hashes.len()), false, hashes),
    }
}

/// Returns the label of each row, and a hash of the row without its `generated` columns.
fn fingerprints(
    lineage: &Lineage,
    generated: &BTreeSet<String>,
    rows: &RecordBatch,
) -> Result<Vec<(u64, u64)>> {
    let labels = lineage.labels(rows)?;
    let mut hashes = vec![DefaultHasher::new(); rows.num_rows()];
    labels.iter().zip(&mut hashes).for_each(|(label, hash)| label.hash(hash));
    for name in lineage.others.iter().filter(|name| !generated.contains(*name)) {
        hash_other(rows, name, &mut hashes)?;
    }
    Ok(labels.into_iter().zip(hashes.iter().map(DefaultHasher::finish)).collect())
}

/// Adds the generated columns and the entered rows to the baseline of a day that `queries` has just
/// compared. Fails if the queries are not repeatable, because any row could then seem to disappear.
pub(super) async fn complete(
    baseline: &mut Baseline,
    lineage: &Lineage,
    queries: &Queries<'_>,
    day: &Day,
    mut stored: Batches,
) -> Result<()> {
    let first = Checksums::of(lineage, queries.rows(day).await?).await?;
    let second = Checksums::of(lineage, queries.rows(day).await?).await?;
    if first.labels != second.labels {
        return Err(invalid("the queries return other rows each time").into());
    }
    let random = first.columns.iter().filter(|(name, sum)| second.columns.get(*name) != Some(*sum));
    baseline.generated = random.map(|(name, _)| name.clone()).collect();

    // The stored and the computed rows of each label.
    let mut labels = HashMap::<u64, [u32; 2]>::new();
    let mut counts = HashMap::<(u64, u64), Twins>::new();
    while let Some(rows) = stored.try_next().await? {
        let snapshots = rows.column(rows.schema_ref().index_of("_snapshot")?);
        let snapshots = snapshots.as_primitive::<Int64Type>().values();
        let all = fingerprints(lineage, &baseline.generated, &rows)?;
        for (row, snapshot) in all.into_iter().zip(snapshots.iter()) {
            labels.entry(row.0).or_default()[0] += 1;
            counts.entry(row).or_default().add_stored(*snapshot);
        }
        check_size(counts.len())?;
        tokio::task::yield_now().await;
    }
    let mut computed = queries.rows(day).await?;
    while let Some(rows) = computed.try_next().await? {
        for row in fingerprints(lineage, &baseline.generated, &rows)? {
            labels.entry(row.0).or_default()[1] += 1;
            counts.entry(row).and_modify(|twins| twins.computed += 1);
        }
        tokio::task::yield_now().await;
    }
    for ((label, fingerprint), twins) in counts {
        let [with_label, returned] = labels[&label];
        // Without entered rows, only an update or an earlier run can give a row another's label.
        let is_doubtful = lineage.supply == Supply::Mixed || with_label > returned;
        // All queries run on the input of the last, so they cannot vouch for an earlier statement.
        let explained = if is_doubtful { twins.latest.min(twins.computed) } else { twins.latest };
        if returned > 0 && twins.stored > explained {
            baseline.entered.push((fingerprint, twins.stored - explained));
        }
    }
    Ok(())
}

/// The numbers of rows that have one fingerprint.
#[derive(Default)]
struct Twins {
    stored: u32,
    /// Those that the last of their statements wrote.
    latest: u32,
    /// The catalog version that it read.
    snapshot: i64,
    computed: u32,
}

impl Twins {
    fn add_stored(&mut self, snapshot: i64) {
        if snapshot > self.snapshot {
            self.snapshot = snapshot;
            self.latest = 0;
        }
        self.stored += 1;
        self.latest += u32::from(snapshot == self.snapshot);
    }
}

/// Recognizes the rows that must stay even if their label disappears, during one pass over a day.
pub(super) struct Spared<'a> {
    lineage: &'a Lineage,
    baseline: &'a Baseline,
    labels: HashSet<u64>,
    /// The entered rows that the pass has yet to meet, by fingerprint.
    entered: Mutex<HashMap<u64, u32>>,
}

impl<'a> Spared<'a> {
    pub fn new(lineage: &'a Lineage, baseline: &'a Baseline) -> Self {
        let labels = baseline.unexplained.iter().copied().collect();
        let entered = Mutex::new(baseline.entered.iter().copied().collect());
        Self { lineage, baseline, labels, entered }
    }

    /// Marks them among the next rows.
    pub fn rows(&self, scale: &Scale<'_>, rows: &RecordBatch) -> Result<Vec<bool>> {
        let mut entered = self.entered.lock().unwrap_or_else(PoisonError::into_inner);
        let lineage = self.lineage;
        let likely = scale.likely(rows)?;
        let mut marks = Vec::new();
        let all = fingerprints(lineage, &self.baseline.generated, rows)?;
        for ((label, fingerprint), is_likely) in all.into_iter().zip(likely) {
            // A surplus row can then only be from an earlier run, and the value shows whose it was.
            let is_repeated = lineage.supply == Supply::Queried && is_likely;
            let left = entered.get_mut(&fingerprint).filter(|left| **left > 0 && !is_repeated);
            let is_entered = left.is_some();
            if let Some(left) = left {
                *left -= 1;
            }
            let may_be_anothers = lineage.changes_other_rows() && !is_likely;
            marks.push(is_entered || may_be_anothers || self.labels.contains(&label));
        }
        Ok(marks)
    }
}
