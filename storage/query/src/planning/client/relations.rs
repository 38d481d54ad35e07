//! The relations visible to a session, with PostgreSQL-style OIDs.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use arrow_schema::{DataType, Field, Fields, Schema, SchemaRef};
use datafusion::catalog::CatalogProvider as _;
use lakewright_catalog::records::Table;
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::{Error, Layer};
use lakewright_storage::error::Result;
use lakewright_storage::table::evolve::gains_places;
use lakewright_storage::table::stored_schema::{decode_schema, user_columns_first};

use super::identifiers::{parts, quoted};
use super::table::{FIRST_VIEW, KEYWORDS, TABLES};
use super::types;
use crate::execution::statistics::ColumnEstimate;
use crate::planning::catalog::TenantCatalog;
use crate::planning::metrics;
use crate::planning::planner::Planner;
use crate::relations::marts::days;
use crate::relations::scope::{SEARCH, Scope};
use crate::relations::system::SystemTable;
use crate::relations::system::cells::schema;
use crate::relations::tables::sequences::{Placed, same_schema};
use crate::relations::views::names::TEMPORARY;
use crate::relations::views::{SavedRelation, SavedView, Views};

/// The schema of metric models.
pub(crate) const METRICS: &str = "metrics";
/// The first table OID. Lower values are reserved.
const FIRST: i64 = 1 << 20;
/// The OIDs of constraints, indexes and defaults follow those of relations, and fit in 31 bits.
const FIRST_PART: i64 = (1 << 30) + 2 * FIRST;
/// Another name for Gold, which is listed once a relation has been created in it.
pub(super) const PUBLIC: &str = "public";
/// PostgreSQL's fixed OID for `pg_catalog`. `FIRST_SCHEMA` is its first user-assigned OID.
const PG_CATALOG: i64 = 11;
const FIRST_SCHEMA: i64 = 16_384;

/// The source of a relation's schema.
enum Source {
    Stored(Box<Table>),
    System(SystemTable),
    Derived(SchemaRef),
    Sequence(Box<Placed>),
}

/// A table, a view or a sequence.
pub(crate) struct Relation {
    pub(crate) oid: i64,
    pub(crate) schema: String,
    pub(crate) name: String,
    /// The layer and name under which it is stored. A view can be listed in another schema.
    pub(crate) stored: Option<(Layer, String)>,
    /// The definition, if the relation is a view or a SQL table.
    pub(crate) view: Option<Arc<SavedRelation>>,
    /// The estimates by column name. Loaded only for `pg_stats`.
    pub(crate) statistics: Vec<(String, ColumnEstimate)>,
    source: Source,
}

impl Relation {
    /// Returns the columns that `*` returns. Flight SQL lists all, with system columns last.
    pub(crate) fn columns(&self, scope: &Scope) -> Result<SchemaRef> {
        if let Some(view) = &self.view {
            let mut columns = view.schema();
            if let Source::Stored(table) = &self.source {
                columns =
                    with_sql_types(&columns, &*decode_schema(&table.name, &table.schema_ipc)?);
            }
            return visible(scope, None, &columns);
        }
        let schema = match &self.source {
            Source::Derived(schema) => return Ok(Arc::clone(schema)),
            Source::Stored(table) => decode_schema(&table.name, &table.schema_ipc)?,
            Source::System(table) => schema(table.columns()),
            Source::Sequence(_) => {
                let counts = ["last_value", "log_cnt"].map(|name| (name, DataType::Int64));
                let all = counts.into_iter().chain([("is_called", DataType::Boolean)]);
                let fields = all.map(|(name, of)| Field::new(name, of, true));
                return Ok(Arc::new(Schema::new(fields.collect::<Fields>())));
            }
        };
        match scope.session_settings.is_postgres {
            true => visible(scope, self.stored.as_ref(), &schema),
            false => Ok(Arc::new(user_columns_first(&schema))),
        }
    }

    /// Returns the OID and modifier of a column's type.
    pub(super) fn type_of(&self, scope: &Scope, column: &Field) -> (i64, i64) {
        types::of_column(column, scope.answers_listener())
    }

    /// Returns the key, if it is a SQL table.
    pub(crate) fn sql_table(&self) -> Option<&str> {
        let is_table = self.view.as_ref().is_some_and(|view| view.is_table());
        self.stored.as_ref().filter(|_| is_table).map(|(_, key)| key.as_str())
    }

