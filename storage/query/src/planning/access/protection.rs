//! The one place that decides what a restricted user gets when a name resolves to stored rows.

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow_schema::Schema;
use datafusion::catalog::TableProvider;
use datafusion::datasource::ViewTable;
use futures::future::BoxFuture;
use lakewright_catalog::keyspace::{Packs, TableIds, ViewVersions};
use lakewright_catalog::records::{Privilege, RowPolicy};
use lakewright_catalog::{Read as _, written_at};
use lakewright_proto::{Error, ErrorCode, Layer, quote};

use super::deriver::Deriver;
use super::guarded::Guarded;
use super::locked_values::has_content;
use crate::planning::catalog;
use crate::planning::planner::Planner;
use crate::relations::access::derivation::{ANY_COLUMN, Source};
use crate::relations::access::masks::{KEYS, Masks};
use crate::relations::access::privileges::lacking;
use crate::relations::access::table_masks::TableMasks;
use crate::relations::access::{Address, Derivation, Rights, denied};
use crate::relations::marts::overlay::MartRows;
use crate::relations::marts::{days, last_build};
use crate::relations::scope::Scope;
use crate::relations::tables::ctid::CTID;
use crate::relations::views::names::key;
use crate::relations::views::{QUERY_SEED, Views};

/// The newest versions of the views, which the catalog keeps without gaps.
const CONSECUTIVE_VERSIONS: usize = 10;

/// How a table is limited for one user.
#[derive(Debug)]
pub(crate) struct Protection {
    pub(crate) address: Address,
    /// The columns that read as null, with the causes.
    pub(crate) masked: BTreeMap<String, String>,
    /// The columns that the enclosing metric model does not show.
    pub(crate) withheld: Vec<String>,
    /// The row policies by name, or `None` if the user reads all rows.
    pub(crate) policies: Option<Vec<(String, RowPolicy)>>,
    /// Whether the user may trace its rows.
    pub(crate) is_traceable: bool,
}

type Resolution = Result<Option<Arc<dyn TableProvider>>, Error>;

/// Resolves a table for a restricted user.
pub(crate) fn guarded<'a>(
    scope: &'a Scope,
    rights: &'a Arc<Rights>,
    layer: Layer,
    name: &'a str,
) -> BoxFuture<'a, Resolution> {
    Box::pin(async move {
        let address = scope.address(layer, name)?;
        scope.require_granted(&address)?;
        let is_mart = matches!(layer, Layer::Gold | Layer::Platinum);
        let free = scope.unrestricted();
        let is_stored = scope.find(layer, name)?.is_some();
        let (rows, stored): (Arc<dyn TableProvider>, _) = if layer == Layer::Silver && !is_stored {
            // History is computed from all changes, so that a hidden one still ends a period.
            let sql = format!("SELECT * FROM silver.{}", quote::identifier(name));
            let plan = Planner::of(&free)?.logical_plan(&sql).await?;
            (Arc::new(ViewTable::new(plan, None)), format!("{}__changes", address.1))
        } else {
            match catalog::provider(&free, layer, name).await.map_err(Error::from) {
                Ok(Some(rows)) => (rows, name.to_owned()),
                // The error of a failed build can quote a value.
                Err(e) if is_mart && !is_stored => {
                    return Err(Error::new(
                        e.code,
                        format!("mart {layer}.{name} has never been built"),
                    ));
                }
                other => return other,
            }
        };
        let mut derivation = None;
        if is_mart {
            let pack = scope.overlay.pack.as_ref();
            let mut deriver = Deriver::new(scope)?;
            let version = scope.catalog.view().version()?;
            let builds = deriver.builds(layer, name)?;
            require_same_definition(scope, layer, name)?;
            let has_no_rows = builds.is_empty() && matches!(scope.overlay.rows, MartRows::Empty);
            let mut derived = deriver.of_table_at(version, (layer, name), builds, pack).await?;
            if has_no_rows && derived.is_incomplete && derived.tables.is_empty() {
                derived = Box::pin(Deriver::of_planned(scope, layer, name)).await?;
            }
            derivation = Some(derived);
        }
        let protection = protect(scope, rights, layer, address, &rows.schema(), derivation)?;
        let table = Guarded::new(free, Arc::clone(rights), (layer, stored), rows, protection);
        Ok(Some(Arc::new(table) as Arc<dyn TableProvider>))
    })
}

