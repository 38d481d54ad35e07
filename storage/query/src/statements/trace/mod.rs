//! Traces rows of a result to the Silver rows that produced them, through any marts in between.
//!
//! A **step** leads from some output rows of a plan node to the input rows that produced them. The
//! **amounts** are the columns from which the traced value is computed. They rank the rows.

pub(crate) mod collected;
mod entered;
pub(crate) mod largest;
pub(crate) mod sources;
mod step;

use std::any::Any;
use std::collections::{BTreeSet, HashSet, VecDeque};
use std::sync::Arc;

use arrow_array::{Array as _, RecordBatch, RecordBatchOptions};
use arrow_schema::{ArrowError, Field, Schema};
use datafusion::catalog::default_table_source::source_as_provider;
use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::logical_expr::LogicalPlan;
use futures::TryStreamExt as _;
use futures::future::BoxFuture;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::GoldBuilds;
use lakewright_proto::{Error, ErrorCode, Layer, quote};

use crate::execution::failure::query_error;
use crate::planning::catalog::table_of;
use crate::planning::computed::Computed;
use crate::planning::known_at::unknown_column;
use crate::planning::marts::columns::{Role, origins_of};
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::planning::search::table::SearchTable;
use crate::relations::marts::{self, days, stored_table};
use collected::{Collected, TracedRows, is_silver_rows};
use entered::{Entered, Entrance};
use largest::Largest;
use step::{Rows, Search, Step, split, steps};

/// The rows that each step follows, unless the caller's limit is higher.
const STEP_ROWS: usize = 1_000;
/// Up to this many rows of a mart are traced one by one with its explain query, if it has one.
pub(super) const EXPLAINED_ROWS: usize = 5;
/// Maximum queries per trace.
const MAX_QUERIES: usize = 500;
/// Maximum queries that rank and count the other rows once the limit is exceeded.
const COUNTING_QUERIES: usize = 16;
/// The columns that identify a row of a stored table or of a grouping set.
const IDENTITY: [&str; 9] = [
    "_source_key",
    "_key_scope",
    "_address_shard",
    "_address_offset",
    "source_key",
    "address_shard",
    "address_offset",
    days::COLUMN,
    "__grouping_id",
];

/// A query whose rows are being traced.
struct Query {
    planner: Planner,
    through: Vec<String>,
    /// The names of the columns that it uses.
    used: HashSet<String>,
    /// If it names its Silver rows, the tables that supply their keys. Other marts only select them.
    suppliers: Option<Vec<(Layer, String)>>,
}

#[derive(Default)]
struct Trace {
    limit: usize,
    /// The names of the columns from which the traced value is computed, which rank the rows.
    amounts: HashSet<String>,
    /// Whether one row is being traced and no node so far can have combined rows.
    checks_ambiguity: bool,
    /// Whether it continues beyond the limit, to rank and count the other rows.
    counts: bool,
    pending: VecDeque<(Arc<Query>, Step)>,
    entered: Entered,
    collected: Collected,
    notices: BTreeSet<String>,
}

fn failed(e: ArrowError) -> Error {
    query_error(&e.into())
}

/// Returns at most `limit` stored rows behind some rows of a query, and the reasons why others
/// may be missing. `rows` has enough of the query's columns to identify them.
pub(crate) fn trace<'a>(
    planner: &'a Planner,
    planned: &'a Planned,
    rows: &'a RecordBatch,
    limit: usize,
) -> BoxFuture<'a, Result<TracedRows, Error>> {
    trace_column(planner, planned, rows, "", limit, false)
}

/// Like [`trace`], but prefers the rows with the largest inputs of one column. With
/// `counts`, it also follows rows beyond the limit, to rank and count them.
pub(crate) fn trace_column<'a>(
    planner: &'a Planner,
    planned: &'a Planned,
    rows: &'a RecordBatch,
    column: &'a str,
    limit: usize,
    counts: bool,
) -> BoxFuture<'a, Result<TracedRows, Error>> {
    Box::pin(async move {
        let mut trace =
            Trace { limit, counts, amounts: [column.to_owned()].into(), ..Trace::default() };
        trace.begin(planner.clone(), planned, rows, Vec::new())?;
        trace.finish().await
    })
}

