//! Checks that two buckets have identical rows and index entries. Only row locations may differ.

use std::future::Future;

use arrow_array::RecordBatch;
use arrow_array::cast::AsArray;
use lakewright_proto::boxed;
use uuid::Uuid;

use super::digest::{Digests, kept_rows, row_at, survives_alteration};
use crate::error::Result;
use crate::keyindex::{Entry, KeyIndex, Merged, State};
use crate::silver::merge::context::SilverContext;
use crate::table::BucketState;

/// Maximum number of mismatches reported individually.
const MAX_REPORTED: usize = 20;

/// One of the buckets being compared.
#[derive(Clone, Copy)]
pub struct Side<'a> {
    /// Its store, schema and names.
    pub context: &'a SilverContext,
    /// Its files and index.
    pub state: &'a BucketState,
}

/// The result of a comparison.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Comparison {
    /// Live rows of the first side.
    pub rows: u64,
    /// Keys in the first side's index, including tombstones.
    pub keys: u64,
    /// Descriptions of the first mismatches.
    pub faults: Vec<String>,
    /// The total number of mismatches.
    pub fault_count: u64,
}

impl Comparison {
    /// Counts a mismatch and keeps its description, up to the limit.
    pub fn fault(&mut self, text: String) {
        self.fault_count += 1;
        if self.faults.len() < MAX_REPORTED {
            self.faults.push(text);
        }
    }

    async fn fault_of(&mut self, text: impl Future<Output = Result<String>>) -> Result<()> {
        self.fault_count += 1;
        if self.faults.len() < MAX_REPORTED {
            self.faults.push(text.await?);
        }
        Ok(())
    }
}

/// Compares a live bucket with a rebuilt one, spilling sorted runs to the rebuilt bucket's store.
/// `read` receives row counts from both sides.
#[boxed]
pub async fn compare(
    live: Side<'_>,
    rebuilt: Side<'_>,
    read: &(dyn Fn(u64) + Sync),
) -> Result<Comparison> {
    let mut out = Comparison::default();
    let columns = super::digest::compared_columns(live.context);
    let live_digests =
        Digests::of(live.context, live.state, rebuilt.context, &columns, read).await?;
    let rebuilt_digests =
        Digests::of(rebuilt.context, rebuilt.state, rebuilt.context, &columns, read).await?;
    out.rows = live_digests.rows;
    let mut a = live_digests.in_order().await?;
    let mut b = rebuilt_digests.in_order().await?;
    let mut distinct = 0u64;
    let mut pairs = Pairs::open(&mut a, &mut b).await?;
    while let Some((left, right)) = pairs.next().await? {
        distinct += u64::from(left.is_some());
        if left.map(|e| e.hash) != right.map(|e| e.hash) {
            out.fault_of(row_fault(live, rebuilt, left, right)).await?;
        }
    }
    let duplicates = live_digests.rows - distinct;
    if duplicates > 0 {
        out.fault_count += duplicates - 1;
        out.fault(format!("{duplicates} live rows have duplicate keys; run `table verify` without `--from-bronze` \
         to list them"));
    }
    let live_count = live.state.live_rows;
    let rebuilt_count = rebuilt.state.live_rows;
    if live_count != out.rows || live_count != rebuilt_count {
        out.fault(format!(
            "live row counts differ: {live_count} in the catalog, {} in the files and {rebuilt_count} \
             rebuilt from Bronze",
            out.rows
        ));
    }
    compare_index(live, rebuilt, &mut out).await?;
    Ok(out)
}

async fn compare_index(live: Side<'_>, rebuilt: Side<'_>, out: &mut Comparison) -> Result<()> {
    let live_index =
        KeyIndex::open(&live.context.store, &live.state.index, &rebuilt.context.blocks).await?;
    let rebuilt_index =
        KeyIndex::open(&rebuilt.context.store, &rebuilt.state.index, &rebuilt.context.blocks)
            .await?;
    let mut a = Merged::open(live_index.runs()).await?;
    let mut b = Merged::open(rebuilt_index.runs()).await?;
    let mut pairs = Pairs::open(&mut a, &mut b).await?;
    while let Some((left, right)) = pairs.next().await? {
        let left = left.filter(|entry| !entry.is_removal());
        out.keys += u64::from(left.is_some());
        match (left, right) {
            // Which of several absences removed a row can depend on expired records.
            (Some(l), Some(r)) if l.is_absent() && r.is_absent() => {}
            (Some(l), Some(r)) => {
                let differing = differing(live.context, &l, &r);
                if !differing.is_empty() {
                    out.fault(format!(
                        "key index, record {}: differs from Bronze in {}",
                        Uuid::from_bytes(l.key),
                        differing.join(", ")
                    ));
                }
            }
            (Some(l), None) => out.fault(format!(
                "key index, record {}: Bronze has no such record",
                Uuid::from_bytes(l.key)
            )),
            (None, Some(r)) => out
                .fault(format!("key index, record {}: entry is missing", Uuid::from_bytes(r.key))),
            (None, None) => {}
        }
    }
    Ok(())
}