pub(super) fn protect(
    scope: &Scope,
    rights: &Rights,
    layer: Layer,
    address: Address,
    columns: &Schema,
    derivation: Option<Derivation>,
) -> Result<Protection, Error> {
    let schema = address.0.as_str();
    let name = address.1.as_str();
    let privileges = &scope.access.inherited | &rights.on_table(schema, name);
    let mut masks = Masks::new(scope, rights, &privileges);
    let bypasses = privileges.contains(&Privilege::BypassRls);
    let refuse = |why: &str| denied(&format!("table {schema}.{name}"), why);
    let mut is_incomplete = name.starts_with(QUERY_SEED)
        || derivation.as_ref().is_some_and(|derivation| derivation.is_incomplete);
    let mut inputs = BTreeMap::new();
    for source in derivation.iter().flat_map(|derivation| &derivation.tables) {
        let input = match source {
            Source::Silver(id) => {
                // The session of a plan has the tables that the plan creates or renames.
                match scope.overrides.values().find(|planned| planned.table.id == *id) {
                    Some(planned) => Some((Layer::Silver, planned.table.name.clone())),
                    None => scope.catalog.view().get::<TableIds>(id)?.map(|t| (t.layer, t.name)),
                }
            }
            Source::Other(layer, name) => Some((*layer, name.clone())),
            Source::Table(_) => continue,
        };
        is_incomplete |= input.as_ref().is_none_or(|input| input.1.starts_with(QUERY_SEED));
        let Some(input) = input else { continue };
        let read = scope.address(input.0, &input.1)?;
        let seeded = scope
            .seeded_table(&read)?
            .filter(|address| rights.policies(&address.0, &address.1).is_some());
        let (within, table) = seeded.unwrap_or(read);
        if !bypasses
            && rights.security(schema, name).is_none()
            && rights.policies(&within, &table).is_some()
        {
            return Err(refuse(&format!(
                "it includes rows that the policies of {within}.{table} hide, so it requires \
                 BYPASSRLS or row policies of its own"
            )));
        }
        inputs.insert(source, input);
    }
    if is_incomplete && !masks.reads_untraced() {
        return Err(refuse("its values cannot be traced, so it requires UNMASK and BYPASSRLS"));
    }
    let is_traceable = lacking(&privileges, Privilege::Trace).is_empty();
    let mut masked = BTreeMap::new();
    let table_masks = TableMasks::new(rights, &privileges);
    let has_ctid = layer == Layer::Gold && scope.shows_ctid_of(&key(Some(schema), name))?;
    let seeded = scope.seeded_table(&address)?;
    let own_mask = |column: &str| match &seeded {
        Some((schema, name)) => table_masks.cause(&key(Some(schema), name), ANY_COLUMN),
        None if layer == Layer::Gold => table_masks.cause(&key(Some(schema), name), column),
        None => None,
    };
    for column in columns.fields().iter().map(|field| field.name()) {
        let cause = match derivation.as_ref().map(|derivation| derivation.columns.get(column)) {
            // A trace shows the whole row, including its keys and raw columns.
            _ if is_traceable || column == CTID && has_ctid => None,
            None if scope.access.sees_keys && KEYS.contains(&column.as_str()) => None,
            None => masks.cause(layer, name, column)?,
            Some(None) if KEYS.contains(&column.as_str()) => masks.raw(),
            Some(None) => masks.untraced(),
            Some(Some(origins)) if has_content(origins) && !masks.reads_untraced() => {
                masks.untraced()
            }
            Some(Some(origins)) => origins
                .iter()
                .find_map(|(source, column)| {
                    if let Source::Table(key) = source {
                        return table_masks.cause(key, column).map(Ok);
                    }
                    let (layer, table) = inputs.get(source)?;
                    masks.cause(*layer, table, column).transpose()
                })
                .transpose()?,
        };
        let cause = cause.or_else(|| own_mask(column).filter(|_| !is_traceable));
        masked.extend(cause.map(|cause| (column.clone(), cause)));
    }
    let policies = rights.policies(schema, name).filter(|_| !bypasses);
    Ok(Protection {
        address,
        masked,
        withheld: scope.access.withheld.clone(),
        policies,
        is_traceable,
    })
}