/// Like [`trace`] for one complete row of a result, whose column names may repeat.
pub(crate) fn trace_row<'a>(
    planner: &'a Planner,
    planned: &'a Planned,
    row: &'a RecordBatch,
    column: usize,
    limit: usize,
) -> BoxFuture<'a, Result<TracedRows, Error>> {
    Box::pin(async move {
        let mut trace = Trace { limit, counts: true, checks_ambiguity: true, ..Trace::default() };
        trace
            .amounts
            .extend(planned.plan().schema().fields().get(column).map(|f| f.name().clone()));
        trace.begin(planner.clone(), planned, row, Vec::new())?;
        if let Some((_, Step::Known(_, rows))) = trace.pending.front_mut() {
            *rows = row.columns().iter().cloned().enumerate().collect();
        }
        trace.finish().await
    })
}

fn is_empty(rows: &Rows) -> bool {
    rows.values().any(|values| values.is_empty())
}

/// Returns the rows as a batch with the node's column names.
fn named(node: &Planned, rows: &Rows) -> Result<RecordBatch, Error> {
    let schema = node.plan().schema();
    let fields = rows
        .iter()
        .map(|(at, values)| Field::new(schema.field(*at).name(), values.data_type().clone(), true));
    let schema = Arc::new(Schema::new(fields.collect::<Vec<_>>()));
    let count =
        RecordBatchOptions::new().with_row_count(Some(rows.values().next().map_or(1, |v| v.len())));
    RecordBatch::try_new_with_options(schema, rows.values().cloned().collect(), &count)
        .map_err(failed)
}

impl Trace {
    async fn finish(mut self) -> Result<TracedRows, Error> {
        let mut queries = 0;
        let mut spare = COUNTING_QUERIES;
        while let Some((query, step)) = self.pending.pop_front() {
            if self.is_full() && (!self.counts || spare == 0) {
                self.collected.has_gaps = true;
                break;
            }
            let (node, rows) = match step {
                Step::Known(node, rows) => (node, Some(rows)),
                Step::Search(_) if queries == MAX_QUERIES => {
                    self.notices.insert(format!("the trace stopped after {MAX_QUERIES} queries"));
                    self.collected.has_gaps = true;
                    break;
                }
                Step::Search(search) => {
                    queries += 1;
                    spare -= usize::from(self.is_full());
                    (search.input.clone(), self.search(&query.planner, &search).await?)
                }
            };
            let Some(rows) = rows.filter(|rows| !is_empty(rows)) else { continue };
            self.check_ambiguity(node.plan(), &rows);
            let is_wanted = |mart: &(Layer, String)| {
                query.suppliers.as_ref().is_none_or(|all| all.contains(mart))
            };
            if let Some((layer, name)) = self.descend(&query, &node, &rows)?.filter(is_wanted) {
                // Planning a mart costs too much for a count.
                if self.is_full() {
                    self.collected.has_gaps = true;
                    continue;
                }
                self.enter_mart(&query, (layer, &name), &node, &rows).await?;
            }
        }
        if self.counts && self.is_full() {
            self.collected.rank(&self.amounts);
        }
        Ok(self.collected.finish(self.limit, self.notices))
    }

    fn is_full(&self) -> bool {
        self.collected.rows.len() > self.limit
    }