/// Returns the fields in which two entries differ, ignoring the row location.
fn differing(context: &SilverContext, l: &Entry, r: &Entry) -> Vec<&'static str> {
    let is_kept = context.is_kept(l.commit) && context.is_kept(r.commit);
    // Two records of one version may have differed only in a dropped column.
    let is_tie = is_kept && !context.by_content;
    let is_live = |e: &Entry| matches!(e.state, State::Live { .. });
    [
        ("version", l.version == r.version),
        ("commit", is_tie || l.commit == r.commit),
        ("address", is_tie || l.address == r.address),
        ("content hash", is_kept || l.is_unhashed() || r.is_unhashed() || l.hash == r.hash),
        ("partition", l.partition_at == r.partition_at),
        ("state", is_live(l) == is_live(r)),
    ]
    .into_iter()
    .filter_map(|(what, same)| (!same).then_some(what))
    .collect()
}

async fn row_fault(
    live: Side<'_>,
    rebuilt: Side<'_>,
    left: Option<Entry>,
    right: Option<Entry>,
) -> Result<String> {
    let read = |side: Side<'_>, entry: Option<Entry>| {
        let context = side.context.clone();
        let state = side.state.clone();
        async move {
            match entry {
                Some(e) => row_at(&context, &state, e.state).await,
                None => Ok(None),
            }
        }
    };
    let live_row = read(live, left).await?;
    let rebuilt_row = read(rebuilt, right).await?;
    Ok(match (&live_row, &rebuilt_row) {
        (Some(l), Some(r)) => {
            let compared = super::digest::compared_columns(live.context);
            let is_kept = kept_rows(live.context, l)?.contains(&true)
                && kept_rows(live.context, r)?.contains(&true);
            let columns: Vec<&str> = live
                .context
                .schema
                .fields()
                .iter()
                .enumerate()
                .filter(|(i, _)| {
                    compared.contains(i) && l.column(*i).as_ref() != r.column(*i).as_ref()
                })
                .filter(|(_, f)| !is_kept || survives_alteration(live.context, f))
                .map(|(_, f)| f.name().as_str())
                .collect();
            format!("{}: differs from Bronze in {}", name(l), columns.join(", "))
        }
        (Some(l), None) => {
            format!("{}: row exists in the table but not in the rebuild from Bronze", name(l))
        }
        (None, Some(r)) => {
            format!("{}: row exists in the rebuild from Bronze but not in the table", name(r))
        }
        (None, None) => "a previously read row is missing".to_owned(),
    })
}

/// Formats a row's key for messages.
pub(crate) fn name(row: &RecordBatch) -> String {
    let text = |name: &str| {
        row.column_by_name(name).and_then(|c| c.as_string_opt::<i32>()).map_or("?", |c| c.value(0))
    };
    format!("key {:?} of scope {:?}", text("_source_key"), text("_key_scope"))
}

/// A full outer merge join of two sorted entry streams.
pub(crate) struct Pairs<'a> {
    sides: (&'a mut Merged, &'a mut Merged),
    heads: (Option<Entry>, Option<Entry>),
}

impl<'a> Pairs<'a> {
    pub async fn open(a: &'a mut Merged, b: &'a mut Merged) -> Result<Self> {
        let heads = (a.next().await?, b.next().await?);
        Ok(Self { sides: (a, b), heads })
    }

    pub async fn next(&mut self) -> Result<Option<(Option<Entry>, Option<Entry>)>> {
        let (left, right) = self.heads;
        let least = match (left, right) {
            (None, None) => return Ok(None),
            (Some(l), Some(r)) => l.key.min(r.key),
            (Some(e), None) | (None, Some(e)) => e.key,
        };
        let left = left.filter(|e| e.key == least);
        let right = right.filter(|e| e.key == least);
        if left.is_some() {
            self.heads.0 = self.sides.0.next().await?;
        }
        if right.is_some() {
            self.heads.1 = self.sides.1.next().await?;
        }
        Ok(Some((left, right)))
    }
}

#[cfg(test)]
mod tests {
    //! Tests of bucket comparison.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_proto::{CommitSeq, NodeId};

    use super::*;
    use crate::silver::MergeSession;
    use crate::silver::rebuild::{Rebuild, Scratch};
    use crate::silver::tests::{Op, batch, context};

