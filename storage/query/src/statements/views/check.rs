//! Checks changed views and the views that read them, and derives their types and dependencies.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow_schema::{Field, Schema};
use datafusion::sql::parser::Statement as DfStatement;
use datafusion::sql::sqlparser::ast::Statement;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_catalog::records::MaskSuccession;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, boxed};
use lakewright_sql::rewrite::names::duplicates::shown_name;
use lakewright_sql::statement::Sql;
use lakewright_sql::typing::PG_TYPE;
use lakewright_storage::paths::validate_table;
use lakewright_storage::table::evolve::{gains_places, widens};
use lakewright_storage::table::schemas::gold_columns;

use crate::execution::failure::query_error;
use crate::planning::catalog;
use crate::planning::client::ResultColumns;
use crate::planning::metrics::{self, check};
use crate::planning::planner::Planner;
use crate::planning::views::{self, check_size, check_text, positions, system_source};
use crate::relations::resources::{Resources, SessionRequest};
use crate::relations::scope::{SEARCH, Scope, search};
use crate::relations::views::names::key;
use crate::relations::views::{Heading, SavedView, Views, base, invalid};
use crate::statements::access::dependents::{self, BrokenPolicy};

/// Maximum plain views per tenant.
const MAX_VIEWS: usize = 1_000;
/// Maximum materialized views per tenant.
const MAX_MATERIALIZED_VIEWS: usize = 200;
/// Maximum tables per tenant that SQL creates.
const MAX_TABLES: usize = 1_000;

/// A checked change to a tenant's views.
#[derive(Clone)]
pub struct ViewChange {
    /// All views after the change.
    pub views: Views,
    /// The Gold tables that must be dropped, each before those that it reads.
    pub drops: Vec<String>,
    /// The materialized views that must be built, each after those that it reads.
    pub builds: Vec<String>,
    /// The materialized views that are built only after the commit, whatever the outcome.
    pub later_builds: Vec<String>,
    /// The relations that statements have dropped, or replaced as dbt does, with their earlier days.
    pub discarded: BTreeSet<String>,
    /// The former key of each renamed relation, by its new key.
    pub(crate) renamed: BTreeMap<String, String>,
    /// Whether the relations that disappear only read replaced models, so dbt creates them again.
    pub(crate) only_replaces: bool,
    /// The committed views from which it was derived.
    pub(crate) old: Views,
    pub(crate) footprint: Footprint,
}

/// Opens a session that can plan the views of all users. It must not run them.
pub(crate) fn checker(resources: &Resources, tenant: TenantId) -> Result<Planner, Error> {
    let request = SessionRequest { hidden: &[], ..SessionRequest::default() };
    Planner::open(resources, tenant, request)?.with_empty_marts()
}

/// Checks the views that differ from `old`, and their readers. The session must hide no table.
#[boxed]
pub(crate) async fn check_views(
    planner: &Planner,
    old: &Views,
    mut views: Views,
) -> Result<ViewChange, Error> {
    check_counts(&views)?;
    let names = old.all.keys().chain(views.all.keys());
    let changed: BTreeSet<String> =
        names.filter(|name| !old.defines_alike(&views, name)).cloned().collect();
    let affected = views.in_order(with_readers(&views, &changed));
    for name in &affected {
        match views.all.get(name).filter(|_| !old.all.contains_key(name)) {
            Some(view) if view.is_model() => {
                require_no_redirection(planner, &views, name).boxed().await?
            }
            Some(_) => require_free_name(&planner.scope, name)?,
            None => {}
        }
        match check_view(planner, &mut views, name).await {
            Err(e) if changed.len() > 1 || !changed.contains(name) => {
                let message = format!("the change would break view {name}: {}", e.message);
                return Err(Error { message, ..e });
            }
            checked => checked?,
        }
    }
    check_metrics_of(planner, &views, &affected).boxed().await?;
    let reshaped = affected.iter().filter(|name| old.drops_table(&views, name));
    let mut drops = old.in_order(reshaped.cloned());
    drops.reverse();
    for name in changed.iter().filter(|name| !old.all.contains_key(*name)) {
        if planner.scope.has_builtin_mart(name)? {
            drops.push(name.clone());
        }
    }
    let mut builds = affected;
    builds.retain(|name| views.all.get(name).is_some_and(|view| view.is_mart()));
    Ok(ViewChange {
        views,
        drops,
        builds,
        later_builds: Vec::new(),
        discarded: BTreeSet::new(),
        renamed: BTreeMap::new(),
        only_replaces: false,
        old: old.clone(),
        footprint: Footprint::default(),
    })
}