    fn check_ambiguity(&mut self, node: &LogicalPlan, rows: &Rows) {
        if self.checks_ambiguity && rows.values().any(|values| values.len() > 1) {
            self.notices.insert(
                "the selected columns do not distinguish this row from others, so the sources of \
                 all of them are listed; select the key or every GROUP BY column to trace one row"
                    .to_owned(),
            );
        }
        self.checks_ambiguity &= matches!(
            node,
            LogicalPlan::Projection(_)
                | LogicalPlan::Filter(_)
                | LogicalPlan::Sort(_)
                | LogicalPlan::Limit(_)
                | LogicalPlan::SubqueryAlias(_)
        );
    }

    fn begin(
        &mut self,
        planner: Planner,
        planned: &Planned,
        rows: &RecordBatch,
        through: Vec<String>,
    ) -> Result<(), Error> {
        if rows.num_rows() == 0 {
            return Ok(());
        }
        let mut used: HashSet<String> = IDENTITY.map(str::to_owned).into();
        used.extend(planner.scope.marts()?.into_iter().flat_map(|(_, mart)| mart.grain));
        let mut unknown: HashSet<String> = HashSet::new();
        let walk = planned.plan().apply_with_subqueries(|node| {
            match node {
                LogicalPlan::Subquery(_) => {
                    self.notices.insert(
                        "rows that only a subquery in an expression reads are not listed"
                            .to_owned(),
                    );
                }
                // A group is identified by all of its keys, even those that the query drops.
                LogicalPlan::Aggregate(_) => {
                    used.extend(node.schema().fields().iter().map(|f| f.name().clone()))
                }
                _ => {}
            }
            node.apply_expressions(|expr| {
                unknown.extend(unknown_column(expr));
                used.extend(expr.column_refs().into_iter().map(|column| column.name.clone()));
                Ok(TreeNodeRecursion::Continue)
            })
        });
        walk.map_err(|e| query_error(&e))?;
        used.retain(|name| !unknown.contains(name));
        let (origins, _) = origins_of(planned.plan()).map_err(|e| query_error(&e))?;
        let place = |name| planned.plan().schema().index_of_column_by_name(None, name);
        let keys = place("_table").and(place("_source_key")).and_then(|at| origins.get(at));
        let suppliers = keys.map(|all| all.iter().map(|origin| origin.table.clone()).collect());
        for (field, origins) in planned.plan().schema().fields().iter().zip(origins) {
            if self.amounts.contains(field.name()) {
                let inputs = origins.into_iter().filter(|origin| origin.role <= Role::Aggregation);
                self.amounts.extend(inputs.map(|origin| origin.column));
            }
        }
        let fields = planned.plan().schema().fields().iter().enumerate();
        let rows = fields
            .filter_map(|(at, field)| Some((at, Arc::clone(rows.column_by_name(field.name())?))));
        let step = Step::Known(planned.clone(), rows.collect());
        self.pending.push_back((Arc::new(Query { planner, through, used, suppliers }), step));
        Ok(())
    }

    /// Returns the positions of the amounts among the columns that a search returns.
    fn ranked_by(&self, search: &Search) -> Result<Vec<usize>, Error> {
        let input = search.input.plan();
        let field = |at: usize| input.schema().field(search.columns[at]);
        let mut by: Vec<usize> = (0..search.columns.len()).collect();
        by.retain(|at| field(*at).data_type().is_numeric());
        // The plan of a metric has its own names for its arguments.
        let is_amount = |name: &str| self.amounts.contains(name) || name.starts_with("__value");
        if !self.counts || by.iter().any(|at| is_amount(field(*at).name())) {
            by.retain(|at| is_amount(field(*at).name()));
            return Ok(by);
        }
        // A subquery or a view may have renamed them.
        let (origins, _) = origins_of(input).map_err(|e| query_error(&e))?;
        by.retain(|at| {
            let mut column_origins = origins.get(search.columns[*at]).into_iter().flatten();
            column_origins
                .any(|origin| origin.role <= Role::Aggregation && is_amount(&origin.column))
        });
        Ok(by)
    }