    /// Commits of puts and deletes over a few keys.
    fn commits() -> Vec<Vec<Op>> {
        let op = |key: u8, version: i64, delete: bool| Op {
            key,
            version,
            content: version as u8,
            delete,
        };
        vec![
            (0..30).map(|k| op(k, 1, false)).collect(),
            vec![op(1, 2, false), op(2, 2, true), op(3, 0, false)],
            vec![],
            vec![op(2, 1, false), op(2, 3, false), op(4, 5, true), op(99, 9, true)],
        ]
    }

    async fn live(c: &SilverContext) -> BucketState {
        let mut state = BucketState { buckets: 1, ..BucketState::default() };
        let mut offset = 0;
        for (seq, ops) in (1..).zip(commits()) {
            let mut merge = MergeSession::open(c.clone(), state.clone()).await.unwrap();
            if ops.is_empty() {
                merge.apply_empty(CommitSeq(seq)).unwrap();
            } else {
                merge.apply(CommitSeq(seq), batch(c, offset, &ops)).await.unwrap();
            }
            offset += ops.len() as u64;
            state.advance(&merge.finish().await.unwrap()).unwrap();
        }
        state
    }

    /// Rebuilds the same commits in scratch storage.
    async fn rebuilt(c: &SilverContext, scratch: &Scratch) -> (SilverContext, BucketState) {
        let context = SilverContext { store: scratch.store().unwrap(), ..c.clone() };
        let mut rebuild = Rebuild::new(context.clone());
        let mut offset = 0;
        for (seq, ops) in (1..).zip(commits()) {
            let batches = if ops.is_empty() { vec![] } else { vec![batch(c, offset, &ops)] };
            offset += ops.len() as u64;
            rebuild.apply(CommitSeq(seq), batches).await.unwrap();
        }
        let (state, outcomes) = rebuild.finish().await.unwrap();
        assert_eq!(outcomes.iter().map(|(seq, _)| seq.0).collect::<Vec<_>>(), [1, 2, 3, 4]);
        (context, state)
    }

    async fn compare_after(change: impl Fn(&mut BucketState)) -> Comparison {
        let c = context();
        let mut live_state = live(&c).await;
        change(&mut live_state);
        let scratch = Scratch::new(&c.store, NodeId(1));
        let (context, rebuilt_state) = rebuilt(&c, &scratch).await;
        let read = std::sync::atomic::AtomicU64::new(0);
        let on_read = |n| {
            read.fetch_add(n, std::sync::atomic::Ordering::Relaxed);
        };
        let out = compare(
            Side { context: &c, state: &live_state },
            Side { context: &context, state: &rebuilt_state },
            &on_read,
        )
        .await
        .unwrap();
        assert_eq!(read.into_inner(), out.rows + rebuilt_state.live_rows);
        assert!(scratch.clear().await.unwrap() > 0);
        assert_eq!(scratch.clear().await.unwrap(), 0);
        out
    }

    #[tokio::test]
    async fn the_same_commits_give_the_same_bucket() {
        let out = compare_after(|_| {}).await;
        assert_eq!(out, Comparison { rows: 29, keys: 31, ..Comparison::default() });
    }

    #[tokio::test]
    async fn lost_deletion_vector_is_reported_as_extra_rows() {
        let out = compare_after(|s| s.deletion_vectors.clear()).await;
        // Expect the deleted key, two duplicate keys and the wrong row count.
        assert!(
            out.faults
                .iter()
                .any(|f| f.contains("\"k4\"") && f.ends_with("but not in the rebuild from Bronze")),
            "{:?}",
            out.faults
        );
        assert!(out.faults.iter().any(|f| f.contains("have duplicate keys")), "{:?}", out.faults);
        assert!(
            out.faults.iter().any(|f| f.starts_with("live row counts differ: 29 in the catalog")),
            "{:?}",
            out.faults
        );
    }

    #[tokio::test]
    async fn lost_file_reports_twenty_keys_and_counts_all() {
        let lose_one = |s: &mut BucketState| drop(s.files.remove(0));
        let out = compare_after(lose_one).await;
        assert!(
            out.fault_count > 1 && out.faults.iter().any(|f| f.ends_with("but not in the table")),
            "{out:?}"
        );
        let out = compare_after(|s| s.files.clear()).await;
        assert_eq!((out.fault_count, out.faults.len()), (30, 20), "29 rows and their count");
    }

    #[tokio::test]
    async fn lost_index_run_is_detected_when_rows_match() {
        let out = compare_after(|s| s.index.clear()).await;
        assert_eq!(out.fault_count, 31, "{:?}", out.faults);
        assert!(
            out.faults
                .iter()
                .all(|f| f.starts_with("key index, record ") && f.ends_with("entry is missing")),
            "{:?}",
            out.faults
        );
    }
}
