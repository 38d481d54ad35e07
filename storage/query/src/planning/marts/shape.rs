//! Plans marts from their definitions, to find their columns and inputs or to compute their rows.

use std::hash::{Hash as _, Hasher as _};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use arrow_schema::{DataType, Field, Schema, SchemaRef};
use datafusion::common::ScalarValue;
use datafusion::logical_expr::{Expr, LogicalPlan, Projection, lit};
use futures::future::BoxFuture;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, ErrorCode, Layer, Message, boxed};
use lakewright_storage::pack::{Clustering, Days, Mart};
use lakewright_storage::table::schemas::gold_columns;
use lakewright_storage::table::stored_schema::query_schema;

use super::replay::{self, Slot};
use super::{dated, unbuilt};
use crate::execution::failure::query_error;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::planning::stability::is_repeatable;
use crate::planning::{catalog, known_at};
use crate::relations::marts::overlay::MartRows;
use crate::relations::marts::{LoadedPack, MartShape, VIEWS, days};
use crate::relations::relation::Relation;
use crate::relations::scope::Scope;
use crate::relations::views::Views;

/// Maximum marts in a chain in which each reads the next. The built-in packs use about half.
const MAX_CHAIN: usize = 64;
/// The approximate size of a cached column or table name.
const NAME_BYTES: usize = 160;

fn invalid(message: impl Into<Message>) -> Error {
    Error::new(ErrorCode::InvalidArgument, message)
}

/// Returns a mart's shape, which does not depend on whether any mart has been built.
pub(super) fn shape<'a>(
    caller: &'a Scope,
    pack: &'a Arc<LoadedPack>,
    mart: &'a Mart,
) -> BoxFuture<'a, Result<Arc<MartShape>, Error>> {
    Box::pin(async move {
        let key = (caller.tenant, digest(caller, pack, mart)?);
        if let Some(cached) = caller.resources.shapes.marts.get(&key) {
            return Ok(cached);
        }
        let mut scope = enter(caller, pack, mart)?;
        scope.overlay.rows = MartRows::Empty;
        scope.overlay.substitutes.clear();
        scope.overlay.forget_computed();
        scope.overlay.uses_definitions = Arc::default();
        let is_builtin = pack.is_builtin(caller.options.builtin);
        let shape = Arc::new(plan_shape(&scope, mart, is_builtin).await?);
        let bytes = (shape.schema.fields().len() + shape.reads.len()) * NAME_BYTES;
        caller.resources.shapes.marts.force_put(key, Arc::clone(&shape), bytes);
        Ok(shape)
    })
}

/// Returns a digest of the definitions on which a mart's plan depends.
pub(super) fn digest(caller: &Scope, pack: &LoadedPack, mart: &Mart) -> Result<u64, Error> {
    let mut digest = std::hash::DefaultHasher::new();
    (pack.pack.hash(), mart.layer, &mart.name, caller.overlay.trial).hash(&mut digest);
    // Views change often, and usually affect built-in marts only by superseding them.
    let views = Views::of(&caller.packs()?);
    let ignores_views = caller.ignores_views(pack)?;
    views.definitions_version().filter(|_| !ignores_views).hash(&mut digest);
    for pinned in caller.packs()?.iter().filter(|p| !ignores_views || p.pack.name() != VIEWS) {
        pinned.pack.hash().hash(&mut digest);
        for other in pinned.pack.marts() {
            if views.all.contains_key(&other.name) {
                other.name.hash(&mut digest);
            }
        }
    }
    Ok(digest.finish())
}

/// Returns the scope of a mart that the SQL being planned reads.
fn enter(scope: &Scope, pack: &Arc<LoadedPack>, mart: &Mart) -> Result<Scope, Error> {
    let chain = &scope.overlay.chain;
    // The first entry may be a query that only borrows the mart's scope, such as its explain query.
    let mut visits = (1..chain.len()).filter(|at| mart.is(chain[*at].0, &chain[*at].1));
    // A tenant's mart can depend on the built-in one that it supersedes.
    if let Some(at) = visits.nth(usize::from(pack.has_builtin_name(scope.options.builtin))) {
        let names: Vec<&str> = chain[at..].iter().map(|(_, name)| name.as_str()).collect();
        return Err(invalid(format!(
            "marts cannot read each other in a cycle: {} -> {}",
            names.join(" -> "),
            mart.name
        )));
    }
    Ok(scope.of_mart(pack, mart))
}

fn is_supplement(scope: &Scope, name: &str) -> bool {
    let Some(current_pack) = &scope.overlay.pack else { return false };
    current_pack.pack.supplements().any(|(_, supplement)| supplement == name)
}

