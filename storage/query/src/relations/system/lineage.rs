//! `system.lineage`, which streams the edges of the tenant's lineage graph.
//!
//! Edges into marts come first, followed by those of Bronze commits, newest first. `ORDER BY
//! commit_seq DESC LIMIT` therefore stops early, and `WHERE commit_seq < N` fetches the next page.

use std::collections::{BinaryHeap, HashMap};
use std::sync::Arc;

use arrow_array::RecordBatch;
use datafusion::error::Result as DfResult;
use datafusion::physical_plan::ExecutionPlan;
use lakewright_catalog::keyspace::{GoldBuilds, Offsets, Replays};
use lakewright_catalog::records::{BronzeCommit, Shard};
use lakewright_catalog::{Cursor, Direction, LineageEdge, LineageNode, View};
use lakewright_proto::{CommitSeq, Layer, ShardId, TableId};
use lakewright_storage::error::Result;

use super::cells::Kind::{Number, Text};
use super::cells::{Cell, Kind, batch, maybe, number, text};
use super::pages::{ROWS, ScanRequest, of_catalog, plan};
use super::short_tables::tenant_shards;
use crate::execution::table::prune::{Bounds, equal};
use crate::relations::scope::Scope;

pub(crate) const COLUMNS: &[(&str, Kind)] = &[
    ("from_kind", Text),
    ("from_id", Text),
    ("to_kind", Text),
    ("to_id", Text),
    ("run_id", Text),
    ("connector_id", Text),
    ("stream", Text),
    ("shard", Number),
    ("from_position", Text),
    ("to_position", Text),
    ("commit_seq", Number),
    ("table", Text),
    ("bucket", Number),
    ("watermark", Number),
    ("job", Text),
];

/// Maximum nodes visited per catalog view, so that the query does not block commits.
const NODES: usize = 256;

/// Returns the scan plan. Edges into marts have a NULL `commit_seq`.
pub(crate) fn scan(scope: Scope, request: &ScanRequest<'_>) -> DfResult<Arc<dyn ExecutionPlan>> {
    let commits = Bounds::of("commit_seq", request.filters);
    let table = equal("table", request.filters);
    plan(request, Some("commit_seq"), move || {
        let scope = scope.clone();
        let table = table.clone();
        of_catalog(move || Reader::begin(scope, commits, table), Reader::page)
    })
}

/// The next unread commit of a shard.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Head {
    seq: CommitSeq,
    shard: ShardId,
    /// The commit's first offset, used to find its predecessor. `None` for a replay.
    offset: Option<u64>,
}

/// The node whose edges are being read.
enum EdgeSource {
    /// A mart's build for one day.
    Gold(LineageNode),
    Bronze(LineageNode, Box<BronzeCommit>),
}

/// The reader's position.
struct Position {
    of: EdgeSource,
    way: Direction,
    cursor: Cursor,
}

struct Reader {
    scope: Scope,
    names: HashMap<TableId, String>,
    /// An equality filter on the target table.
    only: Option<TableId>,
    lowest: CommitSeq,
    /// The remaining marts, each with its latest unread day.
    marts: Vec<(TableId, u32)>,
    heads: BinaryHeap<Head>,
    at: Option<Position>,
}

