//! Presents a scope to DataFusion as a catalog, and chooses the provider of each table.

use std::any::Any;
use std::sync::Arc;

use datafusion::catalog::default_table_source::source_as_provider;
use datafusion::catalog::{CatalogProvider, SchemaProvider, TableProvider};
use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::{LogicalPlan, TableScan};
use futures::future::BoxFuture;
use lakewright_proto::{Error, Layer, async_impl};
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::table::stored_schema::{decode_schema, query_schema};

use crate::execution::failure::{SEARCH_PATH, query_error};
use crate::execution::table::scan::SnapshotTable;
use crate::planning::access::guarded::{Guarded, SUBJECT};
use crate::planning::access::protection;
use crate::planning::computed::Computed;
use crate::planning::marts::shape;
use crate::planning::search::table::SearchTable;
use crate::planning::{client, history, metrics};
use crate::relations::changes::{net_changes, stored_name};
use crate::relations::chunks::SegmentTable;
use crate::relations::marts::inputs;
use crate::relations::relation::{Named, Relation};
use crate::relations::scope::{SEARCH, Scope};
use crate::relations::system::SystemProvider;
use crate::relations::tables::scan::with_ctid;
use crate::relations::uncommitted::committed_records;

/// A tenant's catalog.
#[derive(Debug)]
pub(crate) struct TenantCatalog(pub(crate) Scope);

impl CatalogProvider for TenantCatalog {
    fn schema_names(&self) -> Vec<String> {
        let mut names: Vec<_> = SEARCH.iter().map(|l| l.as_str().to_owned()).collect();
        names.sort();
        names
    }

    fn schema(&self, name: &str) -> Option<Arc<dyn SchemaProvider>> {
        if name == SEARCH_PATH {
            return Some(Arc::new(LayerSchema {
                scope: self.0.clone(),
                layers: self.0.search.to_vec(),
            }));
        }
        if name == "metrics" {
            self.0.note_definitions();
            return Some(metrics::schema(&self.0));
        }
        let Some(layer) = SEARCH.into_iter().find(|l| l.as_str() == name) else {
            return client::schema(&self.0, name);
        };
        Some(Arc::new(LayerSchema { scope: self.0.clone(), layers: vec![layer] }))
    }
}

/// One schema, or all of them in search order.
#[derive(Debug)]
struct LayerSchema {
    scope: Scope,
    layers: Vec<Layer>,
}

#[async_impl]
impl SchemaProvider for LayerSchema {
    fn table_names(&self) -> Vec<String> {
        self.layers.iter().flat_map(|l| self.scope.names(*l).unwrap_or_default()).collect()
    }

    async fn table(&self, name: &str) -> DfResult<Option<Arc<dyn TableProvider>>> {
        let failed = |e: StorageError| DataFusionError::External(Box::new(e));
        if let Some((rows, _)) = self.scope.access.subject.as_ref().filter(|_| name == SUBJECT) {
            return Ok(Some(Arc::clone(rows)));
        }
        if let Some(layer) = self.scope.locate(&self.layers, name).map_err(failed)? {
            return provider(&self.scope, layer, name).await.map_err(failed);
        }
        if self.layers.contains(&Layer::Silver) && history::guards_history(&self.scope, name) {
            return provider(&self.scope, Layer::Silver, name).await.map_err(failed);
        }
        // As in PostgreSQL, `pg_catalog` is implicitly on the search path.
        match self.layers.len() > 1 && name.starts_with("pg_") {
            true => client::table(&self.scope, "pg_catalog", name).await,
            false => Ok(None),
        }
    }

    fn table_exist(&self, name: &str) -> bool {
        self.layers.iter().any(|l| self.scope.exists(*l, name))
    }
}

/// Returns a table's rows as the session's user may read them.
pub(crate) async fn provider(
    scope: &Scope,
    layer: Layer,
    name: &str,
) -> Result<Option<Arc<dyn TableProvider>>> {
    if scope.is_withheld(layer, name) {
        return Ok(None);
    } else if let Some(rights) = &scope.access.rights {
        return Ok(protection::guarded(scope, rights, layer, name).await?);
    }
    let stored = stored_name(name).filter(|_| layer == Layer::Silver);
    let stored = stored.as_deref().unwrap_or(name);
    let provider = match replacement(scope, layer, stored).await? {
        Some(relation) => Some(relation.provider()),
        None => scope.stored(layer, stored).await?,
    };
    match provider {
        Some(provider) if layer == Layer::Silver && name.ends_with("__changes") => {
            Ok(Some(net_changes(name, provider).map_err(|e| query_error(&e))?))
        }
        Some(provider) if layer == Layer::Gold && scope.shows_ctid_of(name)? => {
            Ok(Some(Box::pin(with_ctid(scope, provider)).await?))
        }
        Some(provider) if layer == Layer::Bronze => {
            Ok(Some(Box::pin(committed_records(scope, name, provider)).await?))
        }
        provider => Ok(provider),
    }
}

/// Returns what the session reads instead of a stored table, if anything.
pub(crate) fn replacement<'a>(
    scope: &'a Scope,
    layer: Layer,
    name: &'a str,
) -> BoxFuture<'a, Result<Option<Relation>, Error>> {
    Box::pin(async move {
        if let Some(lent) = scope.lent(name)?.filter(|_| layer == Layer::Silver) {
            let schema = query_schema(decode_schema(name, &lent.schema_ipc)?.as_ref());
            return Ok(Some(Relation::empty(layer, name, schema)));
        }
        for substitute in &scope.overlay.substitutes {
            if let Some(provider) = substitute.table(layer, name).await? {
                return Ok(Some(provider));
            }
        }
        shape::unstored_mart(scope, layer, name).await
    })
}

/// Returns the table that a scan reads. Table functions and views of the catalog's current state,
/// such as `system.runs`, have no name.
pub fn table_of(scan: &TableScan) -> Option<(Layer, String)> {
    let provider = source_as_provider(&scan.source).ok()?;
    let provider = provider.as_ref() as &dyn Any;
    let system = provider.downcast_ref().map(SystemProvider::name);
    (provider.downcast_ref().map(SnapshotTable::name))
        .or_else(|| provider.downcast_ref().map(SegmentTable::name))
        .or_else(|| provider.downcast_ref::<Named>().map(|named| named.name.clone()))
        .or_else(|| provider.downcast_ref::<Guarded>().map(|table| table.name.clone()))
        .or_else(|| {
            system
                .filter(|name| inputs::counts_input(name).is_some())
                .map(|name| (Layer::System, name.to_owned()))
        })
}

/// Returns the distinct tables that a plan reads.
pub(crate) fn tables_read(plan: &LogicalPlan) -> Result<Vec<(Layer, String)>, Error> {
    let mut tables = Vec::new();
    let walk = plan.apply_with_subqueries(|node| {
        if let LogicalPlan::TableScan(scan) = node {
            tables.extend(table_of(scan));
            if let Ok(provider) = source_as_provider(&scan.source) {
                let provider = provider.as_ref() as &dyn Any;
                tables.extend(provider.downcast_ref().into_iter().flat_map(Computed::reads));
                tables.extend(provider.downcast_ref().into_iter().flat_map(SearchTable::reads));
            }
        }
        Ok(TreeNodeRecursion::Continue)
    });
    walk.map_err(|e| query_error(&e))?;
    tables.sort_by(|a, b| (a.0.as_str(), &a.1).cmp(&(b.0.as_str(), &b.1)));
    tables.dedup();
    Ok(tables)
}
