//! Breadth-first traversal of the lineage graph in either direction.

use std::collections::{BTreeMap, HashMap, HashSet, VecDeque};

use lakewright_api::admin as pb;
use lakewright_catalog::keyspace::{GoldBuilds, SilverCommits, TableIds};
use lakewright_catalog::records::{BronzeCommit, Table};
use lakewright_catalog::{Catalog, Cursor, Direction, LineageEdge, LineageNode, Read as _, View};
use lakewright_proto::{CommitSeq, Error, ErrorCode, Layer, RecordAddress, TableId, TenantId};
use lakewright_query::marts::stored_table;
use lakewright_server::auth::Action;
use tonic::Request;

use super::explain::ExplainHandler;
use super::marts::day_text;
use crate::access::not_found;
use crate::convert::time;

/// A table's starting commits may use 1/N of the node limit, leaving the rest for their inputs.
const TABLE_COMMITS_SHARE: usize = 10;
/// Maximum nodes per walk.
const MAX_NODES: u32 = 100_000;
/// Maximum average edges per node. A commit has one edge per table that it feeds.
const EDGES_PER_NODE: usize = 10;
/// Edges read per catalog view, so that a long walk does not block commits.
const PAGE: usize = 256;
/// Maximum empty pages per node. A page is empty if it covers only unrelated commits.
const EMPTY_PAGES: usize = 100;

/// The starting point of a walk.
enum Start {
    Tables(Vec<Table>),
    Commit(CommitSeq),
    Record(RecordAddress),
}

/// A Bronze node's commit record, cached between adding and expanding the node.
type Record = Option<Box<BronzeCommit>>;

struct Walk {
    catalog: Catalog,
    tenant: TenantId,
    way: Direction,
    max_depth: u32,
    limit: usize,
    /// IDs of visited nodes. Unlike a commit's details, its ID cannot change during the walk.
    seen: HashSet<String>,
    next: VecDeque<(LineageNode, Record, u32)>,
    /// Cached table names. Many nodes share a table, and table records include the full schema.
    names: HashMap<TableId, String>,
    response: pb::WalkLineageResponse,
}

impl ExplainHandler {
    pub(crate) async fn walk_lineage(
        &self,
        request: Request<pb::WalkLineageRequest>,
    ) -> Result<pb::WalkLineageResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadLineage)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let start = match &r.from {
            Some(pb::walk_lineage_request::From::Table(name)) => {
                Start::Tables(self.tables_behind(tenant, name).await?)
            }
            Some(pb::walk_lineage_request::From::Commit(seq)) => Start::Commit(CommitSeq(*seq)),
            Some(pb::walk_lineage_request::From::Address(address)) => {
                Start::Record(address.parse()?)
            }
            None => {
                return Err(Error::new(
                    ErrorCode::InvalidArgument,
                    "specify a table, commit or record address to start from",
                ));
            }
        };
        let walk = Walk {
            catalog: self.base.services().catalog.clone(),
            tenant,
            way: if r.direction() == pb::LineageDirection::Down {
                Direction::Down
            } else {
                Direction::Up
            },
            max_depth: if r.max_depth == 0 { u32::MAX } else { r.max_depth },
            limit: if r.limit == 0 { 1_000 } else { r.limit.min(MAX_NODES) as usize },
            seen: HashSet::new(),
            next: VecDeque::new(),
            names: HashMap::new(),
            response: pb::WalkLineageResponse::default(),
        };
        let walked = tokio::task::spawn_blocking(move || walk.from(start)).await;
        walked
            .map_err(|e| Error::new(ErrorCode::Internal, format!("the lineage task failed: {e}")))?
    }

    /// Returns the named table, or the tables that a metric model or a view reads.
    async fn tables_behind(&self, tenant: TenantId, name: &str) -> Result<Vec<Table>, Error> {
        let missing = match self.marts.built_table(tenant, name).await {
            Ok(table) => return Ok(vec![table]),
            Err(e) => e,
        };
        let session = self.base.engine().session(tenant, None)?;
        let quoted: Vec<String> =
            name.split('.').map(lakewright_proto::quote::identifier).collect();
        let planned = match session.plan(&format!("SELECT * FROM {}", quoted.join("."))).await {
            Ok(planned) => planned,
            Err(e) => return Err(if name.starts_with("metrics.") { e } else { missing }),
        };
        let mut tables: Vec<Table> = Vec::new();
        for (layer, name) in session.tables_of(&planned)? {
            let table = self.base.services().catalog.view().table_by_name(
                tenant,
                layer,
                stored_table(layer, &name),
            )?;
            let table = table.filter(|t| layer != Layer::System && !tables.contains(t));
            tables.extend(table);
        }
        match tables.is_empty() {
            true => Err(missing),
            false => Ok(tables),
        }
    }
}

