//! The relations visible to a session, with PostgreSQL-style OIDs.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use arrow_schema::SchemaRef;
use datafusion::catalog::CatalogProvider as _;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, Layer};
use lakewright_storage::error::Result;
use lakewright_storage::table::stored_schema::{decode_schema, query_schema, user_columns_first};

use super::identifiers::{parts, quoted};
use super::table::{KEYWORDS, TABLES};
use crate::statistics::ColumnEstimate;
use crate::system::cells::schema;
use crate::system::SystemTable;
use crate::table::resolve::{Scope, TenantCatalog, SEARCH};
use crate::views::SavedView;

/// The schema of metric models.
pub(super) const METRICS: &str = "metrics";
/// The first table OID. Lower values are reserved.
const FIRST: i64 = 1 << 20;
/// PostgreSQL's fixed OID for `pg_catalog`. `FIRST_SCHEMA` is its first user-assigned OID.
const PG_CATALOG: i64 = 11;
const FIRST_SCHEMA: i64 = 16_384;

/// The source of a relation's schema.
enum Source {
    Stored(Box<Table>),
    System(SystemTable),
    Derived(SchemaRef),
}

/// A table.
pub(super) struct Relation {
    pub(super) oid: i64,
    pub(super) schema: &'static str,
    pub(super) name: String,
    /// The definition, if the relation is a view.
    pub(super) view: Option<Arc<SavedView>>,
    /// The estimates by column name. Loaded only for `pg_stats`.
    pub(super) statistics: Vec<(String, ColumnEstimate)>,
    source: Source,
}

impl Relation {
    /// Returns the columns in display order, with system columns last.
    pub(super) fn columns(&self) -> Result<SchemaRef> {
        if let Some(view) = &self.view {
            return Ok(view.schema());
        }
        let schema = match &self.source {
            Source::Derived(schema) => return Ok(Arc::clone(schema)),
            Source::Stored(table) => decode_schema(&table.name, &table.schema_ipc)?,
            Source::System(table) => schema(table.columns()),
        };
        Ok(Arc::new(user_columns_first(&schema)))
    }

    /// Returns the columns with the types that queries see.
    pub(super) fn types(&self) -> Result<SchemaRef> {
        Ok(query_schema(self.columns()?.as_ref()))
    }

    /// Returns the live row count, or -1 if it is unknown.
    pub(super) fn rows(&self) -> i64 {
        match &self.source {
            Source::Stored(table) => table.rows.try_into().unwrap_or(i64::MAX),
            _ => -1,
        }
    }

    pub(super) fn bytes(&self) -> i64 {
        match &self.source {
            Source::Stored(table) => table.bytes.try_into().unwrap_or(i64::MAX),
            _ => 0,
        }
    }
}

/// Returns the schemas and their OIDs.
pub(super) fn schemas() -> impl Iterator<Item = (&'static str, i64)> {
    let own = SEARCH
        .iter()
        .map(|l| l.as_str())
        .chain(["information_schema", METRICS])
        .zip(FIRST_SCHEMA..);
    own.chain([("pg_catalog", PG_CATALOG)])
}

/// Returns the OID of a schema.
pub(super) fn schema_oid(name: &str) -> Option<i64> {
    schemas().find(|(known, _)| *known == name).map(|(_, oid)| oid)
}

/// Hashes a name to an OID that is stable across nodes and restarts. On a collision, uses the next
/// free OID.
fn assign_oid(taken: &mut HashSet<i64>, schema: &str, name: &str) -> i64 {
    let hash = xxhash_rust::xxh3::xxh3_64(format!("{schema}.{name}").as_bytes());
    let mut oid = FIRST + (hash % (i32::MAX as u64 / 2)) as i64;
    while !taken.insert(oid) {
        oid += 1;
    }
    oid
}

/// Lists the relations that the session can read, by schema and name.
pub(super) fn relations(scope: &Scope) -> Result<Vec<Relation>> {
    let views = scope.saved_views()?;
    let (mut taken, mut out) = (HashSet::new(), Vec::new());
    let mut add = |schema: &'static str, name: String, source: Source| {
        let view = views.all.get(&name).filter(|_| schema == Layer::Gold.as_str()).cloned();
        out.push(Relation {
            oid: assign_oid(&mut taken, schema, &name),
            schema,
            name,
            view,
            statistics: Vec::new(),
            source,
        });
    };
    for layer in SEARCH {
        let mut names: BTreeSet<String> = scope.names(layer)?.into_iter().collect();
        if layer == Layer::Gold {
            names.extend(views.all.keys().cloned());
        }
        for name in names {
            let system = SystemTable::by_name(&name).filter(|_| layer == Layer::System);
            let source = match (system, scope.find(layer, &name)?, views.all.get(&name)) {
                (Some(table), ..) => Source::System(table),
                (None, Some(table), _) => Source::Stored(Box::new(table)),
                (None, None, Some(view)) => Source::Derived(view.schema()),
                (None, None, None) => continue,
            };
            add(layer.as_str(), name, source);
        }
    }
    for (name, columns) in crate::metrics::untyped_models(scope) {
        add(METRICS, name, Source::Derived(columns));
    }
    for table in TABLES.iter().filter(|table| table.name != KEYWORDS) {
        add(table.schema, table.name.to_owned(), Source::Derived(table.arrow_schema(scope)));
    }
    Ok(out)
}

/// Plans the selected metric models to find their column types. A model that cannot be planned is
/// listed without columns, and querying it reports the cause.
pub(super) async fn plan_models(
    scope: &Scope,
    all: &mut [Relation],
    is_selected: &(dyn Fn(&Relation) -> bool + Sync),
) -> Result<(), Error> {
    for model in all {
        if model.schema != METRICS || !is_selected(model) {
            continue;
        }
        let catalog = TenantCatalog(scope.session()?.with_empty_marts()?.scope);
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
    let in_schema = |schema: &str| all.iter().find(|r| r.schema == schema && r.name == name);
    match parts.pop() {
        Some(schema) => in_schema(&schema),
        None => scope.search.iter().map(|l| l.as_str()).chain(["pg_catalog"]).find_map(in_schema),
    }
}

/// Returns whether a relation's unqualified name resolves to it.
pub(super) fn is_visible(scope: &Scope, all: &[Relation], relation: &Relation) -> bool {
    find(scope, all, &quoted(&relation.name)).is_some_and(|r| r.oid == relation.oid)
}
