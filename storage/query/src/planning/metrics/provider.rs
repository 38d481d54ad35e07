//! Presents each model as a table whose columns are its dimensions and metrics.

use std::any::Any;
use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};

use arrow_schema::{DataType, Field, Schema, SchemaRef, TimeUnit};
use datafusion::catalog::default_table_source::source_as_provider;
use datafusion::catalog::{SchemaProvider, Session, TableProvider};
use datafusion::common::plan_err;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan, TableScan, TableType};
use datafusion::physical_plan::ExecutionPlan;
use lakewright_metrics::{
    Calendar, Definitions, KNOWN_AT, LACKS_RATE, MISSING, Metric, Model, ORDER, SCHEMA,
};
use lakewright_proto::{Error, ErrorCode, Layer, async_impl};
use lakewright_storage::cache::Cache;
use lakewright_storage::nearest::suggestion;
use xxhash_rust::xxh3::Xxh3;

use super::formula::{self, Aspect, Calls, Measure};
use super::plans::project;
use super::rows::{self, Needs};
use super::{across, table};
use crate::execution::failure::{external, query_error};
use crate::planning::planner::Planner;
use crate::relations::marts::VIEWS;
use crate::relations::scope::{SEARCH, Scope};

/// The memory for cached model schemas, and the estimate for a column with its definition.
const CACHE_BYTES: u64 = 16 << 20;
const COLUMN_BYTES: usize = 1024;

/// Caches tables by [`fingerprint`], because finding the column types plans every metric.
static TABLES: LazyLock<Cache<u128, Arc<ModelTable>>> = LazyLock::new(|| Cache::new(CACHE_BYTES));

pub(super) fn definitions(scope: &Scope) -> Result<Arc<Definitions>, Error> {
    if let Some(definitions) = &scope.definitions {
        return Ok(Arc::clone(definitions));
    }
    let pinned = lakewright_metrics::for_tenant(&scope.catalog.view(), scope.tenant)?;
    let Some(rights) = &scope.access.rights else { return Ok(pinned) };
    if scope.resources.access_rules(scope.tenant)?.revision <= rights.rules.revision {
        return Ok(pinned);
    }
    // Packs may have committed with the newer rules, so the session keeps those that it began with.
    let packs = scope.packs()?;
    let with_metrics = packs.iter().filter(|loaded| loaded.pack.name() != VIEWS);
    let hashes = with_metrics.map(|loaded| loaded.pack.hash().to_owned()).collect();
    Ok(lakewright_metrics::of_versions(&scope.catalog.view(), hashes)?)
}

/// Returns the tenant's models without planning them. Every column has the type `Null`.
pub(crate) fn untyped_models(scope: &Scope) -> Vec<(String, SchemaRef)> {
    let untyped = |model: &Arc<Model>| (model.name.clone(), Arc::new(Schema::new(fields(model))));
    let is_listed = |model: &&Arc<Model>| !reads_unbuilt_mart(scope, model);
    definitions(scope).iter().flat_map(|all| &all.models).filter(is_listed).map(untyped).collect()
}

/// Such a model is not listed, because clients expect every listed table to be readable.
fn reads_unbuilt_mart(scope: &Scope, model: &Model) -> bool {
    model.tables().any(|(_, table)| {
        matches!(scope.definition(Layer::Gold, table), Ok(Some(_)))
            && matches!(scope.find(Layer::Gold, table), Ok(None))
    })
}

fn needing_rates(model: &Model) -> impl Iterator<Item = &Metric> {
    model.metrics.iter().filter(|metric| metric.lacks_rate.is_some())
}