/// Fails if `views` would break a row policy, unless a statement has dropped a relation that it
/// reads. Scripts create such a relation again, and until then the policy admits no row.
pub(crate) fn check_policies<'a>(
    planner: &'a Planner,
    views: &'a Views,
    dropped: &'a BTreeSet<String>,
) -> BoxFuture<'a, Result<(), Error>> {
    Box::pin(async move {
        let mut after = planner.among(views.clone());
        after.scope.views.is_checking = true;
        let broken = dependents::policies_broken_in(planner, &after, &BTreeSet::new()).await?;
        for BrokenPolicy { title, cause, reads } in broken {
            let names = reads.iter().filter_map(|read| read.split_once('.'));
            let mut keys = names.map(|(schema, name)| key(Some(schema), base(name)));
            if !keys.any(|key| dropped.contains(&key) && !views.all.contains_key(&key)) {
                return Err(invalid(format!(
                    "the change would break {title}: {cause}; alter the policy first"
                )));
            }
        }
        Ok(())
    })
}

/// Returns the relations that metrics read, as the name of a pack and a key.
pub(crate) fn metric_inputs(scope: &Scope) -> Result<Vec<(String, String)>, Error> {
    let mut inputs = Vec::new();
    for model in &metrics::current_definitions(scope)?.models {
        let joined = model.joins.iter().map(|join| (&join.schema, &join.table));
        for (schema, name) in joined.chain([(&model.schema, &model.table)]) {
            inputs.push((model.origin.pack.clone(), key(schema.as_deref(), base(name))));
        }
    }
    Ok(inputs)
}

/// Fails if a metric that reads one of the `changed` models could no longer be planned.
async fn check_metrics_of(
    caller: &Planner,
    views: &Views,
    changed: &[String],
) -> Result<(), Error> {
    if views.project.is_none() {
        return Ok(());
    }
    let mut inputs = metric_inputs(&caller.scope)?;
    inputs.retain(|(_, key)| changed.contains(key));
    let mut planner = caller.among(views.clone());
    planner.scope.views.is_checking = true;
    for pack in caller.scope.packs()?.iter() {
        if inputs.iter().all(|(name, _)| name != pack.pack.name()) {
            continue;
        }
        if let Some(fault) = check::check_metrics(&planner, pack).await?.first() {
            let pack = pack.pack.name();
            let why = &fault.message;
            return Err(invalid(format!(
                "the change would break the metrics of pack {pack}: {why}"
            )));
        }
    }
    Ok(())
}

/// A model can have the name of its source, unless a view names that without its schema.
async fn require_no_redirection(planner: &Planner, views: &Views, name: &str) -> Result<(), Error> {
    require_free_key(&planner.scope, name)?;
    let Some(layer) = planner.scope.locate(&SEARCH[1..], name)? else { return Ok(()) };
    let hidden = format!("{layer}.{name}");
    let after = planner.among(views.clone());
    for (reader, view) in views.views() {
        if view.reads.contains(&hidden)
            && relations_in(planner, &view.sql, None).await?
                != relations_in(&after, &view.sql, None).await?
        {
            let message = format!(
                "gold.{name} would hide a table from view {reader}; write {hidden} there in full"
            );
            return Err(Error::new(ErrorCode::AlreadyExists, message));
        }
    }
    Ok(())
}

/// Fails if Gold cannot store a new model under this key.
pub(crate) fn require_free_key(scope: &Scope, key: &str) -> Result<(), Error> {
    match key.starts_with("pg_") || scope.locate(&[Layer::Gold], key)?.is_some() {
        true => require_free_name(scope, key),
        false => Ok(()),
    }
}

/// Plans views against the session's tables and updates their types. Returns those that fail.
#[boxed]
pub(crate) async fn recheck_views(
    planner: &Planner,
    views: &mut Views,
    names: BTreeSet<String>,
) -> Vec<(String, Error)> {
    let mut broken = Vec::new();
    for name in views.in_order(names) {
        if let Err(e) = check_view(planner, views, &name).await {
            broken.push((name, e));
        }
    }
    broken
}

