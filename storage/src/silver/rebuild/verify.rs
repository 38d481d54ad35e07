//! Verifies that the key index matches a bucket's live rows exactly.

use lakewright_proto::boxed;

use super::compare::{Pairs, name};
use super::digest::{Digests, row_at};
use crate::error::Result;
use crate::keyindex::{Entry, KeyIndex, Merged, State};
use crate::silver::merge::context::SilverContext;
use crate::table::BucketState;

/// Maximum number of reported inconsistencies.
const MAX_FAULTS: usize = 20;

/// The result of a verification.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// Data files read.
    pub files: u64,
    /// Live rows read.
    pub rows: u64,
    /// Live keys of the index.
    pub keys: u64,
    /// Descriptions of the inconsistencies.
    pub faults: Vec<String>,
}

impl Report {
    fn fault(&mut self, text: String) {
        if self.faults.len() < MAX_FAULTS {
            self.faults.push(text);
        }
    }

    /// Adds another bucket's report.
    pub fn add(&mut self, other: Self) {
        self.files += other.files;
        self.rows += other.rows;
        self.keys += other.keys;
        other.faults.into_iter().for_each(|f| self.fault(f));
    }
}

/// Compares all rows of a bucket with its index, sorting in `scratch`.
#[boxed]
pub async fn verify(
    context: &SilverContext,
    scratch: &SilverContext,
    state: &BucketState,
) -> Result<Report> {
    let mut report = Report { files: state.files.len() as u64, ..Report::default() };
    let digests = Digests::of(context, state, scratch, &[], &|_| ()).await?;
    report.rows = digests.rows;
    let index = KeyIndex::open(&context.store, &state.index, &scratch.blocks).await?;
    let mut keys = Merged::open(index.runs()).await?;
    let mut rows = digests.in_order().await?;
    let mut pairs = Pairs::open(&mut keys, &mut rows).await?;
    let mut distinct = 0u64;
    let mut unknown = 0u64;
    while let Some((indexed, there)) = pairs.next().await? {
        let place = |e: Option<Entry>| match e.map(|e| e.state) {
            Some(State::Live { file, row }) => Some((file, row)),
            _ => None,
        };
        let indexed = place(indexed);
        let there = place(there);
        report.keys += u64::from(indexed.is_some());
        distinct += u64::from(there.is_some());
        match (indexed, there) {
            (Some((file, row)), Some((f, r))) if (file, row) != (f, r) => {
                report.fault(format!(
                    "the index points to row {row} of {file}, but the key is in row {r} of {f}"
                ));
            }
            (Some((file, row)), None) => report.fault(format!(
                "the index points to row {row} of {file}, but the key has no live row"
            )),
            (None, Some(_)) => unknown += 1,
            _ => {}
        }
    }
    if unknown > 0 {
        report.fault(format!("{unknown} live rows are not in the index"));
    }
    if report.rows > distinct {
        for (first, other) in digests.duplicates().await? {
            report.fault(duplicate(context, state, first, other).await?);
        }
    }
    if report.rows != state.live_rows {
        report.fault(format!(
            "found {} live rows, but the catalog records {}",
            report.rows, state.live_rows
        ));
    }
    Ok(report)
}

async fn duplicate(
    context: &SilverContext,
    state: &BucketState,
    first: State,
    other: State,
) -> Result<String> {
    let place = |s: State| match s {
        State::Live { file, row } => format!("row {row} of {file}"),
        State::Tombstone => "none".to_owned(),
    };
    let row = row_at(context, state, first).await?;
    let who = row.as_ref().map_or_else(|| "a key".to_owned(), name);
    Ok(format!("{who} has two live rows, {} and {}", place(first), place(other)))
}

#[cfg(test)]
mod tests {
    //! Tests of key index verification.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_proto::CommitSeq;

    use super::*;
    use crate::silver::MergeSession;
    use crate::silver::tests::{Op, batch, context};

    async fn bucket(c: &SilverContext) -> BucketState {
        let mut state = BucketState { buckets: 1, ..BucketState::default() };
        let op = |key: u8, version: i64, delete: bool| Op {
            key,
            version,
            content: version as u8,
            delete,
        };
        let commits = [
            (0..30).map(|k| op(k, 1, false)).collect::<Vec<_>>(),
            vec![op(1, 2, false), op(2, 2, true), op(40, 1, false)],
        ];
        for (seq, ops) in (1u64..).zip(commits) {
            let mut merge = MergeSession::open(c.clone(), state.clone()).await.unwrap();
            merge.apply(CommitSeq(seq), batch(c, seq * 100, &ops)).await.unwrap();
            state.advance(&merge.finish().await.unwrap()).unwrap();
        }
        state
    }

    async fn verify_after(change: impl Fn(&mut BucketState)) -> Report {
        let c = context();
        let mut state = bucket(&c).await;
        change(&mut state);
        verify(&c, &c, &state).await.unwrap()
    }

    #[tokio::test]
    async fn consistent_bucket_passes() {
        let report = verify_after(|_| {}).await;
        assert_eq!((report.rows, report.keys, report.faults), (30, 30, Vec::new()));
    }

    #[tokio::test]
    async fn duplicate_rows_are_reported_with_both_locations() {
        let report = verify_after(|s| s.deletion_vectors.clear()).await;
        assert_eq!(report.rows, 32);
        let reported = |what: &str| report.faults.iter().any(|f| f.contains(what));
        assert!(reported("key \"k1\" of scope \"scope\" has two live rows"), "{:?}", report.faults);
        assert!(
            reported("1 live rows are not in the index"),
            "k2, which is deleted: {:?}",
            report.faults
        );
        assert!(reported("found 32 live rows, but the catalog records 30"), "{:?}", report.faults);
    }

    #[tokio::test]
    async fn a_lost_file_and_a_lost_run_are_found() {
        let report = verify_after(|s| drop(s.files.remove(0))).await;
        assert!(
            report.faults.iter().any(|f| f.ends_with("but the key has no live row")),
            "{:?}",
            report.faults
        );
        let report = verify_after(|s| s.index.clear()).await;
        assert_eq!(report.faults, ["30 live rows are not in the index"]);
    }
}