    pub(crate) fn sequence(&self) -> Option<&Placed> {
        let Source::Sequence(placed) = &self.source else { return None };
        Some(placed)
    }

    /// Returns the `relkind`: a table, a view, a materialized view or a sequence.
    pub(crate) fn kind(&self) -> &'static str {
        match self.query() {
            Some(view) if view.materialized => "m",
            Some(_) => "v",
            None if self.sequence().is_some() => "S",
            None if self.name.starts_with("sql_") => "r",
            None if (FIRST_VIEW..FIRST_SCHEMA).contains(&self.oid) => "v",
            None => "r",
        }
    }

    /// Returns the definition, unless the relation appears as a table.
    pub(crate) fn query(&self) -> Option<&SavedView> {
        self.view.as_deref()?.as_view()
    }

    /// Returns the description of a view, mart or metric model.
    pub(crate) fn description(&self, scope: &Scope) -> Result<Option<String>> {
        let text = match (&self.view, &self.stored) {
            (Some(view), _) => Some(view.description.clone()),
            (None, Some((layer, name))) => {
                scope.definition(*layer, name)?.map(|(_, mart)| mart.description)
            }
            (None, None) if self.schema == METRICS => {
                let all = lakewright_metrics::for_tenant(&scope.catalog.view(), scope.tenant)?;
                all.models.iter().find(|m| m.name == self.name).map(|m| m.description.clone())
            }
            (None, None) => None,
        };
        Ok(text.filter(|text| !text.is_empty()))
    }

    /// Returns the live row count, or -1 if it is unknown.
    pub(crate) fn rows(&self) -> i64 {
        match &self.source {
            Source::Stored(table) => table.rows.try_into().unwrap_or(i64::MAX),
            _ => -1,
        }
    }

    pub(crate) fn bytes(&self) -> i64 {
        match &self.source {
            Source::Stored(table) => table.bytes.try_into().unwrap_or(i64::MAX),
            _ => 0,
        }
    }
}

/// Returns whether the client is `pg_dump`.
pub(super) fn is_dump(scope: &Scope) -> bool {
    scope.session_settings.settings.get("application_name").is_some_and(|name| name == "pg_dump")
}

/// Removes the columns that `*` omits on the PostgreSQL listener.
pub(crate) fn visible(
    scope: &Scope,
    stored: Option<&(Layer, String)>,
    all: &SchemaRef,
) -> Result<SchemaRef> {
    let mut hidden = match stored {
        _ if !scope.session_settings.is_postgres => return Ok(Arc::clone(all)),
        Some((layer, name)) => scope.hidden_columns(&[*layer], name)?.unwrap_or_default(),
        None => Vec::new(),
    };
    hidden.extend((!scope.session_settings.is_on("select_extra")).then(|| "_extra".to_owned()));
    let shown = all.fields().iter().filter(|field| !hidden.contains(field.name()));
    Ok(Arc::new(Schema::new(shown.cloned().collect::<Fields>())))
}

fn builtin_schemas() -> impl Iterator<Item = (&'static str, i64)> {
    let layers = SEARCH
        .iter()
        .map(|l| l.as_str())
        .chain(["information_schema", METRICS])
        .zip(FIRST_SCHEMA..);
    layers.chain([("pg_catalog", PG_CATALOG)])
}

/// Returns the names of all schemas.
pub(crate) fn schemas(scope: &Scope) -> Result<Vec<String>> {
    let mut names: Vec<String> = builtin_schemas().map(|(name, _)| name.to_owned()).collect();
    let views = scope.saved_views()?;
    names.extend(views.schemas().map(str::to_owned));
    let sequences = views.sequences();
    for implicit in [PUBLIC, TEMPORARY] {
        let has_view = views.all.iter().any(|(key, view)| view.address(key).0 == implicit);
        let is_used = has_view || sequences.iter().any(|placed| placed.schema == implicit);
        if is_used && !names.iter().any(|name| name == implicit) {
            names.push(implicit.to_owned());
        }
    }
    Ok(names)
}

/// Returns the OID of a schema.
pub(super) fn schema_oid(name: &str) -> i64 {
    builtin_schemas()
        .find(|(builtin, _)| *builtin == name)
        .map_or_else(|| oid_of(name, ""), |(_, oid)| oid)
}