pub(crate) async fn check_view(
    planner: &Planner,
    views: &mut Views,
    name: &str,
) -> Result<(), Error> {
    let Some(mut view) = views.view(name).cloned() else { return Ok(()) };
    view.reads = relations_in(&planner.among(views.clone()), &view.sql, None).await?;
    let mut candidate = views.clone();
    candidate.put(name, view.clone());
    let planner = checking(planner, candidate, name)?;
    let planned = planner.plan(&view.sql).await?;
    if !planned.parameters()?.is_empty() {
        return Err(invalid("a view cannot have parameters"));
    }
    let types = planner.schema(&planned).await?;
    let positions = positions(&view, planned.plan().schema())?;
    let heading = &mut view.heading;
    heading.type_names.clear();
    for ((column, kind), at) in heading.columns.iter_mut().zip(positions) {
        let named = types.field(at).metadata().get(PG_TYPE).filter(|_| heading.model.is_some());
        heading.type_names.extend(named.map(|of| (column.clone(), of.clone())));
        *kind = types.field(at).data_type().to_string();
    }
    // Metrics and searches read tables that the text does not name.
    let stored = catalog::tables_read(planned.plan())?;
    view.reads.extend(stored.iter().map(|(layer, table)| format!("{layer}.{}", base(table))));
    views.put(name, view);
    Ok(())
}

/// Returns the name of each column in a new view's query, and its default name in the view.
pub(super) async fn output_names(
    caller: &Planner,
    views: &Views,
    name: &str,
    view: &SavedView,
) -> Result<Vec<(String, String)>, Error> {
    let planner = checking(caller, views.clone(), name)?;
    let sql = view.sql.clone();
    let names = async move {
        let plan = planner.logical_plan(&sql).await?;
        check_size(&plan)?;
        let written = match lakewright_sql::dialect::parse(&sql) {
            Ok(DfStatement::Statement(s)) if planner.scope.is_in_model()? => ResultColumns::of(&s),
            _ => ResultColumns::default(),
        };
        let fields = plan.schema().fields();
        let names = fields.iter().enumerate().map(|(at, field)| {
            let query_name = shown_name(field.name());
            (
                query_name.to_owned(),
                written.name_at(at, fields.len()).unwrap_or(query_name).to_owned(),
            )
        });
        Ok(names.collect())
    };
    caller.run_on_query_pool(names.boxed()).await
}

/// Checks a view's dependencies and returns a session that plans it among unsaved views.
fn checking(planner: &Planner, views: Views, name: &str) -> Result<Planner, Error> {
    if views.sources(name).contains(&format!("gold.{name}")) {
        return Err(invalid(format!("view {name} would read itself")));
    }
    let is_materialized = views.all.get(name).is_some_and(|view| view.stores_rows());
    let restricted = system_source(&views, name, SessionRequest::default().hidden);
    if let Some(table) = restricted.filter(|_| is_materialized) {
        return Err(invalid(format!(
            "a materialized view cannot read {table}, because every analyst can read its rows"
        )));
    }
    let columns = views.all.get(name).into_iter().flat_map(|view| &view.columns);
    let mut reserved = columns.filter(|(column, _)| match views.project {
        Some(_) => gold_columns().iter().any(|system_column| system_column.name() == column),
        None => column.starts_with('_') && column != "_extra",
    });
    if let Some((column, _)) = reserved.next().filter(|_| is_materialized) {
        return Err(invalid(format!(
            "the column name {column} is reserved in a materialized view or table; rename it with AS"
        )));
    }
    check_text(&views, name)?;
    let mut planner = views::inside_view(&planner.scope, name)?;
    planner.scope.views.unsaved = Some(Arc::new(views));
    planner.scope.views.is_checking = true;
    Ok(planner)
}

/// Returns the relations that a query names, as `schema.name`, with `first` leading the search
/// path. A name without a table is assumed to be a view.
pub(crate) fn relations_in(
    caller: &Planner,
    sql: impl Into<Sql>,
    first: Option<Layer>,
) -> futures::future::BoxFuture<'_, Result<BTreeSet<String>, Error>> {
    let planner = caller.clone();
    let sql = sql.into();
    caller.run_on_query_pool(async move { named_relations(&planner, &sql, first) }.boxed()).boxed()
}