/// Fails if the snapshot's rows of a mart predate its definition, which then cannot explain them.
fn require_same_definition(scope: &Scope, layer: Layer, name: &str) -> Result<(), Error> {
    let table = scope.find(layer, days::base(layer, name))?;
    let Some(table) = table.filter(|table| table.version > scope.version) else { return Ok(()) };
    let view = scope.catalog.view();
    let Some(build) = last_build(&view, table.id)? else { return Ok(()) };
    let files = view.table_snapshot(&table, Some(scope.version))?.files;
    let current = view.table_snapshot(&table, None)?.files;
    drop(view);
    let defined = scope.resources.defined_at(&build)?.unwrap_or(i64::MAX);
    let replaced = files.iter().filter(|old| current.iter().all(|f| f.file.id != old.file.id));
    let Some(written) = replaced.filter_map(|f| written_at(&f.file.path)).max() else {
        return Ok(());
    };
    let now = Views::of(&scope.resources.packs(scope.tenant)?);
    let is_same = match now.all.get(&table.name).filter(|_| layer == Layer::Gold) {
        None => written >= defined,
        Some(relation) if relation.is_table() => {
            written >= defined || scope.covered_since(&build)? <= written
        }
        Some(_) => {
            (written >= defined || is_same_view(scope, &now, &table.name, written)?)
                && are_inputs_covered(scope, &now, &table.name, written)?
        }
    };
    if is_same {
        return Ok(());
    }
    let message =
        format!("{layer}.{name} was rebuilt after this transaction's snapshot; try again");
    Err(Error::new(ErrorCode::Conflict, message))
}

/// Returns whether the derivations of the tables that a view reads explain their rows at an instant.
fn are_inputs_covered(scope: &Scope, views: &Views, name: &str, at: i64) -> Result<bool, Error> {
    for source in views.sources(name) {
        let Some(key) = source.strip_prefix("gold.") else { continue };
        if views.all.get(key).is_some_and(|view| view.is_table())
            && scope.covered_since(&scope.committed(key)?.1)? > at
        {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns whether a materialized view and the views that it reads are unchanged since an
/// instant. A change to any other view also gives it a new pack version.
fn is_same_view(scope: &Scope, now: &Views, name: &str, since: i64) -> Result<bool, Error> {
    let sources = now.sources(name);
    let keys = Vec::from_iter(sources.iter().filter_map(|s| s.strip_prefix("gold.")).chain([name]));
    let versions = scope.catalog.view().get::<ViewVersions>(&scope.tenant)?.unwrap_or_default();
    let is_changed = |then: &Views, key: &str| match (then.all.get(key), now.all.get(key)) {
        (Some(old), Some(new)) if old.is_table() && new.is_table() => old.columns != new.columns,
        (old, new) => old != new,
    };
    for hash in versions.iter().rev().take(CONSECUTIVE_VERSIONS) {
        let Some(pack) = scope.resources.pack(hash)? else { break };
        let then = Views::of(&[pack]);
        if !then.all.contains_key(name) {
            // The first rows are written before the definition commits.
            return Ok(true);
        } else if keys.iter().any(|key| is_changed(&then, key)) {
            break;
        } else if scope.catalog.view().get::<Packs>(hash)?.is_some_and(|p| p.created_at <= since) {
            return Ok(true);
        }
    }
    Ok(false)
}