    /// Returns the rows that a search finds, or `None` if there are none.
    async fn search(&mut self, planner: &Planner, search: &Search) -> Result<Option<Rows>, Error> {
        let most = (self.limit + 1).max(STEP_ROWS);
        let is_counted = self.counts && is_silver_rows(search.input.plan());
        let by = self.ranked_by(search)?;
        let mut stream = planner.run(search.query.clone()).await?;
        let mut largest = Largest::new(most);
        while let Some(batch) = stream.try_next().await? {
            largest.add(&search.matches(&batch).map_err(failed)?, &by).map_err(failed)?;
            if by.is_empty() && !is_counted && largest.others > 0 {
                break;
            }
        }
        if largest.others > 0 {
            let which = if by.is_empty() { "first" } else { "largest" };
            self.collected.cuts.insert(format!(
                "only the {which} {most} rows of an intermediate result were followed"
            ));
            match is_counted {
                true => self.collected.matched = self.collected.matched.max(most + largest.others),
                false => self.collected.has_gaps = true,
            }
        }
        let Some(all) = largest.rows else { return Ok(None) };
        Ok(Some(search.columns.iter().copied().zip(all.columns().iter().cloned()).collect()))
    }

    /// Follows rows of a node to its inputs. Returns the mart or index that it scans, if any.
    fn descend(
        &mut self,
        query: &Arc<Query>,
        node: &Planned,
        rows: &Rows,
    ) -> Result<Option<(Layer, String)>, Error> {
        let plan = node.plan();
        let is_complete = || {
            let mut fields = plan.schema().fields().iter().enumerate();
            fields.all(|(at, field)| rows.contains_key(&at) || !query.used.contains(field.name()))
        };
        let next = match plan {
            LogicalPlan::Subquery(_) => return Ok(None),
            LogicalPlan::RecursiveQuery(recursive) => {
                self.notices.insert(format!(
                    "the rows behind the recursive query {} are not listed; add an `explain` query to the mart",
                    recursive.name
                ));
                return Ok(None);
            }
            LogicalPlan::TableScan(_) if !is_complete() => {
                Search::completing(plan, rows, &query.used)
                    .map(|search| vec![Step::Search(search.into())])
            }
            LogicalPlan::TableScan(scan) => {
                match table_of(scan) {
                    Some((layer @ (Layer::Gold | Layer::Platinum), name)) => {
                        return Ok(Some((layer, name)));
                    }
                    Some((layer, name)) => {
                        self.collected.collect(
                            &query.through,
                            &format!("{layer}.{}", stored_table(layer, &name)),
                            &named(node, rows)?,
                        );
                    }
                    None => {
                        let Ok(provider) = source_as_provider(&scan.source) else {
                            return Ok(None);
                        };
                        if let Some(search) =
                            (provider.as_ref() as &dyn Any).downcast_ref::<SearchTable>()
                        {
                            let [_, index] = search.reads();
                            return Ok(Some(index));
                        }
                        if let Some(mart) =
                            (provider.as_ref() as &dyn Any).downcast_ref::<Computed>()
                        {
                            let mut through = query.through.clone();
                            through.push(scan.table_name.table().to_owned());
                            self.begin(
                                mart.planner.clone(),
                                &mart.planned,
                                &named(node, rows)?,
                                through,
                            )?;
                        }
                    }
                }
                return Ok(None);
            }
            _ => steps(plan, rows, &query.used),
        };
        let next = next.map_err(|e| query_error(&e))?;
        self.pending.extend(next.into_iter().map(|step| (Arc::clone(query), step)));
        Ok(None)
    }

    /// Continues from search results or chunks to the rows of the indexed table.
    async fn enter_index(
        &mut self,
        query: &Query,
        table: &str,
        rows: &RecordBatch,
    ) -> Result<(), Error> {
        if rows.column_by_name("_source_key").is_none() {
            self.notices.insert("Platinum rows without a source key are not followed".to_owned());
            return Ok(());
        }
        let sql =
            format!("SELECT _source_key, _key_scope FROM silver.{}", quote::identifier(table));
        let planned = query.planner.plan(&sql).await?;
        // Search results have no key scope, so a key can match several rows.
        self.checks_ambiguity = rows.num_rows() == 1 && self.pending.is_empty();
        self.begin(query.planner.clone(), &planned, rows, query.through.clone())
    }