impl Walk {
    fn from(mut self, start: Start) -> Result<pb::WalkLineageResponse, Error> {
        let catalog = self.catalog.clone();
        {
            let view = catalog.view();
            match start {
                Start::Tables(tables) => {
                    for table in &tables {
                        match self.seen.len() < self.limit {
                            true => self.begin_at_table(&view, table)?,
                            false => self.response.truncated = true,
                        }
                    }
                }
                Start::Commit(seq) => self.begin_at_commit(&view, seq)?,
                Start::Record(address) => {
                    let seq = view.commit_of(address).map_err(Error::from)?.seq;
                    self.begin_at_commit(&view, seq)?;
                }
            }
        }
        while let Some((node, record, depth)) = self.next.pop_front() {
            if depth < self.max_depth && !self.expand(&catalog, &node, record.as_deref(), depth)? {
                self.response.truncated = true;
                break;
            }
        }
        Ok(self.response)
    }

    fn begin_at_table(&mut self, view: &View<'_>, table: &Table) -> Result<(), Error> {
        match table.layer {
            Layer::Gold | Layer::Platinum => {
                // The latest build's inputs include those of all earlier builds.
                let newest = view
                    .previous::<GoldBuilds>(&table.id, &(table.id, u32::MAX))
                    .map_err(Error::from)?;
                if let Some(((_, date), _)) = newest {
                    self.add(view, LineageNode::Gold { table: table.id, date }, None, 0)?;
                }
            }
            Layer::Silver => {
                let maximum = (self.limit / TABLE_COMMITS_SHARE).max(1);
                let mut commits =
                    view.silver_commits(table.id, maximum + 1).map_err(Error::from)?;
                self.response.truncated |= commits.len() > maximum;
                commits.truncate(maximum);
                for (bucket, commit) in commits {
                    self.add(view, view.silver_node(table.id, bucket, &commit), None, 0)?;
                }
            }
            _ => {
                let message = "a lineage walk must start at a Silver, Gold or Platinum table, a Bronze \
                     commit or a record";
                return Err(Error::new(ErrorCode::InvalidArgument, message));
            }
        }
        Ok(())
    }

    fn begin_at_commit(&mut self, view: &View<'_>, seq: CommitSeq) -> Result<(), Error> {
        let commit = view.bronze_commit(seq).map_err(Error::from)?;
        if commit.tenant_id != self.tenant {
            return Err(not_found(format_args!("commit {seq}")));
        }
        let node = view.bronze_node(&commit).map_err(Error::from)?;
        self.add(view, node, Some(Box::new(commit)), 0)
    }

    /// Follows a node's edges. Returns false if a limit truncated the walk.
    fn expand(
        &mut self,
        catalog: &Catalog,
        node: &LineageNode,
        record: Option<&BronzeCommit>,
        depth: u32,
    ) -> Result<bool, Error> {
        let mut at = Some(Cursor::default());
        let mut empty = 0;
        while let Some(from) = at {
            let view = catalog.view();
            let maximum = (self.limit.saturating_sub(self.seen.len()) + 1).min(PAGE);
            let page = match record {
                Some(commit) => view.bronze_edges(node, commit, self.way, from, maximum),
                None => view.edges(node, self.way, from, maximum),
            };
            let mut page = page.map_err(Error::from)?;
            if self.way == Direction::Up && page.next.is_none() {
                page.edges.extend(earlier_day(&view, node)?);
            }
            let mut read: HashMap<CommitSeq, BronzeCommit> =
                page.commits.into_iter().map(|c| (c.seq, c)).collect();
            at = page.next;
            empty += usize::from(page.edges.is_empty());
            if empty > EMPTY_PAGES {
                return Ok(false);
            }
            for edge in page.edges {
                let from = id(&edge.from);
                let to = id(&edge.to);
                let is_new =
                    !self.seen.contains(if self.way == Direction::Down { &to } else { &from });
                if is_new && self.seen.len() >= self.limit {
                    return Ok(false);
                }
                if self.response.edges.len() >= self.limit.saturating_mul(EDGES_PER_NODE) {
                    return Ok(false);
                }
                let job = match &edge.to {
                    LineageNode::Silver { job, .. } => job.clone(),
                    LineageNode::Bronze { run, .. } => run.to_string(),
                    LineageNode::Gold { .. } => "mart".to_owned(),
                    LineageNode::Source { .. } => String::new(),
                };
                if is_new {
                    let node = if self.way == Direction::Down { edge.to } else { edge.from };
                    let record = if let LineageNode::Bronze { commit, .. } = &node {
                        read.remove(commit).map(Box::new)
                    } else {
                        None
                    };
                    self.add(&view, node, record, depth + 1)?;
                }
                self.response.edges.push(pb::LineageEdge { from, to, job });
            }
        }
        Ok(true)
    }

