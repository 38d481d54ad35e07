//! The lineage graph, whose edges link commits to commit ranges. Edges are derived from commit
//! records, so they cannot dangle. They are paginated because a node can have hundreds of
//! thousands.

use lakewright_proto::time::DAY_US;
use lakewright_proto::{
    CommitSeq, ConnectorId, FileId, Layer, RecordAddress, RunId, ShardId, SourcePosition, TableId,
};
use lakewright_storage::error::Result;
use serde::{Deserialize, Serialize};

use crate::keyspace::*;
use crate::records::*;
use crate::state::view::{Read, View};

/// A node of the lineage graph.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LineageNode {
    /// A range of source positions.
    Source {
        /// The connector.
        connector: ConnectorId,
        /// The stream.
        stream: String,
        /// The shard.
        shard: ShardId,
        /// The start position, or `None` for the beginning.
        from: Option<SourcePosition>,
        /// The end position.
        to: Option<SourcePosition>,
    },
    /// A Bronze commit.
    Bronze {
        /// Its number.
        commit: CommitSeq,
        /// Its run.
        run: RunId,
        /// The files that hold its records now.
        files: Vec<FileId>,
    },
    /// A Silver commit.
    Silver {
        /// The table.
        table: TableId,
        /// The bucket.
        bucket: u32,
        /// The watermark it reached.
        to: CommitSeq,
        /// The transform job.
        job: String,
    },
    /// The rows of a mart for one day.
    Gold {
        /// The table.
        table: TableId,
        /// The day, in days since 1970.
        date: u32,
    },
}

/// An edge from an input to an output derived from it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineageEdge {
    /// The input.
    pub from: LineageNode,
    /// The output.
    pub to: LineageNode,
}

/// The direction of traversal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// Upstream, towards the sources.
    Up,
    /// Downstream, towards derived tables.
    Down,
}

/// Where the next page of a node's edges begins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cursor(u64, u64);

/// One page of a node's edges.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EdgePage {
    /// The edges.
    pub edges: Vec<LineageEdge>,
    /// The cursor of the next page, if there may be one.
    pub next: Option<Cursor>,
    /// The Bronze commits read for this page, so that traversal need not read them again.
    pub commits: Vec<BronzeCommit>,
}

/// Maximum unrelated commits that one page skips.
const MAX_SKIPPED: usize = 1_000;