/// Returns the existing schemas that `search_path` lists, followed by the other layers. An empty
/// path stays empty, because that is how `pg_dump` asks for qualified names.
pub(crate) fn path(scope: &Scope) -> Vec<&str> {
    let mut path: Vec<&str> = scope.session_settings.listed_schemas().collect();
    if path == [""] && scope.session_settings.is_postgres {
        return Vec::new();
    }
    if !path.is_empty() {
        let views = scope.saved_views().unwrap_or_default();
        path.retain(|name| {
            builtin_schemas().any(|builtin| builtin.0 == *name)
                || views.schemas().any(|schema| schema == *name)
        });
    }
    for layer in scope.search.iter() {
        if !path.contains(&layer.as_str()) {
            path.push(layer.as_str());
        }
    }
    path
}

/// The order in which schemas are searched for an unqualified name.
pub(super) struct SearchPath<'a>(Vec<&'a str>);

impl<'a> SearchPath<'a> {
    pub(super) fn of(scope: &'a Scope) -> Self {
        Self([TEMPORARY].into_iter().chain(path(scope)).chain(["pg_catalog"]).collect())
    }

    /// Returns a schema's place in that order, if it is searched.
    pub(super) fn rank(&self, schema: &str) -> Option<usize> {
        self.0.iter().position(|listed_schema| same_schema(listed_schema, schema))
    }
}

/// Assigns the OIDs of a catalog table whose rows are parts of tables. They are even, so that a
/// constraint's index can have the next.
#[derive(Default)]
pub(super) struct Oids(HashSet<i64>);

impl Oids {
    /// Returns an OID that depends only on the names, unless it collides.
    pub(super) fn take(&mut self, table: &Relation, name: &str) -> i64 {
        let hash = oid_of(&table.schema, &format!("{}.{name}", table.name));
        let mut oid = FIRST_PART + hash % (1 << 28) * 2;
        while !self.0.insert(oid) {
            oid += 2;
        }
        oid
    }
}

/// Hashes a name to an OID that is stable across nodes and restarts.
pub(crate) fn oid_of(schema: &str, name: &str) -> i64 {
    let hash = xxhash_rust::xxh3::xxh3_64(format!("{schema}.{name}").as_bytes());
    FIRST + (hash % (i32::MAX as u64 / 2)) as i64
}

/// Gives the columns of a materialized view the `sql_type` with which queries read its table.
fn with_sql_types(view: &Schema, stored: &Schema) -> SchemaRef {
    let fields = view.fields().iter().map(|field| {
        let stored_field = stored.field_with_name(field.name()).ok();
        let name = stored_field.and_then(|stored_field| stored_field.metadata().get(SqlType::KEY));
        // The definition also has the length of a `varchar`.
        let name = field
            .metadata()
            .get(SqlType::KEY)
            .filter(|type_name| type_name.ends_with(')'))
            .or(name);
        let mut field = field.as_ref().clone();
        // A build can give a quotient more places than an earlier release recorded in the view.
        if let Some(stored_field) = stored_field
            .filter(|stored_field| gains_places(field.data_type(), stored_field.data_type()))
        {
            field.set_data_type(stored_field.data_type().clone());
        }
        field.metadata_mut().extend(name.map(|name| (SqlType::KEY.to_owned(), name.clone())));
        field
    });
    Arc::new(Schema::new(fields.collect::<Vec<_>>()))
}

/// Lists the relations that the session can read.
pub(crate) fn relations(scope: &Scope) -> Result<Vec<Relation>> {
    relations_including(scope, None, None)
}