    fn name(&mut self, view: &View<'_>, table: TableId) -> Result<String, Error> {
        if let Some(cached_name) = self.names.get(&table) {
            return Ok(cached_name.clone());
        }
        let name =
            view.get::<TableIds>(&table).map_err(Error::from)?.map(|t| t.name).unwrap_or_default();
        self.names.insert(table, name.clone());
        Ok(name)
    }

    /// Adds a node and its details to the response.
    fn add(
        &mut self,
        view: &View<'_>,
        node: LineageNode,
        mut record: Record,
        depth: u32,
    ) -> Result<(), Error> {
        let mut facts = BTreeMap::new();
        let mut fact = |key: &str, value: String| {
            facts.insert(key.to_owned(), value);
        };
        let (kind, label, at) = match &node {
            LineageNode::Source { connector, stream, shard, from, to } => {
                fact("connector", connector.to_string());
                fact("shard", shard.to_string());
                fact("from", from.as_ref().map_or_else(|| "the beginning".into(), |p| p.0.clone()));
                fact("to", to.as_ref().map(|p| p.0.clone()).unwrap_or_default());
                (pb::LineageNodeKind::Source, format!("source {stream}"), None)
            }
            LineageNode::Bronze { commit, run, files } => {
                let record = match &mut record {
                    Some(record) => record,
                    none => {
                        none.insert(Box::new(view.bronze_commit(*commit).map_err(Error::from)?))
                    }
                };
                fact("run", run.to_string());
                fact("pack", record.pack.clone());
                fact("files", files.iter().map(|f| f.to_string()).collect::<Vec<_>>().join(","));
                fact("records", record.counts.read.to_string());
                (
                    pb::LineageNodeKind::BronzeCommit,
                    format!("bronze commit {commit} of {}", record.stream),
                    Some(record.committed_at),
                )
            }
            LineageNode::Silver { table, bucket, to, job } => {
                let name = self.name(view, *table)?;
                let commit =
                    view.get::<SilverCommits>(&(*table, *bucket, *to)).map_err(Error::from)?;
                fact("job", job.clone());
                let at = commit.map(|c| {
                    fact("rows", c.outcomes.total().to_string());
                    c.committed_at
                });
                (pb::LineageNodeKind::SilverCommit, format!("silver.{name} at {to}"), at)
            }
            LineageNode::Gold { table, date } => {
                let name = self.name(view, *table)?;
                let build = view.get::<GoldBuilds>(&(*table, *date)).map_err(Error::from)?;
                let mut reads = Vec::new();
                for input in build.iter().flat_map(|build| &build.inputs) {
                    let table = view.get::<TableIds>(&input.table)?;
                    reads.extend(table.map(|t| format!("{}.{}", t.layer, t.name)));
                    reads.extend(input.counts_name());
                }
                let at = build.map(|b| {
                    fact("reads", reads.join(","));
                    fact("rows", b.rows.to_string());
                    fact("snapshot", b.snapshot.to_string());
                    fact("pack", b.pack);
                    b.built_at
                });
                let is_index = view.table(*table).map_err(Error::from)?.layer == Layer::Platinum;
                let label = match is_index {
                    true => format!("platinum.{name}"),
                    false => format!("gold.{name} of {}", day_text(*date)),
                };
                (pb::LineageNodeKind::GoldCommit, label, at)
            }
        };
        let id = id(&node);
        self.seen.insert(id.clone());
        self.response.nodes.push(pb::LineageNode {
            id,
            kind: kind as i32,
            label,
            depth,
            facts,
            at: at.map(time),
        });
        self.next.push_back((node, record, depth));
        Ok(())
    }
}

/// Returns the edge from a mart's previous day. A build links only the commits since that day, so
/// the walk reaches older sources through it.
fn earlier_day(view: &View<'_>, node: &LineageNode) -> Result<Option<LineageEdge>, Error> {
    let LineageNode::Gold { table, date: date @ 1.. } = *node else { return Ok(None) };
    let earlier = view.previous::<GoldBuilds>(&table, &(table, date - 1))?;
    Ok(earlier.map(|((_, date), _)| LineageEdge {
        from: LineageNode::Gold { table, date },
        to: node.clone(),
    }))
}

fn id(node: &LineageNode) -> String {
    match node {
        LineageNode::Source { shard, from, to, .. } => {
            let text = |p: &Option<lakewright_proto::SourcePosition>| {
                p.as_ref().map_or(String::new(), |p| p.0.clone())
            };
            let hash = uuid::Uuid::new_v5(
                &uuid::Uuid::NAMESPACE_OID,
                format!("{}\0{}", text(from), text(to)).as_bytes(),
            );
            format!("source/{shard}/{hash}")
        }
        LineageNode::Bronze { commit, .. } => format!("bronze/{commit}"),
        LineageNode::Silver { table, bucket, to, .. } => format!("silver/{table}/{bucket}/{to}"),
        LineageNode::Gold { table, date } => format!("gold/{table}/{date}"),
    }
}