impl View<'_> {
    /// Returns a page of a node's edges, at a cost proportional to `limit`.
    pub fn edges(
        &self,
        node: &LineageNode,
        way: Direction,
        at: Cursor,
        limit: usize,
    ) -> Result<EdgePage> {
        let limit = limit.max(1);
        match (node, way) {
            (LineageNode::Bronze { commit, .. }, way) => {
                let commit = self.bronze_commit(*commit)?;
                self.bronze_edges(node, &commit, way, at, limit)
            }
            (LineageNode::Silver { table, bucket, to, .. }, way) => {
                let Some(commit) = self.get::<SilverCommits>(&(*table, *bucket, *to))? else {
                    return Ok(EdgePage::default());
                };
                match way {
                    Direction::Up => self.silver_inputs(node, &commit, at, limit),
                    Direction::Down => self.silver_outputs(node, &commit),
                }
            }
            (LineageNode::Gold { table, date }, Direction::Up) => {
                self.gold_inputs(*table, *date, at, limit)
            }
            (LineageNode::Gold { table, date }, Direction::Down) => {
                self.gold_outputs(*table, *date)
            }
            (LineageNode::Source { .. }, _) => Ok(EdgePage::default()),
        }
    }

    /// Returns a page of edges for a Bronze commit that is already loaded.
    pub fn bronze_edges(
        &self,
        node: &LineageNode,
        commit: &BronzeCommit,
        way: Direction,
        at: Cursor,
        limit: usize,
    ) -> Result<EdgePage> {
        match way {
            Direction::Up => self.bronze_inputs(node, commit, at, limit),
            Direction::Down => self.bronze_outputs(node, commit),
        }
    }

    /// Returns all edges of a node. Use only for small nodes and for checks.
    pub fn all_edges(&self, node: &LineageNode, way: Direction) -> Result<Vec<LineageEdge>> {
        let mut out = Vec::new();
        let mut at = Some(Cursor::default());
        while let Some(from) = at {
            let page = self.edges(node, way, from, 1_000)?;
            out.extend(page.edges);
            at = page.next;
        }
        Ok(out)
    }

    /// The newest Silver commits of a table, at most `limit`, newest first.
    pub fn silver_commits(&self, table: TableId, limit: usize) -> Result<Vec<(u32, SilverCommit)>> {
        let mut all = Vec::new();
        for bucket in 0..self.table(table)?.buckets {
            let mut to = CommitSeq(u64::MAX);
            while all.len() < limit.saturating_mul(bucket as usize + 1) {
                let Some(((.., at), commit)) =
                    self.previous::<SilverCommits>(&(table, bucket), &(table, bucket, to))?
                else {
                    break;
                };
                all.push((bucket, commit));
                let Some(before) = at.0.checked_sub(1) else { break };
                to = CommitSeq(before);
            }
        }
        all.sort_by_key(|(_, c)| std::cmp::Reverse(c.to));
        all.truncate(limit);
        Ok(all)
    }

    /// Returns the watermark that a Silver table had at a catalog version.
    pub fn merged_at_version(&self, table: &Table, version: u64) -> Result<CommitSeq> {
        let mut lowest = self.merged_input(table)?.watermark;
        for bucket in 0..table.buckets {
            let mut low = 0;
            let mut high = lowest.0;
            let mut merged_to = CommitSeq(0);
            // Most snapshots are recent, so the steps back from the newest commit start small.
            let mut step = 1u64;
            while low < high {
                let middle = (low + (high - low).div_ceil(2)).max(high.saturating_sub(step));
                step = step.saturating_mul(2);
                let key = (table.id, bucket, CommitSeq(middle));
                match self.previous::<SilverCommits>(&(table.id, bucket), &key)? {
                    Some((_, commit)) if commit.version > version => high = middle - 1,
                    earlier => {
                        (low, merged_to) = (middle, earlier.map_or(merged_to, |(_, c)| c.to))
                    }
                }
            }
            lowest = merged_to;
        }
        Ok(lowest)
    }

    /// Returns the node for a Silver commit.
    pub fn silver_node(&self, table: TableId, bucket: u32, commit: &SilverCommit) -> LineageNode {
        LineageNode::Silver { table, bucket, to: commit.to, job: commit.job.clone() }
    }

    /// Returns the node for a Bronze commit, with the files that now hold its records.
    pub fn bronze_node(&self, commit: &BronzeCommit) -> Result<LineageNode> {
        Ok(LineageNode::Bronze {
            commit: commit.seq,
            run: commit.run,
            files: self.commit_files(commit)?,
        })
    }

    /// Returns an edge from each consumed Bronze commit.
    fn silver_inputs(
        &self,
        to: &LineageNode,
        commit: &SilverCommit,
        at: Cursor,
        limit: usize,
    ) -> Result<EdgePage> {
        let LineageNode::Silver { table, .. } = to else { return Ok(EdgePage::default()) };
        let mut page = EdgePage::default();
        let mut looked = 0;
        for (first, last) in commit.consumed() {
            let mut from = CommitSeq(first.0.max(at.0));
            while from <= last {
                let room = (limit - page.edges.len()).min(limit + MAX_SKIPPED - looked);
                if room == 0 {
                    page.next = Some(Cursor(from.0, 0));
                    return Ok(page);
                }
                let commits = self.between::<BronzeCommits>(&from, &last, room)?;
                let Some((seq, _)) = commits.last() else { break };
                from = CommitSeq(seq.0 + 1);
                looked += commits.len();
                for (_, bronze) in
                    commits.into_iter().filter(|(_, bronze)| bronze.feeds.contains(table))
                {
                    page.edges
                        .push(LineageEdge { from: self.bronze_node(&bronze)?, to: to.clone() });
                    page.commits.push(bronze);
                }
            }
        }
        Ok(page)
    }

    /// Returns the edge from the source or, for a replay, edges from the original commits.
    fn bronze_inputs(
        &self,
        to: &LineageNode,
        commit: &BronzeCommit,
        at: Cursor,
        limit: usize,
    ) -> Result<EdgePage> {
        let mut page = EdgePage::default();
        match &commit.source {
            BronzeSource::Read { previous, position, .. } => {
                let from = LineageNode::Source {
                    connector: commit.connector_id,
                    stream: commit.stream.clone(),
                    shard: commit.shard,
                    from: previous.clone(),
                    to: Some(position.clone()),
                };
                page.edges.push(LineageEdge { from, to: to.clone() });
            }
            BronzeSource::Replay { offsets } => {
                let mut covered = at.0.max(self.first_retained(commit.shard)?);
                while let Some(offset) = offsets.get(offsets.partition_point(|o| *o < covered)) {
                    if page.edges.len() == limit {
                        page.next = Some(Cursor(covered, 0));
                        break;
                    }
                    let first =
                        self.commit_of(RecordAddress { shard: commit.shard, offset: *offset })?;
                    covered = match &first.source {
                        BronzeSource::Read { first_offset, count, .. } => first_offset + count,
                        BronzeSource::Replay { .. } => offset + 1,
                    };
                    page.edges
                        .push(LineageEdge { from: self.bronze_node(&first)?, to: to.clone() });
                    page.commits.push(first);
                }
            }
        }
        Ok(page)
    }

    /// Returns an edge to each Silver commit that has consumed this commit.
    fn bronze_outputs(&self, from: &LineageNode, commit: &BronzeCommit) -> Result<EdgePage> {
        let mut edges = Vec::with_capacity(commit.feeds.len());
        for table in &commit.feeds {
            // A deleted table keeps its commits for as long as it can be brought back.
            if self.get::<DroppedTables>(table)?.is_some() {
                continue;
            }
            let mut bucket = 0;
            while let Some(((_, next_bucket, _), silver)) =
                self.next::<SilverCommits>(table, &(*table, bucket, commit.seq))?
            {
                // If the seek reached a later bucket, repeat it within that bucket.
                if next_bucket == bucket && silver.from < commit.seq {
                    edges.push(LineageEdge {
                        from: from.clone(),
                        to: self.silver_node(*table, bucket, &silver),
                    });
                }
                bucket = next_bucket.max(bucket + 1);
            }
        }
        Ok(EdgePage { edges, ..EdgePage::default() })
    }

    /// Returns the day of a mart that a build of another mart read, if it is still stored.
    fn day_read(&self, mart: TableId, reader: &GoldBuild) -> Result<Option<u32>> {
        // A Platinum build has no date of its own.
        let date = match reader.date {
            0 => u32::try_from(reader.built_at.div_euclid(DAY_US)).unwrap_or(0),
            date => date,
        };
        Ok(self.previous::<GoldBuilds>(&mart, &(mart, date))?.map(|(_, build)| build.date))
    }

    /// Returns an edge to the build of each mart that read this one.
    fn gold_outputs(&self, table: TableId, date: u32) -> Result<EdgePage> {
        let mut page = EdgePage::default();
        let latest = if date == 0 { u32::MAX } else { date };
        for reader in self.derived_tables(table)? {
            let Some((_, build)) = self.previous::<GoldBuilds>(&reader, &(reader, latest))? else {
                continue;
            };
            if build.inputs.iter().any(|input| input.table == table)
                && self.day_read(table, &build)? == Some(date)
            {
                let to = LineageNode::Gold { table: reader, date: build.date };
                page.edges.push(LineageEdge { from: LineageNode::Gold { table, date }, to });
            }
        }
        Ok(page)
    }

    /// Returns the Gold and Platinum tables of the tenant that owns a table.
    fn derived_tables(&self, table: TableId) -> Result<Vec<TableId>> {
        let tenant = self.table(table)?.tenant_id;
        let mut tables = self.scan::<Tables>(&(tenant, Layer::Gold))?;
        tables.extend(self.scan::<Tables>(&(tenant, Layer::Platinum))?);
        Ok(tables.into_iter().map(|(_, table)| table.id).collect())
    }

    /// Returns edges from upstream marts, and from the Silver commits that are new since the
    /// previous day's build.
    fn gold_inputs(&self, table: TableId, date: u32, at: Cursor, limit: usize) -> Result<EdgePage> {
        let Some(build) = self.get::<GoldBuilds>(&(table, date))? else {
            return Ok(EdgePage::default());
        };
        let before = match date.checked_sub(1) {
            Some(day) => self.previous::<GoldBuilds>(&table, &(table, day))?.map(|(_, b)| b),
            None => None,
        };
        let to = LineageNode::Gold { table, date };
        let mut page = EdgePage::default();
        for (i, input) in (0u64..).zip(&build.inputs) {
            if let Some(date) = self.day_read(input.table, &build)?.filter(|_| i << 32 >= at.0) {
                if page.edges.len() == limit {
                    page.next = Some(Cursor(i << 32, 0));
                    return Ok(page);
                }
                let from = LineageNode::Gold { table: input.table, date };
                page.edges.push(LineageEdge { from, to: to.clone() });
            }
            let covered = before
                .iter()
                .flat_map(|b| &b.inputs)
                .find(|i| i.table == input.table)
                .map_or(CommitSeq(0), |i| i.watermark);
            // A table that was deleted since has no commits.
            let buckets = if self.get::<TableIds>(&input.table)?.is_some() {
                self.table(input.table)?.buckets
            } else {
                0
            };
            for bucket in 0..buckets {
                // Pages are ordered by table, then bucket.
                let place = i << 32 | u64::from(bucket);
                if place < at.0 {
                    continue;
                }
                let from = CommitSeq((covered.0 + 1).max(if place == at.0 { at.1 } else { 0 }));
                let left = limit - page.edges.len();
                let first = (input.table, bucket, from);
                let last = (input.table, bucket, input.watermark);
                let commits = self.between::<SilverCommits>(&first, &last, left + 1)?;
                for (n, (_, commit)) in commits.into_iter().enumerate() {
                    if n == left {
                        page.next = Some(Cursor(place, commit.to.0));
                        return Ok(page);
                    }
                    page.edges.push(LineageEdge {
                        from: self.silver_node(input.table, bucket, &commit),
                        to: to.clone(),
                    });
                }
            }
        }
        Ok(page)
    }

    /// Returns an edge to the first build of each mart that includes this commit.
    fn silver_outputs(&self, from: &LineageNode, commit: &SilverCommit) -> Result<EdgePage> {
        let LineageNode::Silver { table, .. } = from else { return Ok(EdgePage::default()) };
        let mut edges = Vec::new();
        for gold in self.derived_tables(*table)? {
            if let Some(build) = self.first_build(gold, *table, commit)? {
                edges.push(LineageEdge {
                    from: from.clone(),
                    to: LineageNode::Gold { table: gold, date: build.date },
                });
            }
        }
        Ok(EdgePage { edges, ..EdgePage::default() })
    }

    /// Returns the first build that includes a Silver commit, usually that of the same day.
    fn first_build(
        &self,
        gold: TableId,
        table: TableId,
        commit: &SilverCommit,
    ) -> Result<Option<GoldBuild>> {
        let has =
            |b: &GoldBuild| b.inputs.iter().any(|i| i.table == table && i.watermark >= commit.to);
        let from = |date: u32| {
            Ok::<_, lakewright_storage::StorageError>(
                self.next::<GoldBuilds>(&gold, &(gold, date))?.map(|(_, b)| b),
            )
        };
        let mut date = u32::try_from(commit.committed_at.div_euclid(DAY_US) - 1).unwrap_or(0);
        for _ in 0..3 {
            let Some(build) = from(date)? else { break };
            if has(&build) {
                return Ok(Some(build));
            }
            date = build.date.saturating_add(1);
        }
        // The mart started reading the table later, so use binary search.
        let newest = self.previous::<GoldBuilds>(&gold, &(gold, u32::MAX))?.map(|(_, b)| b);
        let Some(newest) = newest.filter(has) else { return Ok(None) };
        let mut low = 0;
        let mut high = newest.date;
        while low < high {
            let middle = low + (high - low) / 2;
            if from(middle)?.is_some_and(|b| has(&b)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        from(low)
    }
}