impl Reader {
    fn begin(scope: Scope, commits: Bounds, table: Option<String>) -> Result<Self> {
        let catalog = scope.catalog.clone();
        let view = catalog.view();
        let tables = view.tables(scope.tenant)?;
        let names: HashMap<TableId, String> =
            tables.iter().map(|t| (t.id, format!("{}.{}", t.layer, t.name))).collect();
        let only = table.map(|name| {
            names
                .iter()
                .find(|(_, n)| **n == name)
                .map_or(TableId(uuid::Uuid::nil()), |(id, _)| *id)
        });
        let (low, high) = commits.range();
        let is_mart = |t: &&lakewright_catalog::records::Table| {
            matches!(t.layer, Layer::Gold | Layer::Platinum) && only.is_none_or(|id| id == t.id)
        };
        // A filter on `commit_seq` excludes mart edges.
        let marts = if (low, high) == (i64::MIN, i64::MAX) {
            tables.iter().filter(is_mart).map(|t| (t.id, u32::MAX)).collect()
        } else {
            vec![]
        };
        let mut reader = Self {
            scope,
            names,
            only,
            lowest: CommitSeq(low.max(0) as u64),
            marts,
            heads: BinaryHeap::new(),
            at: None,
        };
        if only.is_none_or(|id| tables.iter().any(|t| t.id == id && t.layer == Layer::Silver))
            && high >= 0
        {
            for shard in tenant_shards(&view, reader.scope.tenant)? {
                reader.heads.extend(newest_read(&view, &shard, CommitSeq(high as u64))?);
                reader.heads.extend(replay_before(&view, shard.id, CommitSeq(high as u64))?);
            }
        }
        Ok(reader)
    }

    /// Returns the next page, or `None` at the end.
    fn page(&mut self) -> Result<Option<RecordBatch>> {
        let catalog = self.scope.catalog.clone();
        let view = catalog.view();
        let mut rows = Vec::new();
        for _ in 0..NODES {
            if rows.len() >= ROWS || self.is_over() {
                break;
            }
            let at = match self.at.take() {
                Some(at) => Some(at),
                None => self.next(&view)?,
            };
            let Some(mut at) = at else { continue };
            let (page, commit) = match &at.of {
                EdgeSource::Gold(node) => (view.edges(node, at.way, at.cursor, ROWS)?, None),
                EdgeSource::Bronze(node, commit) => (
                    view.bronze_edges(node, commit, at.way, at.cursor, ROWS)?,
                    Some(commit.as_ref()),
                ),
            };
            rows.extend(
                page.edges.iter().filter(|e| self.is_wanted(e)).map(|e| self.row(e, commit)),
            );
            self.at = match page.next {
                Some(cursor) => Some(Position { cursor, ..at }),
                None if at.way == Direction::Up && commit.is_some() => {
                    at.way = Direction::Down;
                    at.cursor = Cursor::default();
                    Some(at)
                }
                None => None,
            };
        }
        if rows.is_empty() && self.is_over() {
            return Ok(None);
        }
        batch(COLUMNS, &rows).map(Some)
    }

    fn is_over(&self) -> bool {
        self.at.is_none() && self.marts.is_empty() && self.heads.is_empty()
    }

    fn is_wanted(&self, edge: &LineageEdge) -> bool {
        let into = match &edge.to {
            LineageNode::Silver { table, .. } | LineageNode::Gold { table, .. } => Some(*table),
            _ => None,
        };
        self.only.is_none() || into == self.only
    }

    /// Advances to the next mart build or Bronze commit. Returns `None` if it has no matching
    /// edges.
    fn next(&mut self, view: &View<'_>) -> Result<Option<Position>> {
        if let Some((mart, day)) = self.marts.pop() {
            let Some(((_, date), _)) = view.previous::<GoldBuilds>(&mart, &(mart, day))? else {
                return Ok(None);
            };
            self.marts.extend(date.checked_sub(1).map(|before| (mart, before)));
            let of = EdgeSource::Gold(LineageNode::Gold { table: mart, date });
            return Ok(Some(Position { of, way: Direction::Up, cursor: Cursor::default() }));
        }
        let Some(head) = self.heads.pop() else { return Ok(None) };
        if head.seq < self.lowest {
            self.heads.clear();
            return Ok(None);
        }
        self.heads.extend(match head.offset {
            Some(offset) => read_before(view, head.shard, offset)?,
            None => replay_before(view, head.shard, CommitSeq(head.seq.0.saturating_sub(1)))?,
        });
        let commit = view.bronze_commit(head.seq)?;
        if self.only.is_some_and(|table| !commit.feeds.contains(&table)) {
            return Ok(None);
        }
        let way = if self.only.is_some() { Direction::Down } else { Direction::Up };
        Ok(Some(Position {
            of: EdgeSource::Bronze(view.bronze_node(&commit)?, Box::new(commit)),
            way,
            cursor: Cursor::default(),
        }))
    }