async fn plan_shape(scope: &Scope, mart: &Mart, is_builtin: bool) -> Result<MartShape, Error> {
    let planner = Planner::of(scope)?;
    let planned = planner.plan(&mart.sql).await?;
    let mut reads = Vec::new();
    for (layer, name) in catalog::tables_read(planned.plan())? {
        if scope.borrowed(layer, days::base(layer, &name))?.is_none_or(|(_, is_pinned)| is_pinned) {
            reads.push((layer, name));
        }
    }
    let views = scope.saved_views()?;
    let mut lent = Vec::new();
    let mut frozen = Vec::new();
    let mut depth = 1;
    let mut reads_days = false;
    for (layer, name) in &reads {
        let saved = views.all.get(days::base(*layer, name)).filter(|_| *layer == Layer::Gold);
        if saved.is_some_and(|view| view.is_table()) {
            frozen.push(name.clone());
            continue;
        }
        // An analyst can take the name of a supplement that was dropped.
        if saved.is_some_and(|view| !view.is_model()) && is_supplement(scope, name) {
            return Err(invalid(format!(
                "mart {} cannot read view {name}, which an analyst may change",
                mart.name
            )));
        }
        if matches!(layer, Layer::Silver | Layer::System) {
            lent.extend(scope.lent(name)?.map(|table| table.name));
            continue;
        }
        let Some((pack, upstream)) = scope.definition(*layer, days::base(*layer, name))? else {
            return Err(invalid(format!(
                "mart {} reads {layer}.{name}; marts can read only Silver tables, system \
                 tables and the marts of pinned packs",
                mart.name
            )));
        };
        depth = depth.max(self::shape(scope, &pack, &upstream).await?.depth + 1);
        reads_days |= upstream.name != *name;
    }
    if depth > MAX_CHAIN {
        return Err(invalid(format!(
            "mart {} ends a chain of more than {MAX_CHAIN} marts; combine some of them",
            mart.name
        )));
    }
    let schema = match mart.clustering {
        Some(_) => Arc::new(Clustering::schema()),
        None if is_builtin => builtin_columns(&planner, &planned).await?,
        None => planner.schema(&planned).await?,
    };
    let uses_definitions = scope.overlay.uses_definitions.load(Ordering::Relaxed);
    // Planning a metric can turn the time into a constant.
    let is_repeatable = mart.layer == Layer::Gold
        && (is_builtin || !uses_definitions)
        && is_repeatable(planned.plan(), is_builtin);
    let is_dated = !is_repeatable || reads_days || dated::uses_date(&planned, &reads)?;
    Ok(MartShape { is_dated, schema, reads, lent, frozen, uses_definitions, is_repeatable, depth })
}

/// Returns the rows of a mart that the session does not read from its table.
pub(crate) async fn unstored_mart(
    scope: &Scope,
    layer: Layer,
    name: &str,
) -> Result<Option<Relation>, Error> {
    let base = days::base(layer, name);
    let borrowed = scope.borrowed(layer, base)?;
    if let Some(((pack, mart), false)) = &borrowed {
        let template = Box::new(scope.template());
        return empty_mart(&template, pack, mart, name).await.map(Some);
    }
    let Some((pack, mart)) = scope.definition(layer, base)? else { return Ok(None) };
    let current_pack =
        scope.overlay.pack.as_ref().filter(|loaded| loaded.pack.name() != pack.pack.name());
    let definition = current_pack.and_then(|loaded| Some((loaded, loaded.mart(layer, base)?)));
    let definition = definition.or(borrowed.as_ref().map(|((pack, mart), _)| (pack, mart)));
    if let Some((defining_pack, superseded)) =
        definition.filter(|(_, superseded)| superseded.sql != mart.sql)
    {
        scope.note_definitions();
        return computed(scope, defining_pack, superseded, name).await.map(Some);
    }
    if pack.has_builtin_name(scope.options.builtin) && scope.meaning_of(layer, base)?.is_some() {
        scope.note_definitions();
        return computed(scope, &pack, &mart, name).await.map(Some);
    }
    let is_built = scope.find(layer, base)?.is_some();
    let is_redefined = layer == Layer::Gold && scope.overlay.redefined.contains(&mart.name);
    let is_current = mart.is(Layer::Gold, name) && scope.overlay.current.contains(&mart.name);
    let rows = match scope.overlay.rows {
        MartRows::Computed if is_current && is_built => MartRows::Stored,
        rows => rows,
    };
    match rows {
        MartRows::Stored if is_redefined => {
            return computed(scope, &pack, &mart, base).await.map(Some);
        }
        MartRows::Stored if is_built => return Ok(None),
        MartRows::Stored if !scope.overlay.is_in_mart() && !scope.views.is_writing => {
            let why = unbuilt::why_unbuilt(scope, &pack, &mart).await?;
            return Err(invalid(
                why.within(|why| format!("mart {layer}.{base} has never been built: {why}")),
            ));
        }
        MartRows::Computed if is_built || scope.is_required(&pack, &mart)? => {
            return computed(scope, &pack, &mart, name).await.map(Some);
        }
        _ => {}
    }
    empty_mart(scope, &pack, &mart, name).await.map(Some)
}