/// Returns a model's columns without their types.
fn fields(model: &Model) -> Vec<Field> {
    let field = |name: &str| Field::new(name, DataType::Null, true);
    let described = |name: &str, text: String| {
        field(name).with_metadata([("description".to_owned(), text)].into())
    };
    let dimension = |name: &str| match model.descriptions.get(name) {
        Some(text) => described(name, text.clone()),
        None => field(name),
    };
    let mut fields: Vec<Field> = model.all_dimensions().map(dimension).collect();
    fields.push(field(KNOWN_AT));
    fields.extend(model.metrics.iter().map(|m| described(&m.name, m.description.clone())));
    for Metric { name, .. } in &model.metrics {
        let text = format!("The number of rows of {name} that lack a value or a rate");
        fields.push(described(&format!("{name}{MISSING}"), text));
    }
    for Metric { name, .. } in needing_rates(model) {
        let text = format!("A currency for lack of whose exchange rate {name} is null");
        fields.push(described(&format!("{name}{LACKS_RATE}"), text));
    }
    for (name, _) in model.ordered() {
        fields.push(described(&format!("{name}{ORDER}"), format!("The sort position of {name}")));
    }
    fields
}

/// Returns the schema `metrics`.
pub(crate) fn schema(scope: &Scope) -> Arc<dyn SchemaProvider> {
    Arc::new(Models(scope.clone()))
}

/// Returns the model that a scan reads.
pub(crate) fn model_of(scan: &TableScan) -> Option<Arc<Model>> {
    ModelTable::of(scan).map(|table| table.model)
}

#[derive(Debug)]
struct Models(Scope);

#[async_impl]
impl SchemaProvider for Models {
    fn table_names(&self) -> Vec<String> {
        untyped_models(&self.0).into_iter().map(|(name, _)| name).collect()
    }

    async fn table(&self, name: &str) -> DfResult<Option<Arc<dyn TableProvider>>> {
        let definitions = table::definitions_for(&self.0, name).map_err(external)?;
        let model =
            definitions.model(name).ok_or_else(|| external(no_model(&definitions, name)))?;
        self.0.access.require(SCHEMA, model.defined_name()).map_err(external)?;
        let key = fingerprint(&self.0, model, &definitions).map_err(external)?;
        if let Some(cached) = TABLES.get(&key) {
            return Ok(Some(cached));
        }
        let planner = Planner::of(&self.0.unrestricted())
            .and_then(|s| s.with_empty_marts())
            .map_err(external)?;
        let (schema, is_complete) = columns(&planner, model).await.map_err(|e| {
            let Error { code, message, .. } = query_error(&e);
            external(Error::new(code, format!("model {name} ({}): {message}", model.origin)))
        })?;
        let weight = schema.fields().len() * COLUMN_BYTES;
        let calendar = definitions.calendar.clone();
        let table = Arc::new(ModelTable { model: Arc::clone(model), calendar, schema });
        if is_complete {
            TABLES.put(key, Arc::clone(&table), weight);
        }
        Ok(Some(table))
    }

    fn table_exist(&self, name: &str) -> bool {
        definitions(&self.0).is_ok_and(|all| all.model(name).is_some())
    }
}

pub(super) fn no_model(definitions: &Definitions, name: &str) -> Error {
    let subject = format!("model {name}");
    let hint = if let Some(fault) = definitions.faults.iter().find(|f| f.subject == subject) {
        format!("; its definition is invalid: {fault}")
    } else if let Ok((model, _)) = definitions.metric(name) {
        format!("; {name} is a metric. Use: SELECT MEASURE({name}) FROM {SCHEMA}.{}", model.name)
    } else {
        let names: Vec<&str> = definitions.models.iter().map(|m| m.name.as_str()).collect();
        suggestion(name, &names)
    };
    Error::new(ErrorCode::InvalidArgument, format!("table \"{SCHEMA}.{name}\" not found{hint}"))
}

/// Hashes everything on which a model's column types depend.
fn fingerprint(scope: &Scope, model: &Arc<Model>, all: &Definitions) -> Result<u128, Error> {
    let mut hash = Xxh3::new();
    let calendar = &all.calendar;
    // The cached table keeps the model alive, so its address is not reused.
    hash.update(format!("{} {:p} {calendar:?}", scope.tenant, Arc::as_ptr(model)).as_bytes());
    for loaded in scope.packs()?.iter() {
        hash.update(loaded.pack.hash().as_bytes());
    }
    let parts = model.metrics.iter().flat_map(|metric| metric.formula.parts());
    let others: BTreeSet<&String> = parts.filter_map(|part| part.model.as_ref()).collect();
    let read = others.into_iter().filter_map(|name| all.model(name)).chain([model]);
    for (_, name) in read.flat_map(|model| model.tables()) {
        for layer in SEARCH {
            if let Some(table) = scope.find(layer, name)? {
                hash.update(&table.schema_ipc);
            }
        }
    }
    Ok(hash.digest128())
}