    fn row(&self, e: &LineageEdge, commit: Option<&BronzeCommit>) -> Vec<Cell> {
        let (from_kind, from) = named(&e.from);
        let (to_kind, to) = named(&e.to);
        let positions = match &e.from {
            LineageNode::Source { from, to, .. } => [maybe(from.as_ref()), maybe(to.as_ref())],
            _ => [Cell::Null, Cell::Null],
        };
        let into = match &e.to {
            LineageNode::Silver { table, bucket, to, job } => {
                [maybe(self.names.get(table)), number(*bucket), number(to.0), text(job)]
            }
            LineageNode::Gold { table, .. } => {
                [maybe(self.names.get(table)), Cell::Null, Cell::Null, text("mart")]
            }
            _ => [Cell::Null, Cell::Null, Cell::Null, Cell::Null],
        };
        let of_commit = match commit {
            Some(c) => [text(c.run), text(c.connector_id), text(&c.stream), number(c.shard.0)],
            None => [Cell::Null, Cell::Null, Cell::Null, Cell::Null],
        };
        let mut row = vec![text(from_kind), text(from), text(to_kind), text(to)];
        row.extend(of_commit);
        row.extend(positions);
        row.push(commit.map_or(Cell::Null, |c| number(c.seq.0)));
        row.extend(into);
        row
    }
}

fn named(n: &LineageNode) -> (&'static str, String) {
    match n {
        LineageNode::Source { connector, stream, shard, .. } => {
            ("source", format!("{connector}/{stream}/{shard}"))
        }
        LineageNode::Bronze { commit, .. } => ("bronze", commit.to_string()),
        LineageNode::Silver { table, bucket, to, .. } => {
            ("silver", format!("{table}/{bucket}/{to}"))
        }
        LineageNode::Gold { table, date } => ("gold", format!("{table}/{date}")),
    }
}

/// Returns the shard's last ingestion commit before `offset`.
fn read_before(view: &View<'_>, shard: ShardId, offset: u64) -> Result<Option<Head>> {
    let Some(before) = offset.checked_sub(1) else { return Ok(None) };
    let previous = view.previous::<Offsets>(&shard, &(shard, before))?;
    Ok(previous.map(|((_, first), seq)| Head { seq, shard, offset: Some(first) }))
}

/// Returns the shard's latest ingestion commit at or before `upto`. Uses binary search, because
/// commit numbers increase with offsets.
fn newest_read(view: &View<'_>, shard: &Shard, upto: CommitSeq) -> Result<Option<Head>> {
    // Invariant: commits at offsets below `low` are <= `upto`, and those from `high` on are later.
    let mut low = 0;
    let mut high = shard.next_offset;
    let newest = read_before(view, shard.id, high)?;
    if newest.as_ref().is_none_or(|head| head.seq <= upto) {
        return Ok(newest);
    }
    while low < high {
        let middle = low + (high - low) / 2;
        match read_before(view, shard.id, middle + 1)? {
            Some(head) if head.seq > upto => high = head.offset.unwrap_or(middle),
            _ => low = middle + 1,
        }
    }
    read_before(view, shard.id, low)
}

/// Returns the shard's latest replay at or before `upto`.
fn replay_before(view: &View<'_>, shard: ShardId, upto: CommitSeq) -> Result<Option<Head>> {
    let previous = view.previous::<Replays>(&shard, &(shard, upto))?;
    Ok(previous.map(|((_, seq), ())| Head { seq, shard, offset: None }))
}