    /// Continues in the query of each build that wrote some of the rows.
    async fn enter_mart(
        &mut self,
        query: &Query,
        (layer, name): (Layer, &str),
        node: &Planned,
        rows: &Rows,
    ) -> Result<(), Error> {
        let scope = &query.planner.scope;
        let Some(table) = scope.find(layer, stored_table(layer, name))? else { return Ok(()) };
        if layer == Layer::Platinum && query.planner.scope.definition(layer, &table.name)?.is_none()
        {
            return self.enter_index(query, &table.subject, &named(node, rows)?).await;
        }
        let name = format!("{layer}.{}", table.name);
        let has_own_day = scope.saved_views()?.has_own_day(&table.name);
        let builds = match named(node, rows)?.column_by_name(days::COLUMN) {
            dates if layer == Layer::Gold && (dates.is_none() || has_own_day) => {
                let last = marts::last_build(&scope.catalog.view(), table.id)?;
                Vec::from_iter(last.map(|build| (i64::from(build.date), rows.clone())))
            }
            Some(dates) => split(rows, dates).map_err(|e| query_error(&e))?,
            None => vec![(0, rows.clone())],
        };
        for (date, rows) in builds {
            let key = (table.id, u32::try_from(date).unwrap_or_default());
            let Some(build) = scope.catalog.view().get::<GoldBuilds>(&key)? else { continue };
            let opened = Planner::of_build(&scope.resources, &table, &build, false);
            let has_expired = opened.as_ref().is_err_and(|e| e.code == ErrorCode::Unmet);
            if has_expired || build.snapshot > scope.version {
                self.notices.insert(format!(
                    "the build of {name} that was read is no longer available; showing newer rows"
                ));
            }
            let (planner, mart) = match has_expired {
                true => Planner::of_build(&scope.resources, &table, &build, true)?,
                false => opened?,
            };
            let mut rows = named(node, &rows)?;
            let mut through = query.through.clone();
            through.push(name.clone());
            // An explain query may read its own mart.
            let is_explained = mart.explain.is_some()
                && rows.num_rows() <= EXPLAINED_ROWS
                && !query.through.contains(&name)
                && !scope.overlay.is_in(layer, &table.name);
            let grain: Option<Vec<usize>> =
                mart.grain.iter().map(|c| rows.schema().index_of(c).ok()).collect();
            if let Some(grain) = grain.filter(|grain| !grain.is_empty()) {
                rows = rows.project(&grain).map_err(failed)?;
            }
            let fields = node.plan().schema().fields().iter();
            let amounts = fields.filter(|field| self.amounts.contains(field.name())).count();
            let entrance = Entrance { build: key, is_explained, amounts };
            rows = self.entered.add(entrance, &rows).map_err(|e| query_error(&e))?;
            if rows.num_rows() == 0 {
                continue;
            }
            if let Some(sql) = mart.explain.as_ref().filter(|_| is_explained) {
                let planned = planner.plan(sql).await?;
                let all = named(node, &Rows::new())?;
                for row in 0..rows.num_rows() {
                    let bound = planned.clone().bind_row(&rows.slice(row, 1), &mart.grain)?;
                    self.begin(planner.clone(), &bound, &all, through.clone())?;
                }
                continue;
            }
            if mart.clustering.is_some() {
                self.notices.insert(format!("the rows behind {name} are not listed"));
                continue;
            }
            let planned = planner.plan(&mart.sql).await?;
            self.begin(planner, &planned, &rows, through)?;
        }
        Ok(())
    }
}