/// Returns a model's columns, and whether all of its metrics could be planned.
async fn columns(planner: &Planner, model: &Arc<Model>) -> DfResult<(SchemaRef, bool)> {
    let rows = rows::select(planner, model, &Needs::dimensions(model), None).await?;
    let mut types = Vec::new();
    for name in &model.dimensions {
        types.push(rows.schema().field_with_unqualified_name(name)?.data_type().clone());
    }
    types.extend(model.grains.iter().map(|_| DataType::Date32));
    types.push(DataType::Timestamp(TimeUnit::Microsecond, Some("UTC".into())));

    let all = totals(planner, model, &model.metrics).await.ok();
    let mut missing = Vec::new();
    for (at, metric) in model.metrics.iter().enumerate() {
        let pair = |plan: &LogicalPlan, at: usize| {
            [2 * at, 2 * at + 1].map(|at| plan.schema().field(at).data_type().clone())
        };
        let [value, count] = match &all {
            Some(all) => pair(all, at),
            // A metric that cannot be planned fails only the queries that use it.
            None => totals(planner, model, std::slice::from_ref(metric))
                .await
                .map_or([DataType::Float64, DataType::Int64], |plan| pair(&plan, 0)),
        };
        types.push(value);
        missing.push(count);
    }
    types.extend(missing);
    types.extend(needing_rates(model).map(|_| DataType::Utf8));
    types.extend(model.ordered().map(|_| DataType::Int64));
    let fields: Vec<Field> =
        fields(model).into_iter().zip(types).map(|(field, of)| field.with_data_type(of)).collect();
    Ok((Arc::new(Schema::new(fields)), all.is_some() || model.metrics.is_empty()))
}

/// Plans each metric followed by its `__missing` column. The plan has the types of the results,
/// but ignores `at`, `window` and `ago`.
pub(super) async fn totals(
    planner: &Planner,
    model: &Arc<Model>,
    metrics: &[Metric],
) -> DfResult<LogicalPlan> {
    let both = |metric| [Aspect::Value, Aspect::Missing].map(|aspect| Measure { metric, aspect });
    let measures: Vec<Measure<'_>> = metrics.iter().flat_map(both).collect();
    let mut needs = Needs::default();
    measures.iter().for_each(|measure| needs.add_measure(*measure));
    let rows = Box::pin(rows::Rows::new(planner, model, &needs, None)).await?;
    let mut calls = Calls::new(planner, &rows);
    let mut results = Vec::new();
    for (at, measure) in measures.into_iter().enumerate() {
        results.push(calls.measure(measure, None)?.alias(format!("result{at}")));
    }
    let (plan, values) =
        across::aggregate(planner, &rows, &[], &calls.list, |model_rows, calls| {
            let functions = calls.into_iter().map(|call| call.function).collect();
            formula::aggregate(model_rows.plan.clone(), Vec::new(), functions)
        })?;
    project(plan, formula::resolve(&results, &values)?)
}

/// A model as a table. It is never scanned.
#[derive(Clone, Debug)]
pub(super) struct ModelTable {
    pub(super) model: Arc<Model>,
    pub(super) calendar: Calendar,
    pub(super) schema: SchemaRef,
}

impl ModelTable {
    pub(super) fn of(scan: &TableScan) -> Option<Self> {
        let provider = source_as_provider(&scan.source).ok()?;
        (provider.as_ref() as &dyn Any).downcast_ref::<Self>().cloned()
    }
}

#[async_impl]
impl TableProvider for ModelTable {
    fn schema(&self) -> SchemaRef {
        Arc::clone(&self.schema)
    }

    fn table_type(&self) -> TableType {
        TableType::View
    }

    async fn scan(
        &self,
        _: &dyn Session,
        _: Option<&Vec<usize>>,
        _: &[Expr],
        _: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        plan_err!("{SCHEMA}.{} cannot be read in this part of a query", self.model.name)
    }
}