/// Lists at least the relations with this schema and name, and omits the others where that saves
/// time. Colliding OIDs can then differ from those of the whole list.
pub(super) fn relations_including(
    scope: &Scope,
    within: Option<&str>,
    only: Option<&str>,
) -> Result<Vec<Relation>> {
    let views = scope.saved_views()?;
    let new = |oid: i64, schema: &str, name: &str, source: Source| Relation {
        oid,
        schema: schema.to_owned(),
        name: name.to_owned(),
        stored: None,
        view: None,
        statistics: Vec::new(),
        source,
    };
    let committed = Views::of(&scope.packs()?);
    let mut out = Vec::new();
    for layer in SEARCH {
        let mut names: BTreeSet<String> = scope.names_matching(layer, only)?.into_iter().collect();
        if layer == Layer::Gold {
            // What a transaction has dropped or renamed is stored until it commits.
            names.retain(|name| {
                let key = days::base(layer, name);
                views.all.contains_key(key) || !committed.all.contains_key(key)
            });
            for (key, view) in &views.all {
                if only.is_none_or(|only| only == view.address(key).1)
                    && scope.is_granted(layer, key)
                {
                    names.insert(key.clone());
                }
            }
        }
        for name in names {
            let system = SystemTable::by_name(&name).filter(|_| layer == Layer::System);
            let source = match (system, scope.find(layer, &name)?, views.all.get(&name)) {
                (Some(table), ..) => Source::System(table),
                (None, Some(table), _) => Source::Stored(Box::new(table)),
                (None, None, Some(view)) => Source::Derived(view.schema()),
                (None, None, None) => continue,
            };
            let base = days::base(layer, &name);
            let view = views.all.get(base).filter(|_| layer == Layer::Gold);
            let (schema, shown) = match view {
                Some(view) if base == name => view.address(base),
                Some(view) if view.is_table() || view.address(base).0 != layer.as_str() => continue,
                _ => (layer.as_str(), name.as_str()),
            };
            let relation = new(oid_of(schema, shown), schema, shown, source);
            let view = view.filter(|_| base == name).cloned();
            out.push(Relation { view, stored: Some((layer, name)), ..relation });
        }
    }
    let models = match within {
        None | Some(METRICS) => metrics::untyped_models(scope),
        Some(_) => Vec::new(),
    };
    for (name, columns) in models {
        if scope.access.require(METRICS, &name).is_ok() {
            out.push(new(oid_of(METRICS, &name), METRICS, &name, Source::Derived(columns)));
        }
    }
    for placed in views.sequences() {
        let is_granted = match &placed.table {
            Some(key) => scope.is_granted(Layer::Gold, key),
            None => scope.access.rights.is_none(),
        };
        let schema = placed.schema.clone();
        let name = placed.sequence.name.clone();
        if is_granted && only.is_none_or(|only| only == name) {
            out.push(new(
                oid_of(&schema, &name),
                &schema,
                &name,
                Source::Sequence(Box::new(placed)),
            ));
        }
    }
    let mut taken = HashSet::new();
    for relation in &mut out {
        while !taken.insert(relation.oid) {
            relation.oid += 1;
        }
    }
    for table in TABLES.iter().filter(|table| table.name != KEYWORDS && table.exists(scope)) {
        let columns = Source::Derived(table.listed_columns(scope));
        out.push(new(table.oid, table.schema, table.name, columns));
    }
    Ok(out)
}

/// Plans the selected metric models to find their column types. A model that cannot be planned is
/// listed without columns, and querying it reports the cause.
pub(crate) async fn plan_models(
    scope: &Scope,
    all: &mut [Relation],
    is_selected: &(dyn Fn(&Relation) -> bool + Sync),
) -> Result<(), Error> {
    for model in all {
        if model.schema != METRICS || !is_selected(model) {
            continue;
        }
        let catalog = TenantCatalog(Planner::of(scope)?.with_empty_marts()?.scope);
        let Some(models) = catalog.schema(METRICS) else { continue };
        let table = models.table(&model.name).await.ok().flatten();
        model.source = Source::Derived(table.map_or_else(|| schema(&[]), |table| table.schema()));
    }
    Ok(())
}

/// Resolves a SQL table name, such as `sale`, `silver.sale` or `"Sale"`.
pub(super) fn find<'a>(scope: &Scope, all: &'a [Relation], written: &str) -> Option<&'a Relation> {
    let mut parts = parts(written);
    let name = parts.pop()?;
    let named: Vec<&Relation> = all.iter().filter(|r| r.name == name).collect();
    let in_schema = |schema: &str| named.iter().copied().find(|r| same_schema(&r.schema, schema));
    if let Some(schema) = parts.pop() {
        return in_schema(&schema);
    }
    let first = SearchPath::of(scope).0.into_iter().find_map(in_schema)?;
    if named.len() == 1 || first.stored.is_none() || first.view.is_some() {
        return Some(first);
    }
    // Queries choose among the layers this way, so that a built-in mart yields to a tenant's table.
    let layer = scope.locate(&scope.search, &name).ok().flatten();
    layer.and_then(|layer| in_schema(layer.as_str())).or(Some(first))
}

/// Returns whether a relation's unqualified name resolves to it.
pub(super) fn is_visible(scope: &Scope, all: &[Relation], relation: &Relation) -> bool {
    find(scope, all, &quoted(&relation.name)).is_some_and(|r| r.oid == relation.oid)
}