async fn empty_mart(
    scope: &Scope,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
    name: &str,
) -> Result<Relation, Error> {
    let layer = mart.layer;
    let mut fields = gold_columns();
    let shape = self::shape(scope, pack, mart).await?;
    if layer == Layer::Gold && shape.schema.index_of(days::COLUMN).is_err() {
        fields.push(Field::new(days::COLUMN, DataType::Date32, true));
    }
    fields.extend(shape.schema.fields().iter().map(|field| field.as_ref().clone()));
    Ok(Relation::empty(layer, name, query_schema(&Schema::new(fields))))
}

async fn computed(
    scope: &Scope,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
    name: &str,
) -> Result<Relation, Error> {
    let is_one_day = mart.name == name;
    // Days that expire cannot be read as they were at an instant.
    let has_earlier_days = scope.overlay.known_at.is_some() && mart.days == Days::All;
    if !is_one_day && !has_earlier_days || mart.clustering.is_some() {
        return Err(invalid(format!(
            "{}.{name} depends on earlier builds, so it cannot be computed from other rows than those stored",
            mart.layer
        )));
    }
    computed_days(scope, pack, mart, is_one_day).await
}

/// Returns the result of a mart's query and, unless `is_one_day`, its stored earlier days.
pub(super) async fn computed_days(
    scope: &Scope,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
    is_one_day: bool,
) -> Result<Relation, Error> {
    let key = format!("{} {}.{} {is_one_day}", pack.pack.hash(), mart.layer, mart.name);
    let spool = Arc::clone(scope.overlay.spools.lock().entry(key.clone()).or_default());
    if let Some(relation) = spool.planned() {
        return Ok(relation);
    }
    let slot = replay::slot(scope, pack, mart, key).await;
    if let Some(relation) = slot.as_ref().and_then(Slot::get) {
        return Ok(relation);
    }
    let planner = Planner::of(&enter(scope, pack, mart)?)?;
    let planned = with_build_columns(scope, mart.layer, &planner.plan(&mart.sql).await?)?;
    let planned = match is_one_day {
        true => planned,
        false => known_at::with_earlier_days(scope, mart, planned).await?,
    };
    let relation = Relation::spooled(planner, planned, Arc::clone(&spool), true).await?;
    spool.share(&relation);
    if let Some(slot) = slot {
        slot.fill(relation.clone());
    }
    Ok(relation)
}

/// Adds the columns that a build stores with the rows of a mart's query.
fn with_build_columns(scope: &Scope, layer: Layer, planned: &Planned) -> Result<Planned, Error> {
    let now = scope.overlay.now_us;
    let mut columns = vec![
        lit(ScalarValue::TimestampMicrosecond(Some(now), Some("UTC".into()))).alias("_built_at"),
        lit(ScalarValue::Int64(i64::try_from(scope.version).ok())).alias("_snapshot"),
    ];
    if layer == Layer::Gold
        && !planned.plan().schema().has_column_with_unqualified_name(days::COLUMN)
    {
        let day = ScalarValue::Date32(i32::try_from(now.div_euclid(DAY_US)).ok());
        columns.push(lit(day).alias(days::COLUMN));
    }
    columns.extend(planned.plan().schema().columns().into_iter().map(Expr::Column));
    let plan = Projection::try_new(columns, Arc::new(planned.plan().clone()));
    Ok(Planned::new(LogicalPlan::Projection(plan.map_err(|e| query_error(&e))?)))
}

/// Returns the columns of a built-in mart. Tests prove that its plan can be optimized.
async fn builtin_columns(caller: &Planner, planned: &Planned) -> Result<SchemaRef, Error> {
    let planner = caller.clone();
    let planned = planned.clone();
    let columns = caller.run_on_query_pool(Box::pin(async move {
        let mut digest = std::hash::DefaultHasher::new();
        planned.plan().hash(&mut digest);
        let cache = &planner.scope.resources.shapes.columns;
        if let Some(cached) = cache.get(&digest.finish()) {
            return Ok(cached);
        }
        let schema = planned.analyzed_schema(&planner.state)?;
        let bytes = schema.fields().len() * NAME_BYTES;
        cache.force_put(digest.finish(), Arc::clone(&schema), bytes);
        Ok::<_, Error>(schema)
    }));
    columns.await
}

/// Returns the columns and inputs of a mart. Fails if its query is invalid or part of a cycle.
#[boxed]
pub(crate) async fn mart_shape(
    scope: &Scope,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
) -> Result<Arc<MartShape>, Error> {
    self::shape(scope, pack, mart).await
}