fn named_relations(
    planner: &Planner,
    sql: &Sql,
    first: Option<Layer>,
) -> Result<BTreeSet<String>, Error> {
    let statement = sql.syntax().map_err(|e| query_error(&e))?;
    if !matches!(statement, DfStatement::Statement(s) if matches!(**s, Statement::Query(_))) {
        return Err(invalid("a view must be defined by a query"));
    }
    let mut reads = BTreeSet::new();
    let mut scope = planner.scope.clone();
    scope.search = search(first);
    for named in planner.state.resolve_table_references(statement).map_err(|e| query_error(&e))? {
        let schema = named.schema().or(scope.listed_schema_of(named.table())?);
        if let Some((key, _)) = scope.view_named(schema, named.table())? {
            reads.insert(format!("gold.{key}"));
            continue;
        }
        let table = base(named.table());
        let schema = match schema.filter(|schema| *schema != "public") {
            Some(schema) => schema,
            None => planner.scope.layer_of(table, first)?.unwrap_or(Layer::Gold).as_str(),
        };
        reads.insert(format!("{schema}.{table}"));
    }
    Ok(reads)
}

/// Gold comes first on the search path, so a view with a table's name would redirect the
/// queries and marts of other users.
pub(super) fn require_free_name(scope: &Scope, name: &str) -> Result<(), Error> {
    validate_table(name).map_err(|e| invalid(e.message.replacen("table", "view", 1)))?;
    if name.starts_with("pg_") {
        return Err(invalid("names that start with pg_ are reserved for system tables"));
    }
    let Some(layer) = scope.layer_of(name, None)? else { return Ok(()) };
    // A view that reads the built-in table would be redirected.
    let table = format!("{layer}.{name}");
    if scope.cedes_to_views(layer, name)?
        && (layer == Layer::System || scope.saved_views()?.readers(|read| read == table).is_empty())
    {
        return Ok(());
    }
    let message = format!("table {table} already exists; give the view another name");
    Err(Error::new(ErrorCode::AlreadyExists, message))
}

/// Returns whether the stored values of a column can be read as those of `new`.
fn continues(old: &Field, new: &Field) -> bool {
    let from = old.data_type();
    let to = new.data_type();
    // A mart would convert floats to the column's decimal type.
    old.name() == new.name() && (from == to || widens(from, to) && !to.is_floating())
}

/// Returns whether a SQL table can take the new columns.
fn keeps_table(old: &Schema, new: &Schema) -> bool {
    old.fields().len() == new.fields().len()
        && old.fields().iter().zip(new.fields()).all(|(old, new)| continues(old, new))
}

/// Returns whether a materialized view keeps its table. Added columns are null on earlier days.
fn keeps_mart(old: &Heading, new: &Heading) -> bool {
    let columns = new.schema();
    let is_kept = |had: &Arc<Field>| {
        let has = columns.field_with_name(had.name());
        has.is_ok_and(|has| continues(had, has) || gains_places(had.data_type(), has.data_type()))
    };
    old.has_own_day() == new.has_own_day() && old.schema().fields().iter().all(is_kept)
}

impl Views {
    /// Returns whether a view's stored table must be dropped for its definition in `new`.
    pub fn drops_table(&self, new: &Self, name: &str) -> bool {
        let [old, new] =
            [self, new].map(|views| views.all.get(name).filter(|view| view.stores_rows()));
        old.is_some_and(|old| {
            new.is_none_or(|new| match (old.is_table(), new.is_table()) {
                (true, true) => !keeps_table(&old.schema(), &new.schema()),
                (false, false) => !keeps_mart(old, new),
                _ => true,
            })
        })
    }
}

fn with_readers(views: &Views, names: &BTreeSet<String>) -> BTreeSet<String> {
    names | &views.readers_of(names)
}

fn check_counts(views: &Views) -> Result<(), Error> {
    let materialized = views.all.values().filter(|view| view.is_mart()).count();
    let tables = views.all.values().filter(|view| view.is_table()).count();
    let limit = if materialized > MAX_MATERIALIZED_VIEWS {
        format!("{MAX_MATERIALIZED_VIEWS} materialized views")
    } else if tables > MAX_TABLES {
        format!("{MAX_TABLES} tables that SQL created")
    } else if views.all.len() - materialized - tables > MAX_VIEWS {
        format!("{MAX_VIEWS} views")
    } else {
        return Ok(());
    };
    let message = format!("a tenant can have at most {limit}; drop those that are unused");
    Err(Error::new(ErrorCode::ResourceExhausted, message))
}

/// What a transaction does to tables, beyond the differences between their definitions.
#[derive(Clone, Default)]
pub(crate) struct Footprint {
    /// The keys of the tables whose rows it was checked against.
    pub tables: BTreeSet<String>,
    pub masks: MaskSuccession,
}
